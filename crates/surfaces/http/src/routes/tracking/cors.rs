//! CORS for the tracking API. Pages of any origin may send messages and read the response, as the
//! API uses no cookies.

use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ALLOW, VARY,
};
use axum::http::{HeaderMap, HeaderName, HeaderValue};
use axum::response::Response;

use super::is_endpoint;

/// The headers of a preflight response. `*` covers those with which RudderStack's SDK describes a
/// retry; it does not cover `authorization`.
const PREFLIGHT: [(HeaderName, HeaderValue); 3] = [
    (ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET,POST")),
    (
        ACCESS_CONTROL_ALLOW_HEADERS,
        HeaderValue::from_static(
            "authorization,content-type,content-encoding,idempotency-key,x-retry-count,\
             anonymousid,sentat,*",
        ),
    ),
    (ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static("3600")),
];

/// The response to an OPTIONS request for a tracking path.
pub(crate) fn preflight(path: &str) -> Response {
    let mut response = Response::default();
    let headers = response.headers_mut();
    open(headers);
    headers.extend(PREFLIGHT);
    let methods = match is_endpoint(path) {
        true => "POST",
        false => "GET,HEAD",
    };
    headers.insert(ALLOW, HeaderValue::from_static(methods));
    response
}

/// Allows pages of any origin to read a response.
pub(crate) fn allow(headers: &mut HeaderMap) {
    open(headers);
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("retry-after"));
}

fn open(headers: &mut HeaderMap) {
    let varies = "origin, access-control-request-method, access-control-request-headers";
    headers.append(VARY, HeaderValue::from_static(varies));
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
}
