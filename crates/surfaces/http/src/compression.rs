//! Compresses response bodies with gzip, for clients that accept it.
//!
//! - Small bodies stay as they are: they fit into one packet anyway.
//! - Streams, such as exports, stay as they are.
//! - A client that does not ask for it costs one look at its headers.
//! - A large body is compressed on another thread. `tower-http` would do it on the thread of the
//!   connection, where lookups wait.

use std::io::Write;

use axum::body::{Body, HttpBody};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use http_body_util::BodyExt;

/// The size from which a body is compressed.
const BYTES_MIN: u64 = 1_024;
/// The size from which a body is compressed on a thread for blocking work.
const BLOCKING_BYTES_MIN: usize = 128 << 10;

/// Whether a request accepts gzip.
pub(crate) fn is_accepted(headers: &HeaderMap) -> bool {
    let values = headers.get_all(header::ACCEPT_ENCODING).iter();
    let mut codings =
        values.filter_map(|value| value.to_str().ok()).flat_map(|value| value.split(','));
    codings.any(|coding| {
        let (name, weight) = coding.split_once(';').unwrap_or((coding, ""));
        let weight = weight.trim().strip_prefix("q=").map(str::parse::<f32>);
        name.trim().eq_ignore_ascii_case("gzip") && !matches!(weight, Some(Ok(0.0)))
    })
}

/// Compresses a response if its body is complete, large enough and text.
pub(crate) async fn compress(response: Response) -> Response {
    if !is_compressible(&response) {
        return response;
    }
    let (mut head, body) = response.into_parts();
    let Ok(body) = body.collect().await.map(http_body_util::Collected::to_bytes) else {
        // A body of known size is in memory, so this does not happen.
        head.headers.remove(header::CONTENT_LENGTH);
        return Response::from_parts(head, Body::empty());
    };
    let compressed = match body.len() < BLOCKING_BYTES_MIN {
        true => gzip(&body),
        false => {
            let body = body.clone();
            tokio::task::spawn_blocking(move || gzip(&body)).await.unwrap_or_default()
        }
    };
    head.headers.append(header::VARY, HeaderValue::from_static("accept-encoding"));
    let Some(compressed) = compressed else {
        return Response::from_parts(head, body.into());
    };
    head.headers.remove(header::CONTENT_LENGTH);
    head.headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    Response::from_parts(head, compressed.into())
}

fn is_compressible(response: &Response) -> bool {
    let headers = response.headers();
    let is_text = || {
        let kind = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
        kind.is_some_and(|kind| {
            kind.starts_with("text/")
                || ["json", "javascript", "xml"].iter().any(|part| kind.contains(part))
        })
    };
    response.body().size_hint().exact().is_some_and(|bytes| bytes >= BYTES_MIN)
        && !headers.contains_key(header::CONTENT_ENCODING)
        && is_text()
}

/// The fastest level: most responses are small, and a client waits.
fn gzip(body: &[u8]) -> Option<Bytes> {
    let mut encoder = GzEncoder::new(Vec::with_capacity(body.len() / 3), Compression::fast());
    encoder.write_all(body).ok()?;
    encoder.finish().ok().map(Bytes::from)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn gzip_is_accepted_by_name() {
        let check = |text: &str, expected: bool| {
            let mut headers = HeaderMap::new();
            headers.insert(header::ACCEPT_ENCODING, text.parse().unwrap());
            assert_eq!(is_accepted(&headers), expected, "{text}");
        };
        check("gzip", true);
        check("deflate, GZIP;q=0.5, br", true);
        check("gzip;q=0", false);
        check("gzip; q=0.000", false);
        check("br, zstd", false);
        check("identity", false);
        assert!(!is_accepted(&HeaderMap::new()));
    }
}
