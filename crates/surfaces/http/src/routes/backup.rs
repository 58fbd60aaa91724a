//! The continuous backup of the cluster.

use acquaint_api::ErrorBody;
use acquaint_api::cluster::BackupBody;
use acquaint_node::ClusterAccess;
use axum::Json;

use crate::failure::Failure;

/// Get the last restore point, the last base, and the progress of a base of this node.
#[utoipa::path(
    get,
    path = "/v1/cluster/backup",
    operation_id = "read_backup",
    tag = "cluster",
    responses((status = 200, description = "The state of the backup.", body = BackupBody)),
)]
pub(crate) async fn read(cluster: ClusterAccess) -> Result<Json<BackupBody>, Failure> {
    Ok(Json(cluster.backup().await?))
}

/// Let this node write a base in the background. This also continues a paused backup.
#[utoipa::path(
    post,
    path = "/v1/cluster/backup",
    operation_id = "create_backup",
    tag = "cluster",
    responses(
        (status = 200, description = "The base is requested.", body = BackupBody),
        (status = 409, description = "The node has no `backup.url`.", body = ErrorBody),
    ),
)]
pub(crate) async fn create(cluster: ClusterAccess) -> Result<Json<BackupBody>, Failure> {
    Ok(Json(cluster.create_backup().await?))
}

/// Declare that the backups which no node writes any more are deleted.
///
/// Receipts of erasures then neither wait for them nor name them. No object is deleted.
#[utoipa::path(
    delete,
    path = "/v1/cluster/backup",
    operation_id = "forget_backup",
    tag = "cluster",
    responses((status = 200, description = "The state of the backup.", body = BackupBody)),
)]
pub(crate) async fn forget(cluster: ClusterAccess) -> Result<Json<BackupBody>, Failure> {
    Ok(Json(cluster.forget_backup().await?))
}
