//! The one reader of changed customers, with the evaluator and the search index as its outputs.
//!
//! Each output stores a cursor of its own. Usually both have the same one. After a restart or a
//! failure the parts begin at the two in turn, until the earlier one has caught up. The index gets
//! every part that continues its cursor, and the evaluator only those that begin at its own.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_profile::WorkspaceId;
use acquaint_replica::LocalReplica;

use crate::{Ending, FeedPart, FeedRead, FeedTail, Index, IndexPart, Workers, WorkspaceChanges};

/// The reader of a node.
pub struct Reader {
    tail: FeedTail,
    index: Option<Weak<dyn Index>>,
    /// Whether the last part has begun at the cursor of the index.
    was_turn_of_index: bool,
    /// Whether the evaluator and the index have got the last part.
    served: [bool; 2],
}

/// A part of the feed.
pub struct Part {
    /// The changes that nobody has taken yet.
    pub workspaces: BTreeMap<WorkspaceId, WorkspaceChanges>,
    /// The cursor of the evaluator after it.
    pub cursor: FeedCursor,
    /// Whether the evaluator must build everything again.
    pub is_lost: bool,
    /// Whether the evaluator then has all changes.
    pub is_end: bool,
    /// Whether an output has further changes.
    pub more: bool,
    index: Option<(Box<dyn IndexPart>, Ending)>,
}

impl Reader {
    /// A reader with an index, if the node has one.
    pub fn new(local: &LocalReplica, index: Option<Weak<dyn Index>>) -> Self {
        let tail = FeedTail::new(local, FeedCursor::default());
        // The evaluator has the first turn, so that a scan finds the changed customers done.
        Self { tail, index, was_turn_of_index: true, served: [false; 2] }
    }

    /// The index.
    pub fn index(&self) -> Option<Arc<dyn Index>> {
        self.index.as_ref()?.upgrade()
    }

    /// The next part for an evaluator with this cursor. It must give the changed profiles to the
    /// [index](Part::index) too, and [finish](Part::finish) the part.
    pub fn next(&mut self, local: &LocalReplica, own: &FeedCursor) -> Result<Part, Error> {
        let index = self.index().and_then(Index::next_part);
        let of_index = index.as_ref().map(|index| index.cursor().clone());
        let apart = of_index.as_ref().filter(|cursor| *cursor != own);
        self.was_turn_of_index = apart.is_some() && !self.was_turn_of_index;
        let from = apart.filter(|_| self.was_turn_of_index).unwrap_or(own);
        // An index that is behind stops at the evaluator's cursor, or that would repeat its work.
        let last = (from != own && own.includes(from)).then_some(own);
        let served = [from == own, of_index.as_ref().is_some_and(|one| one.includes(from))];
        let (feed, is_lost) = self.read(local, from, last, served)?;

        // An output that is ahead of a lost cursor finds out in its own turn whether it is lost
        // too.
        let has_part =
            |cursor: &FeedCursor| if is_lost { cursor == from } else { cursor.includes(from) };
        let is_left_out = of_index.as_ref().is_some_and(|cursor| !has_part(cursor));
        let index = index.filter(|index| has_part(index.cursor()));
        let mut part = Part::new(feed, is_lost, index, from == own);
        part.more |= is_left_out;
        if from == own {
            part.cursor.advance(own);
            return Ok(part);
        }
        part.feed_index(local)?;
        let workspaces = BTreeMap::new();
        let cursor = own.clone();
        Ok(Part { workspaces, cursor, is_lost: false, is_end: false, more: true, index: None })
    }

    /// Gives the next part to the index alone. Returns whether there is more.
    pub fn feed_index(&mut self, local: &LocalReplica) -> Result<bool, Error> {
        let Some(index) = self.index().and_then(Index::next_part) else {
            // The index wakes the reader when it has room again.
            self.tail.ignore_news();
            return Ok(false);
        };
        let (feed, is_lost) = self.read(local, &index.cursor().clone(), None, [false, true])?;
        let part = Part::new(feed, is_lost, Some(index), false);
        let more = part.more;
        part.feed_index(local).inspect_err(|_| self.forget()).map(|()| more)
    }

    /// Forgets the reported profiles, after a part that has failed.
    pub fn forget(&mut self) {
        self.served = [false; 2];
    }

    /// Waits until there may be changes.
    pub async fn wait(&mut self) {
        self.tail.wait().await;
    }

    /// The part after a cursor, and whether that is lost.
    fn read(
        &mut self,
        local: &LocalReplica,
        from: &FeedCursor,
        last: Option<&FeedCursor>,
        served: [bool; 2],
    ) -> Result<(FeedPart, bool), Error> {
        // An output that has missed a part lacks the profiles that were reported there.
        let has_newcomer = served.iter().zip(self.served).any(|(is, was)| *is && !was);
        if has_newcomer || self.tail.cursor() != from {
            self.tail.rewind(from.clone());
        }
        self.forget();
        let read = self.tail.next_until(local, last)?;
        self.served = served;
        Ok(match read {
            FeedRead::Changes(part) => (part, false),
            FeedRead::Lost(cursor) => {
                (FeedPart { workspaces: BTreeMap::new(), cursor, more: false }, true)
            }
        })
    }
}

impl Part {
    /// The first part of an evaluator without rows. It ends where the feed does.
    pub fn first(local: &LocalReplica) -> Result<Self, Error> {
        let cursor = local.replica().feed.end(&local.store().view())?;
        let feed = FeedPart { workspaces: BTreeMap::new(), cursor, more: false };
        Ok(Self { more: true, ..Self::new(feed, true, None, false) })
    }

    fn new(
        feed: FeedPart,
        is_lost: bool,
        index: Option<Box<dyn IndexPart>>,
        is_shared: bool,
    ) -> Self {
        let FeedPart { workspaces, cursor, more } = feed;
        let index = index.map(|mut index| {
            index.begin(
                workspaces.values().any(|changes| changes.all || changes.revised),
                is_shared,
            );
            let whole = workspaces.iter().filter(|(_, changes)| changes.all).map(|(id, _)| *id);
            (index, Ending { cursor: cursor.clone(), whole: whole.collect(), is_lost })
        });
        Self { workspaces, cursor, is_lost, is_end: !more, more, index }
    }

    /// The index, if it gets this part.
    pub fn index(&self) -> Option<&dyn IndexPart> {
        self.index.as_ref().map(|(index, _)| &**index)
    }

    /// Lets the index commit. It scans the workspaces whose changes nobody has taken: the registry
    /// of this node can be behind its other groups.
    pub fn finish(&mut self) {
        if let Some((index, mut ending)) = self.index.take() {
            ending.whole.extend(self.workspaces.keys());
            index.finish(ending);
        }
    }

    fn feed_index(mut self, local: &LocalReplica) -> Result<(), Error> {
        for workspace in local.workspaces().all() {
            let Some(changes) = self.workspaces.remove(&workspace.id) else { continue };
            let Some(index) = self.index() else { break };
            let mut workers = Workers::open(local, &workspace, changes.subjects())?;
            let profiles = Vec::from_iter(changes.profiles(&mut workers)?);
            workers.map(&profiles, |context, (id, changed)| {
                index.add(context, *id, changed.customer(context, *id)?.as_ref(), changed.change)
            })?;
        }
        self.finish();
        Ok(())
    }
}
