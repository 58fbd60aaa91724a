//! Turns the customers that the reader of the feed has found into changes in the queue.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_feed_reader::{Change, Customer, Ending, Index, IndexPart};
use acquaint_identity::IdentifierId;
use acquaint_profile::ProfileId;
use parking_lot::MutexGuard;

use crate::Search;
use crate::document::{activity, document};
use crate::queue::{Queue, State};
use crate::story_cache::Stories;

/// The longest wait for the writer to take a full queue. The evaluator then goes on alone.
const ROOM_WAIT_MAX: Duration = Duration::from_secs(2);
const ROOM_WAIT_SLICE: Duration = Duration::from_millis(5);

struct Part {
    search: Arc<Search>,
    cursor: FeedCursor,
    opening: u64,
    is_shared: bool,
    /// Whether a profile has found no room, so that the part must come again.
    is_abandoned: AtomicBool,
}

impl Index for Search {
    fn next_part(self: Arc<Self>) -> Option<Box<dyn IndexPart>> {
        let mut queue = self.queue.lock();
        // After a part that has waited in vain, the next ones do not wait.
        if self.is_stalled.load(Ordering::Relaxed) || !self.wait_for_room(&mut queue) {
            return None;
        }
        let (cursor, opening) = queue.next_part()?;
        drop(queue);
        let is_abandoned = AtomicBool::new(false);
        Some(Box::new(Part { search: self, cursor, opening, is_shared: false, is_abandoned }))
    }

    fn is_awaited(&self) -> bool {
        self.indexed().receiver_count() > 0
    }
}

impl Search {
    /// Returns whether the queue has room.
    fn wait_for_room(&self, queue: &mut MutexGuard<'_, Queue>) -> bool {
        let deadline = Instant::now() + ROOM_WAIT_MAX;
        while queue.bytes() >= self.documents_bytes_max {
            if Instant::now() >= deadline || self.local.background().is_closed() {
                self.is_stalled.store(true, Ordering::Relaxed);
                return false;
            }
            MutexGuard::unlocked(queue, || std::thread::sleep(ROOM_WAIT_SLICE));
        }
        true
    }
}

impl Part {
    fn state(
        &self,
        context: &ReadContext<'_>,
        customer: &Customer,
        change: Change,
    ) -> Result<State, Error> {
        let Search { metrics, stories, local, .. } = &*self.search;
        if self.is_shared { &metrics.shared_reads } else { &metrics.own_reads }.inc();
        if change == Change::Activity {
            let profile = &customer.folded(context)?.profile;
            return Ok(State::Activity(activity(context, &customer.view, profile)));
        }
        metrics.documents.inc();
        let document = document(context, customer, Stories::Kept(stories), local.clock().steady())?;
        Ok(State::Document(Box::new(document)))
    }
}

impl IndexPart for Part {
    fn cursor(&self) -> &FeedCursor {
        &self.cursor
    }

    fn begin(&mut self, has_revisions: bool, is_shared: bool) {
        self.is_shared = is_shared;
        if has_revisions {
            self.search.stories.clear();
        }
    }

    fn add(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
        customer: Option<&Customer>,
        change: Change,
    ) -> Result<(), Error> {
        if self.is_abandoned.load(Ordering::Relaxed) {
            return Ok(());
        }
        let search = &self.search;
        let state = customer.map_or(Ok(State::Ended), |one| self.state(context, one, change))?;
        let mut queue = search.queue.lock();
        if !search.wait_for_room(&mut queue) || !queue.takes(self.opening) {
            self.is_abandoned.store(true, Ordering::Relaxed);
            return Ok(());
        }
        queue.add((context.workspace.id, ProfileId(acquaint_profile::IdentifierId(id.0))), state);
        // The writer begins while the other half of the queue fills.
        if queue.bytes() > search.documents_bytes_max / 2 {
            search.queued.notify_one();
        }
        Ok(())
    }

    fn finish(self: Box<Self>, ending: Ending) {
        let mut queue = self.search.queue.lock();
        if !self.is_abandoned.load(Ordering::Relaxed)
            && queue.takes(self.opening)
            && queue.finish(ending)
        {
            self.search.queued.notify_one();
        }
    }
}
