//! The matcher: the customers who may be a person, duplicates, and their merges in bulk.

use acquaint_api::ErrorBody;
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeStep, DuplicatesBody, DuplicatesQuery, MatchRequest, MatchesBody,
    MergeRunBody, MergeRunsBody,
};
use acquaint_node::Authorized;
use acquaint_node::scopes::{FactsRead, FactsWrite, ProfilesRead};
use axum::Json;
use axum::response::Response;

use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment, respond};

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
    caller: Authorized<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(request): JsonBody<MatchRequest>,
) -> Result<Response, Failure> {
    let matches = caller.match_person(&request, &at).await?;
    Ok(respond(matches, Json))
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
    caller: Authorized<FactsRead>,
    ReadQuery { parameters, at }: ReadQuery<DuplicatesQuery>,
) -> Result<Response, Failure> {
    let pairs = caller.duplicates(&parameters, &at).await?;
    Ok(respond(pairs, Json))
}

/// Compute a step of a bulk merge without doing it.
#[utoipa::path(
    post,
    path = "/v1/duplicates/preview",
    tag = "identity",
    params(ReadParameters),
    request_body = BulkMergeStep,
    responses(
        (status = 200, description = "A step. Only the last one has no `next`.", body = BulkMergeBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn preview_duplicates(
    caller: Authorized<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(request): JsonBody<BulkMergeStep>,
) -> Result<Response, Failure> {
    let step = caller.preview_duplicates(&request, &at).await?;
    Ok(respond(step, Json))
}

/// Do a step of a bulk merge.
#[utoipa::path(
    post,
    path = "/v1/duplicates/runs",
    tag = "identity",
    request_body = BulkMergeStep,
    responses(
        (status = 200, description = "A step. Only the last one has no `next`.", body = BulkMergeBody),
        (status = 429, description = "The workspace exceeds its quota of lookups.", body = ErrorBody),
    ),
)]
pub(crate) async fn merge_duplicates(
    caller: Authorized<FactsWrite>,
    JsonBody(request): JsonBody<BulkMergeStep>,
) -> Result<Json<BulkMergeBody>, Failure> {
    Ok(Json(caller.merge_duplicates(&request).await?))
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
    caller: Authorized<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let runs = caller.merge_runs(&at).await?;
    Ok(respond(runs, Json))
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
    caller: Authorized<FactsWrite>,
    Segment(id): Segment,
) -> Result<Json<MergeRunBody>, Failure> {
    Ok(Json(caller.undo_merge_run(&id).await?))
}
