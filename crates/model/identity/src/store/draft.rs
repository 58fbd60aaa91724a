//! Stored rows with writes that stay in memory, to see the effect of a change before it is made.

use std::collections::BTreeMap;

use crate::model::{Reader, RowKey, RowPrefix, RowValue};
use crate::store::rows::Rows;

/// A reader of stored rows and of writes over them. A write without a value deletes its row.
pub(crate) struct Draft<'a, E> {
    stored: &'a dyn Reader<Error = E>,
    writes: Rows<Option<RowValue>>,
}

impl<'a, E> Draft<'a, E> {
    pub(crate) fn over(stored: &'a dyn Reader<Error = E>) -> Self {
        Self { stored, writes: Rows::default() }
    }

    pub(crate) fn apply(&mut self, writes: Vec<(RowKey, Option<RowValue>)>) {
        writes.into_iter().for_each(|(key, value)| self.writes.insert(key, value));
    }

    /// The ids that the written keys of a table begin with, in order.
    pub(crate) fn written(&self, table: &RowPrefix) -> Vec<[u8; 16]> {
        let mut ids: Vec<[u8; 16]> = self.writes.ids(table).collect();
        ids.sort_unstable();
        ids
    }
}

impl<E> Reader for Draft<'_, E> {
    type Error = E;

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        self.writes.get(key).map_or_else(|| self.stored.get(key), |written| Ok(written.clone()))
    }

    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, E> {
        let writes = || self.writes.range(prefix, after);
        let deleted = writes().filter(|(_, value)| value.is_none()).count();
        let stored = self.stored.scan(prefix, after, limit.saturating_add(deleted))?;
        let mut rows: BTreeMap<RowKey, RowValue> = stored.into_iter().collect();
        for (key, value) in writes() {
            match value {
                Some(value) => rows.insert(*key, value.clone()),
                None => rows.remove(key),
            };
        }
        Ok(rows.into_iter().take(limit).collect())
    }
}
