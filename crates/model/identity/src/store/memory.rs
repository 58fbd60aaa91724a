//! A graph in memory, for tests and for computing a partition beside the stored one.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, OnceLock};

use crate::model::{Effects, KeyId, Reader, Row, RowKey, RowPrefix, RowValue, Vertex};
use crate::store::rows::Rows;

/// The records of a graph in memory.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    vertices: BTreeMap<KeyId, Arc<Vertex>>,
    loose: Rows<RowValue>,
    /// All rows in order, if they were needed since the last change.
    rows: OnceLock<Vec<Row>>,
}

impl Memory {
    /// Writes the records of a decision.
    pub fn apply(&mut self, effects: Effects) {
        self.rows.take();
        for (vertex, record) in effects.vertices {
            match record {
                Some(record) => self.vertices.insert(vertex, record),
                None => self.vertices.remove(&vertex),
            };
        }
        for (key, value) in effects.writes {
            match value {
                Some(value) => self.loose.insert(key, value),
                None => self.loose.remove(&key),
            }
        }
    }

    /// The records of all vertices, in order of id.
    pub fn all_vertices(&self) -> impl Iterator<Item = (&KeyId, &Arc<Vertex>)> {
        self.vertices.iter()
    }

    /// All loose rows in order of key.
    pub fn all_loose_rows(&self) -> impl Iterator<Item = (&RowKey, &RowValue)> {
        self.loose.iter()
    }

    /// All rows in order of key, loose or not. Which tables have spilled depends on the history of
    /// a graph, and its rows do not.
    pub fn rows(&self) -> impl Iterator<Item = (&RowKey, &RowValue)> {
        let rows = self.rows.get_or_init(|| {
            let of_vertices = self.vertices.iter().flat_map(|(id, record)| record.rows(*id));
            let loose = self.loose.iter().map(|(key, value)| (*key, value.clone()));
            let mut rows = Vec::from_iter(of_vertices.chain(loose));
            rows.sort_unstable_by_key(|(key, _)| *key);
            rows
        });
        rows.iter().map(|(key, value)| (key, value))
    }
}

impl PartialEq for Memory {
    fn eq(&self, other: &Self) -> bool {
        self.rows().eq(other.rows())
    }
}

impl Reader for Memory {
    type Error = Infallible;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Infallible> {
        Ok(self.vertices.get(&vertex).cloned())
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Infallible> {
        let records = self.vertices.range(first..).take(limit);
        Ok(records.map(|(vertex, record)| (*vertex, Arc::clone(record))).collect())
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        Ok(self.loose.get(key).cloned())
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        let rows = self.loose.range(prefix, after).take(limit);
        Ok(rows.map(|(key, value)| (*key, value.clone())).collect())
    }
}
