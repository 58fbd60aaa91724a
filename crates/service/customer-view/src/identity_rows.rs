//! The identity rows of a read.

use std::cell::RefCell;
use std::collections::VecDeque;

use acquaint_identity::{Reader, RowKey, RowPrefix, RowValue};
use acquaint_storage::{Error, Graph, View};

/// The number of kept rows, sufficient for the way from an asset to the profile of its owner.
const RECENT_MAX: usize = 8;

/// The last rows that were read from one view, newest first.
#[derive(Default)]
pub(crate) struct RecentRows {
    rows: RefCell<VecDeque<(RowKey, Option<RowValue>)>>,
    /// Whether it keeps rows of all kinds. Otherwise it keeps only vertices: a lookup needs that of
    /// its key to resolve it, for its link, for its reach and for its claimants.
    keeps_all: bool,
}

impl RecentRows {
    pub(crate) fn of_all_kinds() -> Self {
        Self { keeps_all: true, ..Self::default() }
    }

    pub(crate) fn clear(&self) {
        self.rows.borrow_mut().clear();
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

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        if *key == RowKey::PendingCount {
            let rows = self.pending_rows;
            return Ok((rows > 0).then_some(RowValue::PendingCount(rows)));
        }
        if !self.recent.keeps_all && !matches!(key, RowKey::Vertex { .. }) {
            return self.graph.get(key);
        }
        let mut recent = self.recent.rows.borrow_mut();
        if let Some((_, row)) = recent.iter().find(|(known, _)| known == key) {
            return Ok(row.clone());
        }
        let row = self.graph.get(key)?;
        recent.truncate(RECENT_MAX - 1);
        recent.push_front((*key, row.clone()));
        Ok(row)
    }

    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        self.graph.scan(prefix, after, limit)
    }
}
