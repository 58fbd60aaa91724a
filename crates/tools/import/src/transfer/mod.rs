//! The transfer of messages to a node, and its outcome: the summary, rejects and notes.

mod batches;
mod rejects;
mod retries;
mod sender;
mod summary;

pub(crate) use batches::Batch;
pub use rejects::Rejects;
pub use retries::with_retries;
pub(crate) use retries::with_service_retries;
pub(crate) use sender::{Answered, Outcomes, count};
pub use sender::{Options, load};
pub use summary::Summary;
