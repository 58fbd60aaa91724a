//! Converts flat rows to the present layout: those of an old store, an old snapshot or a backup.
//!
//! - The records follow from the flat rows alone, which stay until all are written. So a conversion
//!   that a crash has interrupted is simply repeated.
//! - The tables of a scope are read side by side, so that each pack is written once, and memory
//!   holds one pack.

use std::time::{Duration, Instant};

use rocksdb::{DBRawIterator, ReadOptions, WriteBatch};

use super::pack::{Pack, PackedRow, Tables};
use super::place::{Layout, Shape, ShortKey, is_pinned};
use crate::store::engine::{FLAT, PACKS, family, range_options};
use crate::{Error, KeyRange, RowBytes, Store};

const ACTION: &str = "convert rows";
const WRITE_BYTES: usize = 1 << 20;
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

struct Conversion<'a> {
    store: &'a Store,
    writes: WriteBatch,
    rows: u64,
    reported: Instant,
}

impl Store {
    /// Writes the records for the flat rows of whole sections, which must have no other records.
    /// Returns the number of rows.
    pub(crate) fn convert(&self, sections: &KeyRange) -> Result<u64, Error> {
        let (writes, reported) = (WriteBatch::default(), Instant::now());
        let mut conversion = Conversion { store: self, writes, rows: 0, reported };
        let mut flat = conversion.open(sections)?;
        let mut packed_scope = Vec::new();
        while let Some((key, value)) = flat.item() {
            match Layout::Packed.place(key) {
                None => {
                    conversion.rows += 1;
                    conversion.put_loose(key, value)?;
                }
                Some(place) if key[..place.shape.scope_bytes] != packed_scope => {
                    packed_scope = key[..place.shape.scope_bytes].to_vec();
                    conversion.scope(place.shape, &packed_scope)?;
                }
                Some(_) => {}
            }
            flat.next();
        }
        flat.status().map_err(self.read_error(ACTION))?;
        self.write(ACTION, conversion.writes, false)?;
        Ok(conversion.rows)
    }

    /// Deletes flat rows, and frees their space.
    pub(crate) fn delete_flat(&self, range: &KeyRange) -> Result<(), Error> {
        let flat = family(self.db(), FLAT)?;
        let mut deletes = WriteBatch::default();
        deletes.delete_range_cf(flat, &range.from, &range.to);
        self.write("delete converted rows", deletes, true)?;
        self.db().compact_range_cf(flat, Some(&range.from), Some(&range.to));
        Ok(())
    }
}

impl<'a> Conversion<'a> {
    fn open(&self, range: &KeyRange) -> Result<DBRawIterator<'a>, Error> {
        let (db, mut options) = (self.store.db(), range_options(ReadOptions::default(), range));
        options.fill_cache(false);
        let mut rows = db.raw_iterator_cf_opt(family(db, FLAT)?, options);
        rows.seek_to_first();
        Ok(rows)
    }

    /// Writes the packs of a scope, and the rows that spill from them.
    fn scope(&mut self, shape: &Shape, scope: &[u8]) -> Result<(), Error> {
        let of_table = |table| self.open(&KeyRange::with_prefix([scope, &[table]].concat()));
        let tables = shape.tables.iter().map(|(table, _)| of_table(*table));
        let mut tables = tables.collect::<Result<Vec<_>, _>>()?;
        while let Some(pack) = tables.iter_mut().filter_map(next_pack).min() {
            let (mut rows, mut spilled) = (Vec::new(), Tables::default());
            for (flat, &(table, bytes_max)) in tables.iter_mut().zip(shape.tables) {
                let (mut waiting, mut bytes): (Vec<RowBytes>, _) = (Vec::new(), 0);
                while next_pack(flat) == Some(pack)
                    && let Some((key, value)) = flat.item()
                {
                    let rest = &key[shape.prefix_bytes()..];
                    if is_pinned(table, rest) {
                        rows.push((key.to_vec(), value.to_vec()));
                    } else {
                        bytes += rest.len() + value.len();
                        waiting.push((key.to_vec(), value.to_vec()));
                    }
                    if bytes > bytes_max {
                        spilled.set(table, true);
                        waiting.drain(..).try_for_each(|row| self.put_loose(&row.0, &row.1))?;
                    }
                    self.rows += 1;
                    flat.next();
                }
                rows.append(&mut waiting);
            }
            let packed = rows.iter().map(|(key, value)| {
                let (table, rest) = (key[shape.scope_bytes], &key[shape.prefix_bytes()..]);
                PackedRow { table, rest, value }
            });
            self.put(PACKS, &pack, Pack::encode(spilled, &packed.collect::<Vec<_>>()).bytes())?;
        }
        tables.iter().try_for_each(|flat| flat.status().map_err(self.store.read_error(ACTION)))
    }

    fn put_loose(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        self.put(Layout::Packed.family(key), key, value)
    }

    fn put(&mut self, name: &'static str, key: &[u8], value: &[u8]) -> Result<(), Error> {
        self.writes.put_cf(family(self.store.db(), name)?, key, value);
        if self.writes.size_in_bytes() < WRITE_BYTES {
            return Ok(());
        }
        if self.reported.elapsed() >= PROGRESS_INTERVAL {
            self.reported = Instant::now();
            let of_about = self.store.property(FLAT, "rocksdb.estimate-num-keys")?;
            tracing::info!(rows = self.rows, of_about, "converting rows");
        }
        self.store.write(ACTION, std::mem::take(&mut self.writes), false)
    }
}

/// Moves to the next row that belongs to a pack, and returns the key of this pack.
fn next_pack(flat: &mut DBRawIterator<'_>) -> Option<ShortKey> {
    loop {
        if let Some(place) = Layout::Packed.place(flat.key()?) {
            return Some(place.pack);
        }
        flat.next();
    }
}
