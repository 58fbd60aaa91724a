//! Recovery from a power failure during a write to the manifest of RocksDB.
//!
//! The file can then have its new length, with zeros in the sectors that were not written. RocksDB
//! refuses such a record, but ignores one that the end of the file cuts off. Nothing depends on it:
//! RocksDB deletes logs and tables only after the record that replaces them is synced.

use std::{
    fs::{self, OpenOptions},
    path::{Path, PathBuf},
};

use crate::Error;

/// The smallest unit that a disk writes whole.
const SECTOR_BYTES: usize = 512;

/// A manifest that ends in sectors of zeros.
pub(super) struct TornManifest {
    path: PathBuf,
    written_bytes: usize,
    all_bytes: usize,
}

impl TornManifest {
    /// The current manifest, if it ends in zeros and RocksDB names it as the cause of `error`.
    pub(super) fn behind(error: &Error, db_path: &Path) -> Option<Self> {
        let Error::Corrupt { message, .. } = error else { return None };
        let current = fs::read_to_string(db_path.join("CURRENT")).ok()?;
        let number: u64 = current.trim_end().strip_prefix("MANIFEST-")?.parse().ok()?;
        let name = format!("MANIFEST-{number:06}");
        if !message.contains(&name) {
            return None;
        }
        let path = db_path.join(name);
        let bytes = fs::read(&path).ok()?;
        let last_written = bytes.iter().rposition(|byte| *byte != 0)?;
        let written_bytes = (last_written + 1).next_multiple_of(SECTOR_BYTES);
        let all_bytes = bytes.len();
        (written_bytes < all_bytes).then_some(Self { path, written_bytes, all_bytes })
    }

    /// Calls `open` without the zeros. They are put back if the store has other damage.
    pub(super) fn recover<T>(self, open: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
        self.resize(self.written_bytes)?;
        let opened = open();
        match &opened {
            Ok(_) => tracing::warn!(
                path = %self.path.display(),
                "dropped an unfinished write at the end of the manifest"
            ),
            Err(Error::Corrupt { .. }) => self.resize(self.all_bytes)?,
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

    /// This needs no sync: after another power failure, the next start repeats it.
    fn resize(&self, bytes: usize) -> Result<(), Error> {
        let file = OpenOptions::new().write(true).open(&self.path);
        file.and_then(|file| file.set_len(bytes as u64)).map_err(Error::io("resize", &self.path))
    }
}
