//! The readers of the local feed: the search index and the webhooks.
//!
//! - Each follows the feed with a cursor of its own, and never blocks ingest.
//! - The search index can be deleted. A new build gives the same answers.

mod derived;
mod follower;
mod priority;
mod search;
mod webhook_sender;

pub use derived::Derived;
pub use follower::{ChangedProfile, Followed, Follower, WorkspaceChanges};
pub use priority::with_niceness;
pub use search::indexer::SearchIndexer;
pub use webhook_sender::WebhookSender;
