//! Makes documents of the customers that another reader of the feed has found, folded and read.

use std::time::{Duration, Instant};

use acquaint_feed::FeedCursor;
use acquaint_follower::{ChangedProfile, Companion, FeedPart, SharedPart, thread_time};
use acquaint_query::ReadContext;
use parking_lot::MutexGuard;

use crate::Search;
use crate::document::document;
use crate::handover::Handover;

/// The longest time for which a reader that is behind waits for the index in one part.
const ROOM_WAIT_MAX: Duration = Duration::from_secs(20);
const ROOM_WAIT_SLICE: Duration = Duration::from_millis(10);
/// The processor time beyond which a reader is costly: for a part, and for each of its profiles.
/// The clock would also count the time of a saturated node, which delays the indexer as much.
const PART_TIME_MAX: Duration = Duration::from_millis(500);
const PROFILE_TIME_MAX: Duration = Duration::from_millis(5);

struct Part<'a> {
    search: &'a Search,
    /// Whether the feed goes on after it.
    more: bool,
    is_finished: bool,
    /// The processor time of this thread from which the reader is costly.
    allowance: Duration,
    has_joined: bool,
    /// The time for which it may still wait for room.
    patience: Duration,
}

impl Companion for Search {
    fn join(&self, from: &FeedCursor, part: &FeedPart) -> Option<Box<dyn SharedPart + '_>> {
        let reported = part.reported_before();
        let mut handover = self.handover.lock();
        // The indexer scans such a workspace by itself.
        let needs_scan = part.workspaces.values().any(|changes| changes.all);
        if needs_scan || handover.is_too_late(reported) {
            handover.leave();
            self.handed.notify_one();
            return None;
        }
        let was_shared = handover.is_shared();
        handover.begin(from, part.cursor.clone(), Instant::now());
        if part.workspaces.values().any(|changes| changes.revised) {
            self.stories.clear();
        }
        Some(Box::new(Part {
            search: self,
            more: part.more,
            is_finished: false,
            allowance: thread_time() + PART_TIME_MAX,
            has_joined: handover.is_shared() && !was_shared,
            patience: if part.more { ROOM_WAIT_MAX } else { Duration::ZERO },
        }))
    }

    fn is_awaited(&self) -> bool {
        self.indexed().receiver_count() > 0
    }
}

impl Part<'_> {
    /// Lets the indexer go on alone if this reader is costly, until one of its parts is not.
    fn check_cost(&self, handover: &mut Handover) {
        handover.set_costly(thread_time() > self.allowance);
    }

    /// Lets the indexer commit many documents before the part ends, and waits if they are too many.
    fn make_room(&mut self, handover: &mut MutexGuard<'_, Handover>) {
        let bytes_max = self.search.documents_bytes_max;
        if handover.bytes() > bytes_max / 2 && handover.release() {
            self.search.handed.notify_one();
        }
        while handover.bytes() >= bytes_max && handover.is_shared() {
            match self.patience.checked_sub(ROOM_WAIT_SLICE) {
                Some(left) => self.patience = left,
                None => return handover.leave(),
            }
            MutexGuard::unlocked(handover, || std::thread::sleep(ROOM_WAIT_SLICE));
            handover.hear(Instant::now());
        }
    }
}

impl SharedPart for Part<'_> {
    fn has_joined(&self) -> bool {
        self.has_joined
    }

    fn add(&mut self, context: &ReadContext<'_>, profile: &ChangedProfile) {
        let search = self.search;
        // The indexer cannot begin to read meanwhile, and so never gets a story from an older view.
        let mut handover = search.handover.lock();
        handover.hear(Instant::now());
        self.allowance += PROFILE_TIME_MAX;
        self.check_cost(&mut handover);
        self.make_room(&mut handover);
        if !handover.is_shared() {
            return;
        }
        let workspace = context.workspace.id;
        match profile {
            ChangedProfile::Ended(id) => handover.add((workspace, *id), None),
            ChangedProfile::Customer(customer) => {
                match document(context, customer, &search.stories, search.local.clock().steady()) {
                    Ok(document) => {
                        search.metrics.shared_reads.inc();
                        handover.add((workspace, document.id), Some(document));
                    }
                    // The indexer meets the same error, and reports it.
                    Err(_) => handover.leave(),
                }
            }
        }
    }

    fn finish(mut self: Box<Self>) {
        let mut handover = self.search.handover.lock();
        handover.finish(self.more, Instant::now());
        self.check_cost(&mut handover);
        self.is_finished = true;
    }
}

impl Drop for Part<'_> {
    fn drop(&mut self) {
        if !self.is_finished {
            self.search.handover.lock().leave();
        }
        self.search.handed.notify_one();
    }
}
