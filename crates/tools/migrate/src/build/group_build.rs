//! The build of one group: its living state machine, its open batch, and its progress.
//!
//! - The checkpoint is written in the batch whose work it describes, so the rows and the progress
//!   always agree, whatever a crash has kept.
//! - No result may depend on where a batch ends.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_consensus::{At, Machine};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::detached_machine;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::command::Command;
use acquaint_storage::row::PayloadRow;
use acquaint_storage::{Batch, GroupId, Key, KeyRange, Order, Read, Store};
use serde::{Deserialize, Serialize};

use super::first_release::Tally;
use crate::Error;
use crate::old::OldStore;

/// The changed rows, and the size of the input, at which a batch is written.
const BATCH_ROWS: usize = 4_096;
const BATCH_BYTES: usize = 4 << 20;

/// A part of a build. A group passes some of them, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Stage {
    /// The rows of the registry, or the rules of a group.
    Settings,
    Facts,
    Interactions,
    Tombstones,
    Log,
    Slots,
    /// The work that only the data of the first release needs.
    FirstRelease,
    ImportedOrders,
    Evidence,
    Steps,
}

/// The progress of a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Checkpoint {
    pub(super) fingerprint: u64,
    /// The index of the last command.
    pub(super) index: u64,
    /// The last complete stage.
    pub(super) done: Option<Stage>,
    /// The slot, the workspace or the log entry with which the next stage goes on.
    pub(super) next: u64,
    /// The key of the last row that this stage has read there.
    pub(super) after: Vec<u8>,
    /// The workspaces whose identity work must be done before the next command.
    pub(super) pending: BTreeSet<WorkspaceId>,
    pub(super) facts_left_out: BTreeMap<WorkspaceId, u64>,
    /// The workspaces in which the orders of pages count again.
    pub(super) switched_back: BTreeSet<WorkspaceId>,
    pub(super) tallies: BTreeMap<WorkspaceId, Tally>,
}

impl Stored for Checkpoint {
    const NAME: &'static str = "ConversionCheckpoint";
    const VERSION: u8 = 1;
}

impl Checkpoint {
    /// A key among the local rows. No state machine reads the marks of the feed, and all local
    /// rows are deleted before the store gets a node.
    fn key(group: GroupId) -> Key {
        Key::FeedMark { time: Timestamp(group.number().into()) }
    }

    pub(super) fn read(store: &Store, group: GroupId) -> Result<Option<Self>, Error> {
        let decode = |bytes: &[u8]| Ok(codec::decode::<Self>(bytes).ok());
        // A node that has run on the store has left a real mark, or none.
        Ok(store.view().get_bytes(&Self::key(group), decode)?.flatten())
    }
}

/// A group under construction.
pub(super) struct GroupBuild<'a> {
    pub(super) id: GroupId,
    pub(super) old: &'a OldStore,
    pub(super) batch: Batch<'a>,
    pub(super) at: Checkpoint,
    store: &'a Store,
    machine: Box<dyn Machine>,
    input_bytes: usize,
}

impl<'a> GroupBuild<'a> {
    pub(super) fn new(
        store: &'a Store,
        id: GroupId,
        old: &'a OldStore,
        at: Checkpoint,
    ) -> Result<Self, Error> {
        let machine = detached_machine(id, store)?;
        Ok(Self { id, old, batch: store.batch(id), at, store, machine, input_bytes: 0 })
    }

    /// Does the work of a stage, unless it is complete. Returns whether it has done any.
    pub(super) fn stage(
        &mut self,
        stage: Stage,
        work: impl FnOnce(&mut Self) -> Result<(), Error>,
    ) -> Result<bool, Error> {
        if self.at.done >= Some(stage) {
            return Ok(false);
        }
        work(self)?;
        self.at.done = Some(stage);
        self.go_on_with(0);
        self.save()?;
        Ok(true)
    }

    /// Notes that everything before this slot, workspace or log entry is done.
    pub(super) fn go_on_with(&mut self, next: u64) {
        self.at.next = next;
        self.at.after.clear();
    }

    /// Calls `replay` with the index and the bytes of each unapplied command of the old log.
    pub(super) fn replay_log(
        &mut self,
        mut replay: impl FnMut(&mut Self, u64, &[u8]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let old = self.old;
        self.stage(Stage::Log, |group| {
            for entry in old.unapplied(group.id, group.at.next)? {
                let (index, payload) = entry?;
                // An empty command asks for a digest.
                if let PayloadRow::Command(command) = payload
                    && !command.is_empty()
                {
                    replay(group, index, &command)?;
                }
                group.go_on_with(index + 1);
                group.save_if_full()?;
            }
            Ok(())
        })?;
        Ok(())
    }

    /// Applies a command with the next index.
    pub(super) fn apply<C: Command>(&mut self, command: &C) -> Result<C::Outcome, Error> {
        self.at.index += 1;
        self.apply_at(self.at.index, command)
    }

    /// Applies a command with the index that it had in the old log.
    pub(super) fn apply_at<C: Command>(
        &mut self,
        index: u64,
        command: &C,
    ) -> Result<C::Outcome, Error> {
        assert!(index <= self.at.index, "the new log begins above every index in the rows");
        let bytes = codec::encode(command);
        self.count(bytes.len());
        let outcome = self.machine.apply(At { group: self.id, index }, &bytes, &mut self.batch)?;
        Ok(codec::decode(&outcome)?)
    }

    /// Notes the size of some input whose rows are in the batch.
    pub(super) fn count(&mut self, bytes: usize) {
        self.input_bytes += bytes;
    }

    /// Writes the batch if it is large. The checkpoint must describe it.
    pub(super) fn save_if_full(&mut self) -> Result<(), Error> {
        let is_full = self.batch.len() >= BATCH_ROWS || self.input_bytes >= BATCH_BYTES;
        if is_full || cfg!(test) { self.save() } else { Ok(()) }
    }

    /// Writes the batch with the checkpoint.
    pub(super) fn save(&mut self) -> Result<(), Error> {
        if matches!(self.id, GroupId::Anchors(_)) {
            // Identity takes the evidence from the finished strands, and so each of them once.
            let outbox = KeyRange::outbox(self.id);
            for (key, _) in self.batch.scan_bytes(&outbox, Order::Ascending, usize::MAX)? {
                self.batch.delete(&Key::decode(&key)?);
            }
        }
        self.batch.put(&Checkpoint::key(self.id), &self.at);
        #[cfg(test)]
        super::tests::crash_if_due(self.store)?;
        std::mem::replace(&mut self.batch, self.store.batch(self.id)).commit()?;
        self.input_bytes = 0;
        // This drops what the machine keeps in memory, also of rows that were written past it.
        Ok(self.machine.restored()?)
    }
}
