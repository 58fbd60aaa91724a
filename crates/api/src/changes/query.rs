//! The parameters of a request for changes.

use super::{ChangeCursor, DerivedSections};
use crate::ReadOptions;

/// The page of changes to return.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangesQuery {
    /// The derived sections. Without any, the page has only the changes of stored data.
    pub derived: DerivedSections,
    /// The end of the previous page. Without it, the page is empty, and its cursor is the end of
    /// the feed.
    pub cursor: Option<ChangeCursor>,
    /// The number of changes after which a page ends.
    pub limit: Option<usize>,
    /// The time to wait for a change, if there is none yet, in seconds.
    pub wait_seconds: u64,
    /// The options of every read.
    pub at: ReadOptions,
}
