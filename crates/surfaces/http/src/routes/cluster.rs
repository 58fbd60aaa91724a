//! The routes that form or join a cluster.
//!
//! These routes belong to a member of a cluster, so `init` and `join` always fail. The
//! `bootstrap_server` handles them for a node without a cluster.

use acquaint_api::cluster::AdmissionBody;
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::ClusterAccess;
use axum::http::StatusCode;

use crate::failure::Failure;

/// Form a cluster with this node as its only member. The node is ready shortly after the response.
#[utoipa::path(
    post,
    path = "/v1/cluster/init",
    operation_id = "form_cluster",
    tag = "cluster",
    responses(
        (status = 204, description = "The cluster is formed."),
        (status = 409, description = "The node already belongs to a cluster.", body = ErrorBody),
    ),
)]
pub(crate) async fn init(cluster: ClusterAccess) -> Result<StatusCode, Failure> {
    Err(already_formed(&cluster).await?)
}

/// Join the cluster that has admitted this node. The node is ready when it has received the
/// registry.
#[utoipa::path(
    post,
    path = "/v1/cluster/join",
    operation_id = "join_cluster",
    tag = "cluster",
    request_body = AdmissionBody,
    responses(
        (status = 204, description = "The node has joined the cluster."),
        (status = 409, description = "The node already belongs to a cluster.", body = ErrorBody),
    ),
)]
pub(crate) async fn join(cluster: ClusterAccess) -> Result<StatusCode, Failure> {
    Err(already_formed(&cluster).await?)
}

async fn already_formed(cluster: &ClusterAccess) -> Result<Failure, Failure> {
    let body = cluster.cluster().await?;
    let message = format!(
        "this node is already node {} of cluster {}: use a node with an empty data directory",
        body.node.unwrap_or_default(),
        body.cluster.unwrap_or_default(),
    );
    Ok(Failure::new(ErrorCode::ClusterConflict, message))
}
