//! A batch of changes to the state of one group.
//!
//! - It reads its own writes, so that a command sees the changes of earlier commands in the batch.
//! - It is written atomically, together with the applied position and the membership of the group.
//! - It is not synced. The log entries that caused it come earlier in the same write-ahead log.

use std::{
    collections::BTreeMap,
    ops::{Bound, ControlFlow},
};

use rocksdb::{DBPinnableSlice, WriteBatch};

use super::{
    Order, Read, RowBytes, Store,
    engine::{DATA, META, family, for_each, row_range_options},
    row_cache::CachedRow,
    view::SINGLE_GETS_MAX,
};
use crate::{
    Error, GroupId, Key, KeyRange, StateMeta,
    codec::{self, Stored},
    keys::Meta,
};

/// A changed row. Without a value it is deleted.
type Change<'a> = (&'a Vec<u8>, &'a Option<Vec<u8>>);

/// The size of a record in RocksDB's batch beyond its key and value, at most: type, column family
/// and two lengths.
const RECORD_BYTES: usize = 12;
/// The size of the header of RocksDB's batch together with the usual metadata.
const HEADER_BYTES: usize = 64;

/// A row that was read ahead.
enum Fetched<'a> {
    Cached(CachedRow),
    Stored(Option<DBPinnableSlice<'a>>),
}

impl Fetched<'_> {
    /// The value, if the row exists.
    fn value(&self) -> Option<&[u8]> {
        match self {
            Self::Cached(row) => row.value(),
            Self::Stored(row) => row.as_deref(),
        }
    }
}

/// Unwritten changes to the state of one group.
pub struct Batch<'a> {
    store: &'a Store,
    group: GroupId,
    rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// Rows read ahead by [`Batch::fetch`]. They stay valid, because only this batch writes to the
    /// group.
    fetched: BTreeMap<Vec<u8>, Fetched<'a>>,
    metas: BTreeMap<[u8; 3], Vec<u8>>,
}

impl<'a> Batch<'a> {
    pub(crate) fn new(store: &'a Store, group: GroupId) -> Self {
        Self {
            store,
            group,
            rows: BTreeMap::new(),
            fetched: BTreeMap::new(),
            metas: BTreeMap::new(),
        }
    }

    /// The group.
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Reads rows ahead in one operation, if that is cheaper than single reads.
    pub fn fetch<'k>(&mut self, keys: impl IntoIterator<Item = &'k Key>) -> Result<(), Error> {
        let (store, at) = (self.store, self.store.changes().now());
        let mut missing = Vec::new();
        for key in keys.into_iter().map(Key::encode) {
            if self.rows.contains_key(&key) || self.fetched.contains_key(&key) {
                continue;
            }
            match store.cached_row(&key, at) {
                Some(row) => drop(self.fetched.insert(key, Fetched::Cached(row))),
                None => missing.push(key),
            }
        }
        if missing.len() <= SINGLE_GETS_MAX {
            return Ok(());
        }
        missing.sort_unstable();
        let found = store.db().batched_multi_get_cf(family(store.db(), DATA)?, &missing, true);
        for (key, row) in missing.into_iter().zip(found) {
            self.fetched.insert(key, Fetched::Stored(row.map_err(Error::engine("read rows"))?));
        }
        Ok(())
    }

    /// Writes a row.
    pub fn put<T: Stored>(&mut self, key: &Key, row: &T) {
        self.rows.insert(key.encode(), Some(codec::encode(row)));
    }

    /// Writes a row, and returns the size of its key and value before compression.
    pub fn put_measured<T: Stored>(&mut self, key: &Key, row: &T) -> usize {
        let (key, value) = (key.encode(), codec::encode(row));
        let bytes = key.len() + value.len();
        self.rows.insert(key, Some(value));
        bytes
    }

    /// Writes an encoded row. `None` deletes it.
    pub(crate) fn set_bytes(&mut self, key: &Key, row: Option<Vec<u8>>) {
        self.rows.insert(key.encode(), row);
    }

    /// Deletes a row, if it exists.
    pub fn delete(&mut self, key: &Key) {
        self.rows.insert(key.encode(), None);
    }

    /// Writes metadata of the group's state.
    pub fn put_meta(&mut self, fact: StateMeta, row: impl Into<Vec<u8>>) {
        self.metas.insert(Meta::from(fact).key(self.group), row.into());
    }

    /// The number of rows to write or delete.
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether the batch contains no changes.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.metas.is_empty()
    }

    /// Writes all changes atomically.
    pub fn commit(self) -> Result<(), Error> {
        let db = self.store.db();
        let (data, meta) = (family(db, DATA)?, family(db, META)?);
        let bytes = |(key, row): Change<'_>| key.len() + row.as_ref().map_or(0, Vec::len);
        let bytes = self.rows.iter().map(bytes).sum::<usize>() + self.rows.len() * RECORD_BYTES;
        let mut writes = WriteBatch::with_capacity_bytes(HEADER_BYTES + bytes);
        for (key, row) in &self.rows {
            match row {
                Some(row) => writes.put_cf(data, key, row),
                None => writes.delete_cf(data, key),
            }
        }
        for (key, row) in &self.metas {
            writes.put_cf(meta, key, row);
        }
        let mut changing = self.store.changes().begin(self.rows.keys().map(Vec::as_slice));
        self.store.write("write the state of a group", writes, false)?;
        // Only this batch writes to the group, so these are its rows at the end of the write.
        let at = changing.end();
        for (key, row) in &self.rows {
            self.store.cache_row(key, row.as_deref(), at);
        }
        Ok(())
    }

    /// The changed rows in a range, in the given order.
    fn own<'b>(
        &'b self,
        range: &KeyRange,
        order: Order,
    ) -> Box<dyn Iterator<Item = Change<'b>> + 'b> {
        let bounds = (Bound::Included(&range.from[..]), Bound::Excluded(&range.to[..]));
        let rows = self.rows.range::<[u8], _>(bounds);
        match order {
            Order::Ascending => Box::new(rows),
            Order::Descending => Box::new(rows.rev()),
        }
    }
}

impl Read for Batch<'_> {
    fn get_bytes<T>(
        &self,
        key: &Key,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let key = key.encode();
        if let Some(own) = self.rows.get(&key) {
            return own.as_deref().map(read).transpose();
        }
        if let Some(fetched) = self.fetched.get(&key) {
            return fetched.value().map(read).transpose();
        }
        let (store, at) = (self.store, self.store.changes().now());
        if let Some(cached) = store.cached_row(&key, at) {
            return cached.value().map(read).transpose();
        }
        let found = store.db().get_pinned_cf(family(store.db(), DATA)?, &key);
        let row = found.map_err(Error::engine("read a row"))?;
        store.cache_row(&key, row.as_deref(), at);
        row.as_deref().map(read).transpose()
    }

    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error> {
        if keys.len() <= SINGLE_GETS_MAX {
            return keys.iter().map(|key| self.get(key)).collect();
        }
        let (db, keys) = (self.store.db(), keys.iter().map(Key::encode).collect::<Vec<_>>());
        let found = db.batched_multi_get_cf(family(db, DATA)?, &keys, false);
        let mut rows = Vec::with_capacity(keys.len());
        for (key, stored) in keys.iter().zip(found) {
            let stored = stored.map_err(Error::engine("read rows"))?;
            let row = self.rows.get(key).map_or(stored.as_deref(), Option::as_deref);
            rows.push(row.map(codec::decode).transpose()?);
        }
        Ok(rows)
    }

    fn scan_bytes(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<RowBytes>, Error> {
        if range.is_empty() || limit == 0 {
            return Ok(Vec::new());
        }
        let mut own = self.own(range, order).peekable();
        let mut rows: Vec<RowBytes> = Vec::new();
        let comes_first = |own: &[u8], stored: &[u8]| match order {
            Order::Ascending => own <= stored,
            Order::Descending => own >= stored,
        };
        let stored = self
            .store
            .db()
            .raw_iterator_cf_opt(family(self.store.db(), DATA)?, row_range_options(range, order));
        for_each(stored, order, |key, value| {
            let mut hidden = false;
            while rows.len() < limit
                && let Some((own_key, row)) = own.next_if(|(own_key, _)| comes_first(own_key, key))
            {
                hidden |= own_key.as_slice() == key;
                rows.extend(row.as_ref().map(|row| (own_key.clone(), row.clone())));
            }
            if rows.len() < limit && !hidden {
                rows.push((key.to_vec(), value.to_vec()));
            }
            if rows.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        let rest = own.filter_map(|(key, row)| row.as_ref().map(|row| (key.clone(), row.clone())));
        let missing = limit - rows.len();
        rows.extend(rest.take(missing));
        Ok(rows)
    }
}
