//! The headers for the audit log: `Acquaint-Reason` and `Acquaint-Surface`.

use acquaint_api::ErrorCode;
use acquaint_api::audit::{SURFACE_HEADER, Surface};
use acquaint_api::limits::FACT_TEXT_BYTES_MAX;
use axum::http::{HeaderMap, HeaderName};

use crate::failure::Failure;

const REASON: HeaderName = HeaderName::from_static("acquaint-reason");
const SURFACE: HeaderName = HeaderName::from_static(SURFACE_HEADER);

/// The surface that the request declares. It cannot be one whose reads are recorded less.
pub(super) fn surface(headers: &HeaderMap) -> Result<Option<Surface>, Failure> {
    match headers.get(SURFACE) {
        None => Ok(None),
        Some(name) if name == Surface::Mcp.as_str() => Ok(Some(Surface::Mcp)),
        Some(_) => {
            let message = "unknown header `Acquaint-Surface`: expected mcp";
            Err(Failure::new(ErrorCode::InvalidRequest, message))
        }
    }
}

/// The reason, or an empty text.
pub(super) fn of(headers: &HeaderMap) -> Result<String, Failure> {
    let Some(value) = headers.get(REASON) else {
        return Ok(String::new());
    };
    checked("header `Acquaint-Reason`", value.as_bytes())
}

/// A reason as the audit log accepts it. An error has the `name` of its place in the request.
pub(super) fn checked(name: &str, reason: &[u8]) -> Result<String, Failure> {
    let text = std::str::from_utf8(reason).ok().map(str::trim);
    let is_valid =
        |text: &&str| text.len() <= FACT_TEXT_BYTES_MAX && !text.chars().any(char::is_control);
    text.filter(is_valid).map(str::to_owned).ok_or_else(|| {
        let message = format!(
            "invalid {name}: expected printable UTF-8 of at most {FACT_TEXT_BYTES_MAX} bytes"
        );
        Failure::new(ErrorCode::InvalidRequest, message)
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use axum::http::HeaderValue;

    use super::*;

    #[test]
    fn a_reason_is_short_printable_text() {
        let check = |value: &[u8], expected: Option<&str>| {
            let mut headers = HeaderMap::new();
            headers.insert(REASON, HeaderValue::from_bytes(value).unwrap());
            assert_eq!(of(&headers).ok().as_deref(), expected, "{value:?}");
        };
        check(b" ticket 4711 ", Some("ticket 4711"));
        check("Rückfrage – 山田".as_bytes(), Some("Rückfrage – 山田"));
        check(b"", Some(""));
        check(b"a\tb", None);
        check(b"\xFF", None);
        check(&[b'x'; FACT_TEXT_BYTES_MAX], Some(&"x".repeat(FACT_TEXT_BYTES_MAX)));
        check(&[b'x'; FACT_TEXT_BYTES_MAX + 1], None);
        assert_eq!(of(&HeaderMap::new()).unwrap(), "");
    }
}
