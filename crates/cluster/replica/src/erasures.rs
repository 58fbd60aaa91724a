//! The marks of erased identifiers and an index of the erasures: a copy of the registry's rows in
//! memory, which ingest reads without the disk.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::row::{ErasureProgress, ErasureRow, Mark};
use acquaint_storage::{Error, GroupId, KeyRange, NameHash, Order, Read, Store};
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
    /// The marks, by the ids of identifiers and of their matching keys.
    pub marks: HashMap<IdentifierId, Mark>,
    /// The incomplete erasures.
    pub open: BTreeMap<ErasurePlace, ErasureProgress>,
    all: BTreeSet<ErasurePlace>,
}

impl WorkspaceErasures {
    /// The erasures before a place, newest first.
    pub fn before(&self, end: Option<ErasurePlace>) -> impl Iterator<Item = ErasurePlace> {
        let end = end.map_or(Bound::Unbounded, Bound::Excluded);
        self.all.range((Bound::Unbounded, end)).rev().copied()
    }

    fn replace(&mut self, old: Option<&ErasureRow>, new: &ErasureRow) {
        for (id, mark) in new.marks() {
            let known = self.marks.entry(id).or_insert(Mark { suppressions: 0, ..mark });
            known.time = known.time.max(mark.time);
            known.suppressions += mark.suppressions;
        }
        for (id, mark) in old.into_iter().flat_map(ErasureRow::marks) {
            self.marks.entry(id).and_modify(|known| {
                known.suppressions = known.suppressions.saturating_sub(mark.suppressions);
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

    /// Whether an erasure waits for a later round of the scrub than this one.
    pub fn needs_scrub(&self, round: u64) -> bool {
        self.any_open(|ErasureProgress { cleared, files, .. }| {
            files.is_none() && cleared.as_ref().is_some_and(|at| at.at(GroupId::Registry) >= round)
        })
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
