//! The server with a certificate: trust, certificates of clients, time limits, health checks.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use acquaint_http::{Options, Server};
use acquaint_testing::{certificate, client_builder};
use acquaint_tls::{Authority, ServerTls, TlsFiles, Validity};
use reqwest::Identity;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::Surface;

/// A node with a certificate, and an address for health checks.
struct Served {
    surface: Surface,
    api: SocketAddr,
    health: SocketAddr,
    files: TlsFiles,
}

async fn serve(require_client: bool) -> Served {
    let surface = Surface::open().await;
    let directory = tempfile::tempdir().unwrap().keep();
    let files = certificate(&directory, "node", "127.0.0.1");
    let options = Options {
        tls: Some(ServerTls::open(&files, require_client).unwrap()),
        head_time_max: Duration::from_millis(500),
        ..Options::default()
    };
    let server = Server::new(options);
    server.open(Arc::clone(&surface.node)).unwrap();
    let api = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let health = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let addresses = (api.local_addr().unwrap(), health.local_addr().unwrap());
    surface.running.spawn(async move {
        let _health = server.answer_health(health).unwrap();
        server.run(api, std::future::pending()).await
    });
    Served { surface, api: addresses.0, health: addresses.1, files }
}

#[tokio::test]
async fn only_clients_that_know_the_authority_connect() {
    let served = serve(false).await;
    let url = format!("https://{}/health/ready", served.api);
    let answer = client_builder().build().unwrap().get(&url).send().await.unwrap();
    assert_eq!(answer.status().as_u16(), 200);
    // Without the authority, the client does not trust the node.
    let other = Authority::create("other", Validity::days(1)).unwrap();
    let other = reqwest::Certificate::from_pem(other.certificate.as_bytes()).unwrap();
    let stranger = reqwest::Client::builder().tls_certs_only([other]).build().unwrap();
    let stranger = stranger.get(&url).send().await;
    assert!(stranger.is_err(), "{stranger:?}");
    drop(served.surface);
}

#[tokio::test]
async fn health_checks_need_no_tls() {
    let served = serve(false).await;
    let get = async |path: &str| {
        let url = format!("http://{}{path}", served.health);
        client_builder().build().unwrap().get(url).send().await.unwrap().status().as_u16()
    };
    assert_eq!(get("/health/live").await, 200);
    assert_eq!(get("/health/ready").await, 200);
    for other in ["/metrics", "/v1/cluster", "/docs", "/"] {
        assert_eq!(get(other).await, 404, "{other}");
    }
}

#[tokio::test]
async fn clients_can_need_a_certificate() {
    let served = serve(true).await;
    let url = format!("https://{}/health/ready", served.api);
    let stranger = client_builder().build().unwrap().get(&url).send().await;
    assert!(stranger.is_err(), "{stranger:?}");
    let read = |path| std::fs::read(path).unwrap();
    let pem = [read(&served.files.key), read(&served.files.certificate)].concat();
    let client = client_builder().identity(Identity::from_pem(&pem).unwrap());
    let known = client.build().unwrap().get(&url).send().await.unwrap();
    assert_eq!(known.status().as_u16(), 200);
}

#[tokio::test]
async fn a_handshake_has_the_time_limit_of_a_request() {
    let served = serve(false).await;
    // No data, the start of a handshake, and a request without TLS.
    for beginning in [&b""[..], b"\x16\x03\x01", b"GET / HTTP/1.1\r\n\r\n"] {
        let mut connection = TcpStream::connect(served.api).await.unwrap();
        connection.write_all(beginning).await.unwrap();
        let mut answer = Vec::new();
        let read = connection.read_to_end(&mut answer);
        let closed = tokio::time::timeout(Duration::from_secs(5), read).await;
        assert!(closed.is_ok(), "{beginning:?}");
        assert!(answer.len() <= 7, "at most an alert: {answer:?}");
    }
}

#[tokio::test]
async fn the_settings_of_an_sdk_name_the_scheme_of_the_node() {
    let served = serve(false).await;
    let url = format!("https://{}/v1/projects/browser-write-key/settings", served.api);
    let answer = client_builder().build().unwrap().get(url).send().await.unwrap();
    assert!(answer.text().await.unwrap().contains(r#""protocol":"https""#));
}
