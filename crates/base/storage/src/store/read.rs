//! The trait for reading rows from a view or a batch.

use std::sync::Arc;

use acquaint_identity::{KeyId, Vertex};

use super::Order;
use crate::row::Head;
use crate::{
    Anchor, Error, Key, KeyRange, PartitionId,
    codec::{self, Stored},
};

/// A key and its value.
pub type RowBytes = (Vec<u8>, Vec<u8>);

/// Read access to rows. A [`crate::View`] is a fixed snapshot; a [`crate::Batch`] includes its own
/// writes.
pub trait Read {
    /// Calls `read` with the bytes of a row, without copying them.
    fn get_bytes<T>(
        &self,
        key: &Key,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error>;

    /// Reads several rows at once. The result has the order of the keys.
    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error>;

    /// The bytes of up to `limit` rows of a range.
    fn scan_bytes(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<RowBytes>, Error>;

    /// The keys of up to `limit` rows of a range.
    fn scan_keys(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Vec<u8>>, Error> {
        Ok(self.scan_bytes(range, order, limit)?.into_iter().map(|(key, _)| key).collect())
    }

    /// The first heads or vertices of a range. The caller keeps a small part of each, so they
    /// count little against a budget.
    fn scan_records<T: Stored>(
        &self,
        range: &KeyRange,
        limit: usize,
    ) -> Result<Vec<(Key, T)>, Error> {
        self.scan(range, Order::Ascending, limit)
    }

    /// The head of an anchor. That of an unknown one is empty.
    fn head(&self, anchor: Anchor) -> Result<Arc<Head>, Error>;

    /// The record of a vertex.
    fn vertex(&self, partition: PartitionId, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        Ok(self.get(&partition.vertex_key(vertex))?.map(Arc::new))
    }

    /// The same, or only its [`Outline`](acquaint_identity::Outline).
    fn outline(&self, partition: PartitionId, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.vertex(partition, vertex)
    }

    /// Several of them at once, in the order of their ids.
    fn vertices(
        &self,
        partition: PartitionId,
        vertices: &[KeyId],
    ) -> Result<Vec<Option<Arc<Vertex>>>, Error> {
        let keys = Vec::from_iter(vertices.iter().map(|vertex| partition.vertex_key(*vertex)));
        Ok(self.multi_get(&keys)?.into_iter().map(|record| record.map(Arc::new)).collect())
    }

    /// A row.
    fn get<T: Stored>(&self, key: &Key) -> Result<Option<T>, Error> {
        self.get_bytes(key, codec::decode)
    }

    /// Whether a row exists.
    fn contains(&self, key: &Key) -> Result<bool, Error> {
        Ok(self.get_bytes(key, |_| Ok(()))?.is_some())
    }

    /// Up to `limit` rows of a range.
    fn scan<T: Stored>(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Key, T)>, Error> {
        let mut rows = Vec::new();
        for (key, value) in self.scan_bytes(range, order, limit)? {
            rows.push((Key::decode(&key)?, codec::decode(&value)?));
        }
        Ok(rows)
    }
}
