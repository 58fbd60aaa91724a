//! The derived rows that reads of customers use beside the replicated ones.

use std::hash::{BuildHasher, Hash, RandomState};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use acquaint_error::Error;
use acquaint_storage::{DerivedStore, Error as StorageError};
use parking_lot::Mutex;

/// The counters of changes. Subjects share them by their hash, which costs an extra read at worst.
const COUNTERS: usize = 4_096;

/// A store that a worker owns, with the changes of its subjects for caches.
pub struct DerivedRows {
    store: Mutex<Weak<DerivedStore>>,
    counters: Arc<[AtomicU64]>,
    hasher: RandomState,
    /// Whether its worker must delete the store and build it again.
    pub is_damaged: AtomicBool,
}

/// The version of a subject at the start of a read.
pub struct Stamp {
    counters: Arc<[AtomicU64]>,
    place: usize,
    version: u64,
}

impl Default for DerivedRows {
    fn default() -> Self {
        let counters = (0..COUNTERS).map(|_| AtomicU64::new(0)).collect();
        Self {
            store: Mutex::default(),
            counters,
            hasher: RandomState::new(),
            is_damaged: false.into(),
        }
    }
}

impl DerivedRows {
    /// The store, while it is open.
    pub fn store(&self) -> Option<Arc<DerivedStore>> {
        self.store.lock().upgrade()
    }

    /// Replaces the store, which changes all subjects.
    pub fn set_store(&self, store: Weak<DerivedStore>) {
        *self.store.lock() = store;
        self.change_all();
    }

    /// Notes whether an error shows damage of the store.
    pub fn note(&self, error: &Error) {
        let is_damage =
            matches!(error, Error::Storage(StorageError::Derived { is_damaged: true, .. }));
        self.is_damaged.fetch_or(is_damage, Ordering::Relaxed);
    }

    /// The version of a subject. It must be taken before its rows are read.
    pub fn stamp(&self, subject: impl Hash) -> Stamp {
        let place = self.place(subject);
        let version = self.counters[place].load(Ordering::Acquire);
        Stamp { counters: Arc::clone(&self.counters), place, version }
    }

    /// Ends the stamps of a subject whose rows were written.
    pub fn change(&self, subject: impl Hash) {
        self.counters[self.place(subject)].fetch_add(1, Ordering::Release);
    }

    /// Ends all stamps.
    pub fn change_all(&self) {
        for counter in self.counters.iter() {
            counter.fetch_add(1, Ordering::Release);
        }
    }

    fn place(&self, subject: impl Hash) -> usize {
        self.hasher.hash_one(subject) as usize % COUNTERS
    }
}

impl Stamp {
    /// Whether its subject is unchanged.
    pub fn holds(&self) -> bool {
        self.counters[self.place].load(Ordering::Acquire) == self.version
    }
}
