//! The error of the audit log.

use acquaint_api::ErrorCode;
use acquaint_error::Cause;

use crate::buffer::Reason;

/// The audit record of the request was not written in time. Nothing was answered or changed.
#[derive(Debug, thiserror::Error)]
#[error(
    "cannot write the audit record, which this request requires: {reason}; you can safely repeat the request"
)]
pub(crate) struct Unrecorded {
    pub(crate) reason: Reason,
}

impl Cause for Unrecorded {
    fn code(&self) -> ErrorCode {
        ErrorCode::AuditUnavailable
    }
}
