//! The audit log of a workspace.

use acquaint_api::ErrorBody;
use acquaint_api::audit::{AuditLine, AuditQuery};
use acquaint_node::scopes::AuditRead;
use acquaint_node::{AuditFilters, Authorized};
use axum::extract::State;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, respond};
use crate::routes::export;

const AUDIT_FILE: &str = "attachment; filename=\"audit.ndjson\"";

/// The filters of the audit log.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct AuditParameters {
    /// Only requests about this customer: an identifier `namespace:value` or a profile id `pf_…`,
    /// percent-encoded. Those of all its identifiers are included, exports, and the reads that
    /// showed its data under another profile.
    customer: Option<String>,
    /// Only requests with the access key that has this id.
    key: Option<String>,
    /// Only requests with this action, such as `read_profile`.
    action: Option<String>,
    /// Only requests at this time or later, RFC 3339.
    from: Option<String>,
    /// Only requests before this time, RFC 3339.
    to: Option<String>,
}

/// Export the audit log, one JSON object per request, oldest first.
#[utoipa::path(
    get,
    path = "/v1/audit",
    operation_id = "read_audit_log",
    tag = "audit",
    params(AuditParameters, ReadParameters),
    responses(
        (status = 200, description = "Lines of JSON.", content_type = "application/x-ndjson", body = AuditLine),
        (status = 400, description = "A filter is invalid.", body = ErrorBody),
        (status = 503, description = "Too many exports are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn read(
    caller: Authorized<AuditRead>,
    State(app): State<App>,
    ReadQuery { parameters, at }: ReadQuery<AuditParameters>,
) -> Result<Response, Failure> {
    let AuditParameters { customer, key, action, from, to } = parameters;
    let query = AuditQuery { customer, key, action, from, to, ..AuditQuery::default() };
    let filters = AuditFilters::try_from(&query)?;
    let place = app.begin_export(caller.workspace.0)?;
    let chunks = caller.audit(filters, &at).await?;
    Ok(respond(chunks, |chunks| export::lines(chunks, place, AUDIT_FILE)))
}
