//! The files of segments whose checksums are verified.
//!
//! Tantivy reads a file without its checksum, and maps it into memory. Damage can therefore give
//! wrong results or a panic, and the read of a truncated file ends the process. A file never
//! changes, so it is verified once, and again if its size or its time has changed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;
use tantivy::directory::{Directory, META_LOCK, ManagedDirectory, MmapDirectory};
use tantivy::index::SegmentComponent;
use tantivy::{Index, SegmentMeta, TantivyError};

use crate::Error;

/// The time for which a look at sizes and times holds, so that concurrent searches share one.
const LOOK_INTERVAL: Duration = Duration::from_millis(5);

/// The size of a file, and the time of its last change.
type Stamp = (u64, SystemTime);

/// The verified files of one index.
pub(super) struct CheckedFiles {
    directory: PathBuf,
    known: Mutex<Known>,
}

#[derive(Default)]
struct Known {
    stamps: BTreeMap<PathBuf, Stamp>,
    looked: Option<Instant>,
}

impl CheckedFiles {
    /// Verifies all files of the last commit.
    pub(super) fn of(directory: &Path, index: &Index) -> Result<Self, Error> {
        let files = Self { directory: directory.to_owned(), known: Mutex::default() };
        files.follow(index)?;
        Ok(files)
    }

    /// Verifies the new files of the last commit, and forgets those that it has replaced.
    pub(super) fn follow(&self, index: &Index) -> Result<(), Error> {
        // While they are held, the writer of this index deletes none of their files.
        let segments = {
            let lock = index.directory().acquire_lock(&META_LOCK);
            let _no_deletions = lock.map_err(TantivyError::from)?;
            index.searchable_segment_metas()?
        };
        let (known, verifier) = (self.known.lock().stamps.clone(), self.verifier()?);
        let mut stamps = BTreeMap::new();
        for name in segments.iter().flat_map(file_names) {
            let stamp = known
                .get(&name)
                .map_or_else(|| self.verify(&verifier, &name), |known| Ok(*known))?;
            stamps.insert(name, stamp);
        }
        self.known.lock().stamps = stamps;
        Ok(())
    }

    /// Verifies the files that have changed. A deleted one stays readable, as after a merge.
    pub(super) fn verify_changed(&self) -> Result<(), Error> {
        let mut known = self.known.lock();
        if known.looked.is_some_and(|looked| looked.elapsed() < LOOK_INTERVAL) {
            return Ok(());
        }
        for (name, stamp) in &mut known.stamps {
            if self.stamp(name).is_ok_and(|now| now != *stamp) {
                *stamp = self.verify(&self.verifier()?, name)?;
            }
        }
        known.looked = Some(Instant::now());
        Ok(())
    }

    /// A directory that maps the files anew, with their present sizes.
    fn verifier(&self) -> Result<ManagedDirectory, TantivyError> {
        ManagedDirectory::wrap(Box::new(MmapDirectory::open(&self.directory)?))
    }

    fn verify(&self, verifier: &ManagedDirectory, name: &Path) -> Result<Stamp, Error> {
        let path = self.directory.join(name);
        let stamp = self.stamp(name).map_err(Error::directory(&path))?;
        match verifier.validate_checksum(name).map_err(TantivyError::from)? {
            true => Ok(stamp),
            false => Err(Error::Checksum(path)),
        }
    }

    fn stamp(&self, name: &Path) -> std::io::Result<Stamp> {
        let file = std::fs::metadata(self.directory.join(name))?;
        Ok((file.len(), file.modified()?))
    }
}

/// The files of a segment. `Index::validate_checksum` would skip those that `.managed.json` lacks.
fn file_names(segment: &SegmentMeta) -> impl Iterator<Item = PathBuf> {
    use SegmentComponent::{Delete, FastFields, FieldNorms, Positions, Postings, Store, Terms};
    let always = [Postings, Positions, Terms, Store, FastFields, FieldNorms];
    let parts = always.into_iter().chain(segment.has_deletes().then_some(Delete));
    parts.map(|part| segment.relative_path(part))
}
