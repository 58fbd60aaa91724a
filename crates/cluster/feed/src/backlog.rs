//! The backlog of an outbox: the number of rows that the identity group has not applied yet.
//!
//! - Rows are counted on request, from the table. A call counts each new row once and at most
//!   [`SCAN_ROWS_MAX`] rows, so its duration is bounded. After a start or an installed snapshot it
//!   takes a few calls to count everything.
//! - Delivered rows are subtracted in runs of [`RUN_ROWS`], so the result is too high by less than
//!   one run.

use std::collections::VecDeque;

use acquaint_storage::Error;
use acquaint_storage::row::FeedPosition;
use parking_lot::Mutex;

use crate::Outbox;

/// The maximum number of rows that one call counts.
const SCAN_ROWS_MAX: usize = 4_096;
/// The number of rows that are subtracted together.
const RUN_ROWS: u64 = 256;

/// Counts the undelivered rows of an outbox.
pub struct Backlog {
    outbox: Outbox,
    counted: Mutex<Counted>,
}

#[derive(Default)]
struct Counted {
    /// The last counted row.
    last: FeedPosition,
    runs: VecDeque<Run>,
    rows: u64,
}

struct Run {
    last: FeedPosition,
    rows: u64,
}

impl Backlog {
    /// A counter that starts at the beginning of the outbox.
    pub fn new(outbox: Outbox) -> Self {
        Self { outbox, counted: Mutex::default() }
    }

    /// The outbox.
    pub fn outbox(&self) -> &Outbox {
        &self.outbox
    }

    /// The number of rows after `delivered`, as far as they are counted. It can read the disk.
    pub fn rows(&self, delivered: FeedPosition) -> Result<u64, Error> {
        let after = self.counted.lock().subtract(delivered);
        // Without the lock, so that other calls do not wait for the disk.
        let positions = self.outbox.positions_after(after, SCAN_ROWS_MAX)?;
        Ok(self.counted.lock().add_all(positions))
    }

    /// The same number. `None` if the rows to count are not in memory.
    pub fn rows_in_memory(&self, delivered: FeedPosition) -> Option<u64> {
        let mut counted = self.counted.lock();
        let after = counted.subtract(delivered);
        Some(counted.add_all(self.outbox.recent_positions_after(after, SCAN_ROWS_MAX)?))
    }
}

impl Counted {
    /// Returns the position after which rows are not counted yet.
    fn subtract(&mut self, delivered: FeedPosition) -> FeedPosition {
        while let Some(run) = self.runs.front().filter(|run| run.last <= delivered) {
            self.rows -= run.rows;
            self.runs.pop_front();
        }
        self.last = self.last.max(delivered);
        self.last
    }

    /// Adds the rows that no other call has counted, and returns the number of all.
    fn add_all(&mut self, positions: Vec<FeedPosition>) -> u64 {
        for position in positions {
            if position > self.last {
                self.add(position);
            }
        }
        self.rows
    }

    fn add(&mut self, position: FeedPosition) {
        self.last = position;
        self.rows += 1;
        match self.runs.back_mut() {
            Some(run) if run.rows < RUN_ROWS => {
                run.last = position;
                run.rows += 1;
            }
            _ => self.runs.push_back(Run { last: position, rows: 1 }),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_identity::{Evidence, IdentifierId, Source, StrandId};
    use acquaint_profile::WorkspaceId;
    use acquaint_storage::row::{Causes, OutboxRecord, OutboxRow};
    use acquaint_storage::{GroupId, Store, StoreOptions};

    use super::*;

    const GROUP: GroupId = GroupId::Anchors(1);

    fn position(index: u64) -> FeedPosition {
        FeedPosition { index, seq: 0 }
    }

    /// Writes rows, many in each record. Only their positions matter.
    fn put(store: &Store, indexes: std::ops::Range<u64>) {
        let (strand, anchor) = (StrandId([1; 16]), IdentifierId([2; 16]));
        let evidence = Evidence::new(strand, Source("web".to_owned()), anchor, Vec::new());
        let row = OutboxRow { workspace: WorkspaceId(1), evidence, causes: Causes::LIVE };
        let mut batch = store.batch(GROUP);
        let rows = indexes.map(|index| (position(index), row.clone()));
        OutboxRecord::write_all(rows.collect(), &mut batch);
        batch.commit().unwrap();
    }

    #[test]
    fn rows_are_counted_until_they_are_delivered() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let backlog = || Backlog::new(Outbox::new(store.clone(), GROUP));
        let (one, nothing) = (backlog(), position(0));
        assert_eq!(one.rows(nothing).unwrap(), 0);
        put(&store, 1..1_001);
        assert_eq!(one.rows(nothing).unwrap(), 1_000);
        assert_eq!(one.rows(nothing).unwrap(), 1_000, "each once");
        put(&store, 1_001..1_101);
        assert_eq!(one.rows(nothing).unwrap(), 1_100);
        let left = one.rows(position(600)).unwrap();
        assert!((500..500 + RUN_ROWS).contains(&left), "{left}");
        assert_eq!(one.rows(position(1_100)).unwrap(), 0);
        // A new counter leaves out the rows that were delivered before.
        assert_eq!(backlog().rows(position(600)).unwrap(), 500);
    }

    #[test]
    fn concurrent_calls_count_each_row_once() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        put(&store, 1..4_001);
        for _ in 0..20 {
            let backlog = Backlog::new(Outbox::new(store.clone(), GROUP));
            assert_eq!(backlog.rows_in_memory(position(0)), None);
            std::thread::scope(|threads| {
                for _ in 0..4 {
                    threads.spawn(|| assert_eq!(backlog.rows(position(0)).unwrap(), 4_000));
                }
            });
        }
    }

    #[test]
    fn a_call_is_bounded_and_later_ones_count_the_rest() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let backlog = Backlog::new(Outbox::new(store.clone(), GROUP));
        let most = SCAN_ROWS_MAX as u64;
        put(&store, 1..most + 101);
        assert_eq!(backlog.rows(position(0)).unwrap(), most);
        assert_eq!(backlog.rows(position(0)).unwrap(), most + 100);
    }
}
