//! The review of identity decisions: candidates, hubs, recent merges, and the effect of a fact.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::FactStatement;
use acquaint_api::review::{FactEffectBody, HubsBody, MergeCandidatesBody, MergesBody};
use acquaint_node::Authorized;
use acquaint_node::scopes::FactsRead;
use axum::Json;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, respond};

/// The page to return.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct PageParameters {
    /// The page size, 1 to 100; by default 20.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
}

/// List the refused links that no operator has decided on.
#[utoipa::path(
    get,
    path = "/v1/identity/candidates",
    tag = "identity",
    params(PageParameters, ReadParameters),
    responses(
        (status = 200, description = "A page. Only the last one has no `next`.", body = MergeCandidatesBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn list_candidates(
    caller: Authorized<FactsRead>,
    ReadQuery { parameters: PageParameters { limit, page }, at }: ReadQuery<PageParameters>,
) -> Result<Response, Failure> {
    let candidates = caller.merge_candidates(page.as_deref(), limit, &at).await?;
    Ok(respond(candidates, Json))
}

/// List the identifiers that occur with too many others to link them.
#[utoipa::path(
    get,
    path = "/v1/identity/hubs",
    tag = "identity",
    params(PageParameters, ReadParameters),
    responses(
        (status = 200, description = "A page. Only the last one has no `next`.", body = HubsBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn list_hubs(
    caller: Authorized<FactsRead>,
    ReadQuery { parameters: PageParameters { limit, page }, at }: ReadQuery<PageParameters>,
) -> Result<Response, Failure> {
    let hubs = caller.hubs(page.as_deref(), limit, &at).await?;
    Ok(respond(hubs, Json))
}

/// List the recent merges and splits, latest first.
#[utoipa::path(
    get,
    path = "/v1/identity/merges",
    tag = "identity",
    params(PageParameters, ReadParameters),
    responses(
        (status = 200, description = "A page. Only the last one has no `next`.", body = MergesBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn list_merges(
    caller: Authorized<FactsRead>,
    ReadQuery { parameters: PageParameters { limit, page }, at }: ReadQuery<PageParameters>,
) -> Result<Response, Failure> {
    let merges = caller.merges(page.as_deref(), limit, &at).await?;
    Ok(respond(merges, Json))
}

/// Compute the effect of a fact without stating it.
#[utoipa::path(
    post,
    path = "/v1/identity/preview",
    tag = "identity",
    params(ReadParameters),
    request_body = FactStatement,
    responses(
        (status = 200, description = "The profiles and consents that the fact would change.", body = FactEffectBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn preview_fact(
    caller: Authorized<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(statement): JsonBody<FactStatement>,
) -> Result<Response, Failure> {
    let preview = caller.fact_effect(&statement, &at).await?;
    Ok(respond(preview, Json))
}
