//! The retention of a workspace.

use acquaint_api::ErrorBody;
use acquaint_api::retention::{RetentionBody, RetentionPolicy, RetentionPreviewBody};
use acquaint_node::Authorized;
use acquaint_node::scopes::Erase;
use axum::Json;

use crate::failure::Failure;
use crate::request::JsonBody;

/// Get the periods of retention, and the progress of the latest sweep.
#[utoipa::path(
    get,
    path = "/v1/retention",
    operation_id = "retention",
    tag = "erasure",
    responses(
        (status = 200, description = "The retention.", body = RetentionBody),
    ),
)]
pub(crate) async fn retention(caller: Authorized<Erase>) -> Result<Json<RetentionBody>, Failure> {
    Ok(Json(caller.retention().await?))
}

/// Replace all periods, and begin a sweep. Its removals cannot be undone.
#[utoipa::path(
    put,
    path = "/v1/retention",
    operation_id = "set_retention",
    tag = "erasure",
    request_body = RetentionPolicy,
    responses(
        (status = 200, description = "The new retention.", body = RetentionBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn set_retention(
    caller: Authorized<Erase>,
    JsonBody(policy): JsonBody<RetentionPolicy>,
) -> Result<Json<RetentionBody>, Failure> {
    Ok(Json(caller.set_retention(policy).await?))
}

/// Count what periods would remove now.
#[utoipa::path(
    post,
    path = "/v1/retention/preview",
    operation_id = "preview_retention",
    tag = "erasure",
    request_body = RetentionPolicy,
    responses(
        (status = 200, description = "The counts. Nothing was changed.", body = RetentionPreviewBody),
    ),
)]
pub(crate) async fn preview_retention(
    caller: Authorized<Erase>,
    JsonBody(policy): JsonBody<RetentionPolicy>,
) -> Result<Json<RetentionPreviewBody>, Failure> {
    Ok(Json(caller.preview_retention(policy).await?))
}
