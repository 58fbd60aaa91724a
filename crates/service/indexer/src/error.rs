//! The errors of the search index, with their codes.

use acquaint_api::ErrorCode;
use acquaint_error::{Cause, Error};
use acquaint_search::Error as SearchError;

/// The search index failed.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub(crate) struct IndexFailure(pub(crate) SearchError);

impl Cause for IndexFailure {
    fn code(&self) -> ErrorCode {
        ErrorCode::Internal
    }
}

/// An error of the index as that of a use case.
pub fn index_error(error: SearchError) -> Error {
    let message = error.to_string();
    match error {
        SearchError::Query(_) => Error::refused(ErrorCode::InvalidQuery, message),
        SearchError::Invalid(_) => Error::refused(ErrorCode::InvalidRequest, message),
        SearchError::Page(_) | SearchError::OtherPage => {
            Error::refused(ErrorCode::InvalidToken, message)
        }
        SearchError::Changed(changed) => changed.into(),
        SearchError::Building | SearchError::Damaged => Error::Unavailable { message },
        error => IndexFailure(error).into(),
    }
}
