//! The identity data of a workspace: evidence and findings.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::{DoctorBody, RebuildBody, RebuildRequest};
use axum::Json;
use axum::extract::State;
use axum::response::Response;

use crate::access::{Admin, Caller, Export, FactsRead};
use crate::app::App;
use crate::failure::Failure;
use crate::request::JsonBody;
use crate::routes::export;

const EVIDENCE_FILE: &str = "attachment; filename=\"evidence.ndjson\"";

/// Derive a part of the identity evidence again from the stored interactions.
#[utoipa::path(
    post,
    path = "/v1/identity/rebuild",
    tag = "identity",
    request_body = RebuildRequest,
    responses(
        (status = 200, description = "The progress. The rebuild is complete when there is no cursor.", body = RebuildBody),
        (status = 400, description = "The cursor is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn rebuild(
    caller: Caller<Admin>,
    JsonBody(request): JsonBody<RebuildRequest>,
) -> Result<Json<RebuildBody>, Failure> {
    Ok(Json(caller.node().rebuild_identity(&caller, &request).await?))
}

/// Export the input of identity resolution: rules, facts and evidence, one JSON object per line.
#[utoipa::path(
    get,
    path = "/v1/identity/evidence",
    tag = "identity",
    responses(
        (status = 200, description = "Lines of JSON.", content_type = "application/x-ndjson",
            body = acquaint_api::profiles::EvidenceLine),
        (status = 503, description = "Too many exports are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn evidence(
    caller: Caller<Export>,
    State(app): State<App>,
) -> Result<Response, Failure> {
    let place = app.begin_export(caller.workspace.0)?;
    let chunks = caller.node().query.evidence(&caller).await?;
    Ok(export::lines(chunks, place, EVIDENCE_FILE))
}

/// Find senders and identifiers that keep customers apart, with a remedy for each.
#[utoipa::path(
    get,
    path = "/v1/identity/doctor",
    tag = "identity",
    responses(
        (status = 200, description = "The findings.", body = DoctorBody),
        (status = 503, description = "Too many exports or checks are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn doctor(
    caller: Caller<FactsRead>,
    State(app): State<App>,
) -> Result<Json<DoctorBody>, Failure> {
    // It reads as many rows as an export.
    let _place = app.begin_export(caller.workspace.0)?;
    Ok(Json(caller.node().query.examine_identity(&caller).await?))
}
