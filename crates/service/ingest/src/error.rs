//! The error of the write path.

use acquaint_api::ErrorCode;
use acquaint_error::Cause;

/// An access key has exceeded one of its rates.
#[derive(Debug, thiserror::Error)]
#[error(
    "requests with the key `{key}` exceed their limit {limit}: repeat the request in {retry_after_seconds} seconds"
)]
pub(crate) struct RateLimited {
    /// The name of the key.
    pub(crate) key: String,
    /// The name of the limit in the configuration.
    pub(crate) limit: &'static str,
    /// The time until the next request can succeed.
    pub(crate) retry_after_seconds: u64,
}

impl Cause for RateLimited {
    fn code(&self) -> ErrorCode {
        ErrorCode::RateLimited
    }

    fn retry_after_seconds(&self) -> Option<u64> {
        Some(self.retry_after_seconds)
    }
}
