//! The credential in the `Authorization` header. The node decides whether it is valid.
//!
//! `axum-extra` has a typed header for it, which rejects Basic credentials without padding. Some
//! SDKs send them.

use axum::http::{HeaderMap, header};
use data_encoding::{BASE64, BASE64_NOPAD};

/// The credential in an `Authorization` header.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Credential<'a> {
    /// The Basic user name. SDKs leave the password empty.
    Basic(String),
    /// The bearer token.
    Bearer(&'a str),
}

/// The credential of a request. An unreadable header counts as none.
pub(crate) fn credential(headers: &HeaderMap) -> Option<Credential<'_>> {
    let text = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, value) = text.trim().split_once(' ')?;
    let value = value.trim();
    if scheme.eq_ignore_ascii_case("bearer") {
        return (!value.is_empty()).then_some(Credential::Bearer(value));
    }
    if !scheme.eq_ignore_ascii_case("basic") {
        return None;
    }
    let bytes =
        BASE64.decode(value.as_bytes()).or_else(|_| BASE64_NOPAD.decode(value.as_bytes())).ok()?;
    let pair = String::from_utf8(bytes).ok()?;
    let user = pair.split_once(':').map_or(pair.as_str(), |(user, _)| user);
    (!user.is_empty()).then(|| Credential::Basic(user.to_owned()))
}

/// The bearer token of a request.
pub(crate) fn bearer(headers: &HeaderMap) -> Option<&str> {
    match credential(headers)? {
        Credential::Bearer(token) => Some(token),
        Credential::Basic(_) => None,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn check(header: &str, expected: Option<Credential<'_>>) {
        let mut headers = HeaderMap::new();
        headers.insert(header::AUTHORIZATION, header.parse().unwrap());
        assert_eq!(credential(&headers), expected, "{header}");
    }

    #[test]
    fn credentials() {
        let basic = |key: &str| Some(Credential::Basic(key.into()));
        check("Basic d3JpdGVLZXk6", basic("writeKey"));
        check("basic d3JpdGVLZXk=", basic("writeKey"));
        check("Basic d3JpdGVLZXk", basic("writeKey"));
        check("Basic a2V5OnNlY3JldA==", basic("key"));
        check("Bearer  token ", Some(Credential::Bearer("token")));
        for header in ["Basic", "Basic !!", "Basic Og==", "Bearer ", "Digest x", "d3JpdGVLZXk6"] {
            check(header, None);
        }
        assert_eq!(credential(&HeaderMap::new()), None);
    }
}
