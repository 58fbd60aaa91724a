//! CORS for reads: pages of the configured origins may read customers.
//!
//! - Every GET, the batch lookup and the tools for agents are open to them. Other writes are not.
//! - A page needs a token like every other client. There are no cookies, so the responses do not
//!   allow credentials.
//! - Without configured origins, no response has a CORS header. The tracking API has its own rules.

use axum::extract::Request;
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ORIGIN, VARY,
};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse, Response};

/// The paths that are open with the method POST.
const POSTED: [&str; 2] = ["/v1/profiles/lookup", "/mcp"];
const EXPOSED: &str = "acquaint-age-ms, acquaint-consistency, acquaint-position, etag, retry-after, \
    www-authenticate, x-request-id";

/// The origin of a page that may see the response. `None` for writes and for other origins.
pub(crate) fn reader(origins: &[String], request: &Request) -> Option<HeaderValue> {
    if origins.is_empty() {
        return None;
    }
    let is_open = match *request.method() {
        Method::GET | Method::HEAD | Method::OPTIONS => true,
        Method::POST => POSTED.contains(&request.uri().path()),
        _ => false,
    };
    let origin = request.headers().get(ORIGIN).filter(|_| is_open)?;
    allows(origins, origin).then(|| origin.clone())
}

/// Whether pages of an origin may read.
pub(crate) fn allows(origins: &[String], origin: &HeaderValue) -> bool {
    origins.iter().any(|known| known == "*" || known.as_bytes() == origin)
}

/// The response to the question of a browser whether a page may read.
pub(crate) fn preflight(path: &str) -> Response {
    let methods = if POSTED.contains(&path) { "POST" } else { "GET" };
    let mut response = StatusCode::NO_CONTENT.into_response();
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static(methods));
    let sent = HeaderValue::from_static(
        "acquaint-identity-hash, acquaint-reason, acquaint-retry-ms, acquaint-user, authorization, \
         content-type, idempotency-key, if-none-match, last-event-id, mcp-method, mcp-name, \
         mcp-protocol-version, mcp-session-id, traceparent, tracestate",
    );
    headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, sent);
    headers.insert(ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static("3600"));
    response
}

/// Allows a page to see a response.
pub(crate) fn allow(headers: &mut HeaderMap, origin: HeaderValue) {
    headers.append(VARY, HeaderValue::from_static("origin"));
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
}
