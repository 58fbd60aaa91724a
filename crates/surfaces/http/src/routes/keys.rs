//! The access keys of a workspace.

use acquaint_api::ErrorBody;
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_node::Authorized;
use acquaint_node::scopes::KeysAdmin;
use axum::Json;
use axum::http::StatusCode;

use crate::failure::Failure;
use crate::request::{JsonBody, Segment};

/// Get the access keys of the workspace, without their secrets.
#[utoipa::path(
    get,
    path = "/v1/keys",
    operation_id = "list_keys",
    tag = "keys",
    responses((status = 200, description = "The keys, also the revoked ones.", body = KeysBody)),
)]
pub(crate) async fn list(caller: Authorized<KeysAdmin>) -> Result<Json<KeysBody>, Failure> {
    Ok(Json(caller.keys().await?))
}

/// Create an access key. The response is the only one that has its secret. Every node accepts it
/// within a second. The first key closes the cluster, and comes with the token `administrator`.
#[utoipa::path(
    post,
    path = "/v1/keys",
    operation_id = "create_key",
    tag = "keys",
    request_body = NewKeyBody,
    responses(
        (status = 201, description = "The key with its secret.", body = KeySecretBody),
        (status = 400, description = "A member of the body is invalid.", body = ErrorBody),
        (status = 409, description = "The id or the secret belongs to another key.", body = ErrorBody),
    ),
)]
pub(crate) async fn create(
    caller: Authorized<KeysAdmin>,
    JsonBody(key): JsonBody<NewKeyBody>,
) -> Result<(StatusCode, Json<KeySecretBody>), Failure> {
    let created = caller.create_key(&key).await?;
    Ok((StatusCode::CREATED, Json(created)))
}

/// Give an access key a new secret. The earlier ones are accepted for the given time, so that the
/// holders can change to the new one.
#[utoipa::path(
    post,
    path = "/v1/keys/{id}",
    operation_id = "rotate_key",
    tag = "keys",
    params(("id" = String, Path, description = "The id of the key.")),
    request_body = RotateKeyBody,
    responses(
        (status = 200, description = "The key with its new secret.", body = KeySecretBody),
        (status = 404, description = "The workspace has no such key.", body = ErrorBody),
        (status = 409, description = "The key is revoked.", body = ErrorBody),
    ),
)]
pub(crate) async fn rotate(
    caller: Authorized<KeysAdmin>,
    Segment(id): Segment,
    JsonBody(rotation): JsonBody<RotateKeyBody>,
) -> Result<Json<KeySecretBody>, Failure> {
    Ok(Json(caller.rotate_key(&id, &rotation).await?))
}

/// Revoke an access key. Every node refuses it within a second.
#[utoipa::path(
    delete,
    path = "/v1/keys/{id}",
    operation_id = "revoke_key",
    tag = "keys",
    params(("id" = String, Path, description = "The id of the key.")),
    responses(
        (status = 204, description = "The key is revoked."),
        (status = 404, description = "The workspace has no such key.", body = ErrorBody),
        (status = 409, description = "It is the last key that can create others.", body = ErrorBody),
    ),
)]
pub(crate) async fn revoke(
    caller: Authorized<KeysAdmin>,
    Segment(id): Segment,
) -> Result<StatusCode, Failure> {
    caller.revoke_key(&id).await?;
    Ok(StatusCode::NO_CONTENT)
}
