//! The explanation of an identity decision.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::ExplanationBody;
use acquaint_node::Authorized;
use acquaint_node::scopes::ProfilesRead;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, extract, respond};

/// The two keys to compare.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExplainParameters {
    /// The first key, percent-encoded: `+` is `%2B`.
    a: String,
    /// The second key.
    b: String,
}

/// Explain why two identifiers belong to the same customer or to different ones.
#[utoipa::path(
    get,
    path = "/v1/explain",
    tag = "identity",
    params(ExplainParameters, ReadParameters),
    responses(
        (status = 200, description = "The accepted links between the identifiers, or the refused ones, with an `ETag`.", body = ExplanationBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "A key is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn explain(
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<ExplainParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let a = extract::key_of_query(&parameters.a)?;
    let b = extract::key_of_query(&parameters.b)?;
    let explanation = caller.explain(a, b, &at).await?;
    Ok(respond(explanation, |body| known.json(&body)))
}
