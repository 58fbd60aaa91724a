//! Access to the rows of a workspace's identity graph.

use acquaint_identity::{Reader, RowKey, RowPrefix, RowValue};
use acquaint_profile::WorkspaceId;

use crate::{Batch, Error, GroupId, Key, KeyRange, Order, Read, codec, row::IdentityRow};

/// The identity partition of a workspace under the rules of one epoch. Its rows include the inputs,
/// which all epochs share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionId {
    /// The Raft group that stores the rows.
    pub group: GroupId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The epoch of the rules.
    pub epoch: u32,
}

impl PartitionId {
    /// The key of a row.
    pub fn key(&self, row: RowKey) -> Key {
        Key::identity(self.group, self.workspace, self.epoch, row)
    }

    /// Writes rows. A missing value deletes the row.
    pub fn write(
        &self,
        rows: impl IntoIterator<Item = (RowKey, Option<RowValue>)>,
        batch: &mut Batch<'_>,
    ) {
        for (row, value) in rows {
            match value {
                Some(value) => batch.put(&self.key(row), &IdentityRow(value)),
                None => batch.delete(&self.key(row)),
            }
        }
    }
}

/// Reads an identity partition through a view or a batch.
pub struct Graph<'a, R> {
    rows: &'a R,
    partition: PartitionId,
}

impl<'a, R: Read> Graph<'a, R> {
    /// A reader for the rows of one partition.
    pub fn new(rows: &'a R, partition: PartitionId) -> Self {
        Self { rows, partition }
    }
}

impl<R: Read> Reader for Graph<'_, R> {
    type Error = Error;

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        Ok(self.rows.get(&self.partition.key(*key))?.map(|IdentityRow(value)| value))
    }

    fn multi_get(&self, keys: &[RowKey]) -> Result<Vec<Option<RowValue>>, Error> {
        let keys: Vec<Key> = keys.iter().map(|key| self.partition.key(*key)).collect();
        let rows = self.rows.multi_get(&keys)?.into_iter();
        Ok(rows.map(|row| row.map(|IdentityRow(value)| value)).collect())
    }

    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        self.scan_with(prefix, after, limit, &|_| None)
    }

    fn scan_with(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
        known: &dyn Fn(&RowKey) -> Option<RowValue>,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        let PartitionId { group, workspace, epoch } = self.partition;
        let mut range = KeyRange::identity(group, workspace, epoch, prefix);
        if let Some(after) = after {
            range = range.after(&self.partition.key(*after));
        }
        let mut rows = Vec::new();
        for (key, bytes) in self.rows.scan_bytes(&range, Order::Ascending, limit)? {
            if let Key::Identity { row, .. } = Key::decode(&key)? {
                let decode = || codec::decode(&bytes).map(|IdentityRow(value)| value);
                rows.push((row, known(&row).map_or_else(decode, Ok)?));
            }
        }
        Ok(rows)
    }
}
