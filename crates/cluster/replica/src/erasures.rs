//! The tombstones of erased identifiers and an index of the erasures: a copy of the registry's rows
//! in memory, which ingest reads without the disk.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::row::{ErasureProgress, ErasureRow, MessagePrefix, Tombstone};
use acquaint_storage::{Error, KeyRange, NameHash, Order, Read, Store};
use parking_lot::RwLock;
use tokio::sync::Notify;

/// The rows of one read.
const PAGE_ROWS: usize = 256;

/// The place of an erasure in the order of time.
pub type ErasurePlace = (Timestamp, NameHash);

/// The copy in memory.
#[derive(Default)]
pub struct Erasures {
    /// Whether there is any erasure. Without one, ingest takes no lock.
    exist: AtomicBool,
    workspaces: RwLock<BTreeMap<WorkspaceId, WorkspaceErasures>>,
    /// Notified when an erasure has changed.
    pub changed: Notify,
}

/// The erasures of one workspace.
#[derive(Default)]
pub struct WorkspaceErasures {
    /// The tombstones, by the ids of identifiers and of their matching keys.
    pub tombstones: HashMap<IdentifierId, Tombstone>,
    /// The incomplete erasures.
    pub open: BTreeMap<ErasurePlace, ErasureProgress>,
    all: BTreeSet<ErasurePlace>,
    /// The removed messages by anchor, in order.
    messages: HashMap<IdentifierId, Vec<MessagePrefix>>,
    /// The pseudonyms of the refused purposes, by the ids of the tombstones. `None` stands for all,
    /// after an erasure whose list is incomplete.
    opt_outs: HashMap<IdentifierId, Option<BTreeSet<String>>>,
}

impl WorkspaceErasures {
    /// The erasures before a place, newest first.
    pub fn before(&self, end: Option<ErasurePlace>) -> impl Iterator<Item = ErasurePlace> {
        let end = end.map_or(Bound::Unbounded, Bound::Excluded);
        self.all.range((Bound::Unbounded, end)).rev().copied()
    }

    /// Whether an erasure has removed this message of an anchor.
    pub fn has_removed(&self, anchor: IdentifierId, id: impl FnOnce() -> MessagePrefix) -> bool {
        self.messages.get(&anchor).is_some_and(|known| known.binary_search(&id()).is_ok())
    }

    /// Whether the person with this tombstone had refused the purpose with this pseudonym, or may
    /// have.
    pub fn had_refused(&self, id: IdentifierId, purpose: &str) -> bool {
        let opt_outs = self.opt_outs.get(&id);
        opt_outs.is_some_and(|known| known.as_ref().is_none_or(|known| known.contains(purpose)))
    }

    /// Whether the erasure of a tombstone may have left rows of the person so far.
    pub fn is_pending(&self, tombstone: &Tombstone) -> bool {
        let range = (tombstone.time, NameHash([0; 16]))..=(tombstone.time, NameHash([u8::MAX; 16]));
        self.open.range(range).any(|(_, progress)| progress.answers.is_none())
    }

    fn add_survey(&mut self, row: &ErasureRow) {
        let survey = &row.plan.survey;
        if survey.lacks_opt_outs {
            self.opt_outs.extend(row.tombstones().map(|(id, _)| (id, None)));
        }
        for (id, _) in row.tombstones().filter(|_| !survey.opt_outs.is_empty()) {
            if let Some(known) = self.opt_outs.entry(id).or_insert(Some(BTreeSet::new())) {
                known.extend(survey.opt_outs.iter().cloned());
            }
        }
        for (anchor, messages) in &survey.messages {
            let known = self.messages.entry(*anchor).or_default();
            known.extend(messages);
            known.sort_unstable();
            known.dedup();
            known.shrink_to_fit();
        }
    }

    fn replace(&mut self, old: Option<&ErasureRow>, new: &ErasureRow) {
        if old.is_none_or(|old| old.plan != new.plan) {
            self.add_survey(new);
        }
        for (id, tombstone) in new.tombstones() {
            let known =
                self.tombstones.entry(id).or_insert(Tombstone { suppressions: 0, ..tombstone });
            known.time = known.time.max(tombstone.time);
            known.suppressions += tombstone.suppressions;
        }
        for (id, tombstone) in old.into_iter().flat_map(ErasureRow::tombstones) {
            self.tombstones.entry(id).and_modify(|known| {
                known.suppressions = known.suppressions.saturating_sub(tombstone.suppressions);
            });
        }
        let place = (new.time, NameHash::of(&new.id));
        self.all.insert(place);
        match new.progress.is_complete() {
            true => self.open.remove(&place),
            false => self.open.insert(place, new.progress.clone()),
        };
    }
}

impl Erasures {
    /// Reads the erasures of a workspace. `None` if it has none.
    pub fn read<T>(
        &self,
        workspace: WorkspaceId,
        read: impl FnOnce(&WorkspaceErasures) -> T,
    ) -> Option<T> {
        if !self.exist.load(Ordering::Acquire) {
            return None;
        }
        self.workspaces.read().get(&workspace).map(read)
    }

    /// The time of the latest erasure in a workspace.
    pub fn latest(&self, workspace: WorkspaceId) -> Option<Timestamp> {
        self.read(workspace, |own| own.all.last().map(|(time, _)| *time))?
    }

    /// Whether an incomplete erasure of any workspace meets a condition.
    pub fn any_open(&self, holds: impl FnMut(&ErasureProgress) -> bool) -> bool {
        self.workspaces.read().values().flat_map(|own| own.open.values()).any(holds)
    }

    /// Whether an erasure has rows left, so that a scrub would not count for it.
    pub fn has_uncleared(&self) -> bool {
        self.any_open(|progress| progress.cleared.is_none())
    }

    /// Follows the change of a row.
    pub(crate) fn replace(&self, old: Option<&ErasureRow>, new: &ErasureRow) {
        self.workspaces.write().entry(new.workspace).or_default().replace(old, new);
        self.exist.store(true, Ordering::Release);
        self.changed.notify_one();
    }

    /// Reads all rows again. The registry must not apply commands meanwhile.
    pub(crate) fn reload(&self, store: &Store) -> Result<(), Error> {
        let (view, mut range) = (store.view(), KeyRange::erasures());
        let mut all = BTreeMap::<_, WorkspaceErasures>::new();
        loop {
            let rows = view.scan::<ErasureRow>(&range, Order::Ascending, PAGE_ROWS)?;
            let Some((last, _)) = rows.last() else { break };
            range = range.after(last);
            for (_, row) in rows {
                all.entry(row.workspace).or_default().replace(None, &row);
            }
        }
        self.exist.store(!all.is_empty(), Ordering::Release);
        *self.workspaces.write() = all;
        Ok(())
    }
}
