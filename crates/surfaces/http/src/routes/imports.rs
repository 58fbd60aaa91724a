//! The runs of imports: their list, their undo, and the messages of a snapshot.

use acquaint_api::imports::{
    ImportRun, ImportRunsBody, ImportUndoBody, ImportUndoRequest, ImportsQuery, KeptRefusalsBody,
    KeptRefusalsQuery, SnapshotBody,
};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::Authorized;
use acquaint_node::scopes::{Erase, ProfilesRead};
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

/// List the runs of imports. Repeat it while there is a `next`, and add the counts of each run.
#[utoipa::path(
    get,
    path = "/v1/imports",
    operation_id = "import_runs",
    tag = "erasure",
    params(ImportsQuery),
    responses(
        (status = 200, description = "The runs in a part of the workspace.", body = ImportRunsBody),
        (status = 400, description = "The page is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn import_runs(
    caller: Authorized<Erase>,
    Parameters(query): Parameters<ImportsQuery>,
) -> Result<Json<ImportRunsBody>, Failure> {
    Ok(Json(caller.import_runs(&query).await?))
}

/// Get the messages that the runs of a snapshot have added. The token must have no purposes.
#[utoipa::path(
    get,
    path = "/v1/import-snapshots/{name}",
    operation_id = "import_snapshot",
    tag = "erasure",
    params(("name" = String, Path, description = "The name of the snapshot."), ImportsQuery),
    responses(
        (status = 200, description = "A page of messages. An unknown snapshot has none.", body = SnapshotBody),
        (status = 400, description = "The page is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn import_snapshot(
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    Parameters(query): Parameters<ImportsQuery>,
) -> Result<Json<SnapshotBody>, Failure> {
    Ok(Json(caller.import_snapshot(&name, &query).await?))
}

/// Reads the id of a run.
pub(super) fn parse_run(text: &str) -> Result<ImportRun, Failure> {
    let run = text.parse::<ImportRun>();
    run.map_err(|error| Failure::new(ErrorCode::InvalidRequest, error.to_string()))
}
