//! The context of a customer for a conversation.

use acquaint_api::ErrorBody;
use acquaint_api::context::{ContextBody, ContextFormat, ContextQuery};
use acquaint_api::story::Period;
use acquaint_node::Authorized;
use acquaint_node::scopes::ReadOne;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, respond};

/// The parameters of a context.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ContextParameters {
    /// The maximum number of tokens, 100 to 8,000; by default 600.
    budget: Option<usize>,
    /// The subject of the conversation, or several wordings with `|` between them. The context
    /// counts, sums and shows its matches in the history.
    topic: Option<String>,
    /// Only matches from this day of the workspace on, or from this time, RFC 3339. Without a
    /// topic, everything in the period matches.
    from: Option<String>,
    /// Only matches until the end of this day, or before this time.
    to: Option<String>,
    /// Only what has changed since an earlier context: its `asOf`. A time selects later facts.
    since: Option<String>,
    /// The form of the facts: `text` or `json`.
    #[serde(default)]
    #[param(inline)]
    format: ContextFormat,
}

/// Get what an agent needs to know of a customer, within a budget of tokens.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/context",
    operation_id = "context",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ContextParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The context, with an `ETag`. For a shared identifier, the candidates and the question that tells them apart.", body = ContextBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is blocked, or shared by customers that the caller may not see.", body = ErrorBody),
    ),
)]
pub(crate) async fn read(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<ContextParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    caller.key(&key)?;
    let ContextParameters { budget, topic, from, to, since, format } = parameters;
    let period = Period { from, to };
    let query = ContextQuery { budget, topic, since, format, period, ..ContextQuery::default() };
    Ok(respond(caller.context(&key, &query, &at).await?, |body| known.json(&body)))
}
