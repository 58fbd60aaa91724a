//! The address under which a client has reached the node.

use axum::http::{HeaderMap, Uri, header};

/// The host of a request, with its port.
pub(crate) fn host<'a>(uri: &'a Uri, headers: &'a HeaderMap) -> &'a str {
    let of_header = headers.get(header::HOST).and_then(|value| value.to_str().ok());
    of_header.or_else(|| uri.authority().map(|authority| authority.as_str())).unwrap_or("localhost")
}

/// The scheme of a request. `None` for a plain connection, before which a proxy may end TLS.
pub(crate) fn scheme(headers: &HeaderMap, has_tls: bool) -> Option<&'static str> {
    let forwarded = headers.get("x-forwarded-proto").and_then(|value| value.to_str().ok());
    // Each proxy can add its own.
    match forwarded.and_then(|all| all.split(',').next()) {
        Some("https") => Some("https"),
        Some("http") => Some("http"),
        _ => has_tls.then_some("https"),
    }
}
