//! Recovery from a power failure during a write to the manifest of RocksDB.
//!
//! The file can then have its new length, with zeros in the sectors that were not written. RocksDB
//! refuses such a record, but ignores one that the end of the file cuts off. Nothing depends on it:
//! RocksDB deletes logs and tables only after the record that replaces them is synced.
//!
//! - The manifest is shortened sector by sector, until RocksDB accepts it.
//! - Bytes that are known to be synced are never dropped. Without a marker, only zeros are.

use std::{
    fs::OpenOptions,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

use super::manifest_marker::CheckedManifest;
use crate::Error;

/// The smallest unit that a disk writes whole.
const SECTOR_BYTES: usize = 512;

/// A manifest that RocksDB refuses, and whose end may not have been synced.
pub(super) struct TornManifest {
    path: PathBuf,
    manifest: CheckedManifest,
    /// The length below which it is not shortened.
    kept_bytes: usize,
}

impl TornManifest {
    /// The manifest, if RocksDB names it as the cause of `error` and it has an end to drop.
    pub(super) fn behind(error: &Error, db_path: &Path, manifest: CheckedManifest) -> Option<Self> {
        let kept_bytes = manifest.synced_bytes.or_else(|| {
            let last_written = manifest.content.iter().rposition(|byte| *byte != 0)?;
            Some((last_written + 1).next_multiple_of(SECTOR_BYTES))
        })?;
        let torn = Self { path: db_path.join(&manifest.name), manifest, kept_bytes };
        (torn.is_cause_of(error) && kept_bytes < torn.manifest.content.len()).then_some(torn)
    }

    fn is_cause_of(&self, error: &Error) -> bool {
        matches!(error, Error::Corrupt { message, .. } if message.contains(&self.manifest.name))
    }

    /// Calls `open` with the longest manifest that RocksDB accepts. The dropped end is put back if
    /// the store has other damage.
    pub(super) fn recover<T>(self, open: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
        let file = OpenOptions::new().write(true).open(&self.path);
        let file = file.map_err(Error::io("open", &self.path))?;
        let mut bytes = self.manifest.content.len();
        let opened = loop {
            bytes = ((bytes - 1) / SECTOR_BYTES * SECTOR_BYTES).max(self.kept_bytes);
            // This needs no sync: after another power failure, the next start repeats it.
            file.set_len(bytes as u64).map_err(Error::io("shorten", &self.path))?;
            match open() {
                Err(error) if self.is_cause_of(&error) && bytes > self.kept_bytes => {}
                opened => break opened,
            }
        };
        match &opened {
            Ok(_) => tracing::warn!(
                path = %self.path.display(),
                "dropped an unfinished write at the end of the manifest"
            ),
            Err(Error::Corrupt { .. }) => file
                .write_all_at(&self.manifest.content[bytes..], bytes as u64)
                .map_err(Error::io("restore", &self.path))?,
            Err(_) => {}
        }
        opened
    }

    /// The error for a reader, which must change no file.
    pub(super) fn into_error(self) -> Error {
        let path = self.path.display();
        let message = format!("{path} ends in an unfinished write; start the node once to drop it");
        Error::Engine { action: "open the store", message }
    }
}
