//! The error type of this crate.

use std::path::{Path, PathBuf};

use object_store::client::HttpError;

/// The reason why a backup cannot be written, read or restored.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The request or a setting does not fit. The message says what to do.
    #[error("{0}")]
    Refused(String),
    /// A local file cannot be used.
    #[error("cannot {action} {}: {cause}", path.display())]
    Io {
        /// The failed operation.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The error of the operating system.
        cause: std::io::Error,
    },
    /// The target refuses a request.
    #[error("cannot use the target of the backup: {0}")]
    Target(String),
    /// The target does not respond, or asks for a later attempt.
    #[error("cannot use the target of the backup: {0}")]
    Outage(String),
    /// The object with this name was sealed under another key.
    #[error("wrong key: the object {0} of the backup was encrypted with another one")]
    WrongKey(String),
    /// The object with this name is needed and absent.
    #[error("the object {0} of the backup is missing")]
    Missing(String),
    /// An object is not what was written under its name.
    #[error("the object {name} of the backup is damaged: {reason}")]
    Damaged {
        /// The name in the target.
        name: String,
        /// The failed check.
        reason: &'static str,
    },
    /// A task has panicked.
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    /// The store failed.
    #[error(transparent)]
    Storage(#[from] acquaint_storage::Error),
    /// A group failed.
    #[error(transparent)]
    Replica(#[from] acquaint_error::Error),
}

impl Error {
    pub(crate) fn io(action: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        move |cause| Self::Io { action, path: path.to_owned(), cause }
    }

    /// Whether one object is unusable, while others may be intact.
    pub(crate) fn is_loss(&self) -> bool {
        matches!(self, Self::Missing(_) | Self::Damaged { .. })
    }

    /// Whether this is the loss of an object. Its name may lack the folder of the cluster.
    pub(crate) fn is_loss_of(&self, object: &str) -> bool {
        matches!(self, Self::Missing(name) | Self::Damaged { name, .. }
            if name == object || name.split_once('/').is_some_and(|(_, rest)| rest == object))
    }

    /// Adds to the loss of an object what can be done without it.
    pub(crate) fn advised(self, advice: &str) -> Self {
        if self.is_loss() { Self::Refused(format!("{self}; {advice}")) } else { self }
    }
}

/// The value, or `None` if its object is missing or damaged.
pub(crate) fn unless_lost<T>(read: Result<T, Error>) -> Result<Option<T>, Error> {
    match read {
        Err(error) if error.is_loss() => Ok(None),
        read => read.map(Some),
    }
}

impl From<object_store::Error> for Error {
    fn from(error: object_store::Error) -> Self {
        // The message of a failed connection lacks its root cause.
        let first: &dyn std::error::Error = &error;
        let causes = || std::iter::successors(Some(first), |error| error.source());
        let (message, root) = (error.to_string(), causes().last().unwrap_or(first).to_string());
        let message = if message.contains(&root) { message } else { format!("{message}: {root}") };
        // No wait makes a certificate trusted.
        let is_outage =
            causes().any(|cause| cause.is::<HttpError>()) && !root.contains("certificate");
        if is_outage { Self::Outage(message) } else { Self::Target(message) }
    }
}

impl From<Error> for acquaint_error::Error {
    fn from(error: Error) -> Self {
        match error {
            Error::Replica(error) => error,
            Error::Storage(error) => error.into(),
            error => Self::Configuration(error.to_string()),
        }
    }
}
