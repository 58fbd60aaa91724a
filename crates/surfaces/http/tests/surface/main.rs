//! Tests of the HTTP API with a real node in a temporary directory.
//!
//! Most tests call the router without a socket. `server` tests connections and the shutdown.

#![allow(clippy::unwrap_used)]

mod accounts;
mod attacks;
mod audit;
mod audited_reads;
mod browsers;
mod changes;
mod claimed_addresses;
mod cluster;
mod console;
mod console_import;
mod customer_tokens;
mod customer_view;
mod disclosure;
mod document;
mod duplicates;
mod examples;
mod identity;
mod limits;
mod merges;
mod openapi_scopes;
mod openapi_tools;
mod personalization;
mod preferences;
mod pressure;
mod profile_api;
mod profiles;
mod purpose_feed;
mod purposes;
mod reading;
mod review;
mod routes;
mod running_node;
mod sdk_forms;
mod search;
mod server;
mod service;
mod statements;
mod story;
mod tls;
mod tools;
mod tracking;

use std::future::pending;
use std::net::SocketAddr;
use std::sync::Arc;

use acquaint_http::{Options, router, serve};
use acquaint_node::Node;
use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, Request, StatusCode};
use http_body_util::BodyExt;
use serde_json::Value;
use tokio::net::TcpListener;
use tower::ServiceExt;

use running_node::RunningNode;

const KEYS: &str = r#"
[[workspace]]
name = "shop"
[[workspace.write_key]]
key = "browser-write-key"
name = "web"
[[workspace.write_key]]
key = "server-write-key"
name = "backend"
trust = "server"
[[workspace.token]]
name = "everything"
token = "token-of-all-scopes"
scopes = ["ingest", "profiles:read", "facts:read", "facts:write", "export", "restore", "erase", "admin", "audit:read", "cluster:admin"]
[[workspace.token]]
name = "reader"
token = "token-that-reads"
scopes = ["profiles:read"]
"#;

/// `server-write-key:` in base64.
const BASIC: &str = "Basic c2VydmVyLXdyaXRlLWtleTo=";
const TOKEN: &str = "Bearer token-of-all-scopes";
const READER: &str = "Bearer token-that-reads";

/// A node and its router.
struct Surface {
    node: Arc<Node>,
    router: Router,
    /// The last field, because its end waits for all other references to the node.
    running: RunningNode,
}

/// A complete response.
#[derive(Debug)]
struct Answer {
    status: StatusCode,
    headers: HeaderMap,
    text: String,
}

impl Surface {
    async fn open() -> Self {
        Self::with(KEYS, Options::default()).await
    }

    async fn with(keys: &str, options: Options) -> Self {
        let running = RunningNode::open(keys).await;
        let node = running.node.clone().unwrap();
        let router = router(Arc::clone(&node), options).unwrap();
        Self { node, router, running }
    }

    /// Serves the node on a socket, until this value is dropped.
    async fn listen(&self, options: Options) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        self.running.spawn(serve(Arc::clone(&self.node), options, listener, pending::<()>()));
        address
    }

    async fn send(&self, request: Request<Body>) -> Answer {
        let response = self.router.clone().oneshot(request).await.unwrap();
        let (parts, body) = response.into_parts();
        let bytes = body.collect().await.unwrap().to_bytes();
        let text = String::from_utf8_lossy(&bytes).into_owned();
        Answer { status: parts.status, headers: parts.headers, text }
    }

    /// Sends `METHOD path`, with an `Authorization` header if it is not empty.
    async fn ask(&self, line: &str, authorization: &str, body: impl Into<Body>) -> Answer {
        let (method, path) = line.split_once(' ').unwrap();
        let mut request = Request::builder().method(method).uri(path);
        if !authorization.is_empty() {
            request = request.header("authorization", authorization);
        }
        self.send(request.body(body.into()).unwrap()).await
    }

    async fn get(&self, path: &str) -> Answer {
        self.ask(&format!("GET {path}"), TOKEN, "").await
    }

    async fn track(&self, path: &str, body: &Value) -> Answer {
        self.ask(&format!("POST {path}"), BASIC, body.to_string()).await
    }
}

impl Answer {
    fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }

    /// The status and the code of an error in either form.
    fn failure(&self) -> (u16, String) {
        let body = self.json();
        let code = body["error"]["code"].as_str().or(body["code"].as_str());
        (self.status.as_u16(), code.unwrap_or("none").to_owned())
    }
}
