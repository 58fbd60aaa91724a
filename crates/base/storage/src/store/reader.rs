//! Reads records from the cache of rows and from RocksDB.

use std::cell::{Cell, OnceCell};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use acquaint_priority::yield_to_lookups;
use rocksdb::{DB, ReadOptions, ReadTier, Snapshot};

use super::compression::Expander;
use super::damage::Damage;
use super::engine::{CURRENT, STATE, family};
use super::footprint::Changes;
use super::place::{family_of, owner_of_range};
use super::remote::{OnRow, OnValue};
use super::row_cache::{CacheKey, Cached, ROW_BYTES_MAX, RowCache};
use crate::{Error, KeyRange, Order};

/// The maximum number of records that are read one by one. Batched reads have a fixed cost.
const SINGLE_GETS_MAX: usize = 2;
/// The records of one batched read.
const BATCH_ROWS_MAX: usize = 64;

/// The records of a store, with their cache.
#[derive(Clone, Copy)]
pub(crate) struct Records<'a> {
    pub(crate) db: &'a DB,
    pub(crate) changes: &'a Changes,
    pub(crate) cache: &'a RowCache,
    pub(crate) damage: &'a Damage,
    /// The number of records that the ended readers have asked for.
    pub(crate) read: &'a AtomicU64,
}

impl Records<'_> {
    /// The cached record for a reader that began at the time `at`.
    fn cached(&self, key: CacheKey, at: u64) -> Option<Cached> {
        self.cache.get(self.changes, key, at)
    }

    /// Caches a record as it was at the time `at`: see [`RowCache::add`].
    pub(crate) fn add_to_cache(&self, key: CacheKey, value: Cached, at: u64) {
        self.cache.add(self.changes, key, value, at);
    }
}

/// A reader of records that do not change while it lives.
pub(crate) struct Reader<'a> {
    pub(super) records: Records<'a>,
    /// The options of point reads.
    options: OnceCell<ReadOptions>,
    /// The snapshot, with the time before it on the clock of the footprints.
    snapshot: Option<(Snapshot<'a>, u64)>,
    is_memory_only: bool,
    /// The records that it has asked for. They join the shared count once, at its end.
    read: Cell<u64>,
}

impl Drop for Reader<'_> {
    fn drop(&mut self) {
        if self.read.get() > 0 {
            self.records.read.fetch_add(self.read.get(), Ordering::Relaxed);
        }
    }
}

impl<'a> Reader<'a> {
    /// Without a snapshot, the caller must be the only writer of the rows that it reads.
    pub(crate) fn new(records: Records<'a>, snapshot: Option<(Snapshot<'a>, u64)>) -> Self {
        Self {
            records,
            options: OnceCell::new(),
            snapshot,
            is_memory_only: false,
            read: Cell::new(0),
        }
    }

    /// Makes a record that is not in memory an error.
    pub(crate) fn set_memory_only(&mut self, is_memory_only: bool) {
        self.is_memory_only = is_memory_only;
        self.options.take();
    }

    /// Adds the snapshot to options.
    pub(crate) fn in_snapshot(&self, mut options: ReadOptions) -> ReadOptions {
        if let Some((snapshot, _)) = &self.snapshot {
            options.set_snapshot(snapshot);
        }
        options
    }

    /// Adds the snapshot and the restriction to memory.
    pub(super) fn restricted(&self, mut options: ReadOptions) -> ReadOptions {
        if self.is_memory_only {
            options.set_read_tier(ReadTier::BlockCache);
        }
        self.in_snapshot(options)
    }

    fn options(&self) -> &ReadOptions {
        self.options.get_or_init(|| self.restricted(ReadOptions::default()))
    }

    /// Counts a record, whether it is cached, stored or absent.
    pub(super) fn count(&self) {
        self.read.update(|read| read + 1);
    }

    fn at(&self) -> u64 {
        self.snapshot.as_ref().map_or_else(|| self.records.changes.now(), |(_, at)| *at)
    }

    /// Calls `read` with the value of a record, or with `None`.
    pub(crate) fn get<T>(
        &self,
        key: &[u8],
        read: impl FnOnce(Option<&[u8]>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        yield_to_lookups();
        self.count();
        let (records, at) = (self.records, self.at());
        let cache_key = CacheKey::of_row(key);
        if let Some(value) = cache_key.and_then(|key| records.cached(key, at)) {
            return read(value.as_deref());
        }
        let name = family_of(key);
        let found = records.db.get_pinned_cf_opt(family(records.db, name)?, key, self.options());
        let record = found.map_err(records.damage.read_error("read a row"))?;
        let mut expander = Expander::default();
        let value = record.as_deref().map(|record| expander.value(record)).transpose()?;
        self.keep(name, cache_key, value, at);
        read(value)
    }

    /// Calls `read` with the index and the value of each record that exists, in any order.
    pub(crate) fn get_all(
        &self,
        keys: &[impl AsRef<[u8]>],
        read: OnValue<'_>,
    ) -> Result<(), Error> {
        let at = self.at();
        let mut missing = Vec::new();
        for (index, key) in keys.iter().map(AsRef::as_ref).enumerate() {
            let cached = || self.records.cached(CacheKey::of_row(key)?, at);
            // A batched read of RocksDB 11 fetches blocks from the disk, whatever its read tier.
            if keys.len() <= SINGLE_GETS_MAX || self.is_memory_only {
                self.get(key, |value| value.map_or(Ok(()), |value| read(index, value)))?;
                continue;
            }
            self.count();
            if let Some(value) = cached() {
                value.map_or(Ok(()), |value| read(index, &value))?;
            } else {
                missing.push((index, key));
            }
        }
        for name in STATE.into_iter().filter(|_| !missing.is_empty()) {
            let own = missing.iter().copied().filter(|(_, key)| family_of(key) == name);
            for chunk in Vec::from_iter(own).chunks(BATCH_ROWS_MAX) {
                self.get_batch(name, chunk, at, read)?;
            }
        }
        Ok(())
    }

    /// Reads records of one column family in one operation, which began at the time `at`.
    fn get_batch(
        &self,
        name: &'static str,
        keys: &[(usize, &[u8])],
        at: u64,
        read: OnValue<'_>,
    ) -> Result<(), Error> {
        let Records { db, damage, .. } = self.records;
        let wanted = keys.iter().map(|(_, key)| *key);
        let found = db.batched_multi_get_cf_opt(family(db, name)?, wanted, false, self.options());
        let mut expander = Expander::default();
        for (&(index, key), record) in keys.iter().zip(found) {
            yield_to_lookups();
            let record = record.map_err(damage.read_error("read rows"))?;
            let value = record.as_deref().map(|record| expander.value(record)).transpose()?;
            self.keep(name, CacheKey::of_row(key), value, at);
            value.map_or(Ok(()), |value| read(index, value))?;
        }
        Ok(())
    }

    /// Caches a record whose read began at the time `at`.
    fn keep(&self, name: &str, key: Option<CacheKey>, value: Option<&[u8]>, at: u64) {
        // A batch changes the heads and the vertices that it reads, and caches what it writes.
        let will_change = self.snapshot.is_none() && name == CURRENT;
        if let Some(key) = key.filter(|_| !will_change) {
            self.records.add_to_cache(key, value.map(Arc::from), at);
        }
    }

    /// Like an ascending [`Reader::walk`] of all interactions of an anchor, through the cache.
    ///
    /// A message changes one anchor of its customer. The others then need no iterator, which costs
    /// more than the few rows that it finds.
    pub(crate) fn walk_history(&self, range: &KeyRange, visit: OnRow<'_>) -> Result<(), Error> {
        let Some(entry) = owner_of_range(range).map(CacheKey::of_history) else {
            return self.walk(range, Order::Ascending, true, visit);
        };
        let at = self.at();
        if let Some(cached) = self.records.cached(entry, at) {
            self.count();
            let mut rest = cached.as_deref().unwrap_or_default();
            while let (Some(key), Some(value)) = (next_part(&mut rest), next_part(&mut rest))
                && visit(key, value).is_continue()
            {}
            return Ok(());
        }
        let mut history = Some(Vec::new());
        self.walk(range, Order::Ascending, true, &mut |key, value| -> ControlFlow<()> {
            let flow = visit(key, value);
            let fits = |rows: &Vec<u8>| rows.len() + key.len() + value.len() <= ROW_BYTES_MAX;
            history = history.take().filter(|rows| flow.is_continue() && fits(rows));
            if let Some(rows) = &mut history {
                [key, value].into_iter().for_each(|part| push_part(rows, part));
            }
            flow
        })?;
        if let Some(rows) = history {
            self.records.add_to_cache(entry, Some(rows.into()), at);
        }
        Ok(())
    }
}

/// Adds a key or a value to a cached history, after its length.
fn push_part(history: &mut Vec<u8>, part: &[u8]) {
    const { assert!(ROW_BYTES_MAX <= u16::MAX as usize) };
    history.extend((part.len() as u16).to_ne_bytes());
    history.extend_from_slice(part);
}

fn next_part<'a>(history: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (length, rest) = history.split_first_chunk()?;
    let (part, rest) = rest.split_at_checked(u16::from_ne_bytes(*length).into())?;
    *history = rest;
    Some(part)
}
