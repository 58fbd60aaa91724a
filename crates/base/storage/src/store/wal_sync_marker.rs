//! The sync marker: a file with the last synced position of the write-ahead log.
//!
//! A power failure can damage the unsynced end of the write-ahead log, so recovery stops at the
//! first damaged record. It would stop just as silently at a synced record that the disk damaged
//! later. The marker distinguishes the two cases: if the recovered log ends before the marker,
//! acknowledged data is lost.
//!
//! - The marker is written after a sync and never before it, so it can only be too low. It
//!   therefore needs no sync of its own. A marker with a wrong checksum counts as missing.
//! - The position only increases.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;

use crate::Error;

/// The name of the file in the data directory.
const FILE: &str = "synced";

/// A sequence number (8 bytes) and its CRC-32 (4 bytes), both big endian.
const BYTES: usize = 12;

/// The last sequence number of RocksDB's write-ahead log that is known to be synced.
pub(crate) struct WalSyncMarker {
    path: PathBuf,
    file: File,
    sequence: Mutex<u64>,
}

impl WalSyncMarker {
    /// Opens the marker of a data directory, or creates it.
    pub(crate) fn open(data_dir: &Path) -> Result<Self, Error> {
        let path = data_dir.join(FILE);
        let file = OpenOptions::new().write(true).create(true).truncate(false).open(&path);
        let file = file.map_err(Error::io("open", &path))?;
        Ok(Self { sequence: Mutex::new(read(&path)?), path, file })
    }

    /// Records that all writes up to `sequence` are synced.
    pub(crate) fn raise(&self, sequence: u64) -> io::Result<()> {
        let mut known = self.sequence.lock();
        if sequence > *known {
            self.file.write_all_at(&encode(sequence), 0)?;
            *known = sequence;
        }
        Ok(())
    }

    /// The path of the file, for error messages.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }
}

/// Returns an error if the write-ahead log ends at `last` although a later write was synced.
pub(super) fn check(data_dir: &Path, last: u64) -> Result<(), Error> {
    let synced = read(&data_dir.join(FILE))?;
    if last >= synced {
        return Ok(());
    }
    Err(Error::Corrupt {
        path: data_dir.to_owned(),
        message: format!("the write-ahead log ends at write {last}, but write {synced} was synced"),
    })
}

/// The position in a marker, or 0 if it is missing.
fn read(path: &Path) -> Result<u64, Error> {
    match fs::read(path) {
        Ok(bytes) => Ok(bytes.first_chunk().copied().and_then(decode).unwrap_or(0)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(0),
        Err(error) => Err(Error::io("read", path)(error)),
    }
}

fn encode(sequence: u64) -> [u8; BYTES] {
    let mut bytes = [0; BYTES];
    let number = sequence.to_be_bytes();
    bytes[..8].copy_from_slice(&number);
    bytes[8..].copy_from_slice(&crc32fast::hash(&number).to_be_bytes());
    bytes
}

fn decode(bytes: [u8; BYTES]) -> Option<u64> {
    let (number, checksum) = bytes.split_first_chunk::<8>()?;
    let whole = crc32fast::hash(number).to_be_bytes() == checksum;
    whole.then(|| u64::from_be_bytes(*number))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn it_grows_and_reads_back() {
        let dir = tempfile::tempdir().unwrap();
        let mark = WalSyncMarker::open(dir.path()).unwrap();
        check(dir.path(), 0).unwrap();
        for sequence in [7, 300, 5] {
            mark.raise(sequence).unwrap();
        }
        WalSyncMarker::open(dir.path()).unwrap().raise(8).unwrap();
        check(dir.path(), 300).unwrap();
        let error = check(dir.path(), 299).unwrap_err();
        assert!(matches!(error, Error::Corrupt { .. }), "{error}");
    }

    #[test]
    fn a_torn_mark_is_none() {
        let dir = tempfile::tempdir().unwrap();
        WalSyncMarker::open(dir.path()).unwrap().raise(300).unwrap();
        let path = dir.path().join(FILE);
        let mut bytes = std::fs::read(&path).unwrap();
        bytes[6] ^= 1;
        std::fs::write(&path, &bytes).unwrap();
        check(dir.path(), 0).unwrap();
        std::fs::write(&path, &bytes[..5]).unwrap();
        check(dir.path(), 0).unwrap();
    }
}
