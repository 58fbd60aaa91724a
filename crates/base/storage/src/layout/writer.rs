//! Turns the changed rows of a batch into changes of records.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acquaint_priority::yield_to_lookups;
use rocksdb::WriteBatch;

use super::marks::{MARKS, OF_STRAND_BYTES, SEEN_BYTES};
use super::pack::{Pack, PackedRow, Tables};
use super::place::{Place, family_of, is_pinned};
use super::reader::Reader;
use crate::compact::Compactor;
use crate::keys::kind::{SEEN, STRAND_INTERACTION};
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
    compactor: Compactor,
}

/// Adds the records of changed rows to `writes`. Returns those that belong in the cache.
pub(crate) fn write_rows(
    reader: &Reader<'_>,
    changed: &Changed,
    writes: &mut WriteBatch,
) -> Result<Vec<(CacheKey, Cached)>, Error> {
    let mut writer = Writer { reader, changed, writes, compactor: Compactor::default() };
    let (mut packed, mut cached) = (Vec::with_capacity(changed.len()), Vec::new());
    for (key, value) in changed {
        yield_to_lookups();
        let value = value.as_deref();
        match Place::of(key) {
            Some(place) => packed.push(Change { place, key, value }),
            None => {
                writer.set_loose(key, value)?;
                cached.extend(CacheKey::of_row(key).map(|key| (key, value.map(Arc::from))));
            }
        }
    }
    // The sort is stable, so the rows of a pack stay in order.
    packed.sort_by_key(|change| change.place.pack);
    for changes in packed.chunk_by(|a, b| a.place.pack == b.place.pack) {
        yield_to_lookups();
        let pack = writer.pack(changes)?;
        cached.extend(CacheKey::of_pack(changes[0].place.pack).map(|key| (key, pack.0)));
    }
    Ok(cached)
}

/// Whether changes meet a mark, or can make one of its tables spill. Usually they add one mark.
fn needs_rows_of_marks(pack: &Pack, changes: &[Change<'_>]) -> bool {
    let marks = pack.marks().len();
    let can_spill = |(table, bytes_of_mark): (u8, usize)| {
        let own = changes.iter().filter(|change| change.place.table == table);
        let added = own.map(|change| change.place.rest.len() + change.value.map_or(0, <[u8]>::len));
        let bytes: usize = pack.rows_of(table).map(|row| row.bytes()).chain(added).sum();
        Some(marks * bytes_of_mark + bytes) > changes[0].place.shape.bytes_max(table)
    };
    let tables = [(SEEN, SEEN_BYTES), (STRAND_INTERACTION, OF_STRAND_BYTES)];
    let meets_mark = |change: &Change<'_>| pack.has_mark_of(&change.place);
    marks > 0 && (changes.iter().any(meets_mark) || tables.into_iter().any(can_spill))
}

impl Writer<'_> {
    fn set_loose(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), Error> {
        let family = family(self.reader.records.db, family_of(key))?;
        match value {
            Some(value) => self.writes.put_cf(family, key, self.compactor.record(key, value)),
            None => self.writes.delete_cf(family, key),
        }
        Ok(())
    }

    fn set_pack(&mut self, key: &[u8], pack: &Pack) -> Result<(), Error> {
        let family = family(self.reader.records.db, PACKS)?;
        match pack.record(key, &mut self.compactor) {
            Some(record) => self.writes.put_cf(family, key, record),
            None => self.writes.delete_cf(family, key),
        }
        Ok(())
    }

    /// Applies the changes of one pack, and returns it.
    fn pack(&mut self, changes: &[Change<'_>]) -> Result<Pack, Error> {
        let owner = &changes[0].place;
        let old = self.reader.pack(owner.pack)?;
        let base = if needs_rows_of_marks(&old, changes) { &old.without_marks() } else { &old };
        let (mut stored, mut rows) = (base.rows().peekable(), Vec::with_capacity(32));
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
        let new = Pack::encode_with_marks(spilled, rows);
        debug_assert!(
            new.marks().len() == 0 || !spilled.has(SEEN) && !spilled.has(STRAND_INTERACTION),
            "a change of a spilled table would miss its marks"
        );
        if new.bytes() != old.bytes() {
            self.set_pack(&owner.pack, &new)?;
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
        let can_leave = |row: &PackedRow<'_>| row.table != MARKS && !is_pinned(row.table, row.rest);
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
