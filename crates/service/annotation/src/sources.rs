//! The two sources of texts: the local feed, and a pass through the stored interactions.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::Clock;
use acquaint_storage::Key;
use acquaint_storage::command::{AnnotatorReport, HistoryPass};
use tokio::sync::watch;

use crate::attempt::Assignment;
use crate::queue::Queue;
use crate::scan::{Changes, DAY_MS, Period, Scan};

/// The age from which a text is history, so that an import of old mail costs nothing unasked.
const AGE_MS_MAX: i64 = 7 * DAY_MS;
/// The longest time from the receipt of a message to its row in the feed, with wrong clocks.
const ARRIVAL_MS_MAX: i64 = 3_600_000;
/// The time after which the cursor advances without news.
const QUIET_TIME: Duration = Duration::from_secs(10);
/// The keys in each of the two generations of known texts.
const KNOWN_MAX: usize = 32_768;

/// A point in the feed. See [`AnnotatorReport`].
#[derive(Clone, Debug)]
pub(crate) struct Position {
    cursor: FeedCursor,
    received_from: Timestamp,
}

/// The texts that arrive.
pub(crate) struct NewTexts {
    pub(crate) queue: Queue<Position>,
    /// The end of the changes that are in the queue.
    queued: Position,
    /// The changes after them, with the time at which they were read.
    changes: Option<(Changes, Timestamp)>,
    /// The time since which the search has not reached the end of the feed.
    behind_since: Option<Timestamp>,
    news: watch::Receiver<u64>,
    read_at: Instant,
    /// The latest texts of the queue. The feed names only a day of an anchor, so each further event
    /// finds the open, dropped and withheld texts of this day again.
    known: BTreeSet<Key>,
    known_earlier: BTreeSet<Key>,
}

impl NewTexts {
    pub(crate) fn new(assignment: &Assignment, report: &AnnotatorReport) -> Self {
        Self {
            queue: Queue::new(),
            queued: Position { cursor: report.cursor.clone(), received_from: report.received_from },
            changes: None,
            behind_since: Some(report.waiting_since.unwrap_or_else(now)),
            news: assignment.local.replica().feed_news.subscribe_to(assignment.workspace),
            read_at: Instant::now(),
            known: BTreeSet::new(),
            known_earlier: BTreeSet::new(),
        }
    }

    /// Does a step of the search. Returns whether another one should follow at once.
    pub(crate) async fn search(&mut self, assignment: &Arc<Assignment>) -> Result<bool, Error> {
        if self.news.has_changed().unwrap_or(false) || self.read_at.elapsed() > QUIET_TIME {
            self.behind_since.get_or_insert_with(now);
        }
        if self.behind_since.is_none() || !self.queue.has_room() {
            return Ok(false);
        }
        let (mut changes, time) = match self.changes.take() {
            Some(unfinished) => unfinished,
            None => self.read_feed(assignment).await?,
        };
        for found in assignment.search(&mut changes.scan).await? {
            if self.is_new(&found.key) {
                self.queue.push(found);
            }
        }
        if !changes.scan.is_done() {
            self.changes = Some((changes, time));
            return Ok(true);
        }
        self.queued.cursor = changes.end;
        if !changes.more {
            let arrived = Timestamp(time.0 - ARRIVAL_MS_MAX);
            self.queued.received_from = self.queued.received_from.max(arrived);
            self.behind_since = None;
        }
        self.queue.mark(self.queued.clone());
        Ok(changes.more)
    }

    async fn read_feed(
        &mut self,
        assignment: &Arc<Assignment>,
    ) -> Result<(Changes, Timestamp), Error> {
        // Before the rows are read: later news begin the next search.
        self.news.mark_unchanged();
        self.read_at = Instant::now();
        let time = assignment.local.clock().steady();
        // A start in the future is that of a fast clock, and would make every text history.
        if self.queued.received_from.0 - time.0 > Clock::TOLERANCE_MS {
            self.queued.received_from = Timestamp(time.0 - ARRIVAL_MS_MAX);
        }
        let Position { cursor, received_from } = self.queued.clone();
        let from = Timestamp(time.0 - AGE_MS_MAX);
        let period = Period { from, received: received_from..=Timestamp::MAX };
        let changes = assignment.read(move |Assignment { local, .. }, context| {
            Changes::after(&cursor, &local.replica().feed, context, &period)
        });
        Ok((changes.await?, time))
    }

    fn is_new(&mut self, key: &Key) -> bool {
        if self.known.len() >= KNOWN_MAX {
            self.known_earlier = std::mem::take(&mut self.known);
        }
        self.known.insert(key.clone()) && !self.known_earlier.contains(key)
    }

    /// Writes the progress and the lag into a report.
    pub(crate) fn describe(&mut self, report: &mut AnnotatorReport) {
        if let Some(Position { cursor, received_from }) = self.queue.reached() {
            (report.cursor, report.received_from) = (cursor, received_from);
        }
        report.waiting_since = self.queue.oldest().or(self.behind_since);
    }
}

/// The stored texts of a pass. The marks are slots.
pub(crate) struct StoredTexts {
    pub(crate) pass: HistoryPass,
    pub(crate) queue: Queue<u16>,
    scan: Scan,
}

/// The search for the texts that a pass has left.
pub(crate) fn scan_of(pass: &HistoryPass, workspace: WorkspaceId) -> Scan {
    let period = Period { from: pass.from, received: Timestamp::MIN..=pass.requested };
    Scan::of_slots(workspace, pass.slot, period)
}

impl StoredTexts {
    pub(crate) fn new(workspace: WorkspaceId, pass: HistoryPass) -> Self {
        Self { pass, queue: Queue::new(), scan: scan_of(&pass, workspace) }
    }

    /// Does a step of the search. Returns whether another one should follow at once.
    pub(crate) async fn search(
        &mut self,
        assignment: &Arc<Assignment>,
        new: &NewTexts,
    ) -> Result<bool, Error> {
        if self.scan.is_done() || !self.queue.has_room() {
            return Ok(false);
        }
        for found in assignment.search(&mut self.scan).await? {
            if let Key::Interaction { slot, .. } = &found.key {
                self.queue.mark(slot.number());
            }
            if !new.queue.is_open(&found.key) {
                self.queue.push(found);
            }
        }
        self.queue.mark(self.scan.slot());
        Ok(true)
    }

    /// The pass with its progress.
    pub(crate) fn progress(&mut self) -> HistoryPass {
        self.pass.slot = self.queue.reached().unwrap_or(self.pass.slot);
        self.pass
    }
}
