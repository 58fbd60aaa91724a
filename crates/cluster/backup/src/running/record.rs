//! Keeps the row by which the whole cluster knows of its backup.
//!
//! A node without a target could otherwise take its own settings for those of all, and report an
//! erasure as gone from a backup that has the person.

use acquaint_access::now;
use acquaint_api::cluster::BackupBody;
use acquaint_replica::proposals;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::BackupRow;

use super::Backup;
use crate::Error;

impl Backup {
    /// Records that the backups which no node writes any more are deleted.
    pub async fn forget(&self) -> Result<BackupBody, acquaint_error::Error> {
        self.local.barrier().await?;
        let Some(known) = self.row()? else { return Ok(self.status()) };
        let kept = self.archive.is_some().then_some(BackupRow { restarted: None, ..known });
        proposals::accepted(self.local.register(RegistryCommand::SetBackup(kept)).await?)?;
        Ok(self.status())
    }

    /// Records the backup of this node. Nodes with different settings leave it to the leader.
    pub(super) async fn record(&self) -> Result<(), Error> {
        let known = self.row()?;
        if known.is_some() && !self.leads() {
            return Ok(());
        }
        let mut row = known.clone().unwrap_or_default();
        row.url.clone_from(&self.config.url);
        row.key_file.clone_from(&self.config.key_file);
        row.has_base |= self.state.lock().base.is_some();
        if known.as_ref() == Some(&row) { Ok(()) } else { self.save(row).await }
    }

    /// Records that the target has no base any more, if so. They are lost, or lie elsewhere.
    pub(super) async fn record_restart(&self) -> Result<(), Error> {
        let Some(known) = self.row()?.filter(|row| row.has_base) else { return Ok(()) };
        if !self.archive()?.bases().await?.is_empty() {
            return Ok(());
        }
        self.metrics.losses.inc();
        tracing::warn!("the target of the backup was empty, and the backup begins anew");
        self.save(BackupRow { has_base: false, restarted: Some(now()), ..known }).await
    }

    async fn save(&self, row: BackupRow) -> Result<(), Error> {
        let outcome = self.local.register(RegistryCommand::SetBackup(Some(row))).await?;
        Ok(proposals::accepted(outcome)?)
    }
}
