//! Records operations while clients run them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use crate::operation::{Operation, Outcome};

/// Numbers all begins and ends in the order in which they happen in this process.
#[derive(Clone, Default)]
pub struct Clock(Arc<AtomicU64>);

/// The histories of a test, one per key. Clones share them.
pub struct Recorder<K, I, O> {
    clock: Clock,
    operations: Arc<Mutex<Vec<Recorded<K, I, O>>>>,
}

/// An operation that has begun.
#[derive(Debug)]
#[must_use = "an operation that is never ended has an unknown outcome"]
pub struct Pending(usize);

#[derive(Clone)]
struct Recorded<K, I, O> {
    key: K,
    operation: Operation<I, O>,
}

impl Clock {
    /// The next time, later than all before.
    pub fn tick(&self) -> u64 {
        self.0.fetch_add(1, Ordering::SeqCst)
    }
}

impl<K, I, O> Clone for Recorder<K, I, O> {
    fn clone(&self) -> Self {
        Recorder { clock: self.clock.clone(), operations: self.operations.clone() }
    }
}

impl<K: Clone + Ord, I: Clone, O: Clone> Recorder<K, I, O> {
    /// An empty recorder. Histories with the same clock have comparable times.
    pub fn new(clock: Clock) -> Self {
        Recorder { clock, operations: Arc::default() }
    }

    /// Records a request. Its outcome is unknown until [`Recorder::end`].
    pub fn begin(&self, client: u64, key: K, input: I) -> Pending {
        let mut operations = self.operations.lock().unwrap_or_else(PoisonError::into_inner);
        operations.push(Recorded {
            key,
            operation: Operation {
                client,
                input,
                outcome: Outcome::Unknown,
                begin: self.clock.tick(),
                end: u64::MAX,
            },
        });
        Pending(operations.len() - 1)
    }

    /// Records the outcome of a request.
    pub fn end(&self, pending: Pending, outcome: Outcome<O>) {
        let mut operations = self.operations.lock().unwrap_or_else(PoisonError::into_inner);
        let operation = &mut operations[pending.0].operation;
        operation.end = self.clock.tick();
        operation.outcome = outcome;
    }

    /// The history of each key.
    pub fn histories(&self) -> BTreeMap<K, Vec<Operation<I, O>>> {
        let operations = self.operations.lock().unwrap_or_else(PoisonError::into_inner);
        let mut histories: BTreeMap<K, Vec<_>> = BTreeMap::new();
        for Recorded { key, operation } in operations.iter() {
            let history = histories.entry(key.clone()).or_default();
            history.push(operation.clone());
        }
        histories
    }

    /// The number of recorded operations.
    pub fn len(&self) -> usize {
        self.operations.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// Whether no operation was recorded.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}
