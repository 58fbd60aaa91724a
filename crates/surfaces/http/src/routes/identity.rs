//! The identity data of a workspace: evidence and findings. Each takes the place of an export.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::DoctorBody;
use acquaint_node::Authorized;
use acquaint_node::scopes::{Export, FactsRead};
use axum::Json;
use axum::extract::State;
use axum::response::Response;

use crate::app::App;
use crate::failure::Failure;
use crate::routes::export;

const EVIDENCE_FILE: &str = "attachment; filename=\"evidence.ndjson\"";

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
    caller: Authorized<Export>,
    State(app): State<App>,
) -> Result<Response, Failure> {
    let place = app.begin_export(caller.workspace.0)?;
    let chunks = caller.evidence().await?;
    Ok(export::lines(chunks, place, EVIDENCE_FILE))
}

/// Find senders and identifiers that keep customers apart, with a remedy for each.
#[utoipa::path(
    get,
    path = "/v1/identity/doctor",
    tag = "identity",
    responses(
        (status = 200, description = "The findings and warnings.", body = DoctorBody),
        (status = 503, description = "Too many exports or checks are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn doctor(
    caller: Authorized<FactsRead>,
    State(app): State<App>,
) -> Result<Json<DoctorBody>, Failure> {
    // It reads as many rows as an export.
    let _place = app.begin_export(caller.workspace.0)?;
    Ok(Json(caller.doctor().await?))
}
