//! Facts about identity, as operators state them.

use acquaint_api::profiles::{FactBody, FactRequest, FactsBody};
use acquaint_api::{ErrorBody, ErrorCode};
use axum::Json;
use axum::http::StatusCode;
use axum::response::Response;

use crate::access::{Caller, FactsRead, FactsWrite, Restore};
use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment};

/// List the facts in force, in the order in which they were stated.
#[utoipa::path(
    get,
    path = "/v1/facts",
    tag = "identity",
    params(ReadParameters),
    responses((status = 200, description = "The facts.", body = FactsBody)),
)]
pub(crate) async fn list(
    caller: Caller<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let facts = caller.node().query.list_facts(&caller).await;
    Ok(freshness.with(facts.map(Json)))
}

/// State a fact. Lookups after the response follow it.
#[utoipa::path(
    post,
    path = "/v1/facts",
    tag = "identity",
    request_body = FactRequest,
    responses(
        (status = 201, description = "The fact and its id.", body = FactBody),
        (status = 400, description = "The fact is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn state(
    caller: Caller<FactsWrite>,
    JsonBody(request): JsonBody<FactRequest>,
) -> Result<(StatusCode, Json<FactBody>), Failure> {
    let fact = caller.node().put_fact(&caller, &request).await?;
    Ok((StatusCode::CREATED, Json(fact)))
}

/// State a fact of an export again, with its id, author and time.
#[utoipa::path(
    put,
    path = "/v1/facts/{id}",
    tag = "identity",
    params(("id" = String, Path, description = "The id of the fact.")),
    request_body = FactBody,
    responses(
        (status = 200, description = "The fact is in force, or has been undone since.", body = FactBody),
        (status = 400, description = "The fact is invalid, or another one has the id.", body = ErrorBody),
    ),
)]
pub(crate) async fn restore(
    caller: Caller<Restore>,
    Segment(id): Segment,
    JsonBody(fact): JsonBody<FactBody>,
) -> Result<Json<FactBody>, Failure> {
    if fact.id != id {
        let message = "invalid `id`: expected that of the path";
        return Err(Failure::new(ErrorCode::InvalidRequest, message));
    }
    Ok(Json(caller.node().restore_fact(&caller, &fact).await?))
}

/// Undo a fact. The profiles are then the same as if it had never been stated.
#[utoipa::path(
    delete,
    path = "/v1/facts/{id}",
    tag = "identity",
    params(("id" = String, Path, description = "The id of the fact.")),
    responses(
        (status = 204, description = "The fact is undone."),
        (status = 404, description = "The workspace has no such fact.", body = ErrorBody),
    ),
)]
pub(crate) async fn undo(
    caller: Caller<FactsWrite>,
    Segment(id): Segment,
) -> Result<StatusCode, Failure> {
    caller.node().undo_fact(&caller, &id).await?;
    Ok(StatusCode::NO_CONTENT)
}
