//! The statistics of RocksDB, for metrics. Reading them does not use the disk.

use std::sync::atomic::Ordering;
use std::time::Duration;

use rocksdb::statistics::Ticker;

use super::Store;
use super::engine::{FAMILIES, META};
use crate::Error;
use crate::row::InteractionRow;

/// The number of levels of table files, which is the default of RocksDB.
const LEVELS: usize = 7;

/// The present state of a store, and totals since it was opened.
#[derive(Clone, Debug)]
pub struct StoreStatistics {
    /// The size of the table files of each level.
    pub level_bytes: [u64; LEVELS],
    /// The size of the write buffers.
    pub memtable_bytes: u64,
    /// The bytes that compactions still have to rewrite, as an estimate.
    pub compaction_pending_bytes: u64,
    /// The compactions in progress.
    pub compactions_running: u64,
    /// The bytes that compactions have written.
    pub compacted_bytes: u64,
    /// The bytes that flushes of write buffers have written.
    pub flushed_bytes: u64,
    /// The records that were written or deleted, with the entries of the logs.
    pub written_records: u64,
    /// The size of these records before compression, without flushes and compactions.
    pub written_bytes: u64,
    /// The records that were read, cached and absent ones included. The logs do not count.
    pub read_records: u64,
    /// The interactions that this process has decoded, from any of its stores.
    pub decoded_interactions: u64,
    /// The time that writes have waited for flushes and compactions.
    pub stalled: Duration,
    /// The used part of the cache, for blocks and rows.
    pub cache_bytes: u64,
    /// The blocks that were found in the cache.
    pub cache_hits: u64,
    /// The blocks that were read from files.
    pub cache_misses: u64,
    /// The syncs of the write-ahead log.
    pub syncs: u64,
    /// The duration of these syncs with their writes. A slow disk can delay either.
    pub syncing: Duration,
}

impl Store {
    /// The statistics.
    pub fn statistics(&self) -> Result<StoreStatistics, Error> {
        let count = |ticker| self.inner.database.get_ticker_count(ticker);
        let of = |family, property| Ok::<_, Error>(self.property(family, property)?.unwrap_or(0));
        let of_all = |property| {
            FAMILIES.into_iter().map(|name| of(name, property)).sum::<Result<u64, Error>>()
        };
        let mut level_bytes = [0; LEVELS];
        for file in self.db().live_files().map_err(Error::engine("list the table files"))? {
            level_bytes[(file.level as usize).min(LEVELS - 1)] += file.size as u64;
        }
        Ok(StoreStatistics {
            level_bytes,
            memtable_bytes: of_all("rocksdb.size-all-mem-tables")?,
            compaction_pending_bytes: of_all("rocksdb.estimate-pending-compaction-bytes")?,
            compactions_running: of(META, "rocksdb.num-running-compactions")?,
            compacted_bytes: count(Ticker::CompactWriteBytes),
            flushed_bytes: count(Ticker::FlushWriteBytes),
            written_records: count(Ticker::NumberKeysWritten),
            written_bytes: count(Ticker::BytesWritten),
            read_records: self.inner.read_records.load(Ordering::Relaxed),
            decoded_interactions: InteractionRow::decoded(),
            stalled: Duration::from_micros(count(Ticker::StallMicros)),
            cache_bytes: self.cache().get_usage() as u64 + self.row_cache().bytes(),
            cache_hits: count(Ticker::BlockCacheHit),
            cache_misses: count(Ticker::BlockCacheMiss),
            syncs: self.syncs(),
            syncing: Duration::from_micros(self.inner.sync_micros.load(Ordering::Relaxed)),
        })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use crate::StoreOptions;

    #[test]
    fn the_figures_follow_the_store() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let before = store.statistics().unwrap();
        assert!(before.memtable_bytes > 0 && before.flushed_bytes == 0, "{before:?}");
        store.flush().unwrap();
        crate::store::format_marker::ensure(&store).unwrap();
        let after = store.statistics().unwrap();
        let raised = [after.level_bytes[0], after.flushed_bytes, after.cache_misses, after.syncs];
        assert!(!raised.contains(&0), "{after:?}");
    }
}
