//! The result of a line: a message to send, or a reject.

use std::io;

use acquaint_api::tracking::RejectReason;

/// The part of a rejected line that is reported, in characters.
pub(super) const CONTENT_CHARS_MAX: usize = 2_000;

/// A message to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    /// The line number, from 1.
    pub(crate) line: u64,
    /// One JSON object.
    pub(crate) json: String,
    /// The values of the line that were left out or kept as text.
    pub(super) remarks: Vec<String>,
    /// Whether another message stands for the line.
    pub(super) is_further: bool,
}

impl Entry {
    pub(crate) fn new(line: u64, json: String) -> Self {
        Self { line, json, remarks: Vec::new(), is_further: false }
    }
}

/// A line that cannot be imported, with the reason.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub(crate) struct Reject {
    pub(crate) line: u64,
    pub(crate) reason: RejectReason,
    pub(crate) detail: String,
    pub(crate) content: String,
}

impl Reject {
    pub(crate) fn new(line: u64, reason: RejectReason, detail: String, content: &str) -> Self {
        Self { line, reason, detail, content: content.chars().take(CONTENT_CHARS_MAX).collect() }
    }
}

/// A message, a reject, or the read error that ends the import.
pub(crate) type Item = io::Result<Result<Entry, Reject>>;
