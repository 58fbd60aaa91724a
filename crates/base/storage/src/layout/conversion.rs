//! Converts flat rows to the present layout: those of an old store, an old snapshot or a backup.
//!
//! - The records follow from the flat rows alone, which stay until all are written. So any part of
//!   a conversion can be repeated. That of a whole store writes its progress with its records.
//! - The tables of a scope are read side by side, so that each pack is written once, and memory
//!   holds one pack.

use std::time::{Duration, Instant};

use rocksdb::{DBRawIterator, ReadOptions, WriteBatch};
use serde::{Deserialize, Serialize};

use super::pack::{Pack, PackedRow, Tables};
use super::place::{Layout, PROGRESS_KEY, Place, Shape, ShortKey, is_pinned};
use crate::codec::{self, Stored};
use crate::compact::Compactor;
use crate::store::engine::{FLAT, PACKS, family, range_options};
use crate::{Error, KeyRange, RowBytes, Store};

const ACTION: &str = "convert rows";
const WRITE_BYTES: usize = 1 << 20;
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

/// The place at which a conversion can go on.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// The key of the present flat row.
    key: Vec<u8>,
    /// The last scope whose packs are written, or are being written for the present row.
    scope: Vec<u8>,
    /// The id of the present pack, if that row has begun the scope.
    id: Option<Vec<u8>>,
    /// The converted rows before this place.
    rows: u64,
}

impl Stored for Progress {
    const NAME: &'static str = "ConversionProgress";
    const VERSION: u8 = 1;
}

struct Conversion<'a> {
    store: &'a Store,
    writes: WriteBatch,
    compactor: Compactor,
    progress: Progress,
    writes_progress: bool,
    reported: Instant,
}

impl Store {
    /// Writes the records for the flat rows of whole sections, which must have no other records.
    pub(crate) fn convert(&self, sections: &KeyRange) -> Result<(), Error> {
        Conversion::new(self, None).run(sections).map(drop)
    }

    /// The same for all rows, from where an interrupted conversion has stopped. Returns the number
    /// of rows. The caller deletes the record at [`PROGRESS_KEY`].
    pub(crate) fn convert_all(&self) -> Result<u64, Error> {
        let progress = self.conversion_progress()?.unwrap_or_default();
        if progress.rows > 0 {
            tracing::info!(rows = progress.rows, "resuming the conversion");
        }
        let rest = KeyRange { from: progress.key.clone(), ..KeyRange::with_prefix(Vec::new()) };
        Conversion::new(self, Some(progress)).run(&rest)
    }

    pub(crate) fn conversion_progress(&self) -> Result<Option<Progress>, Error> {
        let Some(packs) = self.db().cf_handle(PACKS) else { return Ok(None) };
        let found = self.db().get_cf(packs, PROGRESS_KEY).map_err(self.read_error(ACTION))?;
        found.map(|bytes| codec::decode(&bytes)).transpose()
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
    fn new(store: &'a Store, progress: Option<Progress>) -> Self {
        Self {
            store,
            writes: WriteBatch::default(),
            compactor: Compactor::default(),
            writes_progress: progress.is_some(),
            progress: progress.unwrap_or_default(),
            reported: Instant::now(),
        }
    }

    fn run(mut self, range: &KeyRange) -> Result<u64, Error> {
        let mut flat = self.open(range)?;
        while let Some((key, value)) = flat.item() {
            key.clone_into(&mut self.progress.key);
            match Layout::Packed.place(key) {
                None => {
                    self.put_loose(key, value)?;
                    self.progress.rows += 1;
                }
                Some(Place { shape, .. }) => {
                    let scope = &key[..shape.scope_bytes];
                    if scope != self.progress.scope || self.progress.id.is_some() {
                        self.scope(shape, scope)?;
                    }
                }
            }
            flat.next();
        }
        flat.status().map_err(self.store.read_error(ACTION))?;
        self.store.write(ACTION, self.writes, false)?;
        Ok(self.progress.rows)
    }

    fn open(&self, range: &KeyRange) -> Result<DBRawIterator<'a>, Error> {
        let (db, mut options) = (self.store.db(), range_options(ReadOptions::default(), range));
        options.fill_cache(false);
        let mut rows = db.raw_iterator_cf_opt(family(db, FLAT)?, options);
        rows.seek_to_first();
        Ok(rows)
    }

    /// Writes the packs of a scope, and the rows that spill from them.
    fn scope(&mut self, shape: &Shape, scope: &[u8]) -> Result<(), Error> {
        scope.clone_into(&mut self.progress.scope);
        let first_id = self.progress.id.take().unwrap_or_default();
        let of_table = |table| {
            let all = KeyRange::with_prefix([scope, &[table]].concat());
            self.open(&KeyRange { from: [&all.from[..], &first_id].concat(), ..all })
        };
        let tables = shape.tables.iter().map(|(table, _)| of_table(*table));
        let mut tables = tables.collect::<Result<Vec<_>, _>>()?;
        while let Some(pack) = tables.iter_mut().filter_map(next_pack).min() {
            self.progress.id = Some(pack[shape.scope_bytes..].to_vec());
            let (mut rows, mut spilled, mut count) = (Vec::new(), Tables::default(), 0);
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
                    count += 1;
                    flat.next();
                }
                rows.append(&mut waiting);
            }
            let packed = rows.iter().map(|(key, value)| {
                let (table, rest) = (key[shape.scope_bytes], &key[shape.prefix_bytes()..]);
                PackedRow { table, rest, value }
            });
            self.put_pack(&pack, &Pack::encode_with_marks(spilled, packed.collect()))?;
            self.progress.rows += count;
        }
        self.progress.id = None;
        tables.iter().try_for_each(|flat| flat.status().map_err(self.store.read_error(ACTION)))
    }

    fn put_loose(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        let family = family(self.store.db(), Layout::Packed.family(key))?;
        self.writes.put_cf(family, key, self.compactor.record(key, value));
        self.write_if_full()
    }

    fn put_pack(&mut self, key: &[u8], pack: &Pack) -> Result<(), Error> {
        if let Some(record) = pack.record(key, &mut self.compactor) {
            self.writes.put_cf(family(self.store.db(), PACKS)?, key, record);
        }
        self.write_if_full()
    }

    fn write_if_full(&mut self) -> Result<(), Error> {
        if self.writes.size_in_bytes() < WRITE_BYTES {
            return Ok(());
        }
        if self.reported.elapsed() >= PROGRESS_INTERVAL {
            self.reported = Instant::now();
            let of_about = self.store.property(FLAT, "rocksdb.estimate-num-keys")?;
            tracing::info!(rows = self.progress.rows, of_about, "converting rows");
        }
        if self.writes_progress {
            let packs = family(self.store.db(), PACKS)?;
            self.writes.put_cf(packs, PROGRESS_KEY, codec::encode(&self.progress));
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
