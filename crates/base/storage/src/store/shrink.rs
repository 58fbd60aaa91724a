//! Frees the disk space of the write-ahead log and of purged log entries.
//!
//! RocksDB frees both only after further writes, so a quiet node would keep them for ever.

use std::sync::atomic::Ordering;

use rocksdb::statistics::Ticker;

use super::Store;
use super::engine::{FAMILIES, LOG, family};
use crate::Error;

impl Store {
    /// The bytes that were added to the write-ahead log since the start or the last shrink.
    pub fn unshrunk_bytes(&self) -> u64 {
        self.logged_bytes().saturating_sub(self.inner.shrunk_at.load(Ordering::Relaxed))
    }

    /// Writes memory to tables, which ends the write-ahead log, and compacts the Raft logs. Other
    /// writes continue meanwhile.
    pub fn shrink(&self) -> Result<(), Error> {
        self.writable()?;
        self.inner.shrunk_at.store(self.logged_bytes(), Ordering::Relaxed);
        // It is no write in progress: its duration says nothing about the health of the disk.
        self.flush_families()?;
        // See `Store::set_compactions`.
        if self.damage().is_none() {
            self.db().compact_range_cf(family(self.db(), LOG)?, None::<&[u8]>, None::<&[u8]>);
        }
        Ok(())
    }

    pub(super) fn flush_families(&self) -> Result<(), Error> {
        for name in FAMILIES {
            let flushed = self.db().flush_cf(family(self.db(), name)?);
            flushed.map_err(|error| self.stop("flush", error.into_string()))?;
        }
        Ok(())
    }

    fn logged_bytes(&self) -> u64 {
        self.inner.database.get_ticker_count(Ticker::WalFileBytes)
    }
}
