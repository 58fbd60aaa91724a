//! Health and metrics of the node.

use acquaint_api::profiles::HealthBody;
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_tls::ServerTls;
use axum::Json;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;

use crate::app::App;
use crate::failure::{Failure, RETRY_AFTER_SECONDS_DEFAULT};
use crate::json_text::JsonText;

/// Check whether the process responds. If it does not, restart it.
#[utoipa::path(
    get,
    path = "/health/live",
    tag = "service",
    responses((status = 200, description = "The process responds.", body = serde_json::Value)),
)]
pub(crate) async fn live() -> JsonText {
    JsonText(Bytes::from_static(br#"{"live":true}"#))
}

/// Check whether the node has opened its store. It may still wait for its cluster.
#[utoipa::path(
    get,
    path = "/health/startup",
    tag = "service",
    responses(
        (status = 200, description = "The store is open.", body = serde_json::Value),
        (status = 503, description = "The node is opening its store.", body = ErrorBody),
    ),
)]
pub(crate) async fn startup() -> JsonText {
    JsonText(Bytes::from_static(br#"{"started":true}"#))
}

/// Check whether the node accepts requests.
#[utoipa::path(
    get,
    path = "/health/ready",
    tag = "service",
    responses(
        (status = 200, description = "The node accepts requests.", body = HealthBody),
        (status = 503, description = "The node does not accept requests; `problems` has the reasons.", body = HealthBody),
    ),
)]
pub(crate) async fn ready(State(app): State<App>) -> Response {
    let health = app.access.health();
    if health.ready {
        return Json(health).into_response();
    }
    let retry_after = [(header::RETRY_AFTER, RETRY_AFTER_SECONDS_DEFAULT.to_string())];
    let status = StatusCode::SERVICE_UNAVAILABLE;
    (status, retry_after, Json(health)).into_response()
}

/// Get the metrics in the Prometheus text format.
#[utoipa::path(
    get,
    path = "/metrics",
    tag = "service",
    responses((status = 200, description = "The metrics.", content_type = "text/plain", body = String)),
)]
pub(crate) async fn metrics(State(app): State<App>) -> Result<impl IntoResponse, Failure> {
    let expires = app.options.tls.as_ref().map_or(0, ServerTls::expires_at);
    app.metrics.certificate_expires.set(expires);
    let text = app.metrics.text(app.access.metrics().await).map_err(|error| {
        tracing::error!(%error, "cannot write the metrics");
        Failure::new(ErrorCode::Internal, "cannot write the metrics")
    })?;
    Ok(([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], text))
}
