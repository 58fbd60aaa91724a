//! The progress of a scrub, which removes deleted documents from the files of an index.
//!
//! A merge leaves out the documents that were deleted before it began, with their terms. The merge
//! policy ignores deletions, so the scrub merges each segment that has some.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use tantivy::Index;
use tantivy::index::SegmentId;

use crate::Error;

/// The progress of a scrub. It removes what was deleted before its first step.
#[derive(Default)]
pub struct IndexScrub(pub(super) Option<StaleFiles>);

/// The files that can have deleted documents.
pub(super) struct StaleFiles(BTreeSet<PathBuf>);

impl StaleFiles {
    /// The files of all segments except the committed ones without deletions. No merge may run.
    pub(super) fn of(directory: &Path, index: &Index) -> Result<Self, Error> {
        let mut clean = index.searchable_segment_metas()?;
        clean.retain(|segment| !segment.has_deletes());
        let mut stale = BTreeSet::new();
        for entry in fs::read_dir(directory).map_err(Error::directory(directory))? {
            let path = entry.map_err(Error::directory(directory))?.path();
            if segment_of(&path).is_some_and(|id| clean.iter().all(|clean| clean.id() != id)) {
                stale.insert(path);
            }
        }
        Ok(Self(stale))
    }

    /// A segment that must still be merged.
    pub(super) fn segment(&self, index: &Index) -> Result<Option<SegmentId>, Error> {
        let committed = index.searchable_segment_ids()?;
        Ok(self.0.iter().filter_map(|path| segment_of(path)).find(|id| committed.contains(id)))
    }

    /// Deletes the files that the index has left behind. None of them may be in its last commit.
    pub(super) fn delete(&self, directory: &Path) -> Result<(), Error> {
        // The commit first: after a power loss, the previous one would need the files.
        sync(directory)?;
        for path in &self.0 {
            match fs::remove_file(path) {
                Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
                removed => removed.map_err(Error::directory(directory))?,
            }
        }
        sync(directory)
    }
}

pub(super) fn sync(directory: &Path) -> Result<(), Error> {
    File::open(directory).and_then(|opened| opened.sync_all()).map_err(Error::directory(directory))
}

fn segment_of(path: &Path) -> Option<SegmentId> {
    SegmentId::from_uuid_string(path.file_name()?.to_str()?.split('.').next()?).ok()
}
