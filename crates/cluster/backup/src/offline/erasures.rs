//! Prepares the erasures that a new cluster runs before it serves.

use acquaint_storage::row::{ErasureProgress, ErasureRow, RetentionRow, SettingRow};
use acquaint_storage::{GroupId, Key, KeyRange, Read};

use super::Offline;
use crate::Error;

impl Offline {
    /// Adds the plans of the ledger that the rows lack. Returns their number.
    ///
    /// They are not made again: the graph of an earlier time can have a false merge.
    pub(super) fn add_erasures(&self, ledger: Vec<ErasureRow>) -> Result<u64, Error> {
        let (mut batch, mut added) = (self.store.batch(GroupId::Registry), 0);
        for row in ledger {
            if !batch.contains(&Key::Workspace { id: row.workspace })? {
                continue;
            }
            match batch.get::<ErasureRow>(&row.key())?.filter(|known| known.is_planned) {
                Some(mut known) => {
                    known.plan.add_later(row.plan);
                    batch.put(&known.key(), &known);
                }
                None => {
                    let progress =
                        ErasureProgress { is_in_ledger: true, ..row.progress.restarted() };
                    batch.put(&row.key(), &ErasureRow { progress, ..row });
                    added += 1;
                }
            }
        }
        batch.commit()?;
        Ok(added)
    }

    /// Repeats all steps of the open erasures, because the registry can be ahead of the anchors.
    pub(super) fn repeat_erasures(&mut self) -> Result<(), Error> {
        self.for_pages::<ErasureRow>(KeyRange::erasures(), |offline, rows| {
            let mut batch = offline.store.batch(GroupId::Registry);
            for (key, row) in rows.into_iter().filter(|(_, row)| !row.progress.is_complete()) {
                let progress = row.progress.restarted();
                batch.put(&key, &ErasureRow { progress, ..row });
            }
            Ok(batch.commit()?)
        })
    }

    /// Stops the sweeps of retention, since a wrong period can be the reason for the restore.
    pub(super) fn pause_retention(&self) -> Result<(), Error> {
        let mut batch = self.store.batch(GroupId::Registry);
        for workspace in self.workspaces()?.into_keys() {
            let key = Key::Setting { name: RetentionRow::setting(workspace) };
            if let Some(SettingRow::Retention(row)) = batch.get(&key)? {
                batch.put(&key, &SettingRow::Retention(RetentionRow { is_paused: true, ..row }));
            }
        }
        Ok(batch.commit()?)
    }
}
