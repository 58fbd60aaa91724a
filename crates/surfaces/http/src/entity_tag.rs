//! Entity tags: a client that has a response already gets 304 without the body.
//!
//! - A tag is a digest of the body. It changes whenever the body changes, with any parameter and at
//!   any consistency level.
//! - Tags are weak, because the compressed and the plain form of a body share one.
//! - Every GET of a customer has one. The batch lookup has none: it is a POST, for which
//!   `If-None-Match` is no question about a copy.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use serde::Serialize;
use xxhash_rust::xxh3::xxh3_128;

use crate::json_text::JsonText;

/// The length of a tag: `W/"`, 32 hexadecimal digits, `"`.
const TAG_BYTES: usize = 36;

/// The tags that the client has, from the header `If-None-Match`.
pub(crate) struct IfNoneMatch(Option<HeaderValue>);

impl<S: Send + Sync> FromRequestParts<S> for IfNoneMatch {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Infallible> {
        Ok(Self::of(&parts.headers))
    }
}

impl IfNoneMatch {
    /// The tags of a request.
    pub(crate) fn of(headers: &HeaderMap) -> Self {
        Self(headers.get(header::IF_NONE_MATCH).cloned())
    }

    /// A value as JSON with its tag, or 304 if the client has it.
    pub(crate) fn json(&self, value: &impl Serialize) -> Response {
        JsonText::of(value).map(|JsonText(text)| self.json_text(text)).into_response()
    }

    /// The same for JSON that is already written.
    pub(crate) fn json_text(&self, text: Bytes) -> Response {
        self.respond("application/json", text)
    }

    /// The same for a body of any type.
    pub(crate) fn respond(&self, content_type: &'static str, body: Bytes) -> Response {
        let tag = tag(&body);
        let is_known = self.0.as_ref().is_some_and(|known| matches(known, &tag));
        let mut response = match is_known {
            true => StatusCode::NOT_MODIFIED.into_response(),
            false => ([(header::CONTENT_TYPE, content_type)], body).into_response(),
        };
        let headers = response.headers_mut();
        headers.insert(header::ETAG, tag);
        // Personal data stays out of shared caches, and a client asks again each time.
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-cache"));
        response
    }
}

fn tag(body: &[u8]) -> HeaderValue {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    let mut text = [b'"'; TAG_BYTES];
    text[..2].copy_from_slice(b"W/");
    let (pairs, _) = text[3..TAG_BYTES - 1].as_chunks_mut();
    for (pair, byte) in pairs.iter_mut().zip(xxh3_128(body).to_be_bytes()) {
        *pair = [DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]];
    }
    HeaderValue::from_bytes(&text).unwrap_or_else(|_| HeaderValue::from_static("W/\"\""))
}

/// Whether `If-None-Match` names a tag. A proxy may have removed the mark of a weak tag.
fn matches(known: &HeaderValue, tag: &HeaderValue) -> bool {
    let strong = &tag.as_bytes()[2..];
    let known = known.as_bytes().split(|byte| *byte == b',').map(<[u8]>::trim_ascii);
    known.into_iter().any(|one| one == b"*" || one.strip_prefix(b"W/").unwrap_or(one) == strong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_are_compared_in_both_forms() {
        let one = tag(b"one");
        assert_eq!(one.as_bytes().len(), TAG_BYTES);
        assert_ne!(one, tag(b"two"));
        let text = one.to_str().unwrap_or_default();
        for (known, expected) in [
            (text.to_owned(), true),
            (format!("\"other\" , {text}"), true),
            (text.trim_start_matches("W/").to_owned(), true),
            ("*".to_owned(), true),
            ("\"other\"".to_owned(), false),
            (String::new(), false),
        ] {
            let header = HeaderValue::from_str(&known);
            assert_eq!(header.is_ok_and(|header| matches(&header, &one)), expected, "{known}");
        }
    }
}
