//! The trait for reading rows from a view or a batch.

use super::Order;
use crate::{
    Error, Key, KeyRange,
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
