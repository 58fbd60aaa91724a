//! The privacy policy of a workspace.

use acquaint_api::ErrorBody;
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_node::Authorized;
use acquaint_node::scopes::Admin;
use axum::Json;

use crate::failure::Failure;
use crate::request::JsonBody;

/// Get the privacy policy of the workspace.
#[utoipa::path(
    get,
    path = "/v1/privacy",
    operation_id = "get_privacy_policy",
    tag = "privacy",
    responses((status = 200, description = "The text of the file.", body = PolicyBody)),
)]
pub(crate) async fn policy(caller: Authorized<Admin>) -> Result<Json<PolicyBody>, Failure> {
    Ok(Json(caller.privacy_policy().await?))
}

/// Replace the privacy policy of the workspace. Every node follows it within a second.
#[utoipa::path(
    put,
    path = "/v1/privacy",
    operation_id = "set_privacy_policy",
    tag = "privacy",
    request_body = PolicyRequest,
    responses(
        (status = 200, description = "The new policy.", body = PolicyBody),
        (status = 400, description = "The file is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn replace(
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<PolicyRequest>,
) -> Result<Json<PolicyBody>, Failure> {
    Ok(Json(caller.set_privacy_policy(&request).await?))
}
