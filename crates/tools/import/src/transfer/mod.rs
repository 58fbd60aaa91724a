//! The transfer of messages to a node, and its outcome: the summary, rejects and notes.

mod batches;
mod rejects;
mod sender;
mod summary;

pub use rejects::Rejects;
pub use sender::{Options, load, with_retries};
pub use summary::Summary;
