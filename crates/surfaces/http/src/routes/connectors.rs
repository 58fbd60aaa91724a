//! The URLs of connectors, which other systems call.
//!
//! - A query can have a secret. Logs and traces have only the route.
//! - An unknown connector gets 401. It may be on its way to this node, and a 404 makes some
//!   systems switch the webhook off.

use std::future::ready;

use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::connector::{self, BODY_BYTES_MAX};
use acquaint_node::{ConnectorAccess, DeliveryError};
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_ENCODING, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::StreamExt;
use utoipa::ToSchema;

use crate::app::App;
use crate::failure::Failure;
use crate::request::body;

/// The start of the path of each connector.
pub(crate) const PREFIX: &str = "/v1/connectors/";
/// The pause after a failed mapping. Zendesk follows only one of less than a minute.
const RETRY_AFTER_SECONDS: u64 = 30;
/// The bytes of a mail that are received before the response.
const MAIL_BYTES_MAX: usize = 64 << 20;

/// An event in the format of the system: JSON, a form or a raw mail.
#[derive(ToSchema)]
pub(crate) struct ConnectorEvent {}

/// Receive an event of another system, which proves itself with the secret of the connector.
#[utoipa::path(
    post,
    path = "/v1/connectors/{workspace}/{name}",
    operation_id = "deliver_event",
    tag = "tracking",
    params(
        ("workspace" = String, Path, description = "The name of the workspace."),
        ("name" = String, Path, description = "The name of the connector."),
    ),
    request_body = ConnectorEvent,
    responses(
        (status = 200, description = "The event is durable or ignored. The body is the reply that the system expects.", body = serde_json::Value),
        (status = 401, description = "The connector is unknown, or the signature or token is missing, wrong or too old.", body = ErrorBody),
        (status = 429, description = "The connector exceeds its rate limit; see `Retry-After`.", body = ErrorBody),
        (status = 503, description = "The mapping has failed, or the node cannot store the event now. It is safe to repeat.", body = ErrorBody),
    ),
)]
pub(crate) async fn deliver(State(app): State<App>, request: Request) -> Result<Response, Failure> {
    let (head, body) = request.into_parts();
    let connector = find(&app, &head)?;
    let body = body::read(&head.headers, body, BODY_BYTES_MAX, app.options.body_time_max).await?;
    let (metrics, protocol) = (&app.metrics, connector.protocol());
    metrics.body_bytes.inc_by(body.len() as u64);
    let delivered = match connector.deliver(parts(&head, body.into())).await {
        Ok(delivered) => delivered,
        Err(error) => return Ok(refusal(error, protocol.retry_status)),
    };
    metrics.sources.with_label_values(&[connector.name()]).inc_by(delivered.verdicts.len() as u64);
    for verdict in &delivered.verdicts {
        metrics.verdicts.with_label_values(&[verdict.verdict.as_str()]).inc();
    }
    Ok(([(CONTENT_TYPE, protocol.reply_type.as_str())], delivered.reply).into_response())
}

/// Reply to the request with which another system tests the URL of a connector.
#[utoipa::path(
    get,
    path = "/v1/connectors/{workspace}/{name}",
    operation_id = "connector_handshake",
    tag = "tracking",
    params(
        ("workspace" = String, Path, description = "The name of the workspace."),
        ("name" = String, Path, description = "The name of the connector."),
    ),
    responses(
        (status = 200, description = "The parameter `hub.challenge`, or nothing.", body = String),
        (status = 401, description = "The connector is unknown, or the token is wrong.", body = ErrorBody),
    ),
)]
pub(crate) async fn handshake(State(app): State<App>, head: Parts) -> Result<Response, Failure> {
    let reply = find(&app, &head)?.handshake(&parts(&head, Vec::new()))?;
    Ok(([(X_CONTENT_TYPE_OPTIONS, "nosniff")], reply).into_response())
}

/// The connector with this path.
pub(crate) fn at(app: &App, path: &str) -> Option<ConnectorAccess> {
    let (workspace, name) = path.strip_prefix(PREFIX)?.split_once('/')?;
    app.access.connector(workspace, name)
}

/// The request with as much of its body as the connector reads. The rest of a mail is received and
/// dropped, because its attachments are never stored.
pub(crate) fn shortened(request: Request, connector: &ConnectorAccess) -> Request {
    if !connector.protocol().reads_start() || request.headers().contains_key(CONTENT_ENCODING) {
        return request;
    }
    request.map(|body| {
        let start = body.into_data_stream().scan(0, |received: &mut usize, chunk| {
            let before = *received;
            *received += chunk.as_ref().map_or(0, Bytes::len);
            let kept = |bytes: Bytes| {
                bytes.slice(..bytes.len().min(BODY_BYTES_MAX.saturating_sub(before)))
            };
            ready((before <= MAIL_BYTES_MAX).then(|| chunk.map(kept)))
        });
        Body::from_stream(start)
    })
}

fn find(app: &App, head: &Parts) -> Result<ConnectorAccess, Failure> {
    at(app, head.uri.path()).ok_or_else(|| {
        let message = "unknown connector: `acquaint sources` lists the connectors of a node";
        Failure::new(ErrorCode::Unauthorized, message)
    })
}

fn parts(head: &Parts, body: Vec<u8>) -> connector::Request {
    let headers = head.headers.iter().map(|(name, value)| {
        (name.as_str().to_owned(), String::from_utf8_lossy(value.as_bytes()).into_owned())
    });
    let query = head.uri.query().unwrap_or_default().to_owned();
    connector::Request { headers: headers.collect(), query, body }
}

/// The response to a failure. One of the server gets the status that the system retries.
fn refusal(error: DeliveryError, retry_status: u16) -> Response {
    let mut failure = Failure::from(error);
    if failure.code.status() < 500 {
        return failure.into_response();
    }
    failure.retry_after_seconds.get_or_insert(RETRY_AFTER_SECONDS);
    let status = StatusCode::from_u16(retry_status).unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    (status, failure).into_response()
}

impl From<DeliveryError> for Failure {
    fn from(error: DeliveryError) -> Self {
        let error = match error {
            DeliveryError::Node(error) => return error.into(),
            DeliveryError::Connector(error) => error,
        };
        let message = error.to_string();
        match error {
            connector::Error::Unauthorized(_) => Self::new(ErrorCode::Unauthorized, message),
            connector::Error::Body(_) => Self::new(ErrorCode::InvalidRequest, message),
            _ => Self::new(ErrorCode::Unavailable, message).retry_after(RETRY_AFTER_SECONDS),
        }
    }
}
