//! The erasure of people.

use acquaint_api::ErrorBody;
use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_node::Authorized;
use acquaint_node::scopes::Erase;
use axum::Json;
use axum::http::StatusCode;

use crate::failure::Failure;
use crate::request::{JsonBody, Parameters, Segment};

/// Show what an erasure would remove. A false merge would erase two people.
#[utoipa::path(
    post,
    path = "/v1/erasures/preview",
    operation_id = "preview_erasure",
    tag = "erasure",
    request_body = ErasureRequest,
    responses(
        (status = 200, description = "The plan. Nothing was changed.", body = ErasurePreviewBody),
        (status = 400, description = "A key is invalid.", body = ErrorBody),
        (status = 404, description = "A profile id is unknown.", body = ErrorBody),
        (status = 409, description = "A key is shared or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn preview_erasure(
    caller: Authorized<Erase>,
    JsonBody(request): JsonBody<ErasureRequest>,
) -> Result<Json<ErasurePreviewBody>, Failure> {
    Ok(Json(caller.preview_erasure(&request).await?))
}

/// Erase a person. This cannot be undone. A repeated request returns the receipt.
#[utoipa::path(
    put,
    path = "/v1/erasures/{id}",
    operation_id = "erase",
    tag = "erasure",
    params(("id" = String, Path, description = "The id that you choose, such as that of a ticket. It is kept, so it must not name the person.")),
    request_body = ErasureRequest,
    responses(
        (status = 202, description = "The receipt. Answers are free of the person once it is no longer pending.", body = ErasureBody),
        (status = 400, description = "A key is invalid.", body = ErrorBody),
        (status = 404, description = "A profile id is unknown.", body = ErrorBody),
        (status = 409, description = "A key is shared or blocked, the id is taken, or a node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn erase(
    caller: Authorized<Erase>,
    Segment(id): Segment,
    JsonBody(request): JsonBody<ErasureRequest>,
) -> Result<(StatusCode, Json<ErasureBody>), Failure> {
    Ok((StatusCode::ACCEPTED, Json(caller.erase(&id, &request).await?)))
}

/// Get the signed receipt of an erasure.
#[utoipa::path(
    get,
    path = "/v1/erasures/{id}",
    operation_id = "erasure",
    tag = "erasure",
    params(("id" = String, Path, description = "The id of the erasure.")),
    responses(
        (status = 200, description = "The receipt.", body = ErasureBody),
        (status = 404, description = "The workspace has no such erasure.", body = ErrorBody),
    ),
)]
pub(crate) async fn erasure(
    caller: Authorized<Erase>,
    Segment(id): Segment,
) -> Result<Json<ErasureBody>, Failure> {
    Ok(Json(caller.erasure(&id).await?))
}

/// Get the receipts, newest first, with the key that verifies them.
#[utoipa::path(
    get,
    path = "/v1/erasures",
    operation_id = "list_erasures",
    tag = "erasure",
    params(ErasuresQuery),
    responses(
        (status = 200, description = "A page of receipts.", body = ErasuresBody),
    ),
)]
pub(crate) async fn list_erasures(
    caller: Authorized<Erase>,
    Parameters(query): Parameters<ErasuresQuery>,
) -> Result<Json<ErasuresBody>, Failure> {
    Ok(Json(caller.erasures(&query).await?))
}

/// Lift a suppression. New messages of the person then begin a new profile.
#[utoipa::path(
    delete,
    path = "/v1/erasures/{id}/suppression",
    operation_id = "lift_suppression",
    tag = "erasure",
    params(("id" = String, Path, description = "The id of the erasure.")),
    responses(
        (status = 200, description = "The receipt.", body = ErasureBody),
        (status = 404, description = "The workspace has no such erasure.", body = ErrorBody),
        (status = 409, description = "The erasure is pending, or has the mode `forget`.", body = ErrorBody),
    ),
)]
pub(crate) async fn lift_suppression(
    caller: Authorized<Erase>,
    Segment(id): Segment,
) -> Result<Json<ErasureBody>, Failure> {
    Ok(Json(caller.lift_suppression(&id).await?))
}

/// Declare the profiles that a page connects with the person to be other people.
///
/// A receipt names such profiles among its exceptions, and is not completed until they are erased
/// or dismissed.
#[utoipa::path(
    delete,
    path = "/v1/erasures/{id}/claimants",
    operation_id = "dismiss_claimants",
    tag = "erasure",
    params(("id" = String, Path, description = "The id of the erasure.")),
    responses(
        (status = 200, description = "The receipt.", body = ErasureBody),
        (status = 404, description = "The workspace has no such erasure.", body = ErrorBody),
        (status = 409, description = "The erasure keeps changing.", body = ErrorBody),
    ),
)]
pub(crate) async fn dismiss_claimants(
    caller: Authorized<Erase>,
    Segment(id): Segment,
) -> Result<Json<ErasureBody>, Failure> {
    Ok(Json(caller.dismiss_claimants(&id).await?))
}
