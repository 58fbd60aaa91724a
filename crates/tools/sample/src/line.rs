//! One line of the sample.

/// A message with its arrival and the customer behind it.
pub(crate) struct Line {
    pub(crate) arrival_ms: i64,
    pub(crate) json: String,
    pub(crate) message_id: String,
    pub(crate) customer: u32,
    pub(crate) household: u32,
    pub(crate) channel: &'static str,
}
