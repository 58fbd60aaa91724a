//! Reads a request body within a size limit.
//!
//! - The limit applies to the decompressed size. Decompression stops one byte past it, so a zip
//!   bomb uses no more memory than the largest valid body.
//! - A body that is too large is read and discarded up to a second limit. A client that is still
//!   sending then receives the response instead of a connection reset.
//! - A body that does not arrive in time is an error.
//!
//! The layers of `tower-http` do not discard the rest of a body, and their errors are plain text.

use std::io::Read;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_api::limits::BODY_PARSED_BYTES_MAX;
use acquaint_api::tracking::json::parsed_bytes;
use axum::body::{Body, HttpBody};
use axum::http::{HeaderMap, header};
use bytes::{Bytes, BytesMut};
use flate2::read::MultiGzDecoder;
use http_body_util::BodyExt;
use serde::de::DeserializeOwned;

use crate::failure::{Failure, RETRY_AFTER_SECONDS_DEFAULT};

/// The bytes of an oversized body that are discarded before the response.
const DISCARD_BYTES_MAX: usize = 8 << 20;

/// The fixed overhead of gzip for incompressible data.
const GZIP_HEADER_BYTES: usize = 64;
/// The overhead of gzip for each block is below this fraction of the data.
const GZIP_BLOCK_SHARE: usize = 1_024;
/// The bytes that are decompressed before memory is reserved for them.
const GZIP_STEP_BYTES: u64 = 64 << 10;

/// The compression of a body.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Encoding {
    Identity,
    Gzip,
}

impl Encoding {
    pub(crate) fn of(headers: &HeaderMap) -> Result<Self, Failure> {
        let Some(value) = headers.get(header::CONTENT_ENCODING) else {
            return Ok(Self::Identity);
        };
        match value.to_str().map(|text| text.trim().to_ascii_lowercase()).as_deref() {
            Ok("" | "identity") => Ok(Self::Identity),
            Ok("gzip" | "x-gzip") => Ok(Self::Gzip),
            _ => Err(Failure::new(
                ErrorCode::InvalidEncoding,
                "unknown content encoding: expected gzip or identity",
            )),
        }
    }
}

/// Reads and decompresses a body of at most `bytes_max` bytes.
pub(crate) async fn read(
    headers: &HeaderMap,
    body: Body,
    bytes_max: usize,
    time_max: Duration,
) -> Result<Bytes, Failure> {
    receive(Encoding::of(headers)?, body, bytes_max, time_max, |_| Ok(())).await
}

/// The same, with calls of `reserve` for the growing size of the body.
pub(crate) async fn receive(
    encoding: Encoding,
    body: Body,
    bytes_max: usize,
    time_max: Duration,
    mut reserve: impl FnMut(usize) -> Result<(), Failure>,
) -> Result<Bytes, Failure> {
    let received_max = match encoding {
        Encoding::Identity => bytes_max,
        Encoding::Gzip => bytes_max + bytes_max / GZIP_BLOCK_SHARE + GZIP_HEADER_BYTES,
    };
    let received = tokio::time::timeout(time_max, collect(body, received_max, &mut reserve))
        .await
        .map_err(|_| interrupted(ErrorCode::Timeout, "the request body did not arrive in time"))??
        .ok_or_else(|| too_large(bytes_max))?;
    match encoding {
        Encoding::Identity => Ok(received),
        Encoding::Gzip => gunzip(&received, bytes_max, reserve),
    }
}

/// The failure of an upload, which can succeed on a better connection.
fn interrupted(code: ErrorCode, message: &'static str) -> Failure {
    Failure::new(code, message).retry_after(RETRY_AFTER_SECONDS_DEFAULT)
}

/// Collects a body. Returns `None` if it is too large.
async fn collect(
    mut body: Body,
    bytes_max: usize,
    mut reserve: impl FnMut(usize) -> Result<(), Failure>,
) -> Result<Option<Bytes>, Failure> {
    let mut received = BytesMut::new();
    let mut discarded = 0;
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|_| {
            interrupted(
                ErrorCode::InvalidRequest,
                "cannot read the request body: the connection closed early",
            )
        })?;
        let Ok(data) = frame.into_data() else {
            continue;
        };
        if discarded == 0 && received.len() + data.len() <= bytes_max {
            reserve(received.len() + data.len())?;
            if received.is_empty() && body.is_end_stream() {
                // Most bodies arrive as a whole, and are not copied.
                return Ok(Some(data));
            }
            received.extend_from_slice(&data);
            continue;
        }
        discarded += data.len();
        if discarded > DISCARD_BYTES_MAX {
            break;
        }
    }
    Ok((discarded == 0).then(|| received.freeze()))
}

fn gunzip(
    compressed: &[u8],
    bytes_max: usize,
    mut reserve: impl FnMut(usize) -> Result<(), Failure>,
) -> Result<Bytes, Failure> {
    let mut body = Vec::new();
    let bound = u64::try_from(bytes_max).unwrap_or(u64::MAX).saturating_add(1);
    let mut decoder = MultiGzDecoder::new(compressed).take(bound);
    let broken = |_| {
        let message = "cannot decompress the body: it is not a complete gzip stream";
        Failure::new(ErrorCode::InvalidEncoding, message)
    };
    while decoder.by_ref().take(GZIP_STEP_BYTES).read_to_end(&mut body).map_err(broken)? > 0 {
        if body.len() > bytes_max {
            return Err(too_large(bytes_max));
        }
        reserve(body.len().max(compressed.len()))?;
    }
    body.shrink_to_fit();
    Ok(body.into())
}

fn too_large(bytes_max: usize) -> Failure {
    Failure::new(
        ErrorCode::TooLarge,
        format!("the body exceeds the limit of {bytes_max} bytes (after decompression)"),
    )
}

/// Parses a JSON body.
pub(crate) fn json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Failure> {
    check_parsed_size(bytes)?;
    serde_json::from_slice(bytes).map_err(|error| {
        if error.is_data() {
            return Failure::new(
                ErrorCode::InvalidRequest,
                format!("invalid request body: {error}"),
            );
        }
        Failure::new(ErrorCode::InvalidJson, format!("invalid JSON in the request body: {error}"))
    })
}

/// Fails if a JSON body would take too much memory when parsed.
pub(crate) fn check_parsed_size(bytes: &[u8]) -> Result<(), Failure> {
    if parsed_bytes(bytes) <= BODY_PARSED_BYTES_MAX {
        return Ok(());
    }
    let message = format!(
        "size of the parsed body exceeds the limit of {BODY_PARSED_BYTES_MAX} bytes: send fewer \
         objects and lists"
    );
    Err(Failure::new(ErrorCode::TooLarge, message))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    async fn code(encoding: &'static str, body: Vec<u8>) -> Result<Bytes, ErrorCode> {
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_ENCODING, encoding.parse().unwrap());
        let read = read(&headers, Body::from(body), 1_000, Duration::from_secs(5)).await;
        read.map_err(|failure| failure.code)
    }

    #[tokio::test]
    async fn the_limit_is_exact() {
        assert_eq!(code("", vec![b'x'; 1_000]).await.unwrap().len(), 1_000);
        assert_eq!(code("", vec![b'x'; 1_001]).await, Err(ErrorCode::TooLarge));
        assert_eq!(code("gzip", gzip(&[b'x'; 1_000])).await.unwrap().len(), 1_000);
        assert_eq!(code("GZIP", gzip(&[b'x'; 1_001])).await, Err(ErrorCode::TooLarge));
    }

    #[tokio::test]
    async fn the_overhead_of_gzip_does_not_count() {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::none());
        encoder.write_all(&[b'x'; 1_000]).unwrap();
        let compressed = encoder.finish().unwrap();
        assert!(compressed.len() > 1_000, "{}", compressed.len());
        assert_eq!(code("gzip", compressed).await.unwrap().len(), 1_000);
    }

    #[tokio::test]
    async fn a_zip_bomb_stops_at_the_limit() {
        let bomb = gzip(&vec![0; 900_000]);
        assert!(bomb.len() < 1_000, "{}", bomb.len());
        assert_eq!(code("gzip", bomb).await, Err(ErrorCode::TooLarge));
    }

    #[tokio::test]
    async fn broken_encodings() {
        let mut cut = gzip(b"{\"userId\":\"u\"}");
        cut.truncate(cut.len() - 5);
        assert_eq!(code("gzip", cut).await, Err(ErrorCode::InvalidEncoding));
        assert_eq!(code("gzip", b"{}".to_vec()).await, Err(ErrorCode::InvalidEncoding));
        assert_eq!(code("br", b"{}".to_vec()).await, Err(ErrorCode::InvalidEncoding));
    }
}
