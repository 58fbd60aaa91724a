//! The reader of changed customers, for data that a node derives from its state.
//!
//! - Each reader follows the local feed with a cursor of its own, and never blocks ingest.
//! - Two readers that keep pace find, fold and read each customer once: see [`Companion`].
//! - Its data can be deleted. A new build gives the same answers.

mod companion;
mod customer;
mod follower;
mod priority;

pub use companion::{Companion, SharedPart};
pub use customer::Customer;
pub use follower::{ChangedProfile, FeedPart, Followed, Follower, WorkspaceChanges};
pub use priority::{thread_time, with_niceness};
