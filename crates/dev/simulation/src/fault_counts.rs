//! The counts of faults and of notable events in a run.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

/// The number of faults and events by kind. Clones share their state.
#[derive(Clone, Default)]
pub(crate) struct Faults {
    counts: Arc<Mutex<BTreeMap<&'static str, u64>>>,
}

impl Faults {
    pub(crate) fn counts(&self) -> BTreeMap<&'static str, u64> {
        self.counts.lock().clone()
    }

    pub(crate) fn add(&self, kind: &'static str) {
        *self.counts.lock().entry(kind).or_default() += 1;
    }
}
