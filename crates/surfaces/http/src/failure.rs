//! Error responses, in the two forms of the API.
//!
//! - Most routes return `{"error":{"code","message","docs"}}`.
//! - Tracking routes return `{"success":false,"code","message","error"}`, which the SDKs parse.
//!   They return 400 instead of 413, because the SDKs retry every status except 400.
//!   Their temporary failures are 429 or 5xx: mobile SDKs delete a batch after another 4xx.
//! - A response that allows a retry has a `Retry-After` header in whole seconds, which the SDKs
//!   follow.

use std::borrow::Cow;

use acquaint_api::limits::RETRY_AFTER_SECONDS_MAX;
use acquaint_api::tracking::Rejection;
use acquaint_api::{ErrorBody, ErrorCode, ServiceError, Successors};
use acquaint_node::config::Scope;
use acquaint_telemetry::Trace;
use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;

/// The default of the `Retry-After` header.
pub(crate) const RETRY_AFTER_SECONDS_DEFAULT: u64 = 1;

/// An error response in the form of most routes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) code: ErrorCode,
    pub(crate) message: Cow<'static, str>,
    pub(crate) retry_after_seconds: Option<u64>,
    /// The customers that share an identifier.
    pub(crate) successors: Option<Box<Successors>>,
    /// The scope that the token lacks.
    pub(crate) missing_scope: Option<Scope>,
    /// The reason why the token is none of the OAuth issuer.
    pub(crate) invalid_token: Option<&'static str>,
}

impl Failure {
    pub(crate) fn new(code: ErrorCode, message: impl Into<Cow<'static, str>>) -> Self {
        let retry_after_seconds = code.is_retryable().then_some(RETRY_AFTER_SECONDS_DEFAULT);
        Self {
            code,
            message: message.into(),
            retry_after_seconds,
            successors: None,
            missing_scope: None,
            invalid_token: None,
        }
    }

    pub(crate) fn retry_after(mut self, seconds: u64) -> Self {
        self.retry_after_seconds = Some(seconds.clamp(1, RETRY_AFTER_SECONDS_MAX));
        self
    }

    pub(crate) fn respond(&self, status: u16, body: impl Serialize) -> Response {
        let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let mut response = (status, Json(body)).into_response();
        if let Some(seconds) = self.retry_after_seconds {
            response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        response
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let mut body = ErrorBody::new(self.code, self.message.as_ref());
        body.request_id = request_id();
        body.error.successors = self.successors.as_deref().cloned();
        let mut response = self.respond(self.code.status(), body);
        let challenge = match (self.missing_scope, self.invalid_token) {
            (Some(scope), _) => insufficient_scope(&[scope]).parse().ok(),
            (_, Some(reason)) => invalid_token(reason),
            _ => (self.code == ErrorCode::Unauthorized).then(|| HeaderValue::from_static("Bearer")),
        };
        response.headers_mut().extend(challenge.map(|value| (header::WWW_AUTHENTICATE, value)));
        response
    }
}

/// The challenge that asks a client for a token with these scopes.
pub(crate) fn insufficient_scope(scopes: &[Scope]) -> String {
    let scopes: Vec<&str> = scopes.iter().map(|scope| scope.as_str()).collect();
    format!(r#"Bearer error="insufficient_scope", scope="{}""#, scopes.join(" "))
}

/// The challenge that tells a client why its token is rejected (RFC 6750, 3.1).
fn invalid_token(reason: &str) -> Option<HeaderValue> {
    format!(r#"Bearer error="invalid_token", error_description="{reason}""#).parse().ok()
}

impl From<acquaint_node::AccessError> for Failure {
    fn from(error: acquaint_node::AccessError) -> Self {
        Self::new(error.code, error.message)
    }
}

impl From<ServiceError> for Failure {
    fn from(error: ServiceError) -> Self {
        let successors = error.successors().cloned().map(Box::new);
        let failure = Self { successors, ..Self::new(error.code(), error.to_string()) };
        match error.retry_after() {
            Some(time) => failure.retry_after(time.as_secs()),
            None => failure,
        }
    }
}

impl From<acquaint_node::Error> for Failure {
    fn from(error: acquaint_node::Error) -> Self {
        let detail = error.detail();
        if detail.code == ErrorCode::Internal {
            tracing::error!(%error, "request failed");
        }
        let successors = detail.successors.map(Box::new);
        let failure = Self { successors, ..Self::new(detail.code, detail.message) };
        match error.retry_after_seconds() {
            Some(seconds) => failure.retry_after(seconds),
            None => failure,
        }
    }
}

/// An error response in the form of the tracking routes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TrackingFailure {
    failure: Failure,
    reason: Option<&'static str>,
}

#[derive(Serialize)]
struct TrackingErrorBody<'a> {
    success: bool,
    code: ErrorCode,
    message: &'a str,
    /// The reason of a rejection, else the code. Some SDKs print only this member.
    error: &'a str,
    docs: String,
    #[serde(rename = "requestId", skip_serializing_if = "Option::is_none")]
    request_id: Option<String>,
}

impl<F: Into<Failure>> From<F> for TrackingFailure {
    fn from(failure: F) -> Self {
        let mut failure: Failure = failure.into();
        if failure.retry_after_seconds.is_some() && !matches!(failure.code.status(), 429 | 500..) {
            failure.code = ErrorCode::Unavailable;
        }
        Self { failure, reason: None }
    }
}

impl From<Rejection> for TrackingFailure {
    fn from(rejection: Rejection) -> Self {
        Self {
            failure: Failure::new(ErrorCode::InvalidMessage, rejection.detail),
            reason: Some(rejection.reason.as_str()),
        }
    }
}

impl IntoResponse for TrackingFailure {
    fn into_response(self) -> Response {
        let Failure { code, message, .. } = &self.failure;
        let status = match code {
            ErrorCode::TooLarge => 400,
            code => code.status(),
        };
        let body = TrackingErrorBody {
            success: false,
            code: *code,
            message,
            error: self.reason.unwrap_or(code.as_str()),
            docs: code.docs(),
            request_id: request_id(),
        };
        let mut response = self.failure.respond(status, body);
        let challenge = self.failure.invalid_token.and_then(invalid_token);
        response.headers_mut().extend(challenge.map(|value| (header::WWW_AUTHENTICATE, value)));
        response
    }
}

fn request_id() -> Option<String> {
    Trace::current().id().map(|id| id.to_string())
}
