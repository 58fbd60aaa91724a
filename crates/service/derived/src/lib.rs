//! The readers of the local feed: the search index, segments and measures, and the webhooks.
//!
//! - Each follows the feed with a cursor of its own, and never blocks ingest.
//! - Their data can be deleted. A new build gives the same answers.

mod derived;
mod duplicates;
mod experience;
mod follower;
mod priority;
mod scrub;
mod search;
mod webhook_sender;

pub use derived::Derived;
pub use duplicates::keeper::MatcherKeeper;
pub use duplicates::{MergePlan, MergeStep};
pub use experience::evaluator::SegmentEvaluator;
pub use experience::gauges::MeasureGauges;
pub use follower::{ChangedProfile, Followed, Follower, WorkspaceChanges};
pub use priority::with_niceness;
pub use scrub::DerivedScrub;
pub use search::indexer::SearchIndexer;
pub use webhook_sender::WebhookSender;
