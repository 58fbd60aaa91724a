//! The identity rows of a read.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;

use acquaint_identity::{KeyId, Reader, RowKey, RowPrefix, RowValue, Vertex};
use acquaint_storage::{Error, Graph, View};

/// The number of kept records of each kind, sufficient for the way from an asset to the profile of
/// its owner, and for the people in that.
const RECENT_MAX: usize = 8;

/// The last records that were read from one view.
#[derive(Default)]
pub(crate) struct RecentRows {
    /// A lookup needs the outline of its key to resolve it, for its link, for its reach and for its
    /// claimants.
    outlines: Recent<KeyId, Arc<Vertex>>,
    vertices: Recent<KeyId, Arc<Vertex>>,
    loose: Recent<RowKey, RowValue>,
}

/// The last records of one kind, or their absence, the one used last first.
struct Recent<K, V>(RefCell<VecDeque<(K, Option<V>)>>);

impl RecentRows {
    pub(crate) fn clear(&self) {
        self.outlines.0.borrow_mut().clear();
        self.vertices.0.borrow_mut().clear();
        self.loose.0.borrow_mut().clear();
    }
}

impl<K, V> Default for Recent<K, V> {
    fn default() -> Self {
        Self(RefCell::default())
    }
}

impl<K: PartialEq, V: Clone> Recent<K, V> {
    fn get_or_read(
        &self,
        key: K,
        read: impl FnOnce() -> Result<Option<V>, Error>,
    ) -> Result<Option<V>, Error> {
        let mut recent = self.0.borrow_mut();
        let kept = recent.iter().position(|(known, _)| *known == key);
        let record = match kept.and_then(|at| recent.remove(at)) {
            Some((_, record)) => record,
            None => read()?,
        };
        recent.truncate(RECENT_MAX - 1);
        recent.push_front((key, record.clone()));
        Ok(record)
    }
}

/// The identity rows of a view.
pub struct IdentityRows<'r, 'a> {
    pub(crate) graph: Graph<'r, View<'a>>,
    /// The number of pending rows, which is known without a read.
    pub(crate) pending_rows: u64,
    pub(crate) recent: &'r RecentRows,
}

impl Reader for IdentityRows<'_, '_> {
    type Error = Error;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.recent.vertices.get_or_read(vertex, || self.graph.vertex(vertex))
    }

    fn outline(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.recent.outlines.get_or_read(vertex, || self.graph.outline(vertex))
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Error> {
        self.graph.vertices_from(first, limit)
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        if *key == RowKey::PendingCount {
            let rows = self.pending_rows;
            return Ok((rows > 0).then_some(RowValue::PendingCount(rows)));
        }
        self.recent.loose.get_or_read(*key, || self.graph.loose_row(key))
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        self.graph.loose_range(prefix, after, limit)
    }
}
