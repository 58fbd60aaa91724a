//! The protection of a node without access keys against web pages.
//!
//! Such a node listens on loopback only, but a browser on the same machine can still call it for
//! any page on the internet. A page can do so through a domain name that resolves to loopback (DNS
//! rebinding), or through a cross-origin request, which the browser sends even if it hides the
//! response. The guard therefore accepts only requests whose `Host` and `Origin` are loopback
//! names.
//!
//! Tracking routes need no guard: a page may send interactions, and the response reveals nothing.

use std::net::IpAddr;

use acquaint_api::ErrorCode;
use axum::http::header::{HOST, HeaderName, ORIGIN};
use axum::http::{HeaderMap, HeaderValue};

use crate::failure::Failure;

/// Rejects a request to a name that is not loopback, or from a page of another machine.
pub(crate) fn check(headers: &HeaderMap) -> Result<(), Failure> {
    if is_local(headers) {
        return Ok(());
    }
    let message = "a node without access keys accepts only requests to a loopback address and from \
                   pages of the same machine: configure a token to allow others";
    Err(Failure::new(ErrorCode::Forbidden, message))
}

fn is_local(headers: &HeaderMap) -> bool {
    let host = text(headers, &HOST).map(is_loopback);
    let origin = headers.get(ORIGIN).map(is_loopback_origin);
    host.unwrap_or(true) && origin.unwrap_or(true)
}

/// Whether a page is from the same machine. The origin `null` of a sandboxed page is not.
pub(crate) fn is_loopback_origin(origin: &HeaderValue) -> bool {
    let origin = origin.to_str().unwrap_or_default();
    origin.split_once("://").is_some_and(|(_, authority)| is_loopback(authority))
}

fn text<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    // A value that is not text counts as a foreign name.
    headers.get(name).map(|value| value.to_str().unwrap_or("?"))
}

/// Whether `host` or `host:port` is a loopback name.
fn is_loopback(authority: &str) -> bool {
    let host = match authority.strip_prefix('[') {
        Some(rest) => rest.split(']').next().unwrap_or_default(),
        None => authority.split(':').next().unwrap_or_default(),
    };
    let name = host.trim_end_matches('.').to_ascii_lowercase();
    name == "localhost"
        || name.ends_with(".localhost")
        || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_names() {
        for (authority, expected) in [
            ("127.0.0.1:8080", true),
            ("127.8.9.10", true),
            ("[::1]:8080", true),
            ("localhost:8080", true),
            ("LocalHost.", true),
            ("shop.localhost:3000", true),
            ("example.com", false),
            ("localhost.example.com", false),
            ("127.0.0.1.example.com:8080", false),
            ("192.0.2.1", false),
            ("", false),
            ("?", false),
        ] {
            assert_eq!(is_loopback(authority), expected, "{authority}");
        }
    }
}
