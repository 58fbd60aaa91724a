//! Divides the slots among another number of anchors groups.
//!
//! The rows of a slot keep their keys. Only the rows that a group has beside its slots are written
//! anew: its slot map, its revoked sources, and the sizes and aliases of its workspaces.

use std::ops::ControlFlow;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::Aliases;
use acquaint_replica::SLOT_MAP;
use acquaint_storage::command::AnchorsCommand;
use acquaint_storage::row::{RefoldsRow, SettingRow, StoredBytesRow};
use acquaint_storage::{GroupId, Key, KeyRange, Read, Slot, SlotMap};

use super::{Offline, anchors_groups};
use crate::Error;

impl Offline {
    /// Changes the number of groups. The outboxes must be drained, and no command may follow.
    pub(super) fn regroup(&mut self, groups: u16) -> Result<(), Error> {
        let mut refolds = self.finish_refolds()?;
        let aliases = self.common_aliases()?;
        for group in anchors_groups(self.slot_map) {
            self.store.delete_rows(&KeyRange::own_rows(group))?;
        }
        // A node that joins expects the first version of the map.
        let map = SlotMap::new(groups);
        self.slot_map = map;
        let mut batch = self.store.batch(GroupId::Registry);
        batch.put(&Key::Setting { name: SLOT_MAP.to_owned() }, &SettingRow::SlotMap(map));
        for group in anchors_groups(map) {
            batch.put(&Key::Slots { group }, &map);
            for (workspace, aliases) in &aliases {
                batch.put(&Key::Aliases { group, workspace: *workspace }, aliases);
            }
            if let Some(row) = &mut refolds {
                batch.put(&Key::Refolds { group }, row);
                // Only the sums of these counts are shown, so the first group keeps them.
                for revocation in row.revoked.values_mut().flat_map(|all| all.values_mut()) {
                    (revocation.interactions, revocation.refusals) = (0, 0);
                }
            }
        }
        let view = self.store.view();
        for workspace in self.workspaces()? {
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
        Ok(batch.commit()?)
    }

    /// The aliases under which all groups have indexed a workspace. The node indexes any other
    /// workspace again.
    fn common_aliases(&self) -> Result<Vec<(WorkspaceId, Aliases)>, Error> {
        let mut common = Vec::new();
        for workspace in self.workspaces()? {
            let keys = anchors_groups(self.slot_map).map(|group| Key::Aliases { group, workspace });
            let mut rows = self.store.view().multi_get::<Aliases>(&keys.collect::<Vec<_>>())?;
            rows.dedup();
            if let [Some(aliases)] = &rows[..] {
                common.push((workspace, aliases.clone()));
            }
        }
        Ok(common)
    }

    /// Runs all refolds to their end, since their progress belongs to one division of the slots.
    /// Returns the row that then holds for all slots.
    fn finish_refolds(&mut self) -> Result<Option<RefoldsRow>, Error> {
        let keys: Vec<Key> =
            anchors_groups(self.slot_map).map(|group| Key::Refolds { group }).collect();
        if !self.store.view().multi_contains(&keys)?.contains(&true) {
            return Ok(None);
        }
        let mut sum = RefoldsRow::default();
        for (group, key) in anchors_groups(self.slot_map).zip(&keys) {
            let mut row = loop {
                self.apply(group, &AnchorsCommand::Refold(None))?;
                let row: RefoldsRow = self.store.view().get(key)?.unwrap_or_default();
                if row.sweeps.is_empty() {
                    break row;
                }
            };
            for (workspace, sources) in &mut row.revoked {
                for (source, revocation) in sources {
                    if let Some(earlier) = sum.revocation(*workspace, source) {
                        revocation.interactions += earlier.interactions;
                        revocation.refusals += earlier.refusals;
                    }
                }
            }
            sum = row;
        }
        Ok(Some(sum))
    }
}
