//! The sources of a workspace.

use acquaint_api::tracking::SourcesReport;
use acquaint_node::Authorized;
use acquaint_node::scopes::FactsRead;
use axum::Json;

use crate::failure::Failure;

/// List the write keys and imports with their messages by verdict, reason and note.
#[utoipa::path(
    get,
    path = "/v1/sources",
    operation_id = "list_sources",
    tag = "tracking",
    responses((status = 200, description = "The sources, by name.", body = SourcesReport)),
)]
pub(crate) async fn list(caller: Authorized<FactsRead>) -> Result<Json<SourcesReport>, Failure> {
    Ok(Json(caller.sources_report().await?))
}
