//! The loose rows that a command has read, so that its tasks do not decode them again.
//!
//! It only stands between a graph and its reader. The budget of a command counts reads as before.

use std::cell::RefCell;
use std::sync::Arc;

use crate::model::{KeyId, Reader, RowKey, RowPrefix, RowValue, Vertex};
use crate::store::rows::{IdMap, Rows};

/// A reader that asks another one once for each loose row. The graph itself keeps the vertices.
pub(crate) struct Decoded<'a, E> {
    stored: &'a dyn Reader<Error = E>,
    rows: RefCell<Rows<Option<RowValue>>>,
    /// For some ranges, the largest limit for which `rows` has their first rows.
    ranges: RefCell<IdMap<RowPrefix, usize>>,
}

impl<'a, E> Decoded<'a, E> {
    pub(crate) fn of(stored: &'a dyn Reader<Error = E>) -> Self {
        Self { stored, rows: RefCell::default(), ranges: RefCell::default() }
    }

    fn has(&self, prefix: &RowPrefix, after: Option<&RowKey>, limit: usize) -> bool {
        let wider = match *prefix {
            RowPrefix::LinksTowards(vertex, _) => Some(RowPrefix::Links(vertex)),
            RowPrefix::ClaimsTowards(vertex, _) => Some(RowPrefix::Claims(vertex)),
            RowPrefix::VertexEvidenceOf(vertex, _) => Some(RowPrefix::VertexEvidence(vertex)),
            _ => None,
        };
        let ranges = self.ranges.borrow();
        let limit = if after.is_some() { usize::MAX } else { limit };
        ranges.get(prefix).is_some_and(|known| *known >= limit)
            || wider.is_some_and(|wider| ranges.get(&wider) == Some(&usize::MAX))
    }
}

impl<E> Reader for Decoded<'_, E> {
    type Error = E;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, E> {
        self.stored.vertex(vertex)
    }

    fn vertices(&self, vertices: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, E> {
        self.stored.vertices(vertices)
    }

    fn vertices_from(&self, first: KeyId, limit: usize) -> Result<Vec<(KeyId, Arc<Vertex>)>, E> {
        self.stored.vertices_from(first, limit)
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        if let Some(known) = self.rows.borrow().get(key) {
            return Ok(known.clone());
        }
        let value = self.stored.loose_row(key)?;
        self.rows.borrow_mut().insert(*key, value.clone());
        Ok(value)
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, E> {
        if self.has(prefix, after, limit) {
            let rows = self.rows.borrow();
            let present = |(key, value): (&RowKey, &Option<RowValue>)| Some((*key, value.clone()?));
            return Ok(rows.range(prefix, after).filter_map(present).take(limit).collect());
        }
        let found = self.stored.loose_range(prefix, after, limit)?;
        // The pages of a long range are read once anyway.
        if after.is_none() && !prefix.is_whole_table() {
            let mut rows = self.rows.borrow_mut();
            for (key, value) in &found {
                rows.insert(*key, Some(value.clone()));
            }
            self.ranges
                .borrow_mut()
                .insert(*prefix, if found.len() < limit { usize::MAX } else { limit });
        }
        Ok(found)
    }
}
