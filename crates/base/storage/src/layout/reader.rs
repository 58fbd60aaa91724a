//! Reads single rows, from their packs or as loose records.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_priority::yield_to_lookups;
use rocksdb::{DB, ReadOptions, ReadTier, Snapshot};

use super::pack::Pack;
use super::place::{Place, ShortKey, family_of};
use crate::Error;
use crate::compact::Expander;
use crate::store::damage::Damage;
use crate::store::engine::{HISTORY, PACKS, ROWS, family};
use crate::store::footprint::Changes;
use crate::store::row_cache::{CacheKey, Cached, RowCache};

/// The maximum number of records that are read one by one. Batched reads have a fixed cost.
const SINGLE_GETS_MAX: usize = 2;
/// The rows of one batched read.
const BATCH_ROWS_MAX: usize = 64;
/// The size of the packs that a view keeps, and of those that a batch keeps for its commit.
const VIEW_BYTES_MAX: usize = 256 << 10;
const BATCH_BYTES_MAX: usize = 8 << 20;
/// The size of a kept pack without its value.
const ENTRY_BYTES: usize = 64;

type Found<'f> = &'f mut dyn FnMut(usize, &[u8]) -> Result<(), Error>;

/// The records of a store, with their cache.
#[derive(Clone, Copy)]
pub(crate) struct Records<'a> {
    pub(crate) db: &'a DB,
    pub(crate) changes: &'a Changes,
    pub(crate) cache: &'a RowCache,
    pub(crate) damage: &'a Damage,
}

impl Records<'_> {
    /// The cached record for a reader that began at the time `at`.
    pub(super) fn cached(&self, key: CacheKey, at: u64) -> Option<Cached> {
        self.cache.get(self.changes, key, at)
    }

    /// Caches a record as it was at the time `at`: see [`RowCache::add`].
    pub(crate) fn add_to_cache(&self, key: CacheKey, value: Cached, at: u64) {
        self.cache.add(self.changes, key, value, at);
    }
}

/// A reader of rows that do not change while it lives.
pub(crate) struct Reader<'a> {
    pub(super) records: Records<'a>,
    /// The options of point reads.
    options: OnceCell<ReadOptions>,
    /// The snapshot, with the time before it on the clock of the footprints.
    snapshot: Option<(Snapshot<'a>, u64)>,
    is_memory_only: bool,
    /// The packs that it has read. Most are asked for several rows.
    kept: RefCell<BTreeMap<ShortKey, Pack>>,
    kept_bytes: Cell<usize>,
}

impl<'a> Reader<'a> {
    /// Without a snapshot, the caller must be the only writer of the rows that it reads.
    pub(crate) fn new(records: Records<'a>, snapshot: Option<(Snapshot<'a>, u64)>) -> Self {
        let (options, kept, kept_bytes) = Default::default();
        Self { records, options, snapshot, is_memory_only: false, kept, kept_bytes }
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

    pub(super) fn at(&self) -> u64 {
        self.snapshot.as_ref().map_or_else(|| self.records.changes.now(), |(_, at)| *at)
    }

    /// Calls `read` with the value of a row, or with `None`.
    pub(crate) fn get<T>(
        &self,
        key: &[u8],
        read: impl FnOnce(Option<&[u8]>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        yield_to_lookups();
        let records = self.records;
        if let Some(place) = Place::of(key) {
            let pack = self.pack(place.pack)?;
            if pack.has_mark_of(&place) {
                return read(pack.without_marks().get(&place));
            }
            if pack.covers(&place) {
                return read(pack.get(&place));
            }
        }
        let (cached, at) = (CacheKey::of_row(key), self.at());
        if let Some(row) = cached.and_then(|key| records.cached(key, at)) {
            return read(row.as_deref());
        }
        let family = family(records.db, family_of(key))?;
        let found = records.db.get_pinned_cf_opt(family, key, self.options());
        let record = found.map_err(self.records.damage.read_error("read a row"))?;
        let mut expander = Expander::default();
        let row = record.as_deref().map(|record| expander.value(key, record)).transpose()?;
        if let Some(key) = cached {
            records.add_to_cache(key, row.map(Arc::from), at);
        }
        read(row)
    }

    /// Calls `read` with the index and the value of each row that exists, in any order.
    pub(crate) fn get_all(&self, keys: &[Vec<u8>], read: Found<'_>) -> Result<(), Error> {
        let db = self.records.db;
        let mut expander = Expander::default();
        for (first, chunk) in (0..).step_by(BATCH_ROWS_MAX).zip(keys.chunks(BATCH_ROWS_MAX)) {
            self.fetch(chunk)?;
            let mut loose = Vec::new();
            for (index, key) in (first..).zip(chunk) {
                match self.is_worth_a_batch(chunk.len()) && Place::of(key).is_none() {
                    true => loose.push((family_of(key), index)),
                    false => self.get(key, |row| row.map_or(Ok(()), |row| read(index, row)))?,
                }
            }
            for name in [HISTORY, ROWS] {
                let indexes = || loose.iter().filter(|row| row.0 == name).map(|row| row.1);
                if indexes().next().is_none() {
                    continue;
                }
                let (family, wanted) = (family(db, name)?, indexes().map(|index| &keys[index]));
                let found = db.batched_multi_get_cf_opt(family, wanted, false, self.options());
                for (index, row) in indexes().zip(found) {
                    if let Some(row) = row.map_err(self.records.damage.read_error("read rows"))? {
                        read(index, expander.value(&keys[index], &row)?)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// A batched read of RocksDB 11 fetches data blocks from the disk, whatever its read tier.
    fn is_worth_a_batch(&self, records: usize) -> bool {
        records > SINGLE_GETS_MAX && !self.is_memory_only
    }

    /// Reads the packs of these rows ahead in one operation, if that is cheaper than single reads.
    pub(crate) fn fetch(&self, keys: &[Vec<u8>]) -> Result<(), Error> {
        if !self.is_worth_a_batch(keys.len()) {
            return Ok(());
        }
        let db = self.records.db;
        let at = self.at();
        let places = keys.iter().filter_map(|key| Place::of(key));
        let mut missing: Vec<ShortKey> = places.map(|place| place.pack).collect();
        missing.sort_unstable();
        missing.dedup();
        missing.retain(|key| self.in_memory(*key).is_none());
        if !self.is_worth_a_batch(missing.len()) {
            return Ok(());
        }
        let wanted = missing.iter().map(|key| &**key);
        let found = db.batched_multi_get_cf_opt(family(db, PACKS)?, wanted, true, self.options());
        for (key, record) in missing.iter().zip(found) {
            self.decode(
                *key,
                record.map_err(self.records.damage.read_error("read rows"))?.as_deref(),
                at,
            )?;
        }
        Ok(())
    }

    pub(super) fn pack(&self, key: ShortKey) -> Result<Pack, Error> {
        if let Some(pack) = self.in_memory(key) {
            return Ok(pack);
        }
        let (db, at) = (self.records.db, self.at());
        let found = db.get_pinned_cf_opt(family(db, PACKS)?, &*key, self.options());
        self.decode(
            key,
            found.map_err(self.records.damage.read_error("read a row"))?.as_deref(),
            at,
        )
    }

    fn in_memory(&self, key: ShortKey) -> Option<Pack> {
        if let Some(pack) = self.kept.borrow().get(&key) {
            return Some(pack.clone());
        }
        let cached = self.records.cached(CacheKey::of_pack(key)?, self.at())?;
        Some(self.keep(key, Pack(cached)))
    }

    /// Decodes, caches and keeps a record whose read began at the time `at`.
    fn decode(&self, key: ShortKey, record: Option<&[u8]>, at: u64) -> Result<Pack, Error> {
        yield_to_lookups();
        let pack = record.map(|record| Pack::decode(&key, record)).transpose()?.unwrap_or_default();
        // A batch adds the packs that it writes.
        if self.snapshot.is_some()
            && let Some(key) = CacheKey::of_pack(key)
        {
            self.records.add_to_cache(key, pack.0.clone(), at);
        }
        Ok(self.keep(key, pack))
    }

    fn keep(&self, key: ShortKey, pack: Pack) -> Pack {
        let bytes_max = if self.snapshot.is_some() { VIEW_BYTES_MAX } else { BATCH_BYTES_MAX };
        let mut kept = self.kept.borrow_mut();
        if self.kept_bytes.get() > bytes_max {
            kept.clear();
            self.kept_bytes.set(0);
        }
        self.kept_bytes.set(self.kept_bytes.get() + ENTRY_BYTES + pack.bytes().len());
        kept.insert(key, pack.clone());
        pack
    }
}
