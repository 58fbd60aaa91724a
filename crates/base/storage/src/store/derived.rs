//! A second RocksDB, for data that a node derives and can build again.
//!
//! Writes are atomic and not synced. After a power failure it has an earlier state.

use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};

use acquaint_priority::yield_to_lookups;
use rocksdb::{Cache, DB, DBCompressionType, ErrorKind, ReadOptions, Snapshot, WriteBatch};

use super::damage::is_corruption;
use super::engine::{database_options, table_options};
use super::manifest_marker::{CheckedManifest, ManifestMarker};
use super::open_databases::OpenDatabase;
use crate::{Error, FileScrub, ScrubStep};

/// Its part of the reserve of open files.
const OPEN_FILES_MAX: i32 = 32;
/// Each changed customer decompresses a block for one row.
const BLOCK_BYTES: usize = 4 << 10;
/// Each of the two write buffers. Further memory helps more in the cache, for reads of all rows.
const WRITE_BUFFER_BYTES_MAX: usize = 8 << 20;

/// A sorted map of bytes on disk.
pub struct DerivedStore {
    db: DB,
    path: PathBuf,
    /// It follows `db`, whose closing can extend the manifest.
    _manifest_marker: ManifestMarker,
    _open: OpenDatabase,
}

/// One state of a [`DerivedStore`].
pub struct DerivedView<'a> {
    snapshot: Snapshot<'a>,
    path: &'a Path,
}

impl DerivedStore {
    /// Opens or creates a store. Its cache and its write buffers share the memory.
    pub fn open(path: &Path, memory_bytes_max: usize) -> Result<Self, Error> {
        let open = OpenDatabase::count();
        let buffer_bytes = WRITE_BUFFER_BYTES_MAX.min(memory_bytes_max / 4);
        let mut table = table_options(&Cache::new_lru_cache(memory_bytes_max - 2 * buffer_bytes));
        table.set_block_size(BLOCK_BYTES);
        table.set_bloom_filter(10.0, false);
        let mut options = database_options();
        options.set_block_based_table_factory(&table);
        options.set_write_buffer_size(buffer_bytes);
        options.set_compression_type(DBCompressionType::Lz4);
        options.set_max_open_files(OPEN_FILES_MAX);
        CheckedManifest::read(path, path).map_err(|error| match error {
            Error::Corrupt { path, message } => Error::Derived { path, is_damaged: true, message },
            error => error,
        })?;
        // Only a named family has a handle, which the scrub needs.
        let db = DB::open_cf_with_opts(&options, path, [("default", options.clone())])
            .map_err(|error| failed(path, error))?;
        let marker = ManifestMarker::start(path, true)?;
        Ok(Self { db, path: path.to_owned(), _manifest_marker: marker, _open: open })
    }

    /// The present state.
    pub fn view(&self) -> DerivedView<'_> {
        DerivedView { snapshot: self.db.snapshot(), path: &self.path }
    }

    /// Does a step of a scrub. It blocks for up to one compaction.
    pub fn scrub(&self, scrub: &mut FileScrub) -> Result<ScrubStep, Error> {
        scrub.step(&self.db).map_err(|error| match error {
            Error::Engine { message, .. } if is_corruption(&message) => {
                Error::Derived { path: self.path.clone(), is_damaged: true, message }
            }
            error => error,
        })
    }

    /// Writes rows in this order, and deletes those without a value.
    pub fn write(&self, rows: Vec<(Vec<u8>, Option<Vec<u8>>)>) -> Result<(), Error> {
        self.replace(None, rows)
    }

    /// The same after deleting all rows in a range, in one write.
    pub fn replace(
        &self,
        cleared: Option<Range<Vec<u8>>>,
        rows: Vec<(Vec<u8>, Option<Vec<u8>>)>,
    ) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        if let Some(Range { start, end }) = cleared {
            batch.delete_range(start, end);
        }
        for (key, value) in rows {
            match value {
                Some(value) => batch.put(key, value),
                None => batch.delete(key),
            }
        }
        self.db.write(batch).map_err(|error| failed(&self.path, error))
    }
}

impl Drop for DerivedStore {
    /// Ends the write-ahead log, which is several times the size of its table. After a failure the
    /// next start reads it.
    fn drop(&mut self) {
        let _ = self.db.flush();
    }
}

impl DerivedView<'_> {
    /// The value of a key.
    pub fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        yield_to_lookups();
        self.snapshot.get(key).map_err(|error| failed(self.path, error))
    }

    /// Visits the rows with a prefix from `start` on. Both `start` and the visited keys are without
    /// the prefix.
    pub fn for_each<E: From<Error>>(
        &self,
        prefix: &[u8],
        start: &[u8],
        mut visit: impl FnMut(&[u8], &[u8]) -> Result<ControlFlow<()>, E>,
    ) -> Result<(), E> {
        let mut options = ReadOptions::default();
        options.set_iterate_range(rocksdb::PrefixRange(prefix));
        let mut rows = self.snapshot.raw_iterator_opt(options);
        rows.seek([prefix, start].concat());
        while let Some((key, value)) = rows.item()
            && visit(&key[prefix.len()..], value)?.is_continue()
        {
            yield_to_lookups();
            rows.next();
        }
        Ok(rows.status().map_err(|error| failed(self.path, error))?)
    }
}

fn failed(path: &Path, error: rocksdb::Error) -> Error {
    let is_damaged =
        error.kind() == ErrorKind::Corruption || error.as_ref().contains("No such file");
    Error::Derived { path: path.to_owned(), is_damaged, message: error.into_string() }
}
