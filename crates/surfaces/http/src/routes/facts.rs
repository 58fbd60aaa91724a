//! Facts about identity, as operators state them.

use acquaint_api::profiles::{FactBody, FactRequest, FactsBody};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::Authorized;
use acquaint_node::scopes::{FactsRead, FactsWrite, Restore};
use axum::Json;
use axum::http::StatusCode;
use axum::response::Response;

use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment, respond};

/// List the facts in force, in the order in which they were stated.
#[utoipa::path(
    get,
    path = "/v1/facts",
    tag = "identity",
    params(ReadParameters),
    responses((status = 200, description = "The facts.", body = FactsBody)),
)]
pub(crate) async fn list(
    caller: Authorized<FactsRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let facts = caller.facts(&at).await?;
    Ok(respond(facts, Json))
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
    caller: Authorized<FactsWrite>,
    JsonBody(request): JsonBody<FactRequest>,
) -> Result<(StatusCode, Json<FactBody>), Failure> {
    let fact = caller.state_fact(&request).await?;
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
    caller: Authorized<Restore>,
    Segment(id): Segment,
    JsonBody(fact): JsonBody<FactBody>,
) -> Result<Json<FactBody>, Failure> {
    if fact.id != id {
        let message = "invalid `id`: expected that of the path";
        return Err(Failure::new(ErrorCode::InvalidRequest, message));
    }
    Ok(Json(caller.restore_fact(&fact).await?))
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
    caller: Authorized<FactsWrite>,
    Segment(id): Segment,
) -> Result<StatusCode, Failure> {
    caller.undo_fact(&id).await?;
    Ok(StatusCode::NO_CONTENT)
}
