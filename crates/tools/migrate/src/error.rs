//! The error type of this crate.

use std::path::{Path, PathBuf};

/// An error of a conversion. The old data is unchanged after each.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The conversion cannot be done as it was asked for. The text names the reason and the step.
    #[error("{0}")]
    Refused(String),
    /// A key or a value of the old data has none of the released forms.
    #[error("cannot decode an old {name}: {reason}")]
    Decode {
        /// The expected kind of key or value.
        name: &'static str,
        /// The reason.
        reason: String,
    },
    /// A file system operation failed.
    #[error("cannot {action} {}: {source}", path.display())]
    Io {
        /// The failed operation.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The error from the operating system.
        source: std::io::Error,
    },
    /// An old or a new store is damaged, in use, or has failed.
    #[error(transparent)]
    Storage(#[from] acquaint_storage::Error),
    /// A backup cannot be read, or the groups do not fit together.
    #[error(transparent)]
    Backup(#[from] acquaint_backup::Error),
    /// The node on the new store has failed.
    #[error(transparent)]
    Replica(#[from] acquaint_error::Error),
    /// A task has ended without a result.
    #[error("cannot finish the conversion: {0}")]
    Task(#[from] tokio::task::JoinError),
}

impl Error {
    /// Wraps a file system error during `action` at `path`.
    pub fn io(action: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Self + use<> {
        let path = path.to_owned();
        move |source| Self::Io { action, path, source }
    }
}
