//! The identity rows of a read.

use std::cell::RefCell;
use std::collections::VecDeque;

use acquaint_identity::{Reader, RowKey, RowPrefix, RowValue};
use acquaint_storage::{Error, Graph, View};

/// The number of kept rows, sufficient for the way from an asset to the profile of its owner.
const RECENT_MAX: usize = 8;

/// The last rows that were read from one view, newest first.
#[derive(Default)]
pub(crate) struct RecentRows(RefCell<VecDeque<(RowKey, Option<RowValue>)>>);

/// The identity rows of a view.
pub struct IdentityRows<'r, 'a> {
    pub(crate) graph: Graph<'r, View<'a>>,
    /// The number of pending rows, which is known without a read.
    pub(crate) pending_rows: u64,
    pub(crate) recent: Option<&'r RecentRows>,
}

impl Reader for IdentityRows<'_, '_> {
    type Error = Error;

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        if *key == RowKey::PendingCount {
            let rows = self.pending_rows;
            return Ok((rows > 0).then_some(RowValue::PendingCount(rows)));
        }
        let Some(RecentRows(recent)) = self.recent else {
            return self.graph.get(key);
        };
        let mut recent = recent.borrow_mut();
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
