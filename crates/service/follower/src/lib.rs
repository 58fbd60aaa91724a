//! The reader of changed customers, for data that a node derives from its state.
//!
//! - Each reader follows the local feed with a cursor of its own, and never blocks ingest.
//! - Its data can be deleted. A new build gives the same answers.

mod follower;
mod priority;

pub use follower::{ChangedProfile, FeedPart, Followed, Follower, WorkspaceChanges};
pub use priority::with_niceness;
