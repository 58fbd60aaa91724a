//! Makes documents of the customers that another reader of the feed has found, folded and read.

use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_feed::FeedCursor;
use acquaint_follower::{ChangedProfile, Companion, FeedPart, SharedPart};
use acquaint_query::ReadContext;
use parking_lot::MutexGuard;

use crate::Search;
use crate::document::document;
use crate::handover::Handover;

/// The longest time for which a reader that is behind waits for the index in one part.
const ROOM_WAIT_MAX: Duration = Duration::from_secs(2);
const ROOM_WAIT_SLICE: Duration = Duration::from_millis(10);

struct Part<'a> {
    search: &'a Search,
    /// The end of the part. None once it is finished.
    end: Option<FeedCursor>,
    began: Instant,
    is_continued: bool,
    /// The time for which it may still wait for room.
    patience: Duration,
}

impl Companion for Search {
    fn join(&self, from: &FeedCursor, part: &FeedPart) -> Option<Box<dyn SharedPart + '_>> {
        let mut handover = self.handover.lock();
        // The indexer scans such a workspace by itself.
        if part.workspaces.values().any(|changes| changes.all) {
            handover.leave();
            self.handed.notify_one();
            return None;
        }
        let is_continued = handover.is_shared();
        let began = Instant::now();
        if !handover.begin(from, &part.cursor, began) {
            return None;
        }
        if part.more {
            handover.extend(began);
        }
        if part.workspaces.values().any(|changes| changes.revised) {
            self.stories.clear();
        }
        let end = Some(part.cursor.clone());
        let patience = if part.more { ROOM_WAIT_MAX } else { Duration::ZERO };
        Some(Box::new(Part { search: self, end, patience, began, is_continued }))
    }

    fn is_awaited(&self) -> bool {
        self.indexed().receiver_count() > 0
    }
}

impl Part<'_> {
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
        }
    }
}

impl SharedPart for Part<'_> {
    fn is_continued(&self) -> bool {
        self.is_continued
    }

    fn add(&mut self, context: &ReadContext<'_>, profile: &ChangedProfile) {
        let (search, began) = (self.search, Instant::now());
        // The indexer cannot begin to read meanwhile, and so never gets a story from an older view.
        let mut handover = search.handover.lock();
        self.make_room(&mut handover);
        if !handover.is_shared() {
            return;
        }
        let workspace = context.workspace.id;
        match profile {
            ChangedProfile::Ended(id) => handover.add((workspace, *id), None),
            ChangedProfile::Customer(customer) => {
                match document(context, customer, &search.stories, now()) {
                    Ok(document) => {
                        search.metrics.shared_reads.inc();
                        handover.add((workspace, document.id), Some(document));
                    }
                    // The indexer meets the same error, and reports it.
                    Err(_) => handover.leave(),
                }
            }
        }
        handover.earn(began, Instant::now());
    }

    fn finish(mut self: Box<Self>) {
        let mut handover = self.search.handover.lock();
        if handover.is_shared()
            && let Some(end) = self.end.take()
        {
            handover.finish(end, self.began, Instant::now());
        }
    }
}

impl Drop for Part<'_> {
    fn drop(&mut self) {
        if self.end.is_some() {
            self.search.handover.lock().leave();
        }
        self.search.handed.notify_one();
    }
}
