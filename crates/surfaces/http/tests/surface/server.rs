//! A server on a socket: connections, limits and the shutdown.

use std::sync::Arc;
use std::time::Duration;

use acquaint_http::{Options, serve};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::Surface;

#[tokio::test]
async fn a_shutdown_has_a_time_limit() {
    let surface = Surface::open().await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let options = Options { shutdown_time_max: Duration::from_millis(200), ..Options::default() };
    let shutdown = async {
        let _ = stopped.await;
    };
    let server =
        surface.running.spawn(serve(Arc::clone(&surface.node), options, listener, shutdown));
    let mut connection = TcpStream::connect(address).await.unwrap();
    connection
        .write_all(b"GET /health/live HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n")
        .await
        .unwrap();
    let mut answer = String::new();
    connection.read_to_string(&mut answer).await.unwrap();
    assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
    // An incomplete request must not block the shutdown.
    let mut stuck = TcpStream::connect(address).await.unwrap();
    stuck
        .write_all(b"POST /v1/batch HTTP/1.1\r\nhost: x\r\ncontent-length: 100\r\n\r\n{")
        .await
        .unwrap();
    tokio::time::sleep(Duration::from_millis(50)).await;
    stop.send(()).unwrap();
    let ended = tokio::time::timeout(Duration::from_secs(5), server).await;
    ended.expect("the server stops").unwrap().unwrap();
}

/// Whether the server closes the connection within five seconds.
async fn is_closed(connection: &mut TcpStream) -> bool {
    let mut rest = Vec::new();
    let read = connection.read_to_end(&mut rest);
    // A connection reset counts too.
    tokio::time::timeout(Duration::from_secs(5), read).await.is_ok()
}

/// Sends a request over a persistent connection and reads the start of the response.
async fn ask(connection: &mut TcpStream) -> String {
    let request = b"GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n";
    connection.write_all(request).await.unwrap();
    let mut answer = [0; 1_024];
    let count = connection.read(&mut answer).await.unwrap();
    String::from_utf8_lossy(&answer[..count]).into_owned()
}

#[tokio::test]
async fn connections_have_limits() {
    let surface = Surface::open().await;
    let options = Options {
        connections_max: 1,
        head_time_max: Duration::from_millis(300),
        idle_time_max: Duration::from_millis(600),
        ..Options::default()
    };
    let address = surface.listen(options).await;
    // No data, an incomplete request, and the start of an HTTP/2 preface.
    for beginning in ["", "POST /v1/batch HTTP/1.1\r\nhost:", "PRI * HTT"] {
        let mut connection = TcpStream::connect(address).await.unwrap();
        connection.write_all(beginning.as_bytes()).await.unwrap();
        assert!(is_closed(&mut connection).await, "{beginning:?}");
    }
    // A connection without a further request is closed.
    let mut first = TcpStream::connect(address).await.unwrap();
    assert!(ask(&mut first).await.starts_with("HTTP/1.1 200"));
    assert!(is_closed(&mut first).await);
}
