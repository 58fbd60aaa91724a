//! The language model that reads the words of customers.

use acquaint_api::ErrorBody;
use acquaint_api::experience::{
    AnnotationHistoryRequest, AnnotationPreviewBody, AnnotationStatusBody,
};
use acquaint_node::Authorized;
use acquaint_node::scopes::Admin;
use axum::Json;

use crate::failure::Failure;
use crate::request::JsonBody;

/// Get the model, its lag, the tokens of today, and the progress of the history.
#[utoipa::path(
    get,
    path = "/v1/annotation",
    operation_id = "annotation",
    tag = "experience",
    responses(
        (status = 200, description = "The status.", body = AnnotationStatusBody),
    ),
)]
pub(crate) async fn annotation(
    caller: Authorized<Admin>,
) -> Result<Json<AnnotationStatusBody>, Failure> {
    Ok(Json(caller.annotation().await?))
}

/// Count the stored texts without an annotation, and their tokens.
#[utoipa::path(
    post,
    path = "/v1/annotation/history/preview",
    operation_id = "preview_annotation_history",
    tag = "experience",
    request_body = AnnotationHistoryRequest,
    responses(
        (status = 200, description = "The volume. Nothing was sent.", body = AnnotationPreviewBody),
    ),
)]
pub(crate) async fn preview_annotation_history(
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<AnnotationHistoryRequest>,
) -> Result<Json<AnnotationPreviewBody>, Failure> {
    Ok(Json(caller.preview_annotation_history(request).await?))
}

/// Begin to send the stored texts to the model. Their annotations fire no trigger.
#[utoipa::path(
    post,
    path = "/v1/annotation/history",
    operation_id = "annotate_history",
    tag = "experience",
    request_body = AnnotationHistoryRequest,
    responses(
        (status = 200, description = "The status.", body = AnnotationStatusBody),
        (status = 409, description = "Annotation is off, or a node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn annotate_history(
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<AnnotationHistoryRequest>,
) -> Result<Json<AnnotationStatusBody>, Failure> {
    Ok(Json(caller.annotate_history(request).await?))
}

/// Stop sending stored texts. Their annotations so far stay.
#[utoipa::path(
    delete,
    path = "/v1/annotation/history",
    operation_id = "cancel_annotation_history",
    tag = "experience",
    responses(
        (status = 200, description = "The status.", body = AnnotationStatusBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn cancel_annotation_history(
    caller: Authorized<Admin>,
) -> Result<Json<AnnotationStatusBody>, Failure> {
    Ok(Json(caller.cancel_annotation_history().await?))
}
