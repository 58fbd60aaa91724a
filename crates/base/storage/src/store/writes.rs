//! The writes in progress, so that a watchdog can see one that never ends.

use std::{
    collections::BTreeSet,
    sync::atomic::{AtomicU64, Ordering},
};

use parking_lot::Mutex;

/// The writes in progress, by number.
#[derive(Debug, Default)]
pub(crate) struct Writes {
    last: AtomicU64,
    unfinished: Mutex<BTreeSet<u64>>,
}

/// A write in progress. It ends when this is dropped.
pub(crate) struct Writing<'a> {
    writes: &'a Writes,
    number: u64,
}

impl Writes {
    pub(crate) fn begin(&self) -> Writing<'_> {
        let number = self.last.fetch_add(1, Ordering::Relaxed) + 1;
        self.unfinished.lock().insert(number);
        Writing { writes: self, number }
    }

    /// The number of the oldest write in progress. Numbers are never reused.
    pub(crate) fn oldest(&self) -> Option<u64> {
        self.unfinished.lock().first().copied()
    }
}

impl Drop for Writing<'_> {
    fn drop(&mut self) {
        self.writes.unfinished.lock().remove(&self.number);
    }
}
