//! The undo of imports.

use acquaint_api::imports::{
    ImportRun, ImportUndoBody, ImportUndoRequest, KeptRefusalsBody, KeptRefusalsQuery,
};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::Authorized;
use acquaint_node::scopes::Erase;
use axum::Json;

use crate::failure::Failure;
use crate::request::{JsonBody, Parameters, Segment};

/// Delete the next messages that a run of an import has added. Repeat it while there is a `next`.
#[utoipa::path(
    post,
    path = "/v1/imports/{run}/undo",
    operation_id = "undo_import",
    tag = "erasure",
    params(("run" = String, Path, description = "The id of the run: 12 hexadecimal digits.")),
    request_body = ImportUndoRequest,
    responses(
        (status = 200, description = "The counts of this step. An unknown run has no messages.", body = ImportUndoBody),
        (status = 400, description = "The run or the page is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn undo_import(
    caller: Authorized<Erase>,
    Segment(run): Segment,
    JsonBody(request): JsonBody<ImportUndoRequest>,
) -> Result<Json<ImportUndoBody>, Failure> {
    Ok(Json(caller.undo_import(parse_run(&run)?, &request).await?))
}

/// Get the refusals that remain of an undone run.
#[utoipa::path(
    get,
    path = "/v1/imports/{run}/refusals",
    operation_id = "kept_refusals",
    tag = "erasure",
    params(
        ("run" = String, Path, description = "The id of the run: 12 hexadecimal digits."),
        KeptRefusalsQuery,
    ),
    responses(
        (status = 200, description = "A page of refusals.", body = KeptRefusalsBody),
        (status = 400, description = "The run or the page is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn kept_refusals(
    caller: Authorized<Erase>,
    Segment(run): Segment,
    Parameters(query): Parameters<KeptRefusalsQuery>,
) -> Result<Json<KeptRefusalsBody>, Failure> {
    Ok(Json(caller.kept_refusals(parse_run(&run)?, &query).await?))
}

/// Reads the id of a run.
pub(super) fn parse_run(text: &str) -> Result<ImportRun, Failure> {
    let run = text.parse::<ImportRun>();
    run.map_err(|error| Failure::new(ErrorCode::InvalidRequest, error.to_string()))
}
