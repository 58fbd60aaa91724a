//! The stored rows that a command has read, so that its tasks do not decode them again.
//!
//! It only stands between a graph and its reader. The budget of a command counts reads as before.

use std::cell::RefCell;

use crate::model::{Reader, RowKey, RowPrefix, RowValue};
use crate::store::rows::{IdMap, Rows, is_whole_table};

/// A reader that asks another one once for each row.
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
            RowPrefix::MembersOf(holder, _) => Some(RowPrefix::Members(holder)),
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

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        if let Some(known) = self.rows.borrow().get(key) {
            return Ok(known.clone());
        }
        let value = self.stored.get(key)?;
        self.rows.borrow_mut().insert(*key, value.clone());
        Ok(value)
    }

    /// A command begins with such reads, so none of the rows is known yet.
    fn multi_get(&self, keys: &[RowKey]) -> Result<Vec<Option<RowValue>>, E> {
        let (values, mut rows) = (self.stored.multi_get(keys)?, self.rows.borrow_mut());
        for (key, value) in keys.iter().zip(&values).filter(|(_, value)| value.is_some()) {
            rows.insert(*key, value.clone());
        }
        Ok(values)
    }

    fn scan(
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
        let known = |key: &RowKey| self.rows.borrow().get(key)?.clone();
        let found = self.stored.scan_with(prefix, after, limit, &known)?;
        // The pages of a long range are read once anyway.
        if after.is_none() && !is_whole_table(prefix) {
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
