//! The cluster: nodes, groups and membership.
//!
//! These routes belong to a member of a cluster, so `init` and `join` always fail. The
//! `bootstrap_server` handles them for a node without a cluster.

use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonsBody, DrainBody, QuotasBody, TransferBody,
    WorkersBody, WorkspacesBody,
};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::{ClusterAccess, NodeId};
use axum::Json;
use axum::http::StatusCode;

use crate::failure::Failure;
use crate::request::{JsonBody, Segment};

/// Get the nodes of the cluster and the replicas of this node. A node without a cluster returns
/// only its own state.
#[utoipa::path(
    get,
    path = "/v1/cluster",
    operation_id = "see_cluster",
    tag = "cluster",
    responses((status = 200, description = "The cluster, as this node sees it.", body = ClusterBody)),
)]
pub(crate) async fn see(cluster: ClusterAccess) -> Result<Json<ClusterBody>, Failure> {
    Ok(Json(cluster.cluster().await?))
}

/// Get the background work of this node: each worker with its state and its last error.
#[utoipa::path(
    get,
    path = "/v1/cluster/workers",
    operation_id = "list_workers",
    tag = "cluster",
    responses((status = 200, description = "The workers of this node.", body = WorkersBody)),
)]
pub(crate) async fn workers(cluster: ClusterAccess) -> Result<Json<WorkersBody>, Failure> {
    Ok(Json(cluster.workers().await?))
}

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

/// Admit a new node. It receives a unique id.
#[utoipa::path(
    post,
    path = "/v1/cluster/nodes",
    operation_id = "admit_node",
    tag = "cluster",
    request_body = AdmitBody,
    responses(
        (status = 201, description = "The body for the `join` request to the new node.", body = AdmissionBody),
        (status = 400, description = "An address is invalid.", body = ErrorBody),
        (status = 409, description = "Another node uses one of the addresses.", body = ErrorBody),
    ),
)]
pub(crate) async fn admit(
    cluster: ClusterAccess,
    JsonBody(request): JsonBody<AdmitBody>,
) -> Result<(StatusCode, Json<AdmissionBody>), Failure> {
    let admission = cluster.admit_node(request).await?;
    Ok((StatusCode::CREATED, Json(admission)))
}

/// Start the replication to an admitted node, which does not vote yet.
#[utoipa::path(
    post,
    path = "/v1/cluster/nodes/{node}/add-learner",
    tag = "cluster",
    params(("node" = u64, Path, description = "The id of the node.")),
    responses(
        (status = 204, description = "The node is a learner of every group, or under a layout of the registry and the identity groups."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "Another membership change is in progress.", body = ErrorBody),
    ),
)]
pub(crate) async fn add_learner(
    cluster: ClusterAccess,
    Segment(node): Segment,
) -> Result<StatusCode, Failure> {
    let id = number(&node)?;
    cluster.add_learner(id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Replicate every group to an admitted node without a vote, also under a layout.
#[utoipa::path(
    post,
    path = "/v1/cluster/nodes/{node}/add-read-replica",
    tag = "cluster",
    params(("node" = u64, Path, description = "The id of the node.")),
    responses(
        (status = 204, description = "The node receives every group."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "The node votes, or another membership change is in progress.", body = ErrorBody),
    ),
)]
pub(crate) async fn add_read_replica(
    cluster: ClusterAccess,
    Segment(node): Segment,
) -> Result<StatusCode, Failure> {
    let id = number(&node)?;
    cluster.add_read_replica(id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Make a learner a voter. It must have caught up.
#[utoipa::path(
    post,
    path = "/v1/cluster/nodes/{node}/promote",
    operation_id = "promote_node",
    tag = "cluster",
    params(("node" = u64, Path, description = "The id of the node.")),
    responses(
        (status = 204, description = "The node votes in every group. Under a layout, its share is moving to it."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "The node is not a learner, is configured as a read replica, or has not caught up.", body = ErrorBody),
    ),
)]
pub(crate) async fn promote(
    cluster: ClusterAccess,
    Segment(node): Segment,
) -> Result<StatusCode, Failure> {
    let id = number(&node)?;
    cluster.promote_node(id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Move all leaderships away from a node before it stops, or allow it to lead again.
#[utoipa::path(
    post,
    path = "/v1/cluster/nodes/{node}/drain",
    operation_id = "drain_node",
    tag = "cluster",
    params(("node" = u64, Path, description = "The id of the node.")),
    request_body = DrainBody,
    responses(
        (status = 204, description = "The setting is stored, and the leaderships are moving."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "No other node could lead.", body = ErrorBody),
    ),
)]
pub(crate) async fn drain(
    cluster: ClusterAccess,
    Segment(node): Segment,
    JsonBody(request): JsonBody<DrainBody>,
) -> Result<StatusCode, Failure> {
    let id = number(&node)?;
    let draining = request.draining;
    cluster.drain_node(id, draining).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Remove a node from the cluster permanently. Its id is never reused.
#[utoipa::path(
    delete,
    path = "/v1/cluster/nodes/{node}",
    operation_id = "remove_node",
    tag = "cluster",
    params(("node" = u64, Path, description = "The id of the node.")),
    responses(
        (status = 204, description = "The node is removed."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "The node is the last voter, or another membership change is in progress. Under a layout: too few nodes would remain, or its groups are still moving away.", body = ErrorBody),
    ),
)]
pub(crate) async fn remove(
    cluster: ClusterAccess,
    Segment(node): Segment,
) -> Result<StatusCode, Failure> {
    let id = number(&node)?;
    cluster.remove_node(id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Move the leadership of a group to a node.
#[utoipa::path(
    post,
    path = "/v1/cluster/groups/{group}/transfer-leader",
    tag = "cluster",
    params(("group" = String, Path, description = "The group, such as `registry`, `identity-0` or `anchors-3`.")),
    request_body = TransferBody,
    responses(
        (status = 204, description = "The node leads the group."),
        (status = 404, description = "The cluster has no such node.", body = ErrorBody),
        (status = 409, description = "The group does not exist, or the node is not a voter of it, or has not caught up.", body = ErrorBody),
    ),
)]
pub(crate) async fn transfer_leader(
    cluster: ClusterAccess,
    Segment(group): Segment,
    JsonBody(request): JsonBody<TransferBody>,
) -> Result<StatusCode, Failure> {
    let to = NodeId(request.to);
    cluster.transfer_leader(&group, to).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Compare the state of all replicas of each group. A replica that differs from the majority stops.
#[utoipa::path(
    post,
    path = "/v1/cluster/compare",
    operation_id = "compare_states",
    tag = "cluster",
    responses((status = 200, description = "The digests of the replicas.", body = ComparisonsBody)),
)]
pub(crate) async fn compare(cluster: ClusterAccess) -> Result<Json<ComparisonsBody>, Failure> {
    Ok(Json(cluster.compare_states().await?))
}

/// Get all workspaces with their quotas and sizes.
#[utoipa::path(
    get,
    path = "/v1/cluster/workspaces",
    operation_id = "list_workspaces",
    tag = "cluster",
    responses((status = 200, description = "The workspaces.", body = WorkspacesBody)),
)]
pub(crate) async fn workspaces(cluster: ClusterAccess) -> Result<Json<WorkspacesBody>, Failure> {
    Ok(Json(cluster.workspaces().await?))
}

/// Replace the quotas of a workspace. They hold at once, for all nodes together.
#[utoipa::path(
    put,
    path = "/v1/cluster/workspaces/{workspace}/quotas",
    tag = "cluster",
    params(("workspace" = String, Path, description = "The name of the workspace.")),
    request_body = QuotasBody,
    responses(
        (status = 204, description = "The quotas are stored."),
        (status = 400, description = "No workspace has this name.", body = ErrorBody),
    ),
)]
pub(crate) async fn set_quotas(
    cluster: ClusterAccess,
    Segment(workspace): Segment,
    JsonBody(quotas): JsonBody<QuotasBody>,
) -> Result<StatusCode, Failure> {
    cluster.set_quotas(&workspace, &quotas).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn number(text: &str) -> Result<NodeId, Failure> {
    text.parse().map(NodeId).map_err(|_| {
        let message =
            format!("invalid node id `{text}`: expected a number; GET /v1/cluster lists the nodes");
        Failure::new(ErrorCode::InvalidRequest, message)
    })
}
