//! The duplicates of a workspace, and the customers who match a person.
//!
//! ```text
//! search index ─► table in memory ─► survey: model, pairs ─► current profiles ─► response
//! ```
//!
//! - A workspace has a table only after its first request. Nothing of it is on disk.
//! - Table and survey only propose. Each response reads and scores the current profiles, so it
//!   shows no erased customer, and no merge rests on an earlier state.

mod bulk;
mod duplicates;
mod keeper;
mod list;
mod matches;
mod metrics;
mod person;
mod survey;
mod table;
mod values;

pub use bulk::{MergePlan, MergeStep};
pub use duplicates::Duplicates;
pub use keeper::MatcherKeeper;
