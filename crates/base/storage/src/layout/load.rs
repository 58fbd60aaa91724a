//! Writes the records for rows that arrive in the order of their keys, as a backup has them.
//!
//! - A row that is always loose is written at once.
//! - The rows of one pack arrive far apart, since the letter of a table comes before the id in a
//!   key. So the tables of a scope wait in spools, which are then read side by side. Each pack is
//!   written once, and memory holds one pack and the start of each spool.

use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};
use std::mem;

use bytes::Bytes;
use rocksdb::WriteBatch;
use tempfile::{SpooledTempFile, spooled_tempfile_in};

use super::pack::{Pack, PackedRow, Tables};
use super::place::{Place, Shape, ShortKey, family_of, is_pinned};
use crate::compact::Compactor;
use crate::keys::hex;
use crate::store::engine::{PACKS, family};
use crate::{Error, RowBytes, Store};

const ACTION: &str = "load rows";
const WRITE_BYTES: usize = 1 << 20;
/// The size beyond which a spool moves to a file. The file has no name, so a crash leaves nothing.
const SPOOL_MEMORY_BYTES_MAX: usize = 4 << 20;

struct Load<'a> {
    store: &'a Store,
    writes: WriteBatch,
    compactor: Compactor,
    /// The scope whose rows are arriving.
    scope: Option<Scope>,
}

/// The rows of the packs whose keys begin alike: those of a slot, an epoch or an outbox.
struct Scope {
    shape: &'static Shape,
    prefix: Vec<u8>,
    /// The tables that have rows so far, in order.
    spools: Vec<Spool>,
}

/// The rows of one table. Each key and value follows its length.
struct Spool {
    table: u8,
    file: BufWriter<SpooledTempFile>,
}

/// A complete spool, with its first unread row.
struct SpoolReader {
    table: u8,
    file: BufReader<SpooledTempFile>,
    next: Option<RowBytes>,
}

impl Store {
    /// Adds rows to whole sections that have none. The keys must ascend through all pages.
    pub fn load_rows<E: From<Error>>(
        &self,
        pages: impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, E>>,
    ) -> Result<(), E> {
        self.writable()?;
        let _changing = self.changes().begin_all();
        let writes = WriteBatch::default();
        let mut load = Load { store: self, writes, compactor: Compactor::default(), scope: None };
        let mut previous = Bytes::new();
        for page in pages {
            for (key, value) in page? {
                if key <= previous {
                    let message = "the rows to load are not in order";
                    return Err(Error::BadKey { key: hex(&key), message }.into());
                }
                load.add(&key, &value)?;
                previous = key;
            }
        }
        load.finish_scope()?;
        Ok(self.write(ACTION, load.writes, true)?)
    }
}

impl Load<'_> {
    fn add(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        let Some(Place { shape, table, .. }) = Place::of(key) else {
            return self.put_loose(key, value);
        };
        let prefix = &key[..shape.scope_bytes];
        if self.scope.as_ref().is_some_and(|scope| scope.prefix != prefix) {
            self.finish_scope()?;
        }
        let begin = || Scope { shape, prefix: prefix.to_vec(), spools: Vec::new() };
        let spools = &mut self.scope.get_or_insert_with(begin).spools;
        let path = self.store.path();
        let mut spool = spools.pop_if(|last| last.table == table).unwrap_or_else(|| Spool {
            table,
            file: BufWriter::new(spooled_tempfile_in(SPOOL_MEMORY_BYTES_MAX, path)),
        });
        spool.append(key, value).map_err(|error| spool_error(self.store, error))?;
        spools.push(spool);
        Ok(())
    }

    /// Writes the packs of the present scope, and the rows that spill from them.
    fn finish_scope(&mut self) -> Result<(), Error> {
        let Some(Scope { shape, spools, .. }) = self.scope.take() else { return Ok(()) };
        let tables: io::Result<Vec<_>> = spools.into_iter().map(Spool::into_reader).collect();
        let mut tables = tables.map_err(|error| spool_error(self.store, error))?;
        while let Some(pack) = tables.iter().filter_map(SpoolReader::next_pack).min() {
            self.put_pack(shape, pack, &mut tables)?;
        }
        Ok(())
    }

    fn put_pack(
        &mut self,
        shape: &Shape,
        key: ShortKey,
        tables: &mut [SpoolReader],
    ) -> Result<(), Error> {
        let mut rows = Vec::new();
        let mut spilled = Tables::default();
        for table in tables {
            let has_spilled = self.take_rows(shape, key, table, &mut rows)?;
            spilled.set(table.table, has_spilled);
        }
        let packed = rows.iter().map(|(key, value)| PackedRow {
            table: key[shape.scope_bytes],
            rest: &key[shape.prefix_bytes()..],
            value,
        });
        let pack = Pack::encode_with_marks(spilled, packed.collect());
        if let Some(record) = pack.record(&key, &mut self.compactor) {
            self.writes.put_cf(family(self.store.db(), PACKS)?, &*key, record);
        }
        self.write_if_full()
    }

    /// Adds the rows that one table has in a pack to `rows`. If they exceed its limit, they are
    /// written as loose rows instead, and the result is true.
    fn take_rows(
        &mut self,
        shape: &Shape,
        pack: ShortKey,
        spool: &mut SpoolReader,
        rows: &mut Vec<RowBytes>,
    ) -> Result<bool, Error> {
        let bytes_max = shape.bytes_max(spool.table).unwrap_or(0);
        let mut waiting = Vec::new();
        let mut bytes = 0;
        while spool.next_pack() == Some(pack)
            && let Some((key, value)) =
                spool.advance().map_err(|error| spool_error(self.store, error))?
        {
            let rest = &key[shape.prefix_bytes()..];
            if is_pinned(spool.table, rest) {
                rows.push((key, value));
                continue;
            }
            bytes += rest.len() + value.len();
            waiting.push((key, value));
            if bytes > bytes_max {
                waiting.drain(..).try_for_each(|(key, value)| self.put_loose(&key, &value))?;
            }
        }
        rows.append(&mut waiting);
        Ok(bytes > bytes_max)
    }

    fn put_loose(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        let family = family(self.store.db(), family_of(key))?;
        self.writes.put_cf(family, key, self.compactor.record(key, value));
        self.write_if_full()
    }

    fn write_if_full(&mut self) -> Result<(), Error> {
        if self.writes.size_in_bytes() < WRITE_BYTES {
            return Ok(());
        }
        self.store.write(ACTION, mem::take(&mut self.writes), false)
    }
}

impl Spool {
    fn append(&mut self, key: &[u8], value: &[u8]) -> io::Result<()> {
        for part in [key, value] {
            self.file.write_all(&part.len().to_ne_bytes())?;
            self.file.write_all(part)?;
        }
        Ok(())
    }

    fn into_reader(self) -> io::Result<SpoolReader> {
        let mut file = self.file.into_inner()?;
        file.rewind()?;
        let mut reader = SpoolReader { table: self.table, file: BufReader::new(file), next: None };
        reader.advance()?;
        Ok(reader)
    }
}

impl SpoolReader {
    /// The key of the pack of the first unread row.
    fn next_pack(&self) -> Option<ShortKey> {
        let (key, _) = self.next.as_ref()?;
        Place::of(key).map(|place| place.pack)
    }

    /// Takes the first unread row.
    fn advance(&mut self) -> io::Result<Option<RowBytes>> {
        let following = match self.file.fill_buf()?.is_empty() {
            true => None,
            false => Some((self.read_part()?, self.read_part()?)),
        };
        Ok(mem::replace(&mut self.next, following))
    }

    fn read_part(&mut self) -> io::Result<Vec<u8>> {
        let mut length = [0; size_of::<usize>()];
        self.file.read_exact(&mut length)?;
        let mut part = vec![0; usize::from_ne_bytes(length)];
        self.file.read_exact(&mut part)?;
        Ok(part)
    }
}

fn spool_error(store: &Store, error: io::Error) -> Error {
    Error::io("use a temporary file in", store.path())(error)
}
