//! The part of the backup in an erasure: the ledger, and the end of the last base with the person.

use acquaint_storage::row::{ErasureRow, FeedCursor};

use super::Backup;
use crate::Error;
use crate::archive::objects::Erasures;

impl Backup {
    /// Whether erasures go into a ledger. A paused backup gets them when it begins.
    pub fn takes_erasures(&self) -> bool {
        self.archive.is_some() && !self.state.lock().is_paused
    }

    /// Adds plans to the ledger. Returns false if the backup has no restore point yet.
    pub async fn add_erasures(&self, rows: Vec<ErasureRow>) -> Result<bool, Error> {
        let archive = self.archive()?;
        let mut number = self.last_erasures().await? + 1;
        // The first object of a paused cluster would make it look like a successor.
        if number == 1 && archive.last_number(None).await? == 0 {
            return Ok(false);
        }
        while !archive.target.create(&archive.erasures_name(number), Erasures(rows.clone())).await?
        {
            number = archive.last_erasures().await?.max(number) + 1;
        }
        self.state.lock().erasures = Some(number);
        Ok(true)
    }

    /// The number of the last object with erasures that this node knows.
    pub(super) async fn last_erasures(&self) -> Result<u64, Error> {
        if let Some(known) = self.state.lock().erasures {
            return Ok(known);
        }
        let listed = self.archive()?.last_erasures().await?;
        Ok(*self.state.lock().erasures.get_or_insert(listed))
    }

    /// Whether the target has nothing from before these log indexes. Only the leader knows it.
    pub fn has_only_since(&self, indexes: &FeedCursor) -> bool {
        let includes =
            |oldest: &FeedCursor| indexes.groups().all(|(group, index)| oldest.at(group) >= index);
        self.archive.is_none() || self.state.lock().oldest.as_ref().is_some_and(includes)
    }

    /// Notes the base before which everything is pruned.
    pub(super) async fn set_oldest(&self, base: u64) -> Result<(), Error> {
        let is_awaited = self.local.workspaces().erasures().any_open(|one| one.backups.is_none());
        if base > 0 && is_awaited && !self.has_predecessor().await? {
            let indexes = self.archive()?.base(base).await?.indexes;
            self.state.lock().oldest = Some(indexes);
        }
        Ok(())
    }
}
