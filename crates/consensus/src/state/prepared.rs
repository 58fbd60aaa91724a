//! The preparation of an entry: its machine runs while the log is synced.
//!
//! ```text
//! append ─┬─► write and sync the log ───────────────────┬─► write the batch ─► publish
//!         └─► thread of the group: machine ─► a batch ──┘
//! ```
//!
//! - Only a node without peers prepares entries. No leader can replace its entries, so each one is
//!   applied unless the node stops. A machine never has to undo a call.
//! - The batch is written after the commit, as without a preparation. No reader sees it earlier.
//! - An entry is prepared only if the one before it is published. Otherwise the machine would
//!   publish the changes of both.
//! - The apply waits for a preparation that has begun, and cancels one that has not.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use acquaint_storage::SuspendedBatch;
use parking_lot::Mutex;

use super::worker::Worker;
use super::{NotApplied, State};
use crate::type_config::{LogEntry, LogId, Outcome};

/// The progress of a state between two applies.
#[derive(Default)]
pub(super) struct Preparation(Mutex<Stage>);

#[derive(Default)]
enum Stage {
    /// Entries are being applied, or none was applied since the start.
    #[default]
    Busy,
    /// All entries before this index are published.
    Before(u64),
    /// The machine has run for the next entry.
    Prepared(LogId, Result<Prepared, NotApplied>),
}

/// The result of the machine for one entry.
pub(super) struct Prepared {
    pub(super) batch: SuspendedBatch,
    pub(super) outcome: Outcome,
}

/// Starts the preparation of new entries.
#[derive(Clone)]
pub(crate) struct Preparer {
    /// It is weak, because a shutdown waits until the state has no other owner.
    state: Weak<State>,
    worker: Worker,
    is_permitted: Arc<AtomicBool>,
}

impl Preparation {
    /// Permits the preparation of the entry after `index`, which is published.
    pub(super) fn open_after(&self, index: u64) {
        *self.0.lock() = Stage::Before(index + 1);
    }

    /// Whether the entry at `index` can be prepared now. It never waits.
    fn is_open_for(&self, index: u64) -> bool {
        self.0.try_lock().is_some_and(|stage| stage.is_before(index))
    }
}

impl Stage {
    fn is_before(&self, index: u64) -> bool {
        matches!(self, Self::Before(next) if *next == index)
    }
}

impl Preparer {
    pub(crate) fn new(state: &Arc<State>, worker: Worker, is_permitted: Arc<AtomicBool>) -> Self {
        Self { state: Arc::downgrade(state), worker, is_permitted }
    }

    /// Prepares an entry on the thread of its group, if it is brief and the next one to apply.
    pub(crate) fn begin(&self, entry: &LogEntry) {
        let is_permitted = self.is_permitted.load(Ordering::Relaxed);
        let Some(state) = self.state.upgrade().filter(|_| is_permitted) else {
            return;
        };
        if state.preparation.is_open_for(entry.log_id.index) && state.is_brief(entry) {
            let entry = entry.clone();
            self.worker.spawn(move || state.prepare(&entry));
        }
    }
}

impl State {
    fn prepare(&self, entry: &LogEntry) {
        let mut stage = self.preparation.0.lock();
        if stage.is_before(entry.log_id.index) {
            let mut batch = self.store.batch(self.group);
            let outcome = self.apply_entry(entry, &mut batch);
            let prepared = outcome.map(|outcome| Prepared { batch: batch.suspend(), outcome });
            *stage = Stage::Prepared(entry.log_id, prepared);
            self.counters.prepared_entries.add();
        }
    }

    /// The result of the next entry, if it was prepared. No entry is prepared from now on, until
    /// [`Preparation::open_after`].
    pub(super) fn take_prepared(&self, next: LogId) -> Result<Option<Prepared>, NotApplied> {
        match std::mem::take(&mut *self.preparation.0.lock()) {
            Stage::Busy | Stage::Before(_) => Ok(None),
            Stage::Prepared(id, prepared) if id == next => prepared.map(Some),
            Stage::Prepared(id, _) => {
                Err(self.not_applied(next.index, format!("entry {id} was prepared in its place")))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::sync::OnceLock;

    use acquaint_storage::row::WatermarkRow;
    use acquaint_storage::{Batch, Error, GroupId, Key, Read, SlotMap, Store, StoreOptions};
    use acquaint_transport::NodeId;
    use bytes::Bytes;
    use openraft::storage::RaftStateMachine;
    use openraft::vote::RaftLeaderId;
    use tempfile::TempDir;

    use super::*;
    use crate::machine::{At, Machine};
    use crate::options::Threading;
    use crate::runtime::TokioRuntime;
    use crate::state::StateMachine;
    use crate::type_config::{Command, LeaderId, Payload};

    const GROUP: GroupId = GroupId::Anchors(0);
    const ROW: Key = Key::Watermark { identity: GROUP, from: GROUP };

    /// A machine that counts its commands in a row, and notes their indexes.
    #[derive(Default)]
    struct Counter {
        calls: Mutex<Vec<u64>>,
        /// If it is set, the next entry arrives while the machine publishes.
        preparer: OnceLock<Preparer>,
    }

    impl Machine for Counter {
        fn apply(&self, at: At, command: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
            self.calls.lock().push(at.index);
            assert_ne!(command, b"fault");
            let mut row: WatermarkRow = batch.get(&ROW)?.unwrap_or_default();
            row.position.index += 1;
            batch.put(&ROW, &row);
            Ok(Bytes::new())
        }

        fn is_brief(&self, command: &[u8]) -> bool {
            command != b"slow"
        }

        fn published(&self, index: u64) {
            self.preparer.get().inspect(|preparer| preparer.begin(&entry(index + 1, "count")));
        }
    }

    /// A group that has applied entry 1.
    struct Group {
        counter: Arc<Counter>,
        state: Arc<State>,
        preparer: Preparer,
        machine: StateMachine<TokioRuntime>,
        _directory: TempDir,
    }

    impl Group {
        async fn open() -> Self {
            let (directory, counter) = (tempfile::tempdir().unwrap(), Arc::<Counter>::default());
            let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
            let inline = Threading::Inline;
            let state =
                Arc::new(State::new(GROUP, store, SlotMap::new(1), counter.clone(), inline));
            let worker = Worker::start(inline, String::new()).unwrap();
            let preparer = Preparer::new(&state, worker.clone(), Arc::new(true.into()));
            let (machine, _) =
                StateMachine::new(state.clone(), None, worker, 1 << 20, Arc::new(drop));
            let mut group = Self { counter, state, preparer, machine, _directory: directory };
            group.apply([entry(1, "count")]).await.unwrap();
            group
        }

        async fn apply<const N: usize>(&mut self, entries: [LogEntry; N]) -> std::io::Result<()> {
            self.machine.apply(futures::stream::iter(entries.map(|entry| Ok((entry, None))))).await
        }

        /// The calls of the machine, and the count that a reader sees.
        fn progress(&self) -> (Vec<u64>, u64) {
            let row: WatermarkRow = self.state.store.view().get(&ROW).unwrap().unwrap();
            (self.counter.calls.lock().clone(), row.position.index)
        }
    }

    fn entry(index: u64, command: &'static str) -> LogEntry {
        let log_id = LogId::new(LeaderId::new(1, NodeId(1)), index);
        LogEntry { log_id, payload: Payload::Normal(Command(command.into())) }
    }

    #[tokio::test]
    async fn a_prepared_entry_is_invisible_until_it_is_applied_with_its_successors() {
        let mut group = Group::open().await;
        group.preparer.begin(&entry(2, "count"));
        group.preparer.begin(&entry(3, "count"));
        assert_eq!((group.progress(), group.state.shown()), ((vec![1, 2], 1), 1));
        group.apply([entry(2, "count"), entry(3, "count")]).await.unwrap();
        assert_eq!(group.progress(), (vec![1, 2, 3], 3));
    }

    #[tokio::test]
    async fn only_the_brief_successor_of_a_published_entry_is_prepared() {
        let mut group = Group::open().await;
        for other in [entry(1, "count"), entry(3, "count"), entry(2, "slow"), entry(2, "")] {
            group.preparer.begin(&other);
        }
        assert!(group.counter.preparer.set(group.preparer.clone()).is_ok());
        group.apply([entry(2, "count")]).await.unwrap();
        // The thread of the group reaches its job after the apply.
        group.state.prepare(&entry(2, "count"));
        assert_eq!(group.progress(), (vec![1, 2], 2));
        assert_eq!(group.state.counters.prepared_entries.get(), 0);
    }

    #[tokio::test]
    async fn a_failed_preparation_fails_the_apply() {
        let mut group = Group::open().await;
        group.preparer.begin(&entry(2, "fault"));
        let error = group.apply([entry(2, "fault")]).await.unwrap_err().to_string();
        assert!(error.starts_with("cannot apply entry 2"), "{error}");
        assert_eq!(group.progress(), (vec![1, 2], 1));
    }

    #[tokio::test]
    async fn a_prepared_entry_is_never_written_for_another_one() {
        let mut group = Group::open().await;
        group.preparer.begin(&entry(2, "count"));
        let log_id = LogId::new(LeaderId::new(2, NodeId(2)), 2);
        let error = group.apply([LogEntry { log_id, ..entry(2, "count") }]).await.unwrap_err();
        assert!(error.to_string().contains("prepared in its place"), "{error}");
        assert_eq!(group.progress(), (vec![1, 2], 1));
    }
}
