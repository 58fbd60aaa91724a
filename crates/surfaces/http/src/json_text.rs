//! A response whose JSON is already written.

use acquaint_api::ErrorCode;
use axum::http::{HeaderValue, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use serde::Serialize;

use crate::failure::Failure;

/// A body of JSON text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct JsonText(pub(crate) Bytes);

impl JsonText {
    /// Writes a value.
    pub(crate) fn of(value: &impl Serialize) -> Result<Self, Failure> {
        serde_json::to_vec(value).map(|text| Self(text.into())).map_err(unwritable)
    }
}

fn unwritable(error: serde_json::Error) -> Failure {
    tracing::error!(%error, "cannot write a response as JSON");
    Failure::new(ErrorCode::Internal, "cannot write the response")
}

impl IntoResponse for JsonText {
    fn into_response(self) -> Response {
        let mut response = self.0.into_response();
        let json = HeaderValue::from_static("application/json");
        response.headers_mut().insert(header::CONTENT_TYPE, json);
        response
    }
}
