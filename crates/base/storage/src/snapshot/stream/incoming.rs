//! Writes the pages of a group to the files of a snapshot.
//!
//! - Only ascending records within the ranges of the group are accepted.
//! - The files of an unfinished stream are removed on drop, or at the start after a crash.

use std::fs;
use std::path::PathBuf;

use rocksdb::{Options, SstFileWriter};

use super::page::{Record, StreamPage, failed, parts};
use crate::codec::VALUE_BYTES_MAX;
use crate::snapshot::files::{FILE_BYTES, UNFINISHED, checksum, write_manifest};
use crate::store::directory::remove_dir;
use crate::store::engine::family_options;
use crate::{Error, KeyRange, Manifest, SnapshotFile, SnapshotFiles, Store};

self_cell::self_cell!(
    struct Writer {
        owner: Options,
        #[covariant]
        dependent: SstFileWriter,
    }
);

/// A snapshot whose pages are arriving. After an error it is of no use.
pub struct IncomingStream {
    /// With the files that are complete.
    manifest: Manifest,
    parts: Vec<(&'static str, KeyRange)>,
    dir: PathBuf,
    home: PathBuf,
    file: Option<OpenFile>,
    last_part: u8,
    last_key: Vec<u8>,
    /// The start of a record that continues in the next page.
    pending: Vec<u8>,
    pages: u64,
    is_complete: bool,
    store: Store,
}

struct OpenFile {
    writer: Writer,
    name: String,
    rows: u64,
}

impl IncomingStream {
    /// Begins to receive the state in `manifest`. No other stream of the group may have the name.
    pub fn new(store: &Store, manifest: Manifest, name: &str) -> Result<Self, Error> {
        store.writable()?;
        store.check_disk_space()?;
        let dir = store.snapshot_dir(manifest.group, &format!("{name}{UNFINISHED}"));
        fs::create_dir_all(&dir).map_err(Error::io("create", &dir))?;
        Ok(Self {
            parts: parts(&manifest),
            manifest: Manifest { files: Vec::new(), ..manifest },
            home: dir.with_extension(""),
            dir,
            file: None,
            last_part: 0,
            last_key: Vec::new(),
            pending: Vec::new(),
            pages: 0,
            is_complete: false,
            store: store.clone(),
        })
    }

    /// Writes the next page. An earlier one is skipped.
    pub fn write(&mut self, page: &StreamPage) -> Result<(), Error> {
        if page.number < self.pages {
            return Ok(());
        }
        if page.number > self.pages {
            return Err(failed(format!("page {} is missing", self.pages)));
        }
        self.store.check_disk_space()?;
        let mut pending = std::mem::take(&mut self.pending);
        pending.extend(page.content()?);
        let mut rest = pending.as_slice();
        while let Some((record, after)) = Record::split(rest) {
            self.put(&record)?;
            rest = after;
        }
        if rest.len() > VALUE_BYTES_MAX {
            return Err(failed(format!("a record exceeds limit {VALUE_BYTES_MAX} bytes")));
        }
        self.is_complete = page.is_last && rest.is_empty();
        let written = pending.len() - rest.len();
        pending.drain(..written);
        self.pending = pending;
        self.pages += 1;
        Ok(())
    }

    /// Completes and syncs the snapshot after its last page.
    pub fn finish(mut self) -> Result<SnapshotFiles, Error> {
        if !self.is_complete {
            return Err(failed("its end is missing"));
        }
        self.close_file()?;
        write_manifest(&self.dir, &self.home, &self.manifest, self.store.is_synced())
    }

    fn put(&mut self, record: &Record<'_>) -> Result<(), Error> {
        let Record { part, key, value } = *record;
        let family = match self.parts.get(usize::from(part)) {
            Some((name, range)) if range.from.as_slice() <= key && key < range.to.as_slice() => {
                *name
            }
            _ => return Err(failed("a record belongs to another group")),
        };
        if (part, key) <= (self.last_part, self.last_key.as_slice()) {
            return Err(failed("the records are not in order"));
        }
        let is_full = |file: &OpenFile| file.writer.borrow_dependent().file_size() >= FILE_BYTES;
        if part != self.last_part || self.file.as_ref().is_some_and(is_full) {
            self.close_file()?;
        }
        let mut file = self.file.take().map_or_else(|| self.open_file(family), Ok)?;
        file.writer.with_dependent_mut(|_, writer| writer.put(key, value)).map_err(failed)?;
        file.rows += 1;
        (self.file, self.last_part) = (Some(file), part);
        key.clone_into(&mut self.last_key);
        Ok(())
    }

    fn open_file(&self, family: &str) -> Result<OpenFile, Error> {
        let name = format!("{family}-{:06}.sst", self.manifest.files.len());
        let options = family_options(family, self.store.cache());
        let writer = Writer::new(options, |options| SstFileWriter::create(options));
        writer.borrow_dependent().open(self.dir.join(&name)).map_err(failed)?;
        Ok(OpenFile { writer, name, rows: 0 })
    }

    fn close_file(&mut self) -> Result<(), Error> {
        if let Some(OpenFile { mut writer, name, rows }) = self.file.take() {
            writer.with_dependent_mut(|_, writer| writer.finish()).map_err(failed)?;
            let (bytes, crc32) = checksum(&self.dir.join(&name))?;
            self.manifest.files.push(SnapshotFile { name, bytes, crc32, rows });
        }
        Ok(())
    }
}

impl Drop for IncomingStream {
    fn drop(&mut self) {
        self.file = None;
        if let Err(error) = remove_dir(&self.dir) {
            tracing::warn!(%error, "cannot remove an unfinished snapshot before the next start");
        }
    }
}
