//! Extractors for the parts of a request.
//!
//! The extractors of axum reject a request with plain text. These return the JSON errors of the
//! API.

use std::borrow::Cow;

use acquaint_api::imports::ImportRun;
use acquaint_api::{ErrorCode, ProfileKey, ProfileKeyError};
use axum::extract::{FromRequestParts, Path};
use axum::http::request::Parts;
use serde::de::DeserializeOwned;
use utoipa::PartialSchema;
use utoipa::openapi::{RefOr, Schema};

use crate::failure::Failure;

/// A JSON body of any content type.
pub(crate) struct JsonBody<T>(pub(crate) T);

/// The query string. An unknown parameter is an error, so that no misspelled one is ignored.
pub(crate) struct Parameters<T>(pub(crate) T);

impl<T: DeserializeOwned + Send, S: Send + Sync> FromRequestParts<S> for Parameters<T> {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Failure> {
        query(parts.uri.query().unwrap_or_default()).map(Self)
    }
}

/// The first parameter with this name in a query string.
pub(crate) fn parameter<'a>(query: &'a str, name: &str) -> Option<Cow<'a, str>> {
    let mut pairs = form_urlencoded::parse(query.as_bytes());
    pairs.find(|(given, _)| given == name).map(|(_, value)| value)
}

/// Parses a query string.
pub(crate) fn query<T: DeserializeOwned>(text: &str) -> Result<T, Failure> {
    let pairs = form_urlencoded::parse(text.as_bytes());
    let pairs = serde_urlencoded::Deserializer::new(pairs);
    serde_path_to_error::deserialize(pairs).map_err(|error| {
        let message = format!("invalid query string: {error}");
        Failure::new(ErrorCode::InvalidRequest, message)
    })
}

/// The variable segment of a path, percent-decoded.
pub(crate) struct Segment(pub(crate) String);

impl<S: Send + Sync> FromRequestParts<S> for Segment {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Failure> {
        let Path(text) =
            Path::from_request_parts(parts, state).await.map_err(|_| invalid_path())?;
        Ok(Self(text))
    }
}

/// The error for a path that cannot be decoded.
pub(crate) fn invalid_path() -> Failure {
    Failure::new(ErrorCode::InvalidKey, "invalid path: the percent-encoded bytes are not UTF-8")
}

/// The type of a variable segment of a path.
pub(crate) trait FromSegment<'a>: Sized {
    /// Parses the text of the segment with this name.
    fn from_segment(name: &str, text: &'a str) -> Result<Self, Failure>;

    /// Its schema in the OpenAPI document.
    fn schema() -> RefOr<Schema> {
        <String as PartialSchema>::schema()
    }
}

impl<'a> FromSegment<'a> for &'a str {
    fn from_segment(_name: &str, text: &'a str) -> Result<Self, Failure> {
        Ok(text)
    }
}

impl FromSegment<'_> for ImportRun {
    fn from_segment(_name: &str, text: &str) -> Result<Self, Failure> {
        import_run(text)
    }
}

/// Implements [`FromSegment`] for numbers.
macro_rules! numbers {
    ($($number:ty),*) => {$(
        impl FromSegment<'_> for $number {
            fn from_segment(name: &str, text: &str) -> Result<Self, Failure> {
                text.parse().map_err(|_| not_a_number(name, text))
            }

            fn schema() -> RefOr<Schema> {
                <Self as PartialSchema>::schema()
            }
        }
    )*};
}

numbers!(u32, u64);

fn not_a_number(name: &str, text: &str) -> Failure {
    let (subject, advice) = match name {
        "node" => ("node id", "; GET /v1/cluster lists the nodes"),
        "epoch" => ("epoch", "; GET /v1/identity/rules lists the epochs"),
        name => (name, ""),
    };
    let message = format!("invalid {subject} `{text}`: expected a number{advice}");
    Failure::new(ErrorCode::InvalidRequest, message)
}

/// Parses the id of the run of an import.
pub(crate) fn import_run(text: &str) -> Result<ImportRun, Failure> {
    let run = text.parse::<ImportRun>();
    run.map_err(|error| Failure::new(ErrorCode::InvalidRequest, error.to_string()))
}

/// Parses a key.
pub(crate) fn key(text: &str) -> Result<ProfileKey, Failure> {
    text.parse()
        .map_err(|error: ProfileKeyError| Failure::new(ErrorCode::InvalidKey, error.to_string()))
}

/// Parses a key from a query string, where an unencoded `+` has become a space.
///
/// An email address contains no space, and a phone number does not start with one. In these places
/// the function restores the `+`.
pub(crate) fn key_of_query(text: &str) -> Result<ProfileKey, Failure> {
    let key = key(text)?;
    Ok(match key {
        ProfileKey::Identifier { namespace, value } => {
            let value = match namespace.as_str() {
                "email" => value.trim().replace(' ', "+"),
                "phone" if value.starts_with(' ') => format!("+{}", value.trim_start()),
                _ => value,
            };
            ProfileKey::Identifier { namespace, value }
        }
        key => key,
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde::Deserialize;

    use super::*;

    #[test]
    fn an_error_names_the_wrong_parameter() {
        #[derive(Debug, Deserialize, PartialEq)]
        #[serde(deny_unknown_fields)]
        struct Asked {
            limit: Option<usize>,
            name: String,
        }
        let asked = |limit, name: &str| {
            let name = name.to_owned();
            Ok(Asked { limit, name })
        };
        let check = |text: &str, expected: Result<Asked, &str>| {
            let read = query::<Asked>(text);
            let expected = expected.map_err(|message| {
                let message = format!("invalid query string: {message}");
                Failure::new(ErrorCode::InvalidRequest, message)
            });
            assert_eq!(read, expected, "{text}");
        };
        check("name=a%20b+c&limit=7", asked(Some(7), "a b c"));
        check("name", asked(None, ""));
        check("", Err("missing field `name`"));
        check("name=a&limit=x", Err("limit: invalid digit found in string"));
        check("name=a&name=b", Err("duplicate field `name`"));
        check(
            "name=a&colour=red",
            Err("colour: unknown field `colour`, expected `limit` or `name`"),
        );
    }

    #[test]
    fn a_plus_survives_the_query_string() {
        let check = |given: &str, expected: &str| {
            assert_eq!(key_of_query(given).unwrap().to_string(), expected)
        };
        check("email:ada shop@example.com", "email:ada+shop@example.com");
        check("phone: 15550109999", "phone:+15550109999");
        check("phone:555 010 9999", "phone:555 010 9999");
        check("loyalty_id:a b", "loyalty_id:a b");
    }
}
