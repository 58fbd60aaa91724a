//! Turns the changed rows of a batch into changes of records.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use rocksdb::WriteBatch;

use super::pack::{Pack, PackedRow, Tables};
use super::place::{Place, is_pinned};
use super::reader::Reader;
use crate::store::engine::{PACKS, family};
use crate::store::row_cache::{CacheKey, Cached};
use crate::{Error, KeyRange, Order};

/// Changed rows by key. Without a value a row is deleted.
pub(crate) type Changed = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// A changed row of a table that has packs.
struct Change<'a> {
    place: Place<'a>,
    key: &'a [u8],
    value: Option<&'a [u8]>,
}

struct Writer<'a> {
    reader: &'a Reader<'a>,
    changed: &'a Changed,
    writes: &'a mut WriteBatch,
}

/// Adds the records of changed rows to `writes`. Returns those that belong in the cache.
pub(crate) fn write_rows(
    reader: &Reader<'_>,
    changed: &Changed,
    writes: &mut WriteBatch,
) -> Result<Vec<(CacheKey, Cached)>, Error> {
    let layout = reader.records.layout;
    let mut writer = Writer { reader, changed, writes };
    let (mut packed, mut cached) = (Vec::with_capacity(changed.len()), Vec::new());
    for (key, value) in changed {
        let value = value.as_deref();
        match layout.place(key) {
            Some(place) => packed.push(Change { place, key, value }),
            None => {
                writer.set(layout.family(key), key, value)?;
                cached.extend(CacheKey::of_row(key).map(|key| (key, value.map(Arc::from))));
            }
        }
    }
    // The sort is stable, so the rows of a pack stay in order.
    packed.sort_by_key(|change| change.place.pack);
    for changes in packed.chunk_by(|a, b| a.place.pack == b.place.pack) {
        let pack = writer.pack(changes)?;
        cached.extend(CacheKey::of_pack(changes[0].place.pack).map(|key| (key, pack.0)));
    }
    Ok(cached)
}

impl Writer<'_> {
    fn set(&mut self, name: &'static str, key: &[u8], value: Option<&[u8]>) -> Result<(), Error> {
        let family = family(self.reader.records.db, name)?;
        match value {
            Some(value) => self.writes.put_cf(family, key, value),
            None => self.writes.delete_cf(family, key),
        }
        Ok(())
    }

    fn set_loose(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), Error> {
        self.set(self.reader.records.layout.family(key), key, value)
    }

    /// Applies the changes of one pack, and returns it.
    fn pack(&mut self, changes: &[Change<'_>]) -> Result<Pack, Error> {
        let owner = &changes[0].place;
        let old = self.reader.pack(owner.pack)?;
        let (mut stored, mut rows) = (old.rows().peekable(), Vec::with_capacity(32));
        for Change { place, key, value } in changes {
            if !old.covers(place) {
                self.set_loose(key, *value)?;
                continue;
            }
            let Place { table, rest, .. } = *place;
            while let Some(row) = stored.next_if(|row| (row.table, row.rest) < (table, rest)) {
                rows.push(row);
            }
            stored.next_if(|row| (row.table, row.rest) == (table, rest));
            rows.extend(value.map(|value| PackedRow { table, rest, value }));
        }
        rows.extend(stored);
        let mut spilled = old.spilled();
        if rows.is_empty() && changes.iter().all(|change| change.value.is_none()) {
            spilled = self.with_rows(owner, spilled)?;
        }
        self.spill(owner, &mut rows, &mut spilled)?;
        let new = Pack::encode(spilled, &rows);
        if new.bytes() != old.bytes() {
            self.set(PACKS, &owner.pack, new.0.as_deref())?;
        }
        Ok(new)
    }

    /// Makes the rows of each table loose that exceeds its limit.
    fn spill(
        &mut self,
        owner: &Place<'_>,
        rows: &mut Vec<PackedRow<'_>>,
        spilled: &mut Tables,
    ) -> Result<(), Error> {
        let can_leave = |row: &PackedRow<'_>| !is_pinned(row.table, row.rest);
        for of_table in rows.chunk_by(|a, b| a.table == b.table) {
            let (table, leaving) = (of_table[0].table, of_table.iter().copied().filter(can_leave));
            let bytes: usize = leaving.clone().map(|row| row.bytes()).sum();
            if bytes > owner.shape.bytes_max(table).unwrap_or(0) {
                spilled.set(table, true);
                for row in leaving {
                    let key = owner.shape.row_key(&owner.pack, table, row.rest);
                    self.set_loose(&key, Some(row.value))?;
                }
            }
        }
        rows.retain(|row| !(spilled.has(row.table) && can_leave(row)));
        Ok(())
    }

    /// The spilled tables in which the batch leaves a row. A pack ends with its last row.
    fn with_rows(&self, owner: &Place<'_>, spilled: Tables) -> Result<Tables, Error> {
        let mut left = Tables::default();
        for &(table, _) in owner.shape.tables.iter().filter(|(table, _)| spilled.has(*table)) {
            let range = KeyRange::with_prefix(owner.shape.row_key(&owner.pack, table, &[]));
            self.reader.walk(&range, Order::Ascending, true, &mut |key, _| {
                left.set(table, !self.changed.contains_key(key));
                if left.has(table) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })?;
        }
        Ok(left)
    }
}
