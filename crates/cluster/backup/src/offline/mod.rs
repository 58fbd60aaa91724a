//! Work on a store whose groups do not run: a restore, the recovery of a survivor, a conversion.
//!
//! ```text
//! replay ─► align the groups ─► divide the slots anew, if wanted ─► form a new cluster
//! ```

mod align;
mod erasures;
pub(crate) mod ledger;
mod load;
pub(crate) mod new_cluster;
pub(crate) mod nodes;
pub(crate) mod recover;
mod regroup;
pub(crate) mod restore;
pub(crate) mod share;
pub(crate) mod staging;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::Path;

use acquaint_consensus::{At, Machine};
use acquaint_profile::WorkspaceId;
use acquaint_replica::detached_machine;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::command::{AnchorsCommand, Command, RevokeMessage};
use acquaint_storage::row::{EntryRow, FeedCursor, PayloadRow, WorkspaceRow};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read, SlotMap, Store, StoreOptions};

use crate::Error;

/// The rows that are read and changed together.
const PAGE_ROWS: usize = 500;

/// The cache of the store.
const CACHE_BYTES: usize = 128 << 20;

/// A store with the state machines of its groups.
pub struct Offline {
    /// The store.
    pub store: Store,
    /// Its groups.
    pub slot_map: SlotMap,
    /// The anchors groups to work on, in their order. A share has only some.
    current: Vec<GroupId>,
    machines: BTreeMap<GroupId, Box<dyn Machine>>,
    /// The index of the last entry or command of each group.
    pub applied: FeedCursor,
    /// The revocations of messages in the logs. Identity may lack their facts.
    pub revocations: Vec<RevokeMessage>,
}

/// Opens or creates the store in a directory.
pub fn open_store(path: &Path) -> Result<Store, Error> {
    Ok(Store::open(&StoreOptions { cache_bytes: CACHE_BYTES, ..StoreOptions::new(path) })?)
}

impl Offline {
    /// Attaches the state machines to a store whose groups have reached these indexes.
    pub fn new(store: Store, slot_map: SlotMap, applied: FeedCursor) -> Result<Self, Error> {
        let mut machines = BTreeMap::new();
        for group in slot_map.groups() {
            machines.insert(group, detached_machine(group, &store)?);
        }
        let current = anchors_groups(slot_map).collect();
        Ok(Self { store, slot_map, current, machines, applied, revocations: Vec::new() })
    }

    /// Applies those of some consecutive log entries that the rows do not include yet.
    pub fn replay(&mut self, group: GroupId, entries: &[impl AsRef<[u8]>]) -> Result<(), Error> {
        let (machine, mut batch) = (&self.machines[&group], self.store.batch(group));
        for entry in entries {
            let EntryRow { position, payload } = codec::decode(entry.as_ref())?;
            let (index, next) = (position.index, self.applied.at(group) + 1);
            if index > next {
                return Err(acquaint_storage::Error::LogHole { group, index: next }.into());
            }
            self.applied.set(group, index.max(next - 1));
            let PayloadRow::Command(command) = payload else { continue };
            // An empty command asks for a digest.
            if command.is_empty() {
                continue;
            }
            if matches!(group, GroupId::Anchors(_)) && !AnchorsCommand::is_ingest(&command) {
                match codec::decode(&command)? {
                    // The identity group may end before it has received these rows.
                    AnchorsCommand::TrimOutbox { .. } => continue,
                    AnchorsCommand::Revoke(message) => self.revocations.push(message),
                    _ => {}
                }
            }
            if index == next {
                machine.apply(At { group, index }, &command, &mut batch)?;
            }
        }
        batch.commit()?;
        // This drops what the machine keeps in memory for readers.
        Ok(machine.restored()?)
    }

    /// Applies a new command after the last entry of a group.
    pub fn apply<C: Command>(&mut self, group: GroupId, command: &C) -> Result<C::Outcome, Error> {
        let (machine, mut batch) = (&self.machines[&group], self.store.batch(group));
        let index = self.applied.at(group) + 1;
        let outcome = machine.apply(At { group, index }, &codec::encode(command), &mut batch)?;
        batch.commit()?;
        machine.restored()?;
        self.applied.set(group, index);
        Ok(codec::decode(&outcome)?)
    }

    /// Calls `page` with the rows of a range, a few at a time. It may change the store.
    pub fn for_pages<T: Stored>(
        &mut self,
        mut range: KeyRange,
        mut page: impl FnMut(&mut Self, Vec<(Key, T)>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        loop {
            let rows = self.store.view().scan(&range, Order::Ascending, PAGE_ROWS)?;
            let Some((last, _)) = rows.last() else { return Ok(()) };
            range = range.after(last);
            page(self, rows)?;
        }
    }

    /// The workspaces, each with its identity group.
    pub fn workspaces(&self) -> Result<BTreeMap<WorkspaceId, GroupId>, Error> {
        let rows = all_rows::<WorkspaceRow>(&self.store, &KeyRange::workspaces())?;
        Ok(rows
            .into_iter()
            .map(|(_, row)| (row.id, GroupId::Identity(row.identity_group)))
            .collect())
    }
}

/// The rows of a range that has few.
fn all_rows<T: Stored>(store: &Store, range: &KeyRange) -> Result<Vec<(Key, T)>, Error> {
    Ok(store.view().scan(range, Order::Ascending, usize::MAX)?)
}

fn anchors_groups(map: SlotMap) -> impl Iterator<Item = GroupId> {
    (0..map.anchors_groups).map(GroupId::Anchors)
}

/// The groups of the `other` map that have slots of a group of `map`.
fn overlapping(map: SlotMap, group: GroupId, other: SlotMap) -> Vec<GroupId> {
    let Some((first, last)) = map.slots(group) else { return Vec::new() };
    let owners = other.group_of(first)..=other.group_of(last);
    anchors_groups(other).filter(|one| owners.contains(one)).collect()
}
