//! The refusal of a caller.

use acquaint_api::ErrorCode;

/// The reason why a caller may not do or see something.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct Error {
    /// The code, for programs.
    pub code: ErrorCode,
    /// The message, for people. It says what to do.
    pub message: String,
}

impl Error {
    pub(crate) fn refused(code: ErrorCode, message: impl Into<String>) -> Self {
        Self { code, message: message.into() }
    }
}
