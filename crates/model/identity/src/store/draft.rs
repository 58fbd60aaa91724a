//! A stored graph with writes that stay in memory, to see the effect of a change before it is made.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::{Effects, KeyId, Reader, RowKey, RowPrefix, RowValue, Vertex};
use crate::store::rows::Rows;

/// A reader of stored records and of writes over them. A write without a value is a deletion.
pub(crate) struct Draft<'a, E> {
    stored: &'a dyn Reader<Error = E>,
    vertices: BTreeMap<KeyId, Option<Arc<Vertex>>>,
    writes: Rows<Option<RowValue>>,
}

impl<'a, E> Draft<'a, E> {
    pub(crate) fn over(stored: &'a dyn Reader<Error = E>) -> Self {
        Self { stored, vertices: BTreeMap::new(), writes: Rows::default() }
    }

    pub(crate) fn apply(&mut self, effects: Effects) {
        self.vertices.extend(effects.vertices);
        effects.writes.into_iter().for_each(|(key, value)| self.writes.insert(key, value));
    }

    /// The vertices that were written, in order.
    pub(crate) fn written_vertices(&self) -> Vec<KeyId> {
        self.vertices.keys().copied().collect()
    }

    /// The strands whose attribution was written, in order.
    pub(crate) fn written_strands(&self) -> Vec<[u8; 16]> {
        let mut ids: Vec<[u8; 16]> = self.writes.ids(&RowPrefix::Attributions).collect();
        ids.sort_unstable();
        ids
    }
}

impl<E> Reader for Draft<'_, E> {
    type Error = E;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, E> {
        let written = self.vertices.get(&vertex);
        written.map_or_else(|| self.stored.vertex(vertex), |written| Ok(written.clone()))
    }

    fn vertices_from(&self, first: KeyId, limit: usize) -> Result<Vec<(KeyId, Arc<Vertex>)>, E> {
        let writes = self.vertices.range(first..).collect();
        overlay(writes, limit, |limit| self.stored.vertices_from(first, limit))
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        let written = self.writes.get(key);
        written.map_or_else(|| self.stored.loose_row(key), |written| Ok(written.clone()))
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, E> {
        let writes = self.writes.range(prefix, after).collect();
        overlay(writes, limit, |limit| self.stored.loose_range(prefix, after, limit))
    }
}

/// The first entries of a range with its writes applied. `stored` reads a number of them.
fn overlay<K: Ord + Copy, V: Clone, E>(
    writes: Vec<(&K, &Option<V>)>,
    limit: usize,
    stored: impl FnOnce(usize) -> Result<Vec<(K, V)>, E>,
) -> Result<Vec<(K, V)>, E> {
    let deleted = writes.iter().filter(|(_, value)| value.is_none()).count();
    let mut entries = BTreeMap::from_iter(stored(limit.saturating_add(deleted))?);
    for (key, value) in writes {
        match value {
            Some(value) => entries.insert(*key, value.clone()),
            None => entries.remove(key),
        };
    }
    Ok(entries.into_iter().take(limit).collect())
}
