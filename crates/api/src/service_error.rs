//! The error of every use case.

use std::error::Error;
use std::time::Duration;

use crate::{ErrorCode, ErrorDetail, Successors};

/// The error of a call to a [`Service`](crate::Service). Every error has a stable code.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The service returned an error.
    #[error("{message}")]
    Refused {
        /// The stable code.
        code: ErrorCode,
        /// The reason and a way to correct it.
        message: String,
        /// The time to wait before a retry, if the service named one.
        retry_after: Option<Duration>,
        /// The customers that share the identifier, for
        /// [`IdentifierShared`](ErrorCode::IdentifierShared).
        successors: Option<Successors>,
    },
    /// The client received no response. The outcome of the call is unknown.
    #[error("{message}")]
    NoResponse {
        /// The address, and the reason.
        message: String,
        /// The error of the connection.
        source: Box<dyn Error + Send + Sync>,
    },
    /// The client cannot read the response, which may be from another version of Acquaint.
    #[error("{0}")]
    Unreadable(String),
}

impl ServiceError {
    /// An error with a code and a reason only.
    pub fn refused(code: ErrorCode, message: impl Into<String>) -> Self {
        Self::Refused { code, message: message.into(), retry_after: None, successors: None }
    }

    /// The stable code of the error.
    pub fn code(&self) -> ErrorCode {
        match self {
            Self::Refused { code, .. } => *code,
            Self::NoResponse { .. } => ErrorCode::Unavailable,
            Self::Unreadable(_) => ErrorCode::Internal,
        }
    }

    /// Whether the same call may succeed later.
    pub fn is_retryable(&self) -> bool {
        match self {
            Self::Refused { code, .. } => {
                code.is_retryable() || matches!(code, ErrorCode::Timeout | ErrorCode::Internal)
            }
            Self::NoResponse { .. } => true,
            Self::Unreadable(_) => false,
        }
    }

    /// The time to wait before a retry, if the service named one.
    pub fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::Refused { retry_after, .. } => *retry_after,
            _ => None,
        }
    }

    /// The customers that share the identifier, if the service named them.
    pub fn successors(&self) -> Option<&Successors> {
        match self {
            Self::Refused { successors, .. } => successors.as_ref(),
            _ => None,
        }
    }

    /// The error as a response shows it.
    pub fn detail(&self) -> ErrorDetail {
        let successors = self.successors().cloned();
        ErrorDetail { successors, ..ErrorDetail::new(self.code(), self.to_string()) }
    }
}
