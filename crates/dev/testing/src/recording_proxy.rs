//! An HTTP proxy between a real SDK and the node, or a receiver of webhooks. It records all
//! requests.
//!
//! ```text
//!   SDK ──► RecordingProxy ──► node    no fault
//!   SDK ──► RecordingProxy ─✂► node    GarbleBody: the node receives half a body and responds 400
//!   SDK ◄── RecordingProxy ──► node    LoseResponse: the node accepts, the SDK receives 503
//! ```
//!
//! - Each fault applies to one request, in order. Later requests are forwarded unchanged.
//! - Without a node behind it, the proxy responds `{"success":true}` to every request.

use std::collections::VecDeque;
use std::io::Read;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use flate2::read::GzDecoder;
use serde_json::Value;

/// A fault that the proxy injects into one request.
#[derive(Clone, Copy, Debug)]
pub enum ProxyFault {
    /// None: forwards the request.
    None,
    /// Forwards half of the body, so that the node refuses it.
    GarbleBody,
    /// Forwards the request, and responds 503 to the SDK.
    LoseResponse,
    /// Forwards the request, and responds 410.
    Gone,
}

/// A request and its response.
#[derive(Clone, Debug)]
pub struct RecordedRequest {
    /// `POST`, `GET`, …
    pub method: String,
    /// The path with its query.
    pub path: String,
    /// The headers as sent, with names in lower case.
    pub headers: HeaderMap,
    /// The body as sent, possibly compressed.
    pub body: Vec<u8>,
    /// The status that the SDK received.
    pub status: u16,
    /// The `Retry-After` header of the response, in seconds.
    pub retry_after: Option<u32>,
    /// The body of the node's response, which the SDK did not receive if the response was lost.
    pub response: Value,
}

impl RecordedRequest {
    /// Whether the body is compressed.
    pub fn is_gzip(&self) -> bool {
        self.headers.get("content-encoding").is_some_and(|value| value == "gzip")
    }

    /// The body as JSON, decompressed if necessary.
    pub fn json(&self) -> Value {
        let mut plain = Vec::new();
        if self.is_gzip() {
            GzDecoder::new(self.body.as_slice())
                .read_to_end(&mut plain)
                .expect("an SDK compresses correctly");
        } else {
            plain.clone_from(&self.body);
        }
        serde_json::from_slice(&plain).expect("an SDK sends JSON")
    }

    /// The messages of the batch.
    pub fn messages(&self) -> Vec<Value> {
        self.json()["batch"].as_array().cloned().unwrap_or_default()
    }

    /// The verdicts in the response, in the order of the messages.
    pub fn verdicts(&self) -> Vec<String> {
        let verdicts = self.response["verdicts"].as_array().cloned().unwrap_or_default();
        let word = |verdict: &Value| verdict["verdict"].as_str().unwrap_or("none").to_owned();
        verdicts.iter().map(word).collect()
    }
}

/// A running proxy. Dropping it stops the proxy.
#[derive(Debug)]
pub struct RecordingProxy {
    shared: Arc<Shared>,
    port: u16,
    task: tokio::task::JoinHandle<()>,
}

#[derive(Debug)]
struct Shared {
    upstream: Option<String>,
    faults: Mutex<VecDeque<ProxyFault>>,
    recorded: Mutex<Vec<RecordedRequest>>,
    http: reqwest::Client,
}

impl RecordingProxy {
    /// Listens on a free loopback port and forwards to `upstream` (`http://host:port`).
    pub async fn start(upstream: Option<String>, faults: &[ProxyFault]) -> Self {
        let shared = Arc::new(Shared {
            upstream,
            faults: Mutex::new(faults.iter().copied().collect()),
            recorded: Mutex::default(),
            http: crate::client_builder().build().expect("an HTTP client can be made"),
        });
        let listener =
            tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("loopback has a free port");
        let port = listener.local_addr().expect("a bound socket has an address").port();
        let router = Router::new().fallback(pass).with_state(shared.clone());
        let task = tokio::spawn(async move {
            axum::serve(listener, router).await.expect("the proxy serves");
        });
        Self { shared, port, task }
    }

    /// The host setting for an SDK.
    pub fn host(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// All requests so far, in the order of their responses.
    pub fn recorded(&self) -> Vec<RecordedRequest> {
        self.shared.recorded.lock().expect("no proxy task panicked").clone()
    }
}

impl Drop for RecordingProxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn pass(
    State(shared): State<Arc<Shared>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let fault = shared.faults.lock().expect("no proxy task panicked").pop_front();
    let sent = match fault {
        Some(ProxyFault::GarbleBody) => body.slice(..body.len() / 2),
        _ => body.clone(),
    };
    let response = shared.forward(&method, &uri, &headers, sent).await;
    let seen = match fault {
        Some(ProxyFault::LoseResponse) => 503,
        Some(ProxyFault::Gone) => 410,
        _ => response.status,
    };
    let path = uri.path_and_query().map_or_else(String::new, ToString::to_string);
    let recorded = RecordedRequest {
        method: method.to_string(),
        path,
        headers,
        body: body.to_vec(),
        status: seen,
        retry_after: response.retry_after,
        response: serde_json::from_slice(&response.plain()).unwrap_or_default(),
    };
    shared.recorded.lock().expect("no proxy task panicked").push(recorded);
    response.with_status(seen)
}

/// A response of the node, as the SDK receives it.
struct NodeResponse {
    status: u16,
    retry_after: Option<u32>,
    encoding: Option<HeaderValue>,
    body: Bytes,
}

impl NodeResponse {
    /// The body, decompressed if necessary.
    fn plain(&self) -> Vec<u8> {
        let mut plain = Vec::new();
        if self.encoding.as_ref().is_some_and(|encoding| encoding == "gzip") {
            let read = GzDecoder::new(&*self.body).read_to_end(&mut plain);
            read.expect("the node compresses correctly");
        } else {
            plain.extend_from_slice(&self.body);
        }
        plain
    }

    fn with_status(self, status: u16) -> Response {
        let status = StatusCode::from_u16(status).expect("the status is valid in HTTP");
        let mut response =
            (status, [("content-type", "application/json")], self.body).into_response();
        if let Some(seconds) = self.retry_after {
            response.headers_mut().insert("retry-after", seconds.into());
        }
        if let Some(encoding) = self.encoding {
            response.headers_mut().insert("content-encoding", encoding);
        }
        response
    }
}

impl Shared {
    async fn forward(
        &self,
        method: &Method,
        uri: &Uri,
        headers: &HeaderMap,
        body: Bytes,
    ) -> NodeResponse {
        let Some(upstream) = &self.upstream else {
            let body = Bytes::from_static(br#"{"success":true}"#);
            return NodeResponse { status: 200, retry_after: None, encoding: None, body };
        };
        let mut request = self.http.request(method.clone(), format!("{upstream}{uri}")).body(body);
        for (name, value) in headers {
            if name != "host" && name != "content-length" && name != "connection" {
                request = request.header(name, value);
            }
        }
        let response = request.send().await.expect("the node responds to the proxy");
        let headers = response.headers();
        let retry_after =
            headers.get("retry-after").and_then(|value| value.to_str().ok()?.parse().ok());
        NodeResponse {
            status: response.status().as_u16(),
            retry_after,
            encoding: headers.get("content-encoding").cloned(),
            body: response.bytes().await.expect("the response has a body"),
        }
    }
}
