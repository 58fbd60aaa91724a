//! The process of the node that responds: its version, its configuration, its latest problems.

use acquaint_api::cluster::ProcessBody;
use acquaint_api::{ErrorBody, ReloadReport};
use acquaint_node::ClusterAccess;
use axum::Json;

use crate::failure::Failure;

/// Get the version, the settings in force and the latest problems of this node.
#[utoipa::path(
    get,
    path = "/v1/node",
    operation_id = "read_node",
    tag = "cluster",
    responses((status = 200, description = "The process of this node, without secrets.", body = ProcessBody)),
)]
pub(crate) async fn report(cluster: ClusterAccess) -> Result<Json<ProcessBody>, Failure> {
    Ok(Json(cluster.process().await?))
}

/// Read the configuration file of this node again, and apply the changes that need no restart.
#[utoipa::path(
    post,
    path = "/v1/node/reload",
    operation_id = "reload_configuration",
    tag = "cluster",
    responses(
        (status = 200, description = "The differences that the file had.", body = ReloadReport),
        (status = 400, description = "The file is invalid. Nothing has changed.", body = ErrorBody),
    ),
)]
pub(crate) async fn reload(cluster: ClusterAccess) -> Result<Json<ReloadReport>, Failure> {
    Ok(Json(cluster.reload().await?))
}
