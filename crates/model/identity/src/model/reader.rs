//! The resolver's access to stored records: RocksDB in the server, maps in tests.

use std::sync::Arc;

use crate::model::{KeyId, Row, RowKey, RowPrefix, RowValue, Table, Vertex};

/// The records in one read of a range over several vertices.
const PAGE_MIN: usize = 4;
const PAGE_MAX: usize = 256;

/// A consistent snapshot of a graph: the records of its vertices, and its loose rows.
///
/// [`Reader::get`] and [`Reader::scan`] find a row in either. The only error of a method is a
/// failed read.
pub trait Reader {
    /// The error of a failed read.
    type Error;

    /// The record of a vertex.
    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Self::Error>;

    /// Several records, which a store can read faster than one by one.
    fn vertices(&self, vertices: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, Self::Error> {
        vertices.iter().map(|vertex| self.vertex(*vertex)).collect()
    }

    /// At most `limit` records in order of id, from the id `first` on.
    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Self::Error>;

    /// A loose row.
    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Self::Error>;

    /// Several loose rows, which a store can read faster than one by one.
    fn loose_rows(&self, keys: &[RowKey]) -> Result<Vec<Option<RowValue>>, Self::Error> {
        keys.iter().map(|key| self.loose_row(key)).collect()
    }

    /// At most `limit` loose rows of a range in order of key, starting after the key `after`.
    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error>;

    /// Any row.
    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Self::Error> {
        let Some((vertex, table)) = key.owner() else { return self.loose_row(key) };
        match self.vertex(vertex)? {
            Some(record) if record.has_spilled(table) => self.loose_row(key),
            record => Ok(record.and_then(|record| record.get(key))),
        }
    }

    /// At most `limit` rows of any range in order of key, starting after the key `after`.
    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error> {
        let Some((vertex, table)) = prefix.first().owner() else {
            return self.loose_range(prefix, after, limit);
        };
        if prefix.is_whole_table() {
            return match table {
                Table::Candidates => self.loose_range(prefix, after, limit),
                _ => scan_all_vertices(self, table, prefix, after, limit),
            };
        }
        match self.vertex(vertex)? {
            Some(record) if record.has_spilled(table) => self.loose_range(prefix, after, limit),
            Some(record) => Ok(record.scan((vertex, table), prefix, after, limit)),
            None => Ok(Vec::new()),
        }
    }
}

/// The first rows that one vertex after the other has in a table.
fn scan_all_vertices<R: Reader + ?Sized>(
    reader: &R,
    table: Table,
    prefix: &RowPrefix,
    after: Option<&RowKey>,
    limit: usize,
) -> Result<Vec<Row>, R::Error> {
    let mut rows = Vec::new();
    let mut next = Some(after.and_then(RowKey::owner).map_or(KeyId([0; 16]), |(vertex, _)| vertex));
    while let Some(first) = next.filter(|_| rows.len() < limit) {
        let wanted = (limit - rows.len()).clamp(PAGE_MIN, PAGE_MAX);
        let page = reader.vertices_from(first, wanted)?;
        next = page.get(wanted - 1).and_then(|(last, _)| successor(*last));
        for (vertex, record) in page {
            let left = limit - rows.len();
            match table.range(vertex).filter(|_| record.has_spilled(table)) {
                Some(own) => rows.extend(reader.loose_range(&own, after, left)?),
                None => rows.extend(record.scan((vertex, table), prefix, after, left)),
            }
        }
    }
    Ok(rows)
}

fn successor(vertex: KeyId) -> Option<KeyId> {
    u128::from_be_bytes(vertex.0).checked_add(1).map(|next| KeyId(next.to_be_bytes()))
}
