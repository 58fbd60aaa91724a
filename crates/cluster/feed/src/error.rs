//! The error type of this crate.

/// An error while reading a feed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The store failed, or a stored row cannot be decoded.
    #[error("cannot read the feed of a group")]
    Storage(#[from] acquaint_storage::Error),
}
