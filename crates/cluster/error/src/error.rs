//! The error of a use case, and its code.

use std::time::Duration;

use acquaint_api::{ErrorCode, ErrorDetail, ListChanged, ServiceError, Successors, TokenError};

use crate::PartError;

/// The reason why a use case failed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The request cannot be fulfilled, for the reason that the code names.
    #[error("{message}")]
    Refused {
        /// The code, for programs.
        code: ErrorCode,
        /// The message, for people. It says what to do.
        message: String,
    },

    /// Several customers share the identifier.
    #[error("{message}")]
    Shared {
        /// The message, for people. It says what to do.
        message: String,
        /// The customers that share it, if the caller may see them.
        successors: Option<Successors>,
    },

    /// A message did not become durable or visible in time.
    #[error("{message}; you can safely repeat the request")]
    Unavailable {
        /// The event that did not occur in time.
        message: String,
    },

    /// The node has reached a limit.
    #[error("{message}; repeat the request later")]
    Overloaded {
        /// The limit.
        message: String,
    },

    /// The disk is nearly full.
    #[error(
        "free disk space of {free_bytes} bytes is below disk_free_bytes_min ({free_bytes_min}), so this node refuses writes: free some space; reads continue"
    )]
    DiskLow {
        /// Free bytes.
        free_bytes: u64,
        /// The minimum of free bytes.
        free_bytes_min: u64,
    },

    /// The configuration is invalid.
    #[error("{0}")]
    Configuration(String),

    /// The stored state is inconsistent.
    #[error("inconsistent state: {0}")]
    Inconsistent(String),

    /// A read exceeds its limit.
    #[error(
        "the read exceeds read.bytes_max ({bytes_max} bytes): request fewer keys, fewer `fields` or a smaller page"
    )]
    ReadTooLarge {
        /// The limit.
        bytes_max: u64,
    },

    /// A thread cannot be started.
    #[error("cannot start a thread")]
    Thread(#[source] std::io::Error),

    /// A metric cannot be registered.
    #[error("cannot register the metrics")]
    Metrics(#[from] prometheus::Error),

    /// The consensus layer failed.
    #[error(transparent)]
    Consensus(#[from] acquaint_consensus::Error),

    /// A read barrier failed, for all readers that share it.
    #[error("{0}; you can safely repeat the request")]
    Barrier(std::sync::Arc<acquaint_consensus::Error>),

    /// A command failed, for all requests with messages in it.
    #[error("{0}")]
    Together(std::sync::Arc<Error>),

    /// The store failed.
    #[error(transparent)]
    Storage(acquaint_storage::Error),

    /// A part has failed with an error of its own.
    #[error(transparent)]
    Part(PartError),
}

impl Error {
    /// A refusal.
    pub fn refused(code: ErrorCode, message: impl Into<String>) -> Self {
        Self::Refused { code, message: message.into() }
    }

    /// The refusal of a `page` that names no place in its list.
    pub fn unknown_page() -> Self {
        let message =
            "invalid `page`: expected the `next` of the previous page of the same request";
        Self::refused(ErrorCode::InvalidToken, message)
    }

    /// A refusal because of the state of the cluster.
    pub fn conflict(message: impl Into<String>) -> Self {
        Self::refused(ErrorCode::ClusterConflict, message)
    }

    /// The body of the error response.
    pub fn detail(&self) -> ErrorDetail {
        let mut detail = ErrorDetail::new(self.code(), self.to_string());
        if let Self::Shared { successors, .. } = self {
            detail.successors.clone_from(successors);
        }
        detail
    }

    /// The time after which the same request can succeed, if it is known.
    pub fn retry_after_seconds(&self) -> Option<u64> {
        match self {
            Self::Part(part) => part.retry_after_seconds,
            _ => None,
        }
    }

    /// Whether the operation has met damaged files of the store, so that only another node can
    /// complete it.
    pub fn is_damage(&self) -> bool {
        match self {
            Self::Storage(error) | Self::Consensus(acquaint_consensus::Error::Storage(error)) => {
                matches!(error, acquaint_storage::Error::Corrupt { .. })
            }
            Self::Together(error) => error.is_damage(),
            _ => false,
        }
    }

    /// The stable code of the response.
    pub fn code(&self) -> ErrorCode {
        use acquaint_consensus::Error as Consensus;
        use acquaint_storage::Error as Storage;
        match self {
            Self::Refused { code, .. } => *code,
            Self::Shared { .. } => ErrorCode::IdentifierShared,
            Self::ReadTooLarge { .. } => ErrorCode::TooLarge,
            Self::Part(part) => part.code,
            Self::Together(error) => error.code(),
            // The request can be repeated, and another node can answer it.
            _ if self.is_damage() => ErrorCode::Unavailable,
            Self::Barrier(error) if matches!(**error, Consensus::TooManyReaders { .. }) => {
                ErrorCode::Overloaded
            }
            Self::Barrier(_) => ErrorCode::Unavailable,
            Self::Unavailable { .. }
            | Self::Storage(
                Storage::UnknownAlgorithm { .. }
                | Storage::Derived { .. }
                | Storage::Unreachable { .. }
                | Storage::Replacing { .. },
            ) => ErrorCode::Unavailable,
            Self::Overloaded { .. }
            | Self::Consensus(Consensus::QueueFull { .. } | Consensus::TooManyReaders { .. }) => {
                ErrorCode::Overloaded
            }
            Self::Consensus(Consensus::Rejected { .. }) => ErrorCode::ClusterConflict,
            Self::DiskLow { .. } | Self::Storage(Storage::DiskLow { .. }) => ErrorCode::DiskLow,
            Self::Consensus(
                Consensus::NotLeader { .. }
                | Consensus::NoHost { .. }
                | Consensus::Unreachable { .. }
                | Consensus::ReadIndexUnavailable { .. }
                | Consensus::Timeout { .. }
                | Consensus::LeaderLost { .. }
                | Consensus::Stopped { .. },
            ) => ErrorCode::Unavailable,
            Self::Configuration(_)
            | Self::Inconsistent(_)
            | Self::Thread(_)
            | Self::Metrics(_)
            | Self::Consensus(_)
            | Self::Storage(_) => ErrorCode::Internal,
        }
    }
}

impl From<acquaint_storage::Error> for Error {
    fn from(error: acquaint_storage::Error) -> Self {
        match error {
            acquaint_storage::Error::ReadTooLarge { bytes_max } => Self::ReadTooLarge { bytes_max },
            error => Self::Storage(error),
        }
    }
}

impl From<TokenError> for Error {
    fn from(error: TokenError) -> Self {
        Self::refused(ErrorCode::InvalidToken, error.to_string())
    }
}

impl From<ListChanged> for Error {
    fn from(error: ListChanged) -> Self {
        Self::refused(ErrorCode::CursorExpired, error.to_string())
    }
}

impl From<acquaint_access::Error> for Error {
    fn from(error: acquaint_access::Error) -> Self {
        Self::refused(error.code, error.message)
    }
}

impl From<Error> for ServiceError {
    fn from(error: Error) -> Self {
        if error.code() == ErrorCode::Internal {
            tracing::error!(%error, "a use case failed");
        }
        let retry_after = error.retry_after_seconds().map(Duration::from_secs);
        let ErrorDetail { code, message, successors, .. } = error.detail();
        Self::Refused { code, message, retry_after, successors }
    }
}
