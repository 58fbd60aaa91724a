//! A batch of writes to the Raft logs.
//!
//! Writes take effect in the order in which they were added, including those added by
//! [`LogBatch::extend`].

use crate::{
    GroupId, LogMeta,
    keys::{Meta, log_key, log_key_end},
};

/// Appends, truncations, purges and metadata of any number of groups, written together.
#[derive(Debug, Default)]
pub struct LogBatch {
    pub(crate) writes: Vec<LogWrite>,
    bytes: usize,
}

/// A single write to CF log or CF meta.
#[derive(Debug)]
pub(crate) enum LogWrite {
    PutLog { key: [u8; 10], value: Vec<u8> },
    DeleteLog { from: [u8; 10], to: [u8; 10] },
    PutMeta { key: [u8; 3], value: Vec<u8> },
}

impl LogBatch {
    /// An empty batch.
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends an entry. The caller must not leave gaps.
    pub fn append(&mut self, group: GroupId, index: u64, row: impl Into<Vec<u8>>) {
        self.push(LogWrite::PutLog { key: log_key(group, index), value: row.into() });
    }

    /// Deletes all entries from this index on.
    pub fn truncate_from(&mut self, group: GroupId, index: u64) {
        self.push(LogWrite::DeleteLog { from: log_key(group, index), to: log_key_end(group) });
    }

    /// Deletes all entries up to and including this index.
    pub fn purge_to(&mut self, group: GroupId, index: u64) {
        let to = index.checked_add(1).map_or(log_key_end(group), |next| log_key(group, next));
        self.push(LogWrite::DeleteLog { from: log_key(group, 0), to });
    }

    /// Writes metadata of the log.
    pub fn put(&mut self, group: GroupId, meta: LogMeta, row: impl Into<Vec<u8>>) {
        self.push(LogWrite::PutMeta { key: Meta::from(meta).key(group), value: row.into() });
    }

    /// Adds the writes of another batch after the existing ones.
    pub fn extend(&mut self, other: LogBatch) {
        self.bytes += other.bytes;
        self.writes.extend(other.writes);
    }

    /// Whether the batch contains no writes.
    pub fn is_empty(&self) -> bool {
        self.writes.is_empty()
    }

    /// Whether the batch appends an entry of this group at or before this index.
    pub fn appends_through(&self, group: GroupId, index: u64) -> bool {
        let keys = log_key(group, 0)..=log_key(group, index);
        let mut writes = self.writes.iter();
        writes.any(|write| matches!(write, LogWrite::PutLog { key, .. } if keys.contains(key)))
    }

    /// The approximate number of bytes to write.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn push(&mut self, write: LogWrite) {
        self.bytes += match &write {
            LogWrite::PutLog { key, value } => key.len() + value.len(),
            LogWrite::PutMeta { key, value } => key.len() + value.len(),
            LogWrite::DeleteLog { from, to } => from.len() + to.len(),
        };
        self.writes.push(write);
    }
}
