//! A table of a head, which spills when it grows too large.

use std::mem;

use acquaint_identity::SortedMap;

use crate::codec::Stored;
use crate::row::{Head, Spilled};
use crate::{Anchor, Batch, Error, Key, Read};

/// The two places of the rows of a table.
pub(super) struct Table<I, R> {
    pub(super) has_spilled: fn(&mut Spilled) -> &mut bool,
    /// Its rows in a head.
    pub(super) rows: fn(&mut Head) -> &mut SortedMap<I, R>,
    /// The key of a loose row.
    pub(super) key: fn(Anchor, I) -> Key,
    pub(super) is_too_large: fn(&SortedMap<I, R>) -> bool,
}

impl<I: Ord + Copy, R> Table<I, R> {
    pub(super) fn is_loose(&self, anchor: Anchor, batch: &Batch<'_>) -> Result<bool, Error> {
        let mut spilled = batch.head(anchor)?.spilled;
        Ok(*(self.has_spilled)(&mut spilled))
    }

    /// Writes a row into a head. If the table spills by that, the result has all its rows.
    pub(super) fn insert(&self, id: I, row: R, head: &mut Head) -> SortedMap<I, R> {
        let rows = (self.rows)(head);
        rows.insert(id, row);
        if (self.is_too_large)(rows) { self.spill(head) } else { SortedMap::new() }
    }

    /// Takes all rows from a head. The caller writes them as loose ones.
    pub(super) fn spill(&self, head: &mut Head) -> SortedMap<I, R> {
        *(self.has_spilled)(&mut head.spilled) = true;
        mem::take((self.rows)(head))
    }

    /// Writes a row that has the same form in both places.
    pub(super) fn put(
        &self,
        anchor: Anchor,
        id: I,
        row: R,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error>
    where
        R: Stored,
    {
        let loose = match self.is_loose(anchor, batch)? {
            true => SortedMap::from([(id, row)]),
            false => self.insert(id, row, batch.head_mut(anchor)?),
        };
        loose.iter().for_each(|(id, row)| batch.put(&(self.key)(anchor, *id), row));
        Ok(())
    }

    pub(super) fn delete(&self, anchor: Anchor, id: I, batch: &mut Batch<'_>) -> Result<(), Error> {
        match self.is_loose(anchor, batch)? {
            true => batch.delete(&(self.key)(anchor, id)),
            false => (self.rows)(batch.head_mut(anchor)?).remove(&id),
        }
        Ok(())
    }
}
