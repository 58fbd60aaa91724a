//! The headers by which the attempts of one call are one write.

use acquaint_api::ErrorCode;
use acquaint_node::Attempt;
use axum::http::HeaderMap;
use utoipa::IntoParams;

use crate::failure::Failure;

/// The maximum length of an `Idempotency-Key`, in bytes.
const IDEMPOTENCY_KEY_BYTES_MAX: usize = 255;

/// The headers of a write that can be repeated, for the OpenAPI document.
#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
#[expect(dead_code, reason = "`attempt` reads the headers")]
pub(crate) struct AttemptHeaders {
    /// A text that the sender repeats in a retry. A statement, or a message without `messageId`,
    /// then counts once.
    #[param(rename = "Idempotency-Key", nullable = false)]
    idempotency_key: Option<String>,
    /// In a retry, the milliseconds since the first attempt. A write without a time of its own then
    /// does not replace what was stated meanwhile.
    #[param(rename = "Acquaint-Retry-Ms", nullable = false, maximum = 4_294_967_295_u32)]
    retry_ms: Option<u32>,
}

/// Reads the [`AttemptHeaders`].
pub(crate) fn attempt(headers: &HeaderMap) -> Result<Attempt, Failure> {
    let text = |name: &str| headers.get(name).map(|one| one.to_str().unwrap_or_default().trim());
    let invalid = |message: String| Failure::new(ErrorCode::InvalidRequest, message);
    let key = text("idempotency-key");
    if key.is_some_and(|key| key.is_empty() || key.len() > IDEMPOTENCY_KEY_BYTES_MAX) {
        return Err(invalid(format!(
            "invalid header `Idempotency-Key`: expected 1 to {IDEMPOTENCY_KEY_BYTES_MAX} ASCII characters"
        )));
    }
    let retry_ms = text("acquaint-retry-ms").map_or(Ok(0), str::parse).map_err(|_| {
        let max = u32::MAX;
        invalid(format!("invalid header `Acquaint-Retry-Ms`: expected a number from 0 to {max}"))
    })?;
    Ok(Attempt { idempotency_key: key.map(str::to_owned), retry_ms })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use axum::http::HeaderValue;

    use super::*;

    fn read(name: &'static str, text: &str) -> Result<Attempt, ErrorCode> {
        let mut headers = HeaderMap::new();
        headers.insert(name, HeaderValue::from_bytes(text.as_bytes()).unwrap());
        attempt(&headers).map_err(|failure| failure.code)
    }

    #[test]
    fn the_headers_are_checked() {
        assert_eq!(read("accept", "*/*"), Ok(Attempt::FIRST));
        assert_eq!(read("idempotency-key", " 7f9c ").unwrap().idempotency_key.unwrap(), "7f9c");
        for invalid in ["", " ", "schlüssel", &"k".repeat(256)] {
            assert_eq!(read("idempotency-key", invalid), Err(ErrorCode::InvalidRequest));
        }
        assert_eq!(read("acquaint-retry-ms", "250").unwrap().retry_ms, 250);
        for invalid in ["", "-1", "0.5", "4294967296"] {
            assert_eq!(read("acquaint-retry-ms", invalid), Err(ErrorCode::InvalidRequest));
        }
    }
}
