//! The part of the backup in an erasure: the ledger, and the end of the last base with the person.

use acquaint_storage::row::{ErasureRow, FeedCursor};

use super::Backup;
use crate::Error;
use crate::archive::objects::{Base, Erasures};
use crate::error::unless_lost;

/// The attempts to add to the ledger while other nodes do so.
const ATTEMPTS_MAX: usize = 16;

impl Backup {
    /// Whether this node has a target. The cluster can have a backup even if it has not.
    pub fn has_target(&self) -> bool {
        self.archive.is_some()
    }

    /// Adds plans to the ledger, also while the backup is paused.
    pub async fn add_erasures(&self, rows: Vec<ErasureRow>) -> Result<(), Error> {
        let archive = self.archive()?;
        let mut number = self.last_erasures().await? + 1;
        for _ in 0..ATTEMPTS_MAX {
            if archive.target.create(&archive.erasures_name(number), Erasures(rows.clone())).await?
            {
                self.note_erasures(number);
                return Ok(());
            }
            number = archive.last_erasures().await?.max(number) + 1;
        }
        Err(Error::Refused("cannot add to the ledger: other nodes keep coming first".to_owned()))
    }

    /// The number of the last object with erasures that this node knows.
    pub(super) async fn last_erasures(&self) -> Result<u64, Error> {
        if let Some(known) = self.state.lock().erasures {
            return Ok(known);
        }
        Ok(self.note_erasures(self.archive()?.last_erasures().await?))
    }

    /// Notes that an object with erasures has this number. Returns the highest known one.
    pub(super) fn note_erasures(&self, number: u64) -> u64 {
        let mut state = self.state.lock();
        let last = state.erasures.map_or(number, |known| known.max(number));
        *state.erasures.insert(last)
    }

    /// Whether the target has nothing from before these log indexes. Only the leader knows it.
    pub fn has_only_since(&self, indexes: &FeedCursor) -> bool {
        let includes =
            |oldest: &FeedCursor| indexes.groups().all(|(group, index)| oldest.at(group) >= index);
        self.state.lock().oldest.as_ref().is_some_and(includes)
    }

    /// Notes the base before which everything is pruned.
    pub(super) async fn set_oldest(&self, pruned: Option<&Base>) -> Result<(), Error> {
        let is_awaited = self.local.workspaces().erasures().any_open(|one| one.backups.is_none());
        let mut oldest = None;
        if let Some(pruned) = pruned.filter(|_| is_awaited)
            && !self.has_predecessor().await?
        {
            let (archive, oldest) = (self.archive()?, oldest.insert(pruned.indexes.clone()));
            // Another node can have begun a base earlier, and numbered it later.
            for number in archive.bases().await? {
                let Some(base) = unless_lost(archive.base(number).await)? else { continue };
                for (group, index) in base.indexes.groups() {
                    oldest.set(group, oldest.at(group).min(index));
                }
            }
        }
        self.state.lock().oldest = oldest;
        Ok(())
    }
}
