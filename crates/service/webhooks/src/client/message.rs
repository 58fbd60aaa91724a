//! A message to a webhook.

/// A message. Repeated attempts send the same one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Message {
    /// The id, by which the receiver recognizes a repetition. It contains no full stop.
    pub(crate) id: String,
    /// The body, which is JSON.
    pub(crate) body: String,
}
