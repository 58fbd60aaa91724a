//! A batch of changes to the state of one group.
//!
//! - It reads its own writes, so that a command sees the changes of earlier commands in the batch.
//! - It is written atomically, together with the applied position and the membership of the group.
//! - It is not synced. The log entries that caused it come earlier in the same write-ahead log.

use std::{
    collections::BTreeMap,
    ops::{Bound, ControlFlow},
};

use rocksdb::WriteBatch;

use super::{
    Order, Read, RowBytes, Store,
    engine::{META, family},
};
use crate::{
    Error, GroupId, Key, KeyRange, StateMeta,
    codec::{self, Stored},
    keys::Meta,
    layout::{Changed, Reader, write_rows},
};

/// A changed row. Without a value it is deleted.
type Change<'a> = (&'a Vec<u8>, &'a Option<Vec<u8>>);

/// The size of a record in RocksDB's batch beyond its key and value, at most: type, column family
/// and two lengths.
const RECORD_BYTES: usize = 12;
/// The size of the header of RocksDB's batch together with the usual metadata.
const HEADER_BYTES: usize = 64;

/// Unwritten changes to the state of one group.
pub struct Batch<'a> {
    store: &'a Store,
    group: GroupId,
    rows: Changed,
    /// The stored rows. They stay as they are, because only this batch writes to the group.
    stored: Reader<'a>,
    metas: BTreeMap<[u8; 3], Vec<u8>>,
}

impl<'a> Batch<'a> {
    pub(crate) fn new(store: &'a Store, group: GroupId) -> Self {
        Self {
            store,
            group,
            rows: BTreeMap::new(),
            stored: Reader::new(store.records(), None),
            metas: BTreeMap::new(),
        }
    }

    /// The group.
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Reads rows ahead in one operation, if that is cheaper than single reads.
    pub fn fetch<'k>(&mut self, keys: impl IntoIterator<Item = &'k Key>) -> Result<(), Error> {
        self.stored.fetch(&keys.into_iter().map(Key::encode).collect::<Vec<_>>())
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
        let meta = family(self.store.db(), META)?;
        let bytes = |(key, row): Change<'_>| key.len() + row.as_ref().map_or(0, Vec::len);
        let bytes = self.rows.iter().map(bytes).sum::<usize>() + self.rows.len() * RECORD_BYTES;
        let mut writes = WriteBatch::with_capacity_bytes(HEADER_BYTES + bytes);
        let cached = write_rows(&self.stored, &self.rows, &mut writes)?;
        for (key, row) in &self.metas {
            writes.put_cf(meta, key, row);
        }
        let mut changing = self.store.changes().begin(self.rows.keys().map(Vec::as_slice));
        self.store.write("write the state of a group", writes, false)?;
        // Only this batch writes to the group, so these are its rows at the end of the write.
        let at = changing.end();
        for (key, value) in cached {
            self.store.records().add_to_cache(key, value, at);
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
        self.stored.get(&key, |row| row.map(read).transpose())
    }

    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error> {
        let (mut rows, mut places, mut unchanged) = (Vec::new(), Vec::new(), Vec::new());
        for (place, key) in keys.iter().map(Key::encode).enumerate() {
            let own = self.rows.get(&key);
            rows.push(own.and_then(Option::as_deref).map(codec::decode).transpose()?);
            if own.is_none() {
                places.push(place);
                unchanged.push(key);
            }
        }
        self.stored.get_all(&unchanged, &mut |index, row| {
            rows[places[index]] = Some(codec::decode(row)?);
            Ok(())
        })?;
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
        self.stored.walk(range, order, true, &mut |key, value| {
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
