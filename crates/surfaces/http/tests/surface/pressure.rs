//! Clients that keep the server waiting, or ask for too much, cannot keep others out.

use std::io::{Read, Write};
use std::iter::zip;
use std::net::{SocketAddr, TcpStream};
use std::thread;
use std::time::Duration;

use acquaint_http::Options;
use acquaint_testing::sized;
use serde_json::json;

use crate::{KEYS, Surface, TOKEN};

/// `browser-write-key:` in base64.
const PUBLIC: &str = "Basic YnJvd3Nlci13cml0ZS1rZXk6";
const PATIENCE: Duration = Duration::from_secs(10);

/// Sends bytes over a new connection.
fn begin(address: SocketAddr, text: &str) -> TcpStream {
    let mut connection = TcpStream::connect(address).unwrap();
    connection.set_read_timeout(Some(PATIENCE)).unwrap();
    connection.write_all(text.as_bytes()).unwrap();
    connection
}

/// The status line of the response.
fn status(mut connection: TcpStream) -> String {
    let mut line = [0; 12];
    match connection.read_exact(&mut line) {
        Ok(()) => String::from_utf8_lossy(&line).into_owned(),
        Err(error) => error.to_string(),
    }
}

fn get(path: &str, authorization: &str) -> String {
    format!("GET {path} HTTP/1.1\r\nhost: x\r\nauthorization: {authorization}\r\n\r\n")
}

fn post(path: &str, authorization: &str, length: usize, body: &str) -> String {
    format!(
        "POST {path} HTTP/1.1\r\nhost: x\r\nauthorization: {authorization}\r\ncontent-length: {length}\r\n\r\n{body}"
    )
}

/// Runs the part of a test that blocks beside the server.
async fn beside<T: Send + 'static>(test: impl FnOnce() -> T + Send + 'static) -> T {
    tokio::task::spawn_blocking(test).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_bodies_hold_no_permits() {
    let surface = Surface::open().await;
    let options = Options {
        requests_in_flight_max: 4,
        body_bytes_in_flight_max: 600_000,
        ..Options::default()
    };
    let address = surface.listen(options).await;
    beside(move || {
        let mut slow = Vec::new();
        for authorization in ["none", PUBLIC, TOKEN] {
            for _ in 0..20 {
                slow.push(begin(address, &post("/v1/batch", authorization, 400_000, "{")));
            }
        }
        thread::sleep(Duration::from_millis(200));
        let message = json!({"userId": "u", "event": "e"}).to_string();
        let sent = begin(address, &post("/v1/track", TOKEN, message.len(), &message));
        assert_eq!(status(sent), "HTTP/1.1 200");
        let read = begin(address, &get("/v1/profiles/user_id:u", TOKEN));
        assert_eq!(status(read), "HTTP/1.1 200");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_is_authenticated_before_its_body_arrives() {
    let surface = Surface::open().await;
    let address = surface.listen(Options::default()).await;
    beside(move || {
        let answer = begin(address, &post("/v1/profiles/lookup", "Bearer wrong", 900_000, "{"));
        assert_eq!(status(answer), "HTTP/1.1 401");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn idle_connections_make_room_and_those_of_callers_with_a_token_stay() {
    let surface = Surface::open().await;
    let options = Options { connections_max: 8, ..Options::default() };
    let address = surface.listen(options).await;
    beside(move || {
        let request = get("/v1/facts", TOKEN);
        let mut known = begin(address, &request);
        let mut answer = [0; 4_096];
        assert!(known.read(&mut answer).unwrap() > 0);
        let mut idle = Vec::new();
        for beginning in ["", "GET / HTTP/1.1\r\nhost:", "GET / HTTP/1.1\r\nhost: x\r\n\r\n"] {
            for _ in 0..20 {
                idle.push(begin(address, beginning));
            }
        }
        thread::sleep(Duration::from_millis(200));
        assert_eq!(status(begin(address, &request)), "HTTP/1.1 200", "a new connection");
        known.write_all(request.as_bytes()).unwrap();
        assert_eq!(status(known), "HTTP/1.1 200", "the first connection");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_burst_within_the_limit_closes_no_connection_before_its_request() {
    const CONNECTIONS: usize = 32;
    let surface = Surface::open().await;
    let options = Options { connections_max: CONNECTIONS, ..Options::default() };
    let address = surface.listen(options).await;
    beside(move || {
        let burst: Vec<TcpStream> = (0..CONNECTIONS).map(|_| begin(address, "")).collect();
        // Connections are accepted in order, so this response follows the whole burst.
        assert_eq!(status(begin(address, &get("/health/live", "none"))), "HTTP/1.1 200");
        for (mut connection, path) in zip(burst, ["/health/live", "/v1/facts"].iter().cycle()) {
            connection.write_all(get(path, TOKEN).as_bytes()).unwrap();
            assert_eq!(status(connection), "HTTP/1.1 200", "{path}");
        }
    })
    .await;
}

/// Each lookup reads as much as it may, on more connections than there are threads.
#[tokio::test(flavor = "multi_thread")]
async fn health_checks_respond_while_large_reads_fill_the_node() {
    let surface = Surface::with(KEYS, Options::default()).await;
    let text = "x".repeat(30_000);
    for part in 0..20 {
        let message = |number| {
            json!({"type": "track", "userId": "u", "event": "e", "messageId": format!("{part}-{number}"),
                "properties": {"text": text}})
        };
        let batch: Vec<_> = (0..15).map(message).collect();
        assert_eq!(surface.track("/v1/batch", &json!({ "batch": batch })).await.status, 200);
    }
    // On a slow machine, the last read waits for minutes.
    let options = Options { request_time_max: 50 * PATIENCE, ..Options::default() };
    let address = surface.listen(options).await;
    beside(move || {
        let body = json!({"keys": vec!["user_id:u"; 50], "interactions": 100}).to_string();
        let lookup = post("/v1/profiles/lookup", TOKEN, body.len(), &body);
        let reads: Vec<_> = (0..sized(16, 60)).map(|_| begin(address, &lookup)).collect();
        for _ in 0..40 {
            assert_eq!(status(begin(address, &get("/health/live", ""))), "HTTP/1.1 200");
        }
        for read in &reads {
            read.set_read_timeout(Some(50 * PATIENCE)).unwrap();
        }
        let answers: Vec<String> = reads.into_iter().map(status).collect();
        assert!(answers.iter().all(|answer| answer == "HTTP/1.1 413"), "{answers:?}");
    })
    .await;
}
