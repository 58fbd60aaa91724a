//! The schema of the errors of the tracking API.

use acquaint_api::ErrorCode;
use utoipa::ToSchema;

/// The error response of a tracking route.
#[derive(ToSchema)]
#[allow(dead_code, reason = "the schema of a body that `failure` writes")]
pub(crate) struct TrackingError {
    /// Always false.
    success: bool,
    /// The stable error code.
    code: ErrorCode,
    /// The reason and a way to correct it.
    message: String,
    /// The reason of a rejected message, else the code.
    error: String,
    /// The path of the documentation of the code.
    docs: String,
    /// The id of the request in the logs of the nodes.
    #[schema(rename = "requestId")]
    request_id: Option<String>,
}
