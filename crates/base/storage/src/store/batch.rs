//! A batch of changes to the state of one group.
//!
//! - It reads its own writes, so that a command sees the changes of earlier commands in the batch.
//! - It holds heads and vertices decoded, and encodes each changed one once, when it is committed.
//! - It is written atomically, together with the applied position and the membership of the group.
//! - It is not synced. The log entries that caused it come earlier in the same write-ahead log.

use std::{
    cell::RefCell,
    collections::{BTreeMap, btree_map::Entry},
    ops::{Bound, ControlFlow},
    sync::Arc,
};

use acquaint_identity::{KeyId, Vertex};
use acquaint_priority::yield_to_lookups;
use rocksdb::WriteBatch;

use super::{
    Order, Read, RowBytes, Store,
    compression::Compressor,
    engine::{CURRENT, META, family},
    place::{families_of, family_of},
    reader::Reader,
    row_cache::CacheKey,
};
use crate::row::Head;
use crate::{
    Anchor, Error, GroupId, Key, KeyRange, PartitionId, StateMeta,
    codec::{self, Stored},
    keys::{Meta, ShortKey},
};

/// Encoded changes by key. Without a value a record is deleted.
type Encoded = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// The size of a record in RocksDB's batch beyond its key and value, at most: type, column family
/// and two lengths.
const RECORD_BYTES: usize = 12;
/// The size of the header of RocksDB's batch together with the usual metadata.
const HEADER_BYTES: usize = 64;
/// The usual size of a head or a vertex in it.
const TYPED_BYTES: usize = 512;

/// Unwritten changes to the state of one group.
pub struct Batch<'a> {
    store: &'a Store,
    group: GroupId,
    /// The heads that were read or changed.
    heads: RefCell<BTreeMap<ShortKey, HeldHead>>,
    /// The changed vertices. Without a record a vertex is deleted.
    vertices: BTreeMap<ShortKey, Option<Arc<Vertex>>>,
    /// All other changes.
    rows: Encoded,
    /// The stored records. They stay as they are, because only this batch writes to the group.
    stored: Reader<'a>,
    metas: BTreeMap<[u8; 3], Vec<u8>>,
}

struct HeldHead {
    head: Arc<Head>,
    is_changed: bool,
}

impl HeldHead {
    fn stored(head: Option<Head>) -> Self {
        Self { head: head.map_or_else(Head::empty, Arc::new), is_changed: false }
    }
}

impl<'a> Batch<'a> {
    pub(crate) fn new(store: &'a Store, group: GroupId) -> Self {
        Self {
            store,
            group,
            heads: RefCell::default(),
            vertices: BTreeMap::new(),
            rows: BTreeMap::new(),
            stored: Reader::new(store.records(), None),
            metas: BTreeMap::new(),
        }
    }

    /// The group.
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Reads the heads of anchors ahead, in one operation.
    pub fn fetch_heads(&mut self, anchors: impl Iterator<Item = Anchor>) -> Result<(), Error> {
        let mut keys = Vec::from_iter(anchors.map(Anchor::short_key));
        keys.sort_unstable();
        keys.dedup();
        keys.retain(|key| !self.heads.get_mut().contains_key(key));
        let heads = self.read_all::<Head>(&keys)?;
        self.heads.get_mut().extend(keys.into_iter().zip(heads.into_iter().map(HeldHead::stored)));
        Ok(())
    }

    /// The head of an anchor, to be changed. An empty one is deleted.
    pub(crate) fn head_mut(&mut self, anchor: Anchor) -> Result<&mut Head, Error> {
        let held = match self.heads.get_mut().entry(anchor.short_key()) {
            Entry::Occupied(held) => held.into_mut(),
            Entry::Vacant(place) => {
                let head = read_one(&self.rows, &self.stored, place.key(), codec::decode)?;
                place.insert(HeldHead::stored(head))
            }
        };
        held.is_changed = true;
        Ok(Arc::make_mut(&mut held.head))
    }

    /// Writes the record of a vertex. `None` deletes it.
    pub fn set_vertex(&mut self, partition: PartitionId, id: KeyId, record: Option<Arc<Vertex>>) {
        self.vertices.insert(partition.short_key(id), record);
    }

    /// Writes a row.
    pub fn put<T: Stored>(&mut self, key: &Key, row: &T) {
        self.set_bytes(key, Some(codec::encode(row)));
    }

    /// Writes a row, and returns the size of its key and value before compression.
    pub fn put_measured<T: Stored>(&mut self, key: &Key, row: &T) -> usize {
        let (key, value) = (key.encode(), codec::encode(row));
        let bytes = key.len() + value.len();
        self.set(key, Some(value));
        bytes
    }

    /// Writes an encoded row. `None` deletes it.
    pub(crate) fn set_bytes(&mut self, key: &Key, row: Option<Vec<u8>>) {
        self.set(key.encode(), row);
    }

    /// Deletes a row, if it exists.
    pub fn delete(&mut self, key: &Key) {
        self.set_bytes(key, None);
    }

    fn set(&mut self, key: Vec<u8>, row: Option<Vec<u8>>) {
        // The decoded record would hide this later write.
        if family_of(&key) == CURRENT {
            self.heads.get_mut().remove(&key[..]);
            self.vertices.remove(&key[..]);
        }
        self.rows.insert(key, row);
    }

    /// Writes metadata of the group's state.
    pub fn put_meta(&mut self, fact: StateMeta, row: impl Into<Vec<u8>>) {
        self.metas.insert(Meta::from(fact).key(self.group), row.into());
    }

    /// The number of records that it holds.
    pub fn len(&self) -> usize {
        self.heads.borrow().len() + self.vertices.len() + self.rows.len()
    }

    /// Whether the batch contains no changes.
    pub fn is_empty(&self) -> bool {
        let has_heads = self.heads.borrow().values().any(|held| held.is_changed);
        !has_heads && self.vertices.is_empty() && self.rows.is_empty() && self.metas.is_empty()
    }

    /// Writes all changes atomically.
    pub fn commit(self) -> Result<(), Error> {
        let db = self.store.db();
        let rows = self.rows.iter().map(|(key, row)| key.len() + row.as_ref().map_or(0, Vec::len));
        let typed_bytes = (self.len() - self.rows.len()) * TYPED_BYTES;
        let bytes = rows.sum::<usize>() + self.rows.len() * RECORD_BYTES + typed_bytes;
        let mut writes = WriteBatch::with_capacity_bytes(HEADER_BYTES + bytes);
        let mut compressor = Compressor::default();
        let mut cached = Vec::new();
        let mut write = |key: &[u8], value: Option<&[u8]>| {
            yield_to_lookups();
            let family = family(db, family_of(key))?;
            match value {
                Some(value) => writes.put_cf(family, key, compressor.record(value)),
                None => writes.delete_cf(family, key),
            }
            cached.extend(CacheKey::of_row(key).map(|key| (key, value.map(Arc::from))));
            Ok(())
        };
        self.rows.iter().try_for_each(|(key, row)| write(key, row.as_deref()))?;
        let mut typed = Vec::new();
        self.encode_typed((Bound::Unbounded, Bound::Unbounded), |key, value| {
            typed.push(*key);
            write(key, value)
        })?;
        for (key, row) in &self.metas {
            writes.put_cf(family(db, META)?, key, row);
        }
        let keys = self.rows.keys().map(Vec::as_slice).chain(typed.iter().map(AsRef::as_ref));
        let mut changing = self.store.changes().begin(keys);
        self.store.write("write the state of a group", writes, false)?;
        // Only this batch writes to the group, so these are its rows at the end of the write.
        let at = changing.end();
        for (key, value) in cached {
            self.store.records().add_to_cache(key, value, at);
        }
        Ok(())
    }

    /// Calls `visit` with each changed head and vertex between two keys. A deleted one has no
    /// value.
    fn encode_typed(
        &self,
        bounds: (Bound<&[u8]>, Bound<&[u8]>),
        mut visit: impl FnMut(&ShortKey, Option<&[u8]>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut buffer = Vec::new();
        let heads = self.heads.borrow();
        for (key, held) in heads.range::<[u8], _>(bounds).filter(|(_, held)| held.is_changed) {
            let head = Some(&*held.head).filter(|head| !head.is_empty());
            visit(key, head.map(|head| codec::encode_in(head, &mut buffer)))?;
        }
        for (key, record) in self.vertices.range::<[u8], _>(bounds) {
            visit(key, record.as_deref().map(|record| codec::encode_in(record, &mut buffer)))?;
        }
        Ok(())
    }

    /// All changes between two keys that can be those of heads or vertices. Only sweeps ask for
    /// them.
    fn encoded_between(&self, bounds: (Bound<&[u8]>, Bound<&[u8]>)) -> Result<Encoded, Error> {
        let rows = self.rows.range::<[u8], _>(bounds);
        let mut all = Encoded::from_iter(rows.map(|(key, row)| (key.clone(), row.clone())));
        self.encode_typed(bounds, |key, value| {
            all.insert(key.to_vec(), value.map(<[u8]>::to_vec));
            Ok(())
        })?;
        Ok(all)
    }

    /// Reads records that are not held decoded.
    fn read_all<T: Stored>(&self, keys: &[impl AsRef<[u8]>]) -> Result<Vec<Option<T>>, Error> {
        let mut rows = Vec::with_capacity(keys.len());
        let (mut places, mut unchanged) = (Vec::new(), Vec::new());
        for (place, key) in keys.iter().map(AsRef::as_ref).enumerate() {
            let own = self.rows.get(key);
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
}

/// Reads a record from the changes, or else from the store.
fn read_one<T>(
    changes: &Encoded,
    stored: &Reader<'_>,
    key: &[u8],
    read: impl FnOnce(&[u8]) -> Result<T, Error>,
) -> Result<Option<T>, Error> {
    match changes.get(key) {
        Some(own) => own.as_deref().map(read).transpose(),
        None => stored.get(key, |row| row.map(read).transpose()),
    }
}

impl Read for Batch<'_> {
    fn get_bytes<T>(
        &self,
        key: &Key,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let key = &key.encode()[..];
        if family_of(key) == CURRENT {
            let changes = self.encoded_between((Bound::Included(key), Bound::Included(key)))?;
            return read_one(&changes, &self.stored, key, read);
        }
        read_one(&self.rows, &self.stored, key, read)
    }

    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error> {
        let encoded = Vec::from_iter(keys.iter().map(Key::encode));
        if encoded.iter().any(|key| family_of(key) == CURRENT) {
            return keys.iter().map(|key| self.get(key)).collect();
        }
        self.read_all(&encoded)
    }

    fn head(&self, anchor: Anchor) -> Result<Arc<Head>, Error> {
        Ok(match self.heads.borrow_mut().entry(anchor.short_key()) {
            Entry::Occupied(held) => Arc::clone(&held.get().head),
            Entry::Vacant(place) => {
                let head = read_one(&self.rows, &self.stored, place.key(), codec::decode)?;
                Arc::clone(&place.insert(HeldHead::stored(head)).head)
            }
        })
    }

    fn vertex(&self, partition: PartitionId, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        let key = partition.short_key(vertex);
        match self.vertices.get(&key) {
            Some(record) => Ok(record.clone()),
            None => Ok(read_one(&self.rows, &self.stored, &key, codec::decode)?.map(Arc::new)),
        }
    }

    fn vertices(
        &self,
        partition: PartitionId,
        vertices: &[KeyId],
    ) -> Result<Vec<Option<Arc<Vertex>>>, Error> {
        let keys = || vertices.iter().map(|vertex| partition.short_key(*vertex));
        let unchanged = Vec::from_iter(keys().filter(|key| !self.vertices.contains_key(key)));
        let mut stored = self.read_all::<Vertex>(&unchanged)?.into_iter();
        let record = |key| match self.vertices.get::<ShortKey>(&key) {
            Some(record) => record.clone(),
            None => stored.next().flatten().map(Arc::new),
        };
        Ok(keys().map(record).collect())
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
        let bounds = (Bound::Included(&range.from[..]), Bound::Excluded(&range.to[..]));
        let changes = match families_of(range).any(|name| name == CURRENT) {
            true => &self.encoded_between(bounds)?,
            false => &self.rows,
        };
        let changes = changes.range::<[u8], _>(bounds);
        let own: Box<dyn Iterator<Item = _>> = match order {
            Order::Ascending => Box::new(changes),
            Order::Descending => Box::new(changes.rev()),
        };
        let mut own = own.peekable();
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
