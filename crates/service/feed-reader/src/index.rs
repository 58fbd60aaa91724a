//! The search index as an output of the reader. It has a queue, and a writer of its own behind it.

use std::sync::Arc;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::WorkspaceId;

use crate::{Change, Customer};

/// The queue of an index.
pub trait Index: Send + Sync {
    /// Begins the next part. None while the queue is full, or its writer fails.
    fn next_part(self: Arc<Self>) -> Option<Box<dyn IndexPart>>;

    /// Whether a request waits for the index.
    fn is_awaited(&self) -> bool;
}

/// A part of the feed on its way into the queue. One that is dropped unfinished comes again.
pub trait IndexPart: Send + Sync {
    /// The cursor after which the index needs changes.
    fn cursor(&self) -> &FeedCursor;

    /// Comes before the first profile. With `has_revisions`, stored interactions may have changed.
    /// With `is_shared`, the evaluator reads the same customers.
    fn begin(&mut self, has_revisions: bool, is_shared: bool);

    /// Adds a changed profile id, with its customer unless it has ended.
    fn add(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
        customer: Option<&Customer>,
        change: Change,
    ) -> Result<(), Error>;

    /// Ends the part after all its profiles.
    fn finish(self: Box<Self>, ending: Ending);
}

/// The end of a part.
pub struct Ending {
    /// The end of its changes.
    pub cursor: FeedCursor,
    /// The workspaces in which every profile may have changed.
    pub whole: Vec<WorkspaceId>,
    /// Whether the changes before the cursor are gone, so that everything must be built again.
    pub is_lost: bool,
}
