//! The transfer of messages to a node, and its outcome: the summary, rejects and notes.

mod batches;
mod rejects;
mod sender;
mod summary;

pub use rejects::Rejects;
pub(crate) use sender::with_retries;
pub use sender::{Options, load};
pub use summary::Summary;
