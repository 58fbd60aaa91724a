//! A consistent view of the rows.

use std::ops::ControlFlow;

use rocksdb::{ReadOptions, Snapshot};

use super::{
    Footprint, Order, Read, ReadBudget, RowBytes, Store,
    engine::{DATA, META, family, for_each, row_range_options},
    footprint::Reads,
    read_budget::{Meter, read_error},
    replacement::Replaced,
    row_cache::CachedRow,
};
use crate::{
    Error, GroupId, Key, KeyRange, StateMeta,
    codec::{self, Stored},
    keys::Meta,
};

/// The maximum number of rows that are read one by one. Batched reads have a fixed cost.
pub(super) const SINGLE_GETS_MAX: usize = 2;

/// A consistent view of all rows at one time. Hold it for one request only: RocksDB cannot free the
/// space of old rows while a view can see them.
///
/// Reads fail with [`Error::Replacing`] if the rows belong to a group whose state a snapshot was
/// replacing when the view was taken.
pub struct View<'a> {
    store: &'a Store,
    snapshot: Snapshot<'a>,
    /// The time before the snapshot, on the clock of the footprints.
    at: u64,
    /// The groups of which it has only a part.
    replaced: Replaced,
    /// The rows read through this view, if they are recorded.
    reads: Option<Reads>,
    meter: Meter,
}

impl<'a> View<'a> {
    pub(crate) fn new(store: &'a Store) -> Self {
        let at = store.changes().now();
        let (snapshot, replaced) = store.replacements().during(|| store.db().snapshot());
        Self { store, snapshot, at, replaced, reads: None, meter: Meter::default() }
    }

    /// A view that records which rows are read through it.
    pub(crate) fn recording(store: &'a Store) -> Self {
        // Recording begins before the view is taken, so that no write between them is missed.
        let reads = Some(store.changes().record());
        Self { reads, ..Self::new(store) }
    }

    /// Limits all later reads through this view.
    pub fn limit(&mut self, budget: ReadBudget) {
        self.meter = Meter::new(budget);
    }

    /// Counts bytes that were not read through this view, such as cached rows or a response.
    pub fn spend(&self, bytes: usize) -> Result<(), Error> {
        self.meter.spend(bytes)
    }

    /// Returns bytes to the budget, after their rows have been dropped.
    pub fn refund(&self, bytes: u64) {
        self.meter.refund(bytes);
    }

    /// The bytes that are counted so far.
    pub fn spent(&self) -> u64 {
        self.meter.spent()
    }

    /// The footprint of all reads. `None` if the view records none, or after a read without one.
    pub fn footprint(&self) -> Option<Footprint> {
        self.reads.as_ref()?.footprint()
    }

    /// Starts a new footprint with the rows of `with`, and forgets all other reads.
    pub fn begin_footprint(&self, with: &Footprint) {
        if let Some(reads) = &self.reads {
            reads.restart(with);
        }
    }

    /// Whether this view has the same rows as the one with this footprint, so that an answer made
    /// from them can be reused. If so, the rows count as read. Always false without recording.
    pub fn reuse(&self, footprint: &Footprint) -> bool {
        let reads = self.reads.as_ref();
        reads.is_some_and(|reads| reads.reuse(self.store.changes(), footprint))
    }

    /// Like [`Read::multi_get`], with the stored size of each row in bytes.
    pub fn multi_get_sized<T: Stored>(
        &self,
        keys: &[Key],
    ) -> Result<Vec<Option<(T, usize)>>, Error> {
        let sized = |bytes: &[u8]| Ok((codec::decode(bytes)?, bytes.len()));
        self.multi_get_bytes(keys, sized)
    }

    /// The encoded rows, for a reader that decodes one at a time.
    pub fn multi_get_encoded(&self, keys: &[Key]) -> Result<Vec<Option<Vec<u8>>>, Error> {
        self.multi_get_bytes(keys, |bytes| Ok(bytes.to_vec()))
    }

    /// Whether each row exists, in the order of the keys.
    pub fn multi_contains(&self, keys: &[Key]) -> Result<Vec<bool>, Error> {
        let rows = self.multi_get_bytes(keys, |_| Ok(()))?;
        Ok(rows.into_iter().map(|row| row.is_some()).collect())
    }

    /// Calls `read` with the bytes of each row.
    fn multi_get_bytes<T>(
        &self,
        keys: &[Key],
        read: impl Fn(&[u8]) -> Result<T, Error>,
    ) -> Result<Vec<Option<T>>, Error> {
        // A batched read of RocksDB 11 fetches data blocks from the disk, whatever its read tier.
        if keys.len() <= SINGLE_GETS_MAX || self.meter.is_memory_only() {
            return keys.iter().map(|key| self.get_bytes(key, &read)).collect();
        }
        let family = family(self.store.db(), DATA)?;
        let bytes: Vec<Vec<u8>> = keys.iter().map(Key::encode).collect();
        bytes.iter().try_for_each(|key| self.replaced.check_key(key))?;
        if let Some(reads) = &self.reads {
            bytes.iter().for_each(|key| reads.row(key));
        }
        let mut options = ReadOptions::default();
        options.set_snapshot(&self.snapshot);
        let mut rows = Vec::with_capacity(keys.len());
        let mut missing = Vec::new();
        for (place, key) in bytes.iter().enumerate() {
            let cached = self.store.cached_row(key, self.at);
            missing.extend(cached.is_none().then_some(place));
            rows.push(self.counted(cached.as_ref().and_then(CachedRow::value), &read)?);
        }
        if missing.is_empty() {
            return Ok(rows);
        }
        let keys = missing.iter().map(|place| &bytes[*place]);
        let found = self.store.db().batched_multi_get_cf_opt(family, keys, false, &options);
        for (place, row) in missing.into_iter().zip(found) {
            let row = row.map_err(read_error("read rows"))?;
            self.store.cache_row(&bytes[place], row.as_deref(), self.at);
            rows[place] = self.counted(row.as_deref(), &read)?;
        }
        Ok(rows)
    }

    /// Counts a row against the budget, and calls `read` with it.
    fn counted<T>(
        &self,
        row: Option<&[u8]>,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        self.meter.spend(row.map_or(0, <[u8]>::len))?;
        row.map(read).transpose()
    }

    /// Calls `row` with the bytes of each key and value in a range, until it breaks.
    pub fn for_each(
        &self,
        range: &KeyRange,
        order: Order,
        row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        self.read_range(range, order, row_range_options(range, order), row_bytes, row)
    }

    /// Like [`View::for_each`], in ascending order and past the block cache. A read of a whole
    /// group would replace the rows in it that lookups use.
    pub fn sweep(
        &self,
        range: &KeyRange,
        row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        let mut options = row_range_options(range, Order::Ascending);
        options.fill_cache(false);
        self.read_range(range, Order::Ascending, options, row_bytes, row)
    }

    /// Reads a range. `cost` gives the bytes that a row takes from the budget.
    fn read_range(
        &self,
        range: &KeyRange,
        order: Order,
        mut options: ReadOptions,
        cost: impl Fn(&[u8], &[u8]) -> usize,
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        if range.is_empty() {
            return Ok(());
        }
        self.replaced.check_range(range)?;
        if let Some(reads) = &self.reads {
            reads.range(range);
        }
        self.meter.apply(&mut options);
        let mut counted = Ok(());
        for_each(
            self.snapshot.raw_iterator_cf_opt(family(self.store.db(), DATA)?, options),
            order,
            |key, value| {
                counted = self.meter.spend(cost(key, value));
                if counted.is_err() { ControlFlow::Break(()) } else { row(key, value) }
            },
        )?;
        counted
    }

    /// The keys of up to `limit` rows of a range. Their values count as unread.
    pub fn scan_keys(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Vec<u8>>, Error> {
        let mut keys = Vec::new();
        if limit == 0 {
            return Ok(keys);
        }
        let key_bytes = |key: &[u8], _: &[u8]| key.len();
        self.read_range(range, order, row_range_options(range, order), key_bytes, |key, _| {
            keys.push(key.to_vec());
            if keys.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        Ok(keys)
    }

    /// Metadata of a group's state in this view.
    pub fn state_meta(&self, group: GroupId, fact: StateMeta) -> Result<Option<Vec<u8>>, Error> {
        let key = Meta::from(fact).key(group);
        let found = self.snapshot.get_cf(family(self.store.db(), META)?, key);
        found.map_err(Error::engine("read the state of a group"))
    }
}

fn row_bytes(key: &[u8], value: &[u8]) -> usize {
    key.len() + value.len()
}

impl Read for View<'_> {
    fn get_bytes<T>(
        &self,
        key: &Key,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let key = key.encode();
        self.replaced.check_key(&key)?;
        if let Some(reads) = &self.reads {
            reads.row(&key);
        }
        if let Some(cached) = self.store.cached_row(&key, self.at) {
            return self.counted(cached.value(), read);
        }
        let mut options = ReadOptions::default();
        self.meter.apply(&mut options);
        let found = self.snapshot.get_pinned_cf_opt(family(self.store.db(), DATA)?, &key, options);
        let row = found.map_err(read_error("read a row"))?;
        self.store.cache_row(&key, row.as_deref(), self.at);
        self.counted(row.as_deref(), read)
    }

    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error> {
        self.multi_get_bytes(keys, codec::decode)
    }

    fn scan_bytes(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<RowBytes>, Error> {
        let mut rows = Vec::new();
        if limit == 0 {
            return Ok(rows);
        }
        self.for_each(range, order, |key, value| {
            rows.push((key.to_vec(), value.to_vec()));
            if rows.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        Ok(rows)
    }
}
