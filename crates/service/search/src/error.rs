//! The errors of the search.

use acquaint_api::ListChanged;
use tantivy::TantivyError;
use tantivy::directory::error::OpenReadError;

use crate::query::QueryError;

/// The reason why a search or an update failed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The query cannot be read.
    #[error(transparent)]
    Query(#[from] QueryError),

    /// Another part of the request is invalid.
    #[error("{0}")]
    Invalid(String),

    /// The page token cannot be read.
    #[error("`page`: {0}")]
    Page(String),

    /// The page token belongs to another query.
    #[error("the page token belongs to another search: repeat the search without `page`")]
    OtherPage,

    /// The page could leave a customer out.
    #[error(transparent)]
    Changed(#[from] ListChanged),

    /// There is no complete index yet.
    #[error("the search index is being built")]
    Building,

    /// The index is damaged, and its writer has to build another one.
    #[error("the search index is damaged, and is being built again")]
    Damaged,

    /// A file of the index differs from what was written.
    #[error("the content of {0} differs from what was written")]
    Checksum(std::path::PathBuf),

    /// A read or a write of the index has panicked. The log has the message.
    #[error("the search index has aborted an operation")]
    Panicked,

    /// The index failed.
    #[error("the search index failed")]
    Index(#[from] TantivyError),

    /// A directory of the index cannot be read or written.
    #[error("cannot access the search directory {path}")]
    Directory {
        /// The directory.
        path: std::path::PathBuf,
        /// The cause.
        source: std::io::Error,
    },

    /// A document cannot be written or read as JSON.
    #[error("cannot convert a search document")]
    Document(#[source] serde_json::Error),
}

impl Error {
    /// Does work on an index. Tantivy panics at some kinds of damage.
    pub(crate) fn catch<T>(work: impl FnOnce() -> Result<T, Self>) -> Result<T, Self> {
        std::panic::catch_unwind(std::panic::AssertUnwindSafe(work)).unwrap_or(Err(Self::Panicked))
    }

    /// Whether the request has caused the error.
    pub(crate) fn is_of_request(&self) -> bool {
        matches!(
            self,
            Self::Query(_) | Self::Invalid(_) | Self::Page(_) | Self::OtherPage | Self::Changed(_)
        )
    }

    /// Whether the operating system has refused an access. This says nothing about the content.
    pub(crate) fn is_of_system(&self) -> bool {
        let cause: &std::io::Error = match self {
            Self::Index(TantivyError::LockFailure(..) | TantivyError::OpenDirectoryError(_)) => {
                return true;
            }
            Self::Index(
                TantivyError::IoError(cause)
                | TantivyError::OpenReadError(OpenReadError::IoError { io_error: cause, .. }),
            ) => cause,
            Self::Directory { source, .. } => source,
            _ => return false,
        };
        cause.raw_os_error().is_some() && cause.kind() != std::io::ErrorKind::NotFound
    }

    /// Converts an error of the file system in this directory.
    pub(crate) fn directory(path: &std::path::Path) -> impl Fn(std::io::Error) -> Self {
        |source| Self::Directory { path: path.to_owned(), source }
    }
}
