//! Errors in queries, with their place.

/// A mistake in a query.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid query at character {column}: {message}")]
pub struct QueryError {
    /// The number of the character with the mistake, from 1. It is one more than the length of the
    /// query if something is missing at its end.
    pub column: usize,
    /// The mistake, and the expected text.
    pub message: String,
}

impl QueryError {
    pub(crate) fn new(column: usize, message: impl Into<String>) -> Self {
        Self { column, message: message.into() }
    }
}
