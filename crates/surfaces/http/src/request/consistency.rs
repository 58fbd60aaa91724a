//! The guarantees of a read: requested in the query string, and reported in the response headers.
//!
//! | parameter | response header |
//! |---|---|
//! | `consistency` | `acquaint-consistency`: the level of the read |
//! | `after` | `acquaint-position`: a position that covers everything in the response |
//! | `max_staleness` | `acquaint-age-ms`: the maximum staleness, if it is known |
//!
//! Without parameters, a read is local. With `after` alone, it is a session read.

use std::borrow::Cow;

use acquaint_api::cluster::Consistency;
use acquaint_api::{ErrorCode, TokenError};
use acquaint_node::{Reached, Read, ReadGuarantee};
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue};
use axum::response::{IntoResponse, IntoResponseParts, Response, ResponseParts};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use utoipa::IntoParams;

use super::extract;
use crate::failure::Failure;

const CONSISTENCY: HeaderName = HeaderName::from_static("acquaint-consistency");
const POSITION: HeaderName = HeaderName::from_static("acquaint-position");
const AGE_MS: HeaderName = HeaderName::from_static("acquaint-age-ms");

/// The parameter with the purpose of a read. The extractor of the caller reads it.
pub(crate) const PURPOSE: &str = "purpose";
/// The parameter that decides whether a read follows claims. The extractor of the caller reads it too.
pub(crate) const PROOF: &str = "proof";
/// The names of the parameters that every read supports.
const NAMES: [&str; 5] = ["consistency", "after", "max_staleness", PURPOSE, PROOF];

/// The parameters that every read supports.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReadParameters {
    /// The consistency level. `strong` includes all writes that any node acknowledged before the
    /// request. `session` includes the position `after`. `local` includes only the writes that this
    /// node has applied. The default is `session` with `after`, else `local`.
    #[param(inline)]
    consistency: Option<Consistency>,
    /// A position that the response must include.
    after: Option<String>,
    /// The maximum staleness of the response, in milliseconds. The default is that of the node, a
    /// minute unless it is configured otherwise.
    max_staleness: Option<u64>,
    /// The purpose of the read, such as `support`. The response contains only the data that the
    /// purpose includes, and lists the rest in `withheld`. The default is the purpose of the token.
    #[expect(dead_code, reason = "the extractor of the caller reads it")]
    purpose: Option<String>,
    /// By default, a key that only a page connects with a customer gives only its own messages.
    /// `false` follows such claims. `true` follows none, even in a workspace that trusts its pages,
    /// and hides the ids of the claimed profiles.
    #[expect(dead_code, reason = "the extractor of the caller reads it")]
    proof: Option<bool>,
}

impl ReadParameters {
    /// Adds the position from the body of a request.
    pub(crate) fn or_after(mut self, after: Option<String>) -> Result<Self, Failure> {
        if self.after.is_some() && after.is_some() {
            let message = "duplicate `after` in the query string and in the body";
            return Err(Failure::new(ErrorCode::InvalidRequest, message));
        }
        self.after = self.after.or(after);
        Ok(self)
    }

    /// Validates the parameters.
    pub(crate) fn read_at(self) -> Result<ReadGuarantee, Failure> {
        let is_bounded = self.max_staleness.is_some();
        let consistency = Consistency::of(self.consistency, self.after.is_some(), is_bounded)
            .map_err(|error| Failure::new(ErrorCode::InvalidRequest, error.to_string()))?;
        let after = self.after.as_deref().map(str::parse).transpose();
        let after = after.map_err(|error: TokenError| {
            Failure::new(ErrorCode::InvalidToken, format!("`after`: {error}"))
        })?;
        Ok(ReadGuarantee { consistency, after, max_staleness_ms: self.max_staleness })
    }
}

/// The query string of a read: the parameters of the route, and the guarantees.
pub(crate) struct ReadQuery<T> {
    pub(crate) parameters: T,
    pub(crate) at: ReadGuarantee,
}

/// The parameters of a route that has none of its own.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NoParameters {}

impl<T: DeserializeOwned + Send, S: Send + Sync> FromRequestParts<S> for ReadQuery<T> {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Failure> {
        let (common, own) = split(parts.uri.query().unwrap_or_default());
        let common: ReadParameters = extract::query(&common)?;
        let parameters = extract::query(&own).map_err(also_common)?;
        Ok(Self { parameters, at: common.read_at()? })
    }
}

/// The parameters of the route in the query string of a read.
pub(crate) fn own_parameters<T: DeserializeOwned>(query: &str) -> Result<T, Failure> {
    let (_, own) = split(query);
    extract::query(&own).map_err(also_common)
}

/// The guarantees that the query string of a read asks for.
pub(crate) fn guarantee(query: &str) -> Result<ReadGuarantee, Failure> {
    let (common, _) = split(query);
    extract::query::<ReadParameters>(&common)?.read_at()
}

/// Adds the common parameters to the error about an unknown one, which lists those of the route.
fn also_common(mut failure: Failure) -> Failure {
    if failure.message.contains("unknown field") {
        let own = failure.message.trim_end_matches(", there are no fields");
        let names = NAMES.map(|name| format!("`{name}`")).join(", ");
        failure.message = format!("{own}; every read also takes {names}").into();
    }
    failure
}

/// Splits a query string into the common parameters and those of the route. Only a mixed query
/// string is copied.
fn split(query: &str) -> (Cow<'_, str>, Cow<'_, str>) {
    let is_common = |pair: &&str| NAMES.contains(&pair.split('=').next().unwrap_or_default());
    let mut pairs = query.split('&');
    let common_first = pairs.next().is_some_and(|pair| is_common(&pair));
    if pairs.all(|pair| is_common(&pair) == common_first) {
        return match common_first {
            true => (query.into(), "".into()),
            false => ("".into(), query.into()),
        };
    }
    let (common, own): (Vec<&str>, Vec<&str>) = query.split('&').partition(is_common);
    (common.join("&").into(), own.join("&").into())
}

/// The guarantees that a response keeps, for its headers.
pub(crate) struct Guarantees(pub(crate) Reached);

/// The response to a read, with the headers of its guarantees. An error such as `profile_not_found`
/// has them too.
pub(crate) fn respond<T, E: Into<Failure>, R: IntoResponse>(
    read: Read<T, E>,
    render: impl FnOnce(T) -> R,
) -> Response {
    let response = match read.outcome {
        Ok(answer) => render(answer).into_response(),
        Err(error) => error.into().into_response(),
    };
    (Guarantees(read.reached), response).into_response()
}

impl IntoResponseParts for Guarantees {
    type Error = Failure;

    fn into_response_parts(self, mut parts: ResponseParts) -> Result<ResponseParts, Failure> {
        let Reached { freshness, position } = self.0;
        let headers = parts.headers_mut();
        let consistency = HeaderValue::from_static(freshness.consistency.as_str());
        headers.insert(CONSISTENCY, consistency);
        let position = HeaderValue::try_from(position.text()).map_err(|error| {
            tracing::error!(%error, "cannot write a position as a header");
            Failure::new(ErrorCode::Internal, "cannot write the position of the response")
        })?;
        headers.insert(POSITION, position);
        if let Some(age_ms) = freshness.age_ms {
            headers.insert(AGE_MS, HeaderValue::from(age_ms));
        }
        Ok(parts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_string_is_split_by_parameter_name() {
        let check = |query: &str, common: &str, own: &str| {
            assert_eq!(split(query), (common.into(), own.into()), "{query}");
        };
        check("", "", "");
        check("a=1&b=after", "", "a=1&b=after");
        check("a=1&after=p&b=after", "after=p", "a=1&b=after");
        check("max_staleness=5&consistency", "max_staleness=5&consistency", "");
        check("afterwards=1&after_=2", "", "afterwards=1&after_=2");
    }

    #[test]
    fn contradictory_parameters_are_rejected() {
        let check = |query: &str, message: Option<&str>| {
            let asked = extract::query::<ReadParameters>(query).and_then(ReadParameters::read_at);
            match (asked, message) {
                (Ok(_), None) => {}
                (Err(failure), Some(part)) if failure.message.contains(part) => {}
                (asked, _) => panic!("{query}: {asked:?}"),
            }
        };
        check("", None);
        check("consistency=strong", None);
        check("consistency=local&max_staleness=100", None);
        check("consistency=session", Some("requires `after`"));
        check("consistency=local&after=x", Some("contradicts `after`"));
        check("consistency=strong&max_staleness=1", Some("contradicts `max_staleness`"));
        check("consistency=Strong", Some("consistency"));
        check("max_staleness=soon", Some("max_staleness"));
        check("after=x", Some("`after`"));
        check("consistency=strong&consistency=local", Some("duplicate"));
    }
}
