//! Divides the slots among another number of anchors groups.
//!
//! The rows of a slot keep their keys. Only the rows that a group has beside its slots are written
//! anew: its slot map, its revoked sources, and the sizes, aliases and things of its workspaces.
//! They follow from the old groups with its slots alone, because a share has no others.

use std::mem;
use std::ops::ControlFlow;

use acquaint_profile::WorkspaceId;
use acquaint_replica::SLOT_MAP;
use acquaint_storage::command::{AnchorsCommand, ChangeHold, HoldChange};
use acquaint_storage::row::{
    OfThingRow, ReadingRow, RefoldsRow, Selection, SettingRow, StoredBytesRow, Sweep,
};
use acquaint_storage::{
    Anchor, Batch, GroupId, Key, KeyRange, NotableRange, Order, Read, Slot, SlotMap, View,
};

use super::new_cluster::NewCluster;
use super::{Offline, overlapping};
use crate::Error;

/// The rows of one read, and those at which a write is full.
const PAGE_ROWS: usize = 4_096;

impl Offline {
    /// Runs all refolds to their end, since their progress belongs to one division of the slots.
    pub fn finish_refolds(&mut self) -> Result<(), Error> {
        let command = AnchorsCommand::Refold(None);
        for group in self.current.clone() {
            for (workspace, anchor, _) in self.refolds(group)?.unwrap_or_default().holds() {
                let release = ChangeHold { workspace, anchor, change: HoldChange::ReleaseVacated };
                self.apply(group, &AnchorsCommand::Hold(release))?;
            }
            while self.refolds(group)?.is_some_and(|row| !row.sweeps.is_empty()) {
                self.apply(group, &command)?;
            }
        }
        Ok(())
    }

    /// Changes the number of groups. It deletes the outboxes, and no command may follow.
    pub(super) fn regroup(&self, cluster: &NewCluster) -> Result<(), Error> {
        let (map, mut inherited) = (cluster.slot_map, Vec::new());
        for group in cluster.held().into_iter().filter(|one| matches!(one, GroupId::Anchors(_))) {
            let old = overlapping(map, group, self.slot_map);
            let mut refolds = self.sum_refolds(&old, map, group)?;
            let readings = self.common_readings(&old, &mut refolds)?;
            inherited.push((group, readings, refolds));
        }
        for group in &self.current {
            self.store.delete_rows(&KeyRange::own_rows(*group))?;
        }
        let mut batch = self.store.batch(GroupId::Registry);
        batch.put(&Key::Setting { name: SLOT_MAP.to_owned() }, &SettingRow::SlotMap(map));
        for (group, readings, refolds) in inherited {
            batch.put(&Key::Slots { group }, &map);
            for (workspace, reading) in readings {
                batch.put(&Key::Aliases { group, workspace }, &reading);
            }
            batch.put(&Key::Refolds { group }, &refolds);
        }
        let view = self.store.view();
        for workspace in self.workspaces()?.into_keys() {
            for slot in (0..Slot::COUNT).filter_map(Slot::new) {
                let key = Key::StoredBytes { group: map.group_of(slot), workspace };
                let mut row: StoredBytesRow = batch.get(&key)?.unwrap_or_default();
                view.sweep(&KeyRange::workspace_interactions(slot, workspace), |key, value| {
                    row.bytes += (key.len() + value.len()) as u64;
                    ControlFlow::Continue(())
                })?;
                if row.bytes > 0 {
                    batch.put(&key, &row);
                }
            }
        }
        batch.commit()?;
        self.index_things(map)
    }

    /// Writes the index of things into the new groups, from the lists in the notable rows.
    fn index_things(&self, map: SlotMap) -> Result<(), Error> {
        let view = self.store.view();
        let mut batch = self.store.batch(GroupId::Registry);
        for workspace in self.workspaces()?.into_keys() {
            for slot in (0..Slot::COUNT).filter_map(Slot::new) {
                let mut next = Some(KeyRange::heads(slot, workspace));
                while let Some(range) = next.take() {
                    let page = Anchor::heads_in(&range, PAGE_ROWS, &view)?;
                    next = page.get(PAGE_ROWS - 1).map(|(last, _)| range.after(&last.head_key()));
                    for (anchor, _) in page {
                        self.index_things_of(anchor, map.group_of(slot), &view, &mut batch)?;
                    }
                }
            }
        }
        Ok(batch.commit()?)
    }

    /// The same for one anchor. A full batch is committed, and replaced.
    fn index_things_of<'a>(
        &'a self,
        anchor: Anchor,
        group: GroupId,
        view: &View<'_>,
        batch: &mut Batch<'a>,
    ) -> Result<(), Error> {
        let mut next = Some(NotableRange::All(None));
        while let Some(range) = next {
            let page = anchor.notable(range, Order::Ascending, PAGE_ROWS, view)?;
            next = page.get(PAGE_ROWS - 1).map(|(last, _)| NotableRange::All(Some(*last)));
            for (place, row) in page {
                for entry in &row.things {
                    let key = anchor.thing_key(group, place.position, entry);
                    batch.put(&key, &OfThingRow(entry.fingerprint));
                }
            }
            if batch.len() >= PAGE_ROWS {
                mem::replace(batch, self.store.batch(GroupId::Registry)).commit()?;
            }
        }
        Ok(())
    }

    /// The rules by which all these groups have read a workspace. If only some had new rules yet, a
    /// sweep reads the workspace again.
    fn common_readings(
        &self,
        groups: &[GroupId],
        refolds: &mut RefoldsRow,
    ) -> Result<Vec<(WorkspaceId, ReadingRow)>, Error> {
        let mut common = Vec::new();
        for workspace in self.workspaces()?.into_keys() {
            let keys = groups.iter().map(|&group| Key::Aliases { group, workspace });
            let mut rows = self.store.view().multi_get::<ReadingRow>(&keys.collect::<Vec<_>>())?;
            rows.dedup();
            if rows.len() > 1 {
                refolds.sweeps.push_back(Sweep {
                    workspace,
                    selection: Selection::Stories,
                    slot: 0,
                    after: None,
                    anchor: None,
                });
            }
            common.extend(rows.into_iter().flatten().next().map(|reading| (workspace, reading)));
        }
        Ok(common)
    }

    /// The row of a new group, from the finished refolds of the old ones.
    fn sum_refolds(
        &self,
        old: &[GroupId],
        map: SlotMap,
        new: GroupId,
    ) -> Result<RefoldsRow, Error> {
        let mut sum = RefoldsRow::default();
        for &group in old {
            let Some(mut row) = self.refolds(group)? else { continue };
            // Only the sums of the counts are shown, so the first successor keeps them.
            let is_first = overlapping(self.slot_map, group, map).first() == Some(&new);
            for (workspace, sources) in &mut row.revoked {
                for (source, revocation) in sources {
                    if !is_first {
                        (revocation.interactions, revocation.refusals) = (0, 0);
                    }
                    if let Some(earlier) = sum.revocation(*workspace, source) {
                        revocation.interactions += earlier.interactions;
                        revocation.refusals += earlier.refusals;
                    }
                }
            }
            sum = row;
        }
        Ok(sum)
    }

    fn refolds(&self, group: GroupId) -> Result<Option<RefoldsRow>, Error> {
        Ok(self.store.view().get(&Key::Refolds { group })?)
    }
}
