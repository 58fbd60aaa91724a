//! The error of the HTTP client.

use std::path::PathBuf;
use std::time::Duration;

use acquaint_api::profiles::HealthBody;
use acquaint_api::{ErrorBody, ErrorCode, ServiceError, Successors};
use reqwest::{StatusCode, Url};
use serde::Deserialize;

/// The maximum length of a quotation from an unreadable response.
const QUOTE_CHARS_MAX: usize = 200;

/// The error of a call.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The address is not the URL of a node.
    #[error("invalid node address `{0}`: expected a URL such as http://127.0.0.1:8080")]
    Address(String),
    /// A certificate file is not usable.
    #[error("cannot use the certificate file {}: {reason}", path.display())]
    Certificate {
        /// The file.
        path: PathBuf,
        /// The reason.
        reason: String,
    },
    /// The HTTP client cannot be created.
    #[error("cannot create the HTTP client: {0}")]
    Setup(reqwest::Error),
    /// The client received no response. The outcome of the call is unknown.
    #[error("no response from {url}: {}", cause(source))]
    Connection {
        /// The address of the node.
        url: String,
        /// The error of the connection.
        source: reqwest::Error,
    },
    /// The node returned an error.
    #[error("{message}")]
    Refused {
        /// The HTTP status.
        status: u16,
        /// The stable code. A response from a proxy has none.
        code: Option<ErrorCode>,
        /// The message of the node.
        message: String,
        /// The time to wait before a retry, if the node named one.
        retry_after: Option<Duration>,
        /// The customers that share the identifier, for
        /// [`IdentifierShared`](ErrorCode::IdentifierShared).
        successors: Option<Successors>,
    },
    /// The client cannot read the response.
    #[error(
        "cannot read the response of {url}, which may run another version: {detail}; got: {quote}"
    )]
    Unreadable {
        /// The address of the call.
        url: String,
        /// The error of the parser.
        detail: String,
        /// The start of the response.
        quote: String,
    },
}

/// The first cause of an error: that of the certificate, for example, instead of "error sending
/// request".
fn cause(error: &reqwest::Error) -> String {
    let mut cause: &dyn std::error::Error = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}

impl ClientError {
    /// Whether the same call may succeed later.
    pub fn is_retryable(&self) -> bool {
        match self {
            Self::Connection { .. } => true,
            Self::Refused { status, .. } => matches!(*status, 408 | 429 | 500 | 502 | 503 | 504),
            Self::Address(_)
            | Self::Certificate { .. }
            | Self::Setup(_)
            | Self::Unreadable { .. } => false,
        }
    }

    /// The time to wait before a retry, if the node named one.
    pub fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::Refused { retry_after, .. } => *retry_after,
            _ => None,
        }
    }

    /// The customers that share the identifier, if the node named them.
    pub fn successors(&self) -> Option<&Successors> {
        match self {
            Self::Refused { successors, .. } => successors.as_ref(),
            _ => None,
        }
    }

    /// The stable code of the error, if the node returned one.
    pub fn code(&self) -> Option<ErrorCode> {
        match self {
            Self::Refused { code, .. } => *code,
            _ => None,
        }
    }
}

impl From<ClientError> for ServiceError {
    fn from(error: ClientError) -> Self {
        let message = error.to_string();
        match error {
            ClientError::Refused { status, code, retry_after, successors, .. } => {
                let code = code.unwrap_or_else(|| code_of(status));
                Self::Refused { code, message, retry_after, successors }
            }
            ClientError::Connection { source, .. } => {
                Self::NoResponse { message, source: source.into() }
            }
            ClientError::Address(_)
            | ClientError::Certificate { .. }
            | ClientError::Setup(_)
            | ClientError::Unreadable { .. } => Self::Unreadable(message),
        }
    }
}

/// The code for a response without one, such as that of a proxy.
fn code_of(status: u16) -> ErrorCode {
    match status {
        401 => ErrorCode::Unauthorized,
        403 => ErrorCode::Forbidden,
        404 => ErrorCode::NotFound,
        408 => ErrorCode::Timeout,
        413 => ErrorCode::TooLarge,
        429 => ErrorCode::RateLimited,
        502..=504 => ErrorCode::Unavailable,
        400..=499 => ErrorCode::InvalidRequest,
        _ => ErrorCode::Internal,
    }
}

/// The error of a request without a complete response.
pub(crate) fn no_response(base: &Url, source: reqwest::Error) -> ClientError {
    ClientError::Connection { url: base.to_string(), source }
}

/// The error of a stream that ends too early.
pub(crate) fn broken_stream(source: reqwest::Error) -> ServiceError {
    let message = format!("the response is incomplete: {source}");
    ServiceError::NoResponse { message, source: source.into() }
}

/// The error of a response whose body is not of the expected type.
pub(crate) fn unreadable(url: &str, error: &serde_json::Error, body: &[u8]) -> ClientError {
    let (url, detail) = (url.to_owned(), error.to_string());
    ClientError::Unreadable { url, detail, quote: quote(body) }
}

/// Reads an error response in either of its two forms: that of the tracking routes, and that of all
/// others.
pub(crate) fn refused(
    status: StatusCode,
    retry_after: Option<Duration>,
    body: &[u8],
) -> ClientError {
    #[derive(Deserialize)]
    struct TrackingBody {
        code: ErrorCode,
        message: String,
    }

    let mut successors = None;
    let (code, message) = if let Ok(body) = serde_json::from_slice::<ErrorBody>(body) {
        successors = body.error.successors;
        (Some(body.error.code), body.error.message)
    } else if let Ok(body) = serde_json::from_slice::<TrackingBody>(body) {
        (Some(body.code), body.message)
    } else if let Ok(HealthBody { problems, .. }) = serde_json::from_slice(body) {
        // A quote would end before the remedy.
        (None, format!("status {status}: {}", problems.join("; ")))
    } else {
        (None, format!("status {status}: {}", quote(body)))
    };
    ClientError::Refused { status: status.as_u16(), code, message, retry_after, successors }
}

fn quote(body: &[u8]) -> String {
    String::from_utf8_lossy(body).chars().take(QUOTE_CHARS_MAX).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn both_forms_of_an_error_are_read() {
        let check = |status: u16, body: &str, code: Option<ErrorCode>, message: &str| {
            let status = StatusCode::from_u16(status).unwrap();
            let error = refused(status, None, body.as_bytes());
            assert_eq!(error.code(), code);
            assert_eq!(error.to_string(), message);
        };
        let common = r#"{"error":{"code":"profile_not_found","message":"unknown","docs":"/x"}}"#;
        check(404, common, Some(ErrorCode::ProfileNotFound), "unknown");
        let tracking = r#"{"success":false,"code":"unauthorized","message":"no key","error":"x"}"#;
        check(401, tracking, Some(ErrorCode::Unauthorized), "no key");
        check(502, "<html>", None, "status 502 Bad Gateway: <html>");
    }

    #[test]
    fn a_node_that_is_not_ready_is_described_by_its_whole_problems() {
        let long = "x".repeat(QUOTE_CHARS_MAX);
        let health = serde_json::json!({"ready": false, "writable": false, "nodeId": 1,
            "problems": [long, "replace it"], "groups": [],
            "disk": {"freeBytes": 1, "freeBytesMin": 1}});
        let error = refused(StatusCode::SERVICE_UNAVAILABLE, None, health.to_string().as_bytes());
        assert!(error.to_string().ends_with(&format!(": {long}; replace it")), "{error}");
    }

    #[test]
    fn a_service_error_always_has_a_code() {
        let proxy = refused(StatusCode::BAD_GATEWAY, None, b"<html>");
        let error = ServiceError::from(proxy);
        assert_eq!((error.code(), error.is_retryable()), (ErrorCode::Unavailable, true));
    }
}
