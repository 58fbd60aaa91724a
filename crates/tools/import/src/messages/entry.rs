//! The result of a line: a message to send, or a reject.

use std::io;

use acquaint_api::tracking::RejectReason;

/// The part of a rejected line that is reported, in characters.
pub(crate) const CONTENT_CHARS_MAX: usize = 2_000;

/// A message to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The line number, from 1.
    pub line: u64,
    /// One JSON object.
    pub json: String,
    /// The values of the line that were left out or kept as text.
    pub(crate) remarks: Vec<String>,
    /// Whether another message stands for the line.
    pub(crate) is_further: bool,
}

impl Entry {
    /// The message of a line.
    pub fn new(line: u64, json: String) -> Self {
        Self { line, json, remarks: Vec::new(), is_further: false }
    }
}

/// A line that cannot be imported, with the reason.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Reject {
    /// The line number, from 1.
    pub line: u64,
    /// The stable reason.
    pub reason: RejectReason,
    /// The reason in words.
    pub detail: String,
    /// The start of the line.
    pub content: String,
}

impl Reject {
    pub(crate) fn new(line: u64, reason: RejectReason, detail: String, content: &str) -> Self {
        Self { line, reason, detail, content: content.chars().take(CONTENT_CHARS_MAX).collect() }
    }
}

/// A message, a reject, or the read error that ends the import.
pub type Item = io::Result<Result<Entry, Reject>>;
