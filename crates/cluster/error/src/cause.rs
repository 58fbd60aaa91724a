//! The errors that a part of the node declares itself.

use std::error::Error as StdError;
use std::fmt;

use acquaint_api::ErrorCode;

use crate::Error;

/// An error of one part. The operator `?` converts it into an [`Error`].
pub trait Cause: StdError + Send + Sync + 'static {
    /// The stable code of the response.
    fn code(&self) -> ErrorCode;

    /// The time after which the same request can succeed, if it is known.
    fn retry_after_seconds(&self) -> Option<u64> {
        None
    }
}

/// A [`Cause`] of any type. It has the message and the source of that error.
#[derive(Debug)]
pub struct PartError {
    pub(crate) code: ErrorCode,
    pub(crate) retry_after_seconds: Option<u64>,
    error: Box<dyn StdError + Send + Sync>,
}

impl fmt::Display for PartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.error.fmt(f)
    }
}

impl StdError for PartError {
    fn source(&self) -> Option<&(dyn StdError + 'static)> {
        self.error.source()
    }
}

impl<C: Cause> From<C> for Error {
    fn from(cause: C) -> Self {
        Self::Part(PartError {
            code: cause.code(),
            retry_after_seconds: cause.retry_after_seconds(),
            error: Box::new(cause),
        })
    }
}

impl Error {
    /// The error of a part, if it has this type.
    pub fn of_part<C: Cause>(&self) -> Option<&C> {
        match self {
            Self::Part(part) => part.error.downcast_ref(),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;

    #[derive(Debug, thiserror::Error)]
    #[error("the queue is full")]
    struct Full(#[source] io::Error);

    impl Cause for Full {
        fn code(&self) -> ErrorCode {
            ErrorCode::RateLimited
        }

        fn retry_after_seconds(&self) -> Option<u64> {
            Some(7)
        }
    }

    #[test]
    fn the_error_of_a_part_keeps_its_code_message_source_and_type() {
        let error = Error::from(Full(io::Error::other("no room")));
        assert_eq!((error.code(), error.retry_after_seconds()), (ErrorCode::RateLimited, Some(7)));
        assert_eq!(error.to_string(), "the queue is full");
        assert_eq!(error.source().map(ToString::to_string).as_deref(), Some("no room"));
        assert!(error.of_part::<Full>().is_some());
        assert!(Error::conflict("another error").of_part::<Full>().is_none());
    }
}
