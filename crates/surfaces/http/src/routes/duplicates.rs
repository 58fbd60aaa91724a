//! The matcher: the customers who may be a person, duplicates, and their merges in bulk.

use acquaint_api::ErrorBody;
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, DuplicatesBody, DuplicatesQuery, MatchRequest, MatchesBody,
    MergeRunBody, MergeRunsBody,
};
use axum::Json;
use axum::response::Response;

use crate::access::{Caller, FactsRead, FactsWrite, ProfilesRead};
use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment};

/// Find the customers who may be a person, by name, birth date and address.
#[utoipa::path(
    post,
    path = "/v1/match",
    tag = "profiles",
    params(ReadParameters),
    request_body = MatchRequest,
    responses(
        (status = 200, description = "The likely customers.", body = MatchesBody),
        (status = 400, description = "The traits are invalid, or too few.", body = ErrorBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn match_person(
    caller: Caller<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(request): JsonBody<MatchRequest>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let matches = caller.node().duplicates.match_person(&caller, &request, &at).await;
    Ok(freshness.with(matches.map(Json)))
}

/// List the profiles that are probably one person, the most likely first.
#[utoipa::path(
    get,
    path = "/v1/duplicates",
    tag = "identity",
    params(DuplicatesQuery, ReadParameters),
    responses(
        (status = 200, description = "A page. Only the last one has no `next`.", body = DuplicatesBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn list_duplicates(
    caller: Caller<FactsRead>,
    ReadQuery { parameters, at }: ReadQuery<DuplicatesQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let pairs = caller.node().duplicates.duplicates(&caller, &parameters, &at).await;
    Ok(freshness.with(pairs.map(Json)))
}

/// Compute a step of a bulk merge without doing it.
#[utoipa::path(
    post,
    path = "/v1/duplicates/preview",
    tag = "identity",
    params(ReadParameters),
    request_body = BulkMergeRequest,
    responses(
        (status = 200, description = "A step. Only the last one has no `next`.", body = BulkMergeBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn preview_duplicates(
    caller: Caller<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(request): JsonBody<BulkMergeRequest>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let step = caller.node().preview_duplicates(&caller, &request).await;
    Ok(freshness.with(step.map(Json)))
}

/// Do a step of a bulk merge.
#[utoipa::path(
    post,
    path = "/v1/duplicates/runs",
    tag = "identity",
    request_body = BulkMergeRequest,
    responses(
        (status = 200, description = "A step. Only the last one has no `next`.", body = BulkMergeBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn merge_duplicates(
    caller: Caller<FactsWrite>,
    JsonBody(request): JsonBody<BulkMergeRequest>,
) -> Result<Json<BulkMergeBody>, Failure> {
    Ok(Json(caller.node().merge_duplicates(&caller, &request).await?))
}

/// List the bulk merges, latest first.
#[utoipa::path(
    get,
    path = "/v1/duplicates/runs",
    tag = "identity",
    params(ReadParameters),
    responses((status = 200, description = "The runs.", body = MergeRunsBody)),
)]
pub(crate) async fn list_merge_runs(
    caller: Caller<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let runs = caller.node().merge_runs(&caller).await;
    Ok(freshness.with(runs.map(Json)))
}

/// Undo a bulk merge.
#[utoipa::path(
    delete,
    path = "/v1/duplicates/runs/{id}",
    tag = "identity",
    params(("id" = String, Path, description = "The id of the run.")),
    responses(
        (status = 200, description = "The run. Repeat the request until `links` is 0.", body = MergeRunBody),
        (status = 404, description = "No run has the id.", body = ErrorBody),
    ),
)]
pub(crate) async fn undo_merge_run(
    caller: Caller<FactsWrite>,
    Segment(id): Segment,
) -> Result<Json<MergeRunBody>, Failure> {
    Ok(Json(caller.node().undo_merge_run(&caller, &id).await?))
}
