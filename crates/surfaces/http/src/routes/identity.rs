//! The identity data of a workspace: evidence, findings and changes of profile ids.

use acquaint_api::profiles::{ProfileChangesBody, RebuildBody, RebuildRequest};
use acquaint_api::{DoctorReport, ErrorBody};
use acquaint_node::Authorized;
use acquaint_node::scopes::{Admin, Export, FactsRead};
use axum::Json;
use axum::extract::State;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::failure::Failure;
use crate::request::{JsonBody, ReadParameters, ReadQuery, respond};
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
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<RebuildRequest>,
) -> Result<Json<RebuildBody>, Failure> {
    Ok(Json(caller.rebuild_identity(&request).await?))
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
        (status = 200, description = "The findings and warnings.", body = DoctorReport),
        (status = 503, description = "Too many exports or checks are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn doctor(
    caller: Authorized<FactsRead>,
    State(app): State<App>,
) -> Result<Json<DoctorReport>, Failure> {
    // It reads as many rows as an export.
    let _place = app.begin_export(caller.workspace.0)?;
    Ok(Json(caller.doctor_report().await?))
}

/// The page of changes of profile ids to return.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProfileChangesParameters {
    /// The `cursor` of the previous page, or `now`. By default the page has the oldest changes.
    cursor: Option<String>,
    /// The maximum number of changes, 1 to 1,000; by default 100.
    limit: Option<usize>,
}

/// Read the changes of profile ids. `GET /v1/changes` has them too, with all other changes.
#[utoipa::path(
    get,
    path = "/v1/identity/changes",
    operation_id = "read_profile_changes",
    tag = "identity",
    params(ProfileChangesParameters, ReadParameters),
    responses(
        (status = 200, description = "The changes.", body = ProfileChangesBody),
        (status = 400, description = "A parameter is invalid.", body = ErrorBody),
        (status = 410, description = "The cursor has expired.", body = ErrorBody),
    ),
)]
pub(crate) async fn changes(
    caller: Authorized<Export>,
    ReadQuery { parameters, at }: ReadQuery<ProfileChangesParameters>,
) -> Result<Response, Failure> {
    let ProfileChangesParameters { cursor, limit } = parameters;
    let page = caller.profile_changes(cursor.as_deref(), limit, &at).await?;
    Ok(respond(page, Json))
}
