//! HTTP responses, each with the headers that restrict the browser.

use bytes::Bytes;
use http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION,
    REFERRER_POLICY, SET_COOKIE, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderName, HeaderValue, StatusCode};
use maud::Markup;

use crate::assets::Asset;

pub(crate) type Response = http::Response<Bytes>;

const PAGE_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; \
    img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; \
    frame-ancestors 'none'";
/// A drawing has its own style sheet, and runs no script.
const DRAWING_POLICY: &str =
    "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'; sandbox";

fn new(status: StatusCode, media_type: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(body.into());
    *response.status_mut() = status;
    let headers = [
        (CONTENT_TYPE, media_type),
        (CONTENT_SECURITY_POLICY, PAGE_POLICY),
        (CACHE_CONTROL, "no-store"),
        (REFERRER_POLICY, "same-origin"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    ];
    let headers = headers.map(|(name, value)| (name, HeaderValue::from_static(value)));
    response.headers_mut().extend(headers);
    response
}

/// Sets a header. A text that no header can hold is left out.
fn with(mut response: Response, name: HeaderName, value: &str) -> Response {
    // `from_str` takes only ASCII.
    if let Ok(value) = HeaderValue::from_bytes(value.as_bytes()) {
        response.headers_mut().insert(name, value);
    }
    response
}

pub(crate) fn html(status: StatusCode, document: Markup) -> Response {
    let response = new(status, "text/html; charset=utf-8", document.into_string());
    match status {
        StatusCode::UNAUTHORIZED => with(response, WWW_AUTHENTICATE, "Bearer"),
        _ => response,
    }
}

pub(crate) fn drawing(svg: String) -> Response {
    with(new(StatusCode::OK, "image/svg+xml", svg), CONTENT_SECURITY_POLICY, DRAWING_POLICY)
}

pub(crate) fn csv(text: String) -> Response {
    with(new(StatusCode::OK, "text/csv; charset=utf-8", text), CONTENT_DISPOSITION, "attachment")
}

/// A file that the browser saves under the last part of its path, and never shows.
pub(crate) fn download(bytes: impl Into<Bytes>) -> Response {
    with(new(StatusCode::OK, "application/octet-stream", bytes), CONTENT_DISPOSITION, "attachment")
}

/// A file. During an upgrade, a page can name another version, which no cache must keep.
pub(crate) fn asset(asset: &Asset, version: Option<&str>) -> Response {
    let response = new(StatusCode::OK, asset.media_type, asset.text);
    match version == Some(&asset.version()) {
        true => with(response, CACHE_CONTROL, "max-age=31536000, immutable"),
        false => response,
    }
}

pub(crate) fn redirect(url: &str) -> Response {
    with(new(StatusCode::SEE_OTHER, "text/plain", ""), LOCATION, url)
}

pub(crate) fn redirect_with_cookie(url: &str, cookie: &str) -> Response {
    with(redirect(url), SET_COOKIE, cookie)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_keeps_letters_beyond_ascii() {
        let url = "/console/search?q=Müller";
        assert_eq!(redirect(url).headers()[LOCATION].as_bytes(), url.as_bytes());
    }
}
