//! The refusals at a quota.

use acquaint_api::ErrorCode;
use acquaint_error::Cause;

/// The quota that a workspace has exceeded.
#[derive(Debug, thiserror::Error)]
pub(crate) enum QuotaError {
    /// A workspace has exceeded the quota of a rate.
    #[error(
        "workspace `{workspace}` exceeds its quota {quota} of {rate}: repeat the request in {retry_after_seconds} seconds, or raise the quota"
    )]
    Rate {
        /// The name of the workspace.
        workspace: String,
        /// The name of the quota.
        quota: &'static str,
        /// The quota of the whole cluster.
        rate: u32,
        /// The time until the next request can succeed.
        retry_after_seconds: u64,
    },

    /// A workspace has exceeded the quota of its size.
    #[error(
        "workspace `{workspace}` stores {stored_bytes} bytes, which exceeds its quota stored_bytes of {quota}: \
         raise the quota; reads continue"
    )]
    Storage {
        /// The name of the workspace.
        workspace: String,
        /// The size of its interactions.
        stored_bytes: u64,
        /// The quota.
        quota: u64,
    },
}

impl Cause for QuotaError {
    fn code(&self) -> ErrorCode {
        match self {
            Self::Rate { .. } => ErrorCode::RateLimited,
            Self::Storage { .. } => ErrorCode::StorageQuota,
        }
    }

    fn retry_after_seconds(&self) -> Option<u64> {
        match self {
            Self::Rate { retry_after_seconds, .. } => Some(*retry_after_seconds),
            Self::Storage { .. } => None,
        }
    }
}
