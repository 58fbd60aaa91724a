//! Lets one reader of the feed pass its changed customers on to a second one.
//!
//! ```text
//! feed ─► find, fold, read ─┬─► the reader's own data
//!                           └─► SharedPart::add … finish ─► the companion's data
//! ```
//!
//! - Both keep a cursor of their own. A companion that has missed a part reads the feed itself,
//!   until the next part continues its data.
//! - A companion cannot fail the reader, and neither waits for the other for long.

use acquaint_feed::FeedCursor;
use acquaint_query::ReadContext;

use crate::{ChangedProfile, FeedPart};

/// The second reader.
pub trait Companion: Send + Sync {
    /// Offers the part after the cursor `from`, before any view for it is opened.
    fn join(&self, from: &FeedCursor, part: &FeedPart) -> Option<Box<dyn SharedPart + '_>>;

    /// Whether a request waits for its data.
    fn is_awaited(&self) -> bool;
}

/// A part of the feed that a companion follows. It has missed one that is dropped unfinished.
pub trait SharedPart {
    /// Whether it takes this part, but not all of the one before. It then needs the profiles again
    /// that were [reported](crate::Follower::forget_reported) there.
    fn has_joined(&self) -> bool;

    /// Passes a changed profile on.
    fn add(&mut self, context: &ReadContext<'_>, profile: &ChangedProfile);

    /// Ends the part after all its profiles.
    fn finish(self: Box<Self>);
}
