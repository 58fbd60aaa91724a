//! The layout of the cluster: its state, its plan, and the start of its moves.

use acquaint_api::ErrorBody;
use acquaint_api::cluster::{ApplyLayoutBody, LayoutBody, LayoutsBody, PlanLayoutBody};
use acquaint_node::ClusterAccess;
use axum::Json;
use axum::http::StatusCode;

use crate::failure::Failure;
use crate::request::JsonBody;

/// Get the nodes of each group, the moves that are left, and the plan.
#[utoipa::path(
    get,
    path = "/v1/cluster/layout",
    tag = "cluster",
    responses((status = 200, description = "The layout and the plan.", body = LayoutsBody)),
)]
pub(crate) async fn read_layout(cluster: ClusterAccess) -> Result<Json<LayoutsBody>, Failure> {
    Ok(Json(cluster.layout().await?))
}

/// Compute a layout, and store it as the plan. Nothing moves yet.
#[utoipa::path(
    post,
    path = "/v1/cluster/layout/plan",
    tag = "cluster",
    request_body = PlanLayoutBody,
    responses(
        (status = 200, description = "The plan.", body = LayoutBody),
        (status = 400, description = "The number of replicas is invalid.", body = ErrorBody),
        (status = 409, description = "The nodes are too few or too small.", body = ErrorBody),
    ),
)]
pub(crate) async fn plan_layout(
    cluster: ClusterAccess,
    JsonBody(request): JsonBody<PlanLayoutBody>,
) -> Result<Json<LayoutBody>, Failure> {
    Ok(Json(cluster.plan_layout(request).await?))
}

/// Make the plan the layout. The groups move in the background.
#[utoipa::path(
    post,
    path = "/v1/cluster/layout/apply",
    tag = "cluster",
    request_body = ApplyLayoutBody,
    responses(
        (status = 204, description = "The layout is stored, and the groups are moving."),
        (status = 400, description = "The limit is too low.", body = ErrorBody),
        (status = 409, description = "The plan is unknown or outdated.", body = ErrorBody),
    ),
)]
pub(crate) async fn apply_layout(
    cluster: ClusterAccess,
    JsonBody(request): JsonBody<ApplyLayoutBody>,
) -> Result<StatusCode, Failure> {
    cluster.apply_layout(request).await?;
    Ok(StatusCode::NO_CONTENT)
}
