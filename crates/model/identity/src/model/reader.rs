//! The resolver's access to stored rows: RocksDB in the server, a map in tests.

use crate::model::{RowKey, RowPrefix, RowValue};

/// A consistent snapshot of the rows.
pub trait Reader {
    /// The error of a failed read.
    type Error;

    /// Reads one row.
    ///
    /// # Errors
    /// If the row cannot be read.
    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Self::Error>;

    /// Reads several rows, which a store can do faster than one by one. The result has the order of
    /// the keys.
    ///
    /// # Errors
    /// If a row cannot be read.
    fn multi_get(&self, keys: &[RowKey]) -> Result<Vec<Option<RowValue>>, Self::Error> {
        keys.iter().map(|key| self.get(key)).collect()
    }

    /// Reads at most `limit` rows of a range in order of key, starting after the key `after`.
    ///
    /// # Errors
    /// If the rows cannot be read.
    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error>;

    /// Like [`Reader::scan`], but a row that `known` returns need not be decoded.
    ///
    /// # Errors
    /// If the rows cannot be read.
    fn scan_with(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
        _known: &dyn Fn(&RowKey) -> Option<RowValue>,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error> {
        self.scan(prefix, after, limit)
    }
}
