//! The documents that another reader of the feed has made for the indexer.
//!
//! ```text
//! closed ─ open ─► open at a cursor ─ begin ─► shared ─ add, finish ─► documents, next cursor
//!    ▲                                            │
//!    └─ the indexer reads by itself ◄─────────────┘ too slow, too large, failed or skipped
//! ```
//!
//! - It is closed while the indexer reads, and a part from before is refused. Documents therefore
//!   reach the index in the order of their views.
//! - The indexer waits for the other reader whenever the next part of that one continues the index,
//!   so the two join again after any separation, at the latest at the end of a backlog.
//! - It does not wait for a reader that is silent or costly, so segments cannot hold up the search.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_feed::FeedCursor;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{ProfileDocument, Update};

/// The time that the other reader has to begin a part.
const PATIENCE: Duration = Duration::from_millis(600);
/// Its longest silence within a part or a backlog. With its low priority, it can pause for seconds
/// on a saturated node.
const SILENCE_MAX: Duration = Duration::from_secs(5);
/// The profiles that it may have to read a second time because the indexer joins.
const REPEATED_MAX: usize = 16_384;

/// The state between the two readers.
#[derive(Default)]
pub(crate) struct Handover {
    /// The end of the changes that the index has, together with these documents. None if closed.
    cursor: Option<FeedCursor>,
    /// The latest state of each changed profile. None for one that has ended.
    documents: BTreeMap<(WorkspaceId, ProfileId), Option<ProfileDocument>>,
    bytes: usize,
    /// Whether the indexer has something new to commit.
    is_ready: bool,
    /// Whether it has got all documents of the other reader since that one has joined.
    is_shared: bool,
    /// Whether the other reader takes too long for its profiles to be waited for.
    is_costly: bool,
    /// None unless the indexer may wait for it.
    other: Option<OtherReader>,
}

struct OtherReader {
    /// The end of its current or last part.
    cursor: FeedCursor,
    /// The time from which it counts as silent.
    deadline: Instant,
}

/// The next task of the indexer.
#[derive(Debug)]
pub(crate) enum Task {
    /// To commit the changes up to a cursor.
    Commit(Update, FeedCursor),
    /// To wait for the other reader.
    Wait,
    /// To read the feed. The handover is closed.
    Read,
}

impl Handover {
    /// Accepts changes after this cursor.
    pub(crate) fn open(&mut self, cursor: FeedCursor) {
        self.cursor = Some(cursor);
    }

    /// Drops all documents, and refuses further ones.
    pub(crate) fn close(&mut self) {
        *self = Self { other: self.other.take(), is_costly: self.is_costly, ..Self::default() };
    }

    /// Ends the sharing. Finished parts stay.
    pub(crate) fn leave(&mut self) {
        (self.is_shared, self.other) = (false, None);
    }

    /// Ends the sharing with a costly reader, until one of its parts is not.
    pub(crate) fn set_costly(&mut self, is_costly: bool) {
        self.is_costly = is_costly;
        if is_costly {
            self.leave();
        }
    }

    /// Whether the indexer wants the documents of the current part.
    pub(crate) fn is_shared(&self) -> bool {
        self.is_shared
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Whether joining a reader that has this many profiles of its backlog would repeat too much.
    pub(crate) fn is_too_late(&self, reported: usize) -> bool {
        !self.is_shared && reported > REPEATED_MAX
    }

    /// Begins the part between two cursors. It is shared if it continues the index.
    pub(crate) fn begin(&mut self, from: &FeedCursor, to: FeedCursor, now: Instant) {
        if self.is_costly {
            return;
        }
        self.is_shared = self.cursor.as_ref().is_some_and(|own| own.includes(from));
        self.other = Some(OtherReader { cursor: to, deadline: now + SILENCE_MAX });
    }

    /// Adds the state of a profile.
    pub(crate) fn add(
        &mut self,
        profile: (WorkspaceId, ProfileId),
        document: Option<ProfileDocument>,
    ) {
        self.bytes +=
            document.as_ref().map_or(size_of::<ProfileDocument>(), ProfileDocument::memory_bytes);
        self.documents.insert(profile, document);
    }

    /// Notes that the other reader is at work.
    pub(crate) fn hear(&mut self, now: Instant) {
        if let Some(other) = &mut self.other {
            other.deadline = now + SILENCE_MAX;
        }
    }

    /// Offers the documents so far, with the cursor before their part. Returns whether this is new.
    pub(crate) fn release(&mut self) -> bool {
        !std::mem::replace(&mut self.is_ready, true)
    }

    /// Ends the current part, after which the feed can have `more`.
    pub(crate) fn finish(&mut self, more: bool, now: Instant) {
        let Some(other) = &mut self.other else { return };
        other.deadline = if more { now + SILENCE_MAX } else { now + PATIENCE };
        if let Some(own) = self.cursor.as_mut().filter(|_| self.is_shared) {
            self.is_ready |= !own.includes(&other.cursor);
            own.advance(&other.cursor);
        }
    }

    /// The task of an indexer that has waited since a time. A `prompt` one keeps up with the feed
    /// or is awaited, and so does not wait for changes that it has already.
    pub(crate) fn next_task(&mut self, since: Instant, is_prompt: bool, now: Instant) -> Task {
        if std::mem::take(&mut self.is_ready)
            && let Some(cursor) = self.cursor.clone()
        {
            return Task::Commit(self.take_update(), cursor);
        }
        self.other.take_if(|other| now >= other.deadline.max(since + PATIENCE));
        if let (Some(own), Some(other)) = (&self.cursor, &self.other) {
            let can_join = own.includes(&other.cursor);
            let is_ahead = can_join && !other.cursor.includes(own);
            let has_waited = now >= since + PATIENCE;
            if (self.is_shared || can_join) && !(is_ahead && is_prompt && has_waited) {
                return Task::Wait;
            }
        }
        self.close();
        Task::Read
    }

    fn take_update(&mut self) -> Update {
        let mut update = Update::default();
        for (profile, document) in std::mem::take(&mut self.documents) {
            match document {
                Some(document) => update.documents.push(document),
                None => update.removed.push(profile),
            }
        }
        self.bytes = 0;
        update
    }
}

#[cfg(test)]
mod tests {
    use acquaint_profile::IdentifierId;
    use acquaint_storage::GroupId;

    use super::*;

    const ADA: (WorkspaceId, ProfileId) = (WorkspaceId(1), ProfileId(IdentifierId([1; 16])));

    fn at(index: u64) -> FeedCursor {
        [(GroupId::Anchors(0), index)].into_iter().collect()
    }

    fn open_at(index: u64) -> Handover {
        let mut handover = Handover::default();
        handover.open(at(index));
        handover
    }

    #[test]
    fn only_a_part_that_continues_the_index_is_shared() {
        let now = Instant::now();
        for (from, to, end) in [(5, 9, 9), (3, 7, 7), (1, 4, 5), (6, 9, 5)] {
            let mut handover = open_at(5);
            handover.begin(&at(from), at(to), now);
            handover.finish(false, now);
            assert_eq!((handover.is_shared(), handover.cursor), (from <= 5, Some(at(end))));
        }
    }

    #[test]
    fn a_later_part_removes_the_document_of_an_earlier_one() {
        let (mut handover, now) = (open_at(0), Instant::now());
        for (from, document) in (0..).zip([Some(ProfileDocument::new(ADA.0, ADA.1)), None]) {
            handover.begin(&at(from), at(from + 1), now);
            handover.add(ADA, document);
            handover.finish(false, now);
        }
        let Task::Commit(update, cursor) = handover.next_task(now, true, now) else { panic!() };
        assert_eq!((update.documents, update.removed, cursor), (vec![], vec![ADA], at(2)));
    }

    #[test]
    fn a_silent_reader_is_left_and_its_late_part_refused() {
        let (mut handover, start) = (open_at(0), Instant::now());
        handover.begin(&at(0), at(9), start);
        handover.hear(start + SILENCE_MAX / 2);
        assert!(matches!(handover.next_task(start, true, start + SILENCE_MAX), Task::Wait));
        assert!(matches!(handover.next_task(start, true, start + SILENCE_MAX * 2), Task::Read));
        handover.open(at(1));
        handover.finish(false, start);
        assert_eq!((handover.is_shared(), handover.cursor), (false, Some(at(1))));
    }

    #[test]
    fn a_costly_reader_is_not_awaited_until_it_is_cheap_again() {
        let (mut handover, now) = (Handover::default(), Instant::now());
        for is_costly in [false, true, false] {
            handover.set_costly(is_costly);
            handover.close();
            handover.open(at(0));
            handover.begin(&at(0), at(9), now);
            assert_eq!(matches!(handover.next_task(now, true, now), Task::Read), is_costly);
        }
    }

    #[test]
    fn a_long_backlog_stays_shared_but_is_not_joined() {
        let mut handover = open_at(0);
        assert!(!handover.is_too_late(REPEATED_MAX) && handover.is_too_late(REPEATED_MAX + 1));
        handover.begin(&at(0), at(5), Instant::now());
        assert!(!handover.is_too_late(REPEATED_MAX + 1));
    }

    #[test]
    fn readers_with_a_backlog_join_again() {
        let start = Instant::now();
        let cases = [(4, false, false), (5, true, true), (8, false, true), (8, true, false)];
        for (own, is_prompt, joins) in cases {
            let mut handover = Handover::default();
            handover.begin(&at(0), at(5), start);
            handover.open(at(own));
            let task = handover.next_task(start, is_prompt, start + PATIENCE);
            handover.finish(true, start);
            handover.begin(&at(5), at(9), start);
            assert_eq!((matches!(task, Task::Wait), handover.is_shared()), (joins, joins), "{own}");
        }
    }
}
