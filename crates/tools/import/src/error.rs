//! The errors that end an import. The error of one line is a [`Reject`](crate::Reject).

use std::io;

use acquaint_api::tracking::Rejection;
use acquaint_client::ClientError;
use tokio::task::JoinError;

/// An error that ends an import.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The settings contradict each other or the file, or the file has a form that is not read.
    #[error("{0}")]
    Invalid(String),
    /// The input cannot be read, or rejects and notes cannot be written.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The sample for a proposal cannot be read.
    #[error("cannot read the input")]
    Sample(#[source] io::Error),
    /// The input failed during the transfer.
    #[error("cannot read the input to its end")]
    Incomplete(#[source] io::Error),
    /// The thread that reads the input has panicked.
    #[error(transparent)]
    Reader(#[from] JoinError),
    /// A message cannot be shown in a preview.
    #[error(transparent)]
    Preview(serde_json::Error),
    /// A batch has no verdicts after all retries.
    #[error("import stopped after {lines} messages; it is safe to repeat")]
    Stopped {
        /// The number of lines with a verdict.
        lines: u64,
        /// The error of the last attempt.
        source: ClientError,
    },
    /// A response does not have one verdict for each message.
    #[error(
        "the node returned {verdicts} verdicts on {messages} messages; is it of another version?"
    )]
    Verdicts {
        /// The number of verdicts in the response.
        verdicts: usize,
        /// The number of messages in the batch.
        messages: usize,
    },
    /// The key does not allow the messages of the file.
    #[error("cannot import line {line}: {rejection}")]
    NotAllowed {
        /// The number of the rejected line.
        line: u64,
        /// The reason of the node.
        rejection: Rejection,
    },
    /// A fact of an export is not stated after all retries.
    #[error("cannot restore fact {id}")]
    Fact {
        /// The id of the fact.
        id: String,
        /// The error of the last attempt.
        source: ClientError,
    },
}
