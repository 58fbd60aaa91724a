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
//! - The indexer waits for the other reader only as long as that has credit, which it earns with
//!   each document. Costly segments therefore cannot hold up the search.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_feed::FeedCursor;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{ProfileDocument, Update};

/// The time that the other reader has to begin a part, and its first credit for it.
const PATIENCE: Duration = Duration::from_millis(600);
/// The credit for the time of a document, as its multiple. An evaluation usually takes a quarter.
const CREDIT_FACTOR: u32 = 64;
/// The largest credit. A reader with a low priority can pause for seconds on a saturated node.
const CREDIT_MAX: Duration = Duration::from_secs(5);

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
    /// The end of the other reader's credit. None unless the indexer relies on it.
    credit: Option<Instant>,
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
        *self = Self::default();
    }

    /// Ends the sharing. Finished parts stay.
    pub(crate) fn leave(&mut self) {
        self.credit = None;
    }

    /// Whether the indexer relies on the other reader, and so still wants its current part.
    pub(crate) fn is_shared(&self) -> bool {
        self.credit.is_some()
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Begins the part between two cursors, if it continues the index.
    pub(crate) fn begin(&mut self, from: &FeedCursor, to: &FeedCursor, now: Instant) -> bool {
        if !self.cursor.as_ref().is_some_and(|own| own.includes(from) && to.includes(own)) {
            self.leave();
            return false;
        }
        self.credit = self.credit.max(Some(now + PATIENCE));
        true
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

    /// Adds the credit for a document that was made between two times.
    pub(crate) fn earn(&mut self, began: Instant, now: Instant) {
        if let Some(credit) = &mut self.credit {
            *credit = (*credit + (now - began) * CREDIT_FACTOR).min(now + CREDIT_MAX);
        }
    }

    /// Offers the documents so far, with the cursor before their part. Returns whether this is new.
    pub(crate) fn release(&mut self) -> bool {
        !std::mem::replace(&mut self.is_ready, true)
    }

    /// Gives the largest credit. A reader with a backlog is late in any case.
    pub(crate) fn extend(&mut self, now: Instant) {
        self.credit = self.credit.map(|_| now + CREDIT_MAX);
    }

    /// Ends the current part. The next one may take as long to begin as this one took.
    pub(crate) fn finish(&mut self, to: FeedCursor, began: Instant, now: Instant) {
        self.cursor = Some(to);
        self.is_ready = true;
        self.credit = Some(now + (now - began).min(CREDIT_MAX));
    }

    /// The task of an indexer that has waited since a time.
    pub(crate) fn next_task(&mut self, since: Instant, now: Instant) -> Task {
        if std::mem::take(&mut self.is_ready)
            && let Some(cursor) = self.cursor.clone()
        {
            return Task::Commit(self.take_update(), cursor);
        }
        if self.credit.is_some_and(|credit| now < credit.max(since + PATIENCE)) {
            return Task::Wait;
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
    fn only_a_part_around_the_cursor_is_shared() {
        let now = Instant::now();
        assert!(!Handover::default().begin(&at(0), &at(9), now));
        for (from, to, is_shared) in [(5, 9, true), (3, 5, true), (6, 9, false), (1, 4, false)] {
            assert_eq!(open_at(5).begin(&at(from), &at(to), now), is_shared, "{from} {to}");
        }
    }

    #[test]
    fn a_later_part_removes_the_document_of_an_earlier_one() {
        let (mut handover, now) = (open_at(0), Instant::now());
        for (from, document) in (0..).zip([Some(ProfileDocument::new(ADA.0, ADA.1)), None]) {
            assert!(handover.begin(&at(from), &at(from + 1), now));
            handover.add(ADA, document);
            handover.finish(at(from + 1), now, now);
        }
        let Task::Commit(update, cursor) = handover.next_task(now, now) else { panic!() };
        assert_eq!((update.documents, update.removed, cursor), (vec![], vec![ADA], at(2)));
    }

    #[test]
    fn a_slow_reader_is_left_and_its_late_part_refused() {
        for (share, is_left) in [(20, false), (100, true)] {
            let (mut handover, start) = (open_at(0), Instant::now());
            assert!(handover.begin(&at(0), &at(1), start));
            let (each, mut now) = (Duration::from_millis(1), start);
            for _ in 0..1_000 {
                now += each * share;
                handover.earn(now - each, now);
            }
            assert_eq!(matches!(handover.next_task(start, now), Task::Read), is_left);
            handover.open(at(1));
            assert_eq!(handover.is_shared(), !is_left);
        }
    }
}
