//! MCP over HTTP, without sessions.

use std::sync::Arc;

use ::http::header::HOST;
use ::http::{HeaderValue, Request, Response};
use acquaint_api::Service;
use acquaint_api::limits::BODY_BYTES_MAX;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use rmcp::model::{ErrorData, RequestId};
use rmcp::transport::streamable_http_server::session::never::NeverSessionManager;
use rmcp::transport::streamable_http_server::{StreamableHttpServerConfig, StreamableHttpService};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::server::Server;
use crate::tools;

/// The members of a request that name a tool.
#[derive(Deserialize)]
struct Call {
    id: RequestId,
    method: String,
    params: Named,
}

#[derive(Deserialize)]
struct Named {
    name: String,
}

/// The error of the protocol with this reason, if the body of a request calls a tool that writes.
pub fn refuse_write(body: &[u8], reason: &str) -> Option<Value> {
    let Call { id, method, params } = serde_json::from_slice(body).ok()?;
    (method == "tools/call" && tools::writes(&params.name)).then(|| {
        let error = ErrorData::invalid_request(reason.to_owned(), None);
        json!({"jsonrpc": "2.0", "id": id, "error": error})
    })
}

/// Answers one request for the caller of a service. The caller has checked `Host`, `Origin` and the
/// credentials.
pub async fn respond(service: Arc<dyn Service>, mut request: Request<Bytes>) -> Response<Bytes> {
    let config = StreamableHttpServerConfig::default()
        .with_legacy_session_mode(false)
        .with_json_response(true)
        .with_sse_keep_alive(None)
        .with_max_request_body_bytes(BODY_BYTES_MAX)
        .disable_allowed_hosts();
    // The library requires the header, which requests of HTTP/2 and of tests do not have.
    let headers = request.headers_mut();
    headers.entry(HOST).or_insert(HeaderValue::from_static("localhost"));
    let server = move || Ok(Server::new(Arc::clone(&service)));
    let server =
        StreamableHttpService::new(server, Arc::new(NeverSessionManager::default()), config);
    let response = server.handle(request.map(Full::new)).await;
    let (head, body) = response.into_parts();
    // The body is complete: there are no streams without sessions.
    let body = body.collect().await.map(|body| body.to_bytes()).unwrap_or_default();
    Response::from_parts(head, body)
}
