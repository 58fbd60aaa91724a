//! The replicated state of one group: a [`Machine`] over rows of the store, driven by openraft.
//!
//! - The effects of several entries, the applied position and the membership are one write. It
//!   needs no fsync: it shares the write-ahead log with the Raft log, and recovery keeps a prefix
//!   of it. openraft can apply entries that the log writer has only queued, so they are stored
//!   first.
//! - After the write, the machine renews its copies in memory. Then the applied index is published,
//!   then the proposers get their outcomes, then the machine is notified.
//! - An empty command is a mark for a digest of the state: see `digest`.
//! - An entry that cannot be applied stops the node, as does one that causes a panic. None is ever
//!   skipped.

mod digest;
pub(crate) mod snapshot;
pub(crate) mod worker;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::{fmt, io};

use acquaint_priority::has_lookups;
use acquaint_storage::{Batch, GroupId, SlotMap, StateMeta, Store};
use futures::{Stream, StreamExt};
use openraft::OptionalSend;
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use parking_lot::Mutex;

use crate::counters::Counters;
use crate::failure::{Report, or_panic};
use crate::log::encoding;
use crate::log::writer::LogWriter;
use crate::machine::{At, Machine};
use crate::options::Threading;
use crate::runtime::{Instant, Runtime, Watch, WatchReceiverOf, WatchSender, WatchSenderOf};
use crate::state::digest::Digests;
use crate::state::snapshot::{Arrival, Marker, Snapshot, SnapshotData, Transfers};
use crate::state::worker::Worker;
use crate::type_config::{
    LogEntry, LogId, Outcome, Payload, SnapshotMeta, StoredMembership, Types,
};

/// Batches up to this size are applied on the task of the group.
const BRIEF_BYTES_MAX: u64 = 32 << 10;
/// The same on a node with lookups. The thread of the group yields to them, and its task does not.
const BRIEF_BESIDE_LOOKUPS_BYTES_MAX: u64 = 4 << 10;

/// The state of a group, and its machine.
pub(crate) struct State {
    pub(crate) group: GroupId,
    pub(crate) store: Store,
    pub(crate) slot_map: SlotMap,
    pub(crate) transfers: Transfers,
    pub(crate) arrival: Arrival,
    pub(crate) digests: Digests,
    pub(crate) counters: Arc<Counters>,
    /// `None` on a node without peers, which commits an entry only after its own fsync.
    pub(crate) log_writer: Option<Arc<LogWriter>>,
    pub(crate) machine: Arc<dyn Machine>,
    /// The last entry whose rows reads may show. It is raised before they are written, and so
    /// before the applied index.
    shown: AtomicU64,
}

/// openraft's interface to the state.
pub(crate) struct StateMachine<R: Runtime> {
    state: Arc<State>,
    worker: Worker,
    apply_batch_bytes_max: u64,
    /// The applied index. The runtimes' senders are `Send` but need not be `Sync`.
    applied: Mutex<WatchSenderOf<R, u64>>,
    /// Whether a snapshot was requested since the start. See [`Marker`].
    marked: bool,
    report: Report,
}

/// The reason why an entry cannot be applied.
#[derive(Debug, thiserror::Error)]
#[error("cannot apply entry {index} of {group}: {reason}")]
struct NotApplied {
    group: GroupId,
    index: u64,
    reason: String,
}

/// Entries that are applied in one write, and their responders.
struct Run<R: Runtime> {
    entries: Vec<LogEntry>,
    responders: Vec<Option<ApplyResponder<Types<R>>>>,
    bytes: u64,
}

impl State {
    pub(crate) fn new(
        group: GroupId,
        store: Store,
        slot_map: SlotMap,
        machine: Arc<dyn Machine>,
        threading: Threading,
    ) -> Self {
        State {
            group,
            store,
            slot_map,
            transfers: Transfers::default(),
            arrival: Arrival::default(),
            digests: Digests::new(threading),
            counters: Arc::default(),
            log_writer: None,
            machine,
            shown: AtomicU64::new(0),
        }
    }

    pub(crate) fn applied(&self) -> io::Result<Option<LogId>> {
        let bytes = self.store.state_meta(self.group, StateMeta::Applied);
        let bytes = bytes.map_err(encoding::damaged)?;
        bytes.map(|bytes| encoding::decode_log_id(&bytes)).transpose()
    }

    pub(crate) fn membership(&self) -> io::Result<StoredMembership> {
        let bytes = self.store.state_meta(self.group, StateMeta::Membership);
        match bytes.map_err(encoding::damaged)? {
            Some(bytes) => encoding::decode_membership(&bytes),
            None => Ok(StoredMembership::default()),
        }
    }

    pub(crate) fn meta(&self) -> io::Result<SnapshotMeta> {
        Ok(SnapshotMeta { last_log_id: self.applied()?, last_membership: self.membership()? })
    }

    /// The last entry whose rows reads since the start may have shown.
    pub(crate) fn shown(&self) -> u64 {
        self.shown.load(Ordering::Acquire)
    }

    fn show(&self, index: u64) {
        self.shown.fetch_max(index, Ordering::AcqRel);
    }

    /// Applies entries in order. Each digest mark ends a write; otherwise all entries are one
    /// write.
    fn apply(&self, entries: &[LogEntry]) -> Result<Vec<Outcome>, NotApplied> {
        let mut outcomes = Vec::with_capacity(entries.len());
        for run in entries.split_inclusive(digest::is_mark) {
            self.apply_run(run, &mut outcomes)?;
            if let Some(mark) = run.last().filter(|last| digest::is_mark(last)) {
                self.digests.take(self, mark.log_id.index);
            }
        }
        Ok(outcomes)
    }

    fn apply_run(
        &self,
        entries: &[LogEntry],
        outcomes: &mut Vec<Outcome>,
    ) -> Result<(), NotApplied> {
        let Some(last) = entries.last() else {
            return Ok(());
        };
        let mut batch = self.store.batch(self.group);
        for entry in entries {
            outcomes.push(self.apply_entry(entry, &mut batch)?);
        }
        batch.put_meta(StateMeta::Applied, encoding::encode_log_id(last.log_id));
        let index = last.log_id.index;
        if let Some(writer) = &self.log_writer {
            let stored = writer.store_through(self.group, index);
            stored.map_err(|reason| self.not_applied(index, reason))?;
        }
        self.show(index);
        batch.commit().map_err(|error| self.not_applied(index, error.to_string()))
    }

    fn apply_entry(&self, entry: &LogEntry, batch: &mut Batch<'_>) -> Result<Outcome, NotApplied> {
        match &entry.payload {
            Payload::Normal(command) if !digest::is_mark(entry) => {
                self.apply_command(entry.log_id.index, &command.0, batch)
            }
            Payload::Blank | Payload::Normal(_) => Ok(Outcome::default()),
            Payload::Membership(new) => {
                let stored = StoredMembership::new(Some(entry.log_id), new.clone());
                batch.put_meta(StateMeta::Membership, encoding::encode_membership(&stored));
                Ok(Outcome::default())
            }
        }
    }

    fn apply_command(
        &self,
        index: u64,
        command: &[u8],
        batch: &mut Batch<'_>,
    ) -> Result<Outcome, NotApplied> {
        let at = At { group: self.group, index };
        match or_panic(|| self.machine.apply(at, command, batch)) {
            Ok(Ok(outcome)) => Ok(Outcome(outcome)),
            Ok(Err(error)) => Err(self.not_applied(index, error.to_string())),
            Err(panic) => Err(self.not_applied(index, panic)),
        }
    }

    /// Whether a small entry of this kind is fast enough for the task of the group.
    fn is_brief(&self, entry: &LogEntry) -> bool {
        match &entry.payload {
            Payload::Normal(_) if digest::is_mark(entry) => false,
            Payload::Normal(command) => self.machine.is_brief(&command.0),
            Payload::Blank | Payload::Membership(_) => true,
        }
    }

    fn not_applied(&self, index: u64, reason: String) -> NotApplied {
        NotApplied { group: self.group, index, reason }
    }
}

impl<R: Runtime> StateMachine<R> {
    /// The interface for a state applied up to `applied`, and a watch on the applied index.
    pub(crate) fn new(
        state: Arc<State>,
        applied: Option<LogId>,
        worker: Worker,
        apply_batch_bytes_max: u64,
        report: Report,
    ) -> (Self, WatchReceiverOf<R, u64>) {
        let index = applied.map_or(0, |id| id.index);
        let (applied, receiver) = <R::Watch as Watch>::channel(index);
        let state_machine = StateMachine {
            state,
            worker,
            apply_batch_bytes_max,
            applied: Mutex::new(applied),
            marked: false,
            report,
        };
        (state_machine, receiver)
    }

    async fn apply_run(&self, run: Run<R>) -> io::Result<()> {
        let Some(last) = run.entries.last().map(|entry| entry.log_id.index) else {
            return Ok(());
        };
        let (began, count) = (R::Instant::now(), run.entries.len() as u64);
        let applied = if self.is_brief(&run) {
            self.state.apply(&run.entries)
        } else {
            let state = self.state.clone();
            self.worker
                .run::<R, _>(move || state.apply(&run.entries))
                .await
                .map_err(|error| self.fatal(self.state.not_applied(last, error.to_string())))?
        };
        let outcomes = applied.map_err(|error| self.fatal(error))?;
        self.state.counters.applied_entries.add_many(count);
        self.state.counters.apply_micros.add_micros(began.elapsed());
        self.state.machine.refresh().map_err(|error| self.fatal(error))?;
        self.publish(last);
        for (responder, outcome) in run.responders.into_iter().zip(outcomes) {
            if let Some(responder) = responder {
                responder.send(outcome);
            }
        }
        or_panic(|| self.state.machine.published(last))
            .map_err(|panic| self.fatal(self.state.not_applied(last, panic)))?;
        Ok(())
    }

    /// Whether to apply the batch on this task. For small batches, waking the thread of the group
    /// would cost more.
    fn is_brief(&self, run: &Run<R>) -> bool {
        let bytes_max =
            if has_lookups() { BRIEF_BESIDE_LOOKUPS_BYTES_MAX } else { BRIEF_BYTES_MAX };
        run.bytes <= bytes_max && run.entries.iter().all(|entry| self.state.is_brief(entry))
    }

    fn publish(&self, index: u64) {
        // There may be no receiver.
        let _ = self.applied.lock().send(index);
    }

    fn not_installed(&self, reason: &dyn fmt::Display) -> io::Error {
        let group = self.state.group;
        self.fatal(io::Error::other(format!("cannot install a snapshot of {group}: {reason}")))
    }

    /// Stops the node with a more detailed error than openraft's.
    fn fatal(&self, error: impl std::error::Error + Send + Sync + 'static) -> io::Error {
        (self.report)(error.to_string());
        io::Error::other(error)
    }
}

impl<R: Runtime> Run<R> {
    fn new() -> Self {
        Run { entries: Vec::new(), responders: Vec::new(), bytes: 0 }
    }

    fn push(&mut self, (entry, responder): EntryResponder<Types<R>>) {
        self.bytes += encoding::entry_bytes(&entry);
        self.entries.push(entry);
        self.responders.push(responder);
    }
}

impl<R: Runtime> RaftStateMachine<Types<R>> for StateMachine<R> {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = Marker;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.state.applied()?, self.state.membership()?))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types<R>>>> + Unpin + OptionalSend,
    {
        let mut run = Run::new();
        while let Some(entry) = entries.next().await {
            run.push(entry?);
            if run.bytes >= self.apply_batch_bytes_max {
                self.apply_run(std::mem::replace(&mut run, Run::new())).await?;
            }
        }
        self.apply_run(run).await
    }

    async fn get_snapshot_builder(&mut self) -> Marker {
        self.marked = true;
        Marker::new(self.state.clone(), self.state.meta())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: SnapshotData,
    ) -> io::Result<()> {
        let index = meta.last_log_id.map_or(0, |id| id.index);
        self.state.show(index);
        let state = self.state.clone();
        let wanted = meta.clone();
        let installed = self.worker.run::<R, _>(move || snapshot.install(&state, &wanted)).await;
        installed
            .map_err(|error| self.not_installed(&error))?
            .map_err(|error| self.not_installed(&error))?;
        self.marked = true;
        or_panic(|| self.state.machine.restored())
            .map_err(|panic| self.not_installed(&panic))?
            .map_err(|error| self.not_installed(&error))?;
        self.publish(index);
        or_panic(|| self.state.machine.published(index)).map_err(|panic| self.not_installed(&panic))
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        if !self.marked {
            return Ok(None);
        }
        Ok(Some(Snapshot {
            meta: self.state.meta()?,
            snapshot: SnapshotData::Own(self.state.clone()),
        }))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::sync::OnceLock;

    use acquaint_storage::{Batch, StoreOptions};
    use acquaint_transport::NodeId;
    use bytes::Bytes;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::machine::Nothing;
    use crate::runtime::{TokioRuntime, WatchReceiver};
    use crate::type_config::{Command, LeaderId};

    const GROUP: GroupId = GroupId::Anchors(0);

    /// A machine that notes the applied index at each call.
    #[derive(Default)]
    struct Notes {
        applied: OnceLock<WatchReceiverOf<TokioRuntime, u64>>,
        calls: Mutex<Vec<(&'static str, u64)>>,
    }

    impl Notes {
        fn note(&self, call: &'static str) {
            let applied = *self.applied.get().unwrap().borrow_watched();
            self.calls.lock().push((call, applied));
        }
    }

    impl Machine for Notes {
        fn apply(
            &self,
            _at: At,
            _command: &[u8],
            _batch: &mut Batch<'_>,
        ) -> Result<Bytes, acquaint_storage::Error> {
            Ok(Bytes::new())
        }

        fn refresh(&self) -> Result<(), acquaint_storage::Error> {
            self.note("refresh");
            Ok(())
        }

        fn restored(&self) -> Result<(), acquaint_storage::Error> {
            self.note("restored");
            Ok(())
        }

        fn published(&self, _index: u64) {
            self.note("published");
        }
    }

    fn state(directory: &std::path::Path, machine: Arc<dyn Machine>) -> State {
        let store = Store::open(&StoreOptions::new(directory)).unwrap();
        State::new(GROUP, store, SlotMap::new(1), machine, Threading::Inline)
    }

    fn entry(index: u64) -> LogEntry {
        let log_id = LogId::new(LeaderId::new(1, NodeId(1)), index);
        LogEntry { log_id, payload: Payload::Normal(Command(Bytes::from_static(b"x"))) }
    }

    /// A reader that has waited for an index must not find older copies in memory.
    #[tokio::test]
    async fn copies_in_memory_are_renewed_before_the_applied_index() {
        let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let notes = Arc::new(Notes::default());
        let worker = Worker::start(Threading::Inline, String::new()).unwrap();
        let to = Arc::new(state(directories[0].path(), notes.clone()));
        let (mut machine, applied) =
            StateMachine::<TokioRuntime>::new(to.clone(), None, worker, 1, Arc::new(drop));
        assert!(notes.applied.set(applied).is_ok());
        let entries = futures::stream::iter([Ok((entry(3), None))]);
        RaftStateMachine::apply(&mut machine, entries).await.unwrap();

        let from = state(directories[1].path(), Arc::new(Nothing));
        from.apply(&[entry(9)]).unwrap();
        let files = to.store.receive_from(&from.store, from.group, &from.slot_map).unwrap();
        let snapshot = SnapshotData::Files(files);
        machine.install_snapshot(&from.meta().unwrap(), snapshot).await.unwrap();
        let expected = [("refresh", 0), ("published", 3), ("restored", 3), ("published", 9)];
        assert_eq!(*notes.calls.lock(), expected);
    }
}
