//! Looks for damage that no request meets.
//!
//! - RocksDB checks every block that it reads, so a pass over all records checks all blocks of data
//!   and indexes. Its own `VerifyChecksum` can neither pause nor stop.
//! - No iterator outlasts a step, and no block enters the cache.
//! - RocksDB returns no error for a damaged filter, which it skips, or for a compaction. It only
//!   counts their wrong checksums.

use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use rocksdb::ReadOptions;
use rocksdb::statistics::Ticker;

use super::engine::{FAMILIES, family, for_each};
use super::{Order, Store};
use crate::Error;

/// The unmerged tables of a column family from which compactions cannot wait. RocksDB stops the
/// writes at 36, so a node that compacts has fewer.
const UNMERGED_TABLES_MAX: u64 = 48;

/// The progress of one pass over all records of a store.
#[derive(Default)]
pub struct Verification {
    /// The number of column families that are complete.
    families: usize,
    /// The first unread key of the next one.
    from: Vec<u8>,
}

impl Verification {
    /// Whether all records have been read.
    pub fn is_complete(&self) -> bool {
        self.families == FAMILIES.len()
    }
}

impl Store {
    /// The cause, if this or an earlier run has found damaged files. This never waits for the disk.
    pub fn damage(&self) -> Option<&str> {
        self.inner.damage.cause()
    }

    /// Reads about `bytes_max` further bytes of a pass that is not complete, and marks the store if
    /// any operation has met a wrong checksum. See [`Store::damage`] for the result.
    pub fn verify(&self, pass: &mut Verification, bytes_max: usize) -> Result<(), Error> {
        let mut bytes_left = bytes_max.max(1);
        while bytes_left > 0 && !pass.is_complete() && self.damage().is_none() {
            match self.verify_family(pass, &mut bytes_left) {
                Ok(()) | Err(Error::Corrupt { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        if self.inner.database.get_ticker_count(Ticker::BlockChecksumMismatchCount) > 0 {
            self.inner.damage.mark("a block of a table has a wrong checksum");
        }
        Ok(())
    }

    /// Allows or pauses the compactions that RocksDB begins by itself. A damaged store has none:
    /// after one has met the damage, RocksDB refuses all writes, and the node would stop instead of
    /// waiting for its replacement.
    pub fn set_compactions(&self, is_allowed: bool) -> Result<(), Error> {
        let compacts = is_allowed && self.damage().is_none();
        if self.inner.compacts.load(Ordering::Relaxed) == compacts {
            return Ok(());
        }
        let options = [("disable_auto_compactions", if compacts { "false" } else { "true" })];
        for name in FAMILIES {
            let set = self.db().set_options_cf(family(self.db(), name)?, &options);
            set.map_err(Error::engine("change the options of compactions"))?;
        }
        self.inner.compacts.store(compacts, Ordering::Relaxed);
        Ok(())
    }

    /// Allows compactions after many starts without one. Each start adds tables, so a node that
    /// keeps crashing would otherwise start ever more slowly.
    pub(super) fn compact_if_overdue(&self) -> Result<(), Error> {
        for name in FAMILIES {
            if self.property(name, "rocksdb.num-files-at-level0")? >= Some(UNMERGED_TABLES_MAX) {
                return self.set_compactions(true);
            }
        }
        Ok(())
    }

    fn verify_family(&self, pass: &mut Verification, bytes_left: &mut usize) -> Result<(), Error> {
        let mut unread = None;
        // The last families have the state, which matters most.
        let name = FAMILIES[FAMILIES.len() - 1 - pass.families];
        let family = family(self.db(), name)?;
        let mut options = ReadOptions::default();
        options.set_total_order_seek(true);
        options.set_iterate_lower_bound(pass.from.clone());
        options.fill_cache(false);
        #[allow(deprecated, reason = "a compaction reads the blocks of purged entries too")]
        options.set_ignore_range_deletions(true);
        let records = self.db().raw_iterator_cf_opt(family, options);
        for_each(records, Order::Ascending, self.read_error("verify the tables"), |key, value| {
            if *bytes_left == 0 {
                unread = Some(key.to_vec());
                return ControlFlow::Break(());
            }
            *bytes_left = bytes_left.saturating_sub(key.len() + value.len());
            ControlFlow::Continue(())
        })?;
        pass.families += usize::from(unread.is_none());
        pass.from = unread.unwrap_or_default();
        Ok(())
    }
}
