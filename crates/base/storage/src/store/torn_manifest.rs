//! Recovery from a power failure during a write to the manifest of RocksDB.
//!
//! The file can then have its new length, with zeros in the sectors that were not written. RocksDB
//! refuses such a record, but ignores one that the end of the file cuts off. Nothing depends on it:
//! RocksDB deletes logs and tables only after the record that replaces them is synced.
//!
//! A record with a damaged length looks the same to RocksDB. It would ignore all later records too,
//! and delete their tables. So the end of the manifest is checked before it is opened.

use std::{
    fs::{self, OpenOptions},
    path::{Path, PathBuf},
};

use crate::Error;

/// The smallest unit that a disk writes whole.
const SECTOR_BYTES: usize = 512;
/// No record crosses the end of a block. In all but the last one, RocksDB reports a wrong length.
const BLOCK_BYTES: usize = 32 << 10;
/// The checksum (4 bytes), the length (2) and the type of a record.
const HEADER_BYTES: usize = 7;
/// The types of a manifest are padding, a whole record, and its first, middle and last part.
const TYPE_MAX: u8 = 4;

/// The manifest that the file `CURRENT` names.
fn current(db_path: &Path) -> Option<String> {
    let current = fs::read_to_string(db_path.join("CURRENT")).ok()?;
    let number: u64 = current.trim_end().strip_prefix("MANIFEST-")?.parse().ok()?;
    Some(format!("MANIFEST-{number:06}"))
}

/// Refuses a manifest whose damage RocksDB would take for an unfinished write.
pub(super) fn check_end(path: &Path, db_path: &Path) -> Result<(), Error> {
    // RocksDB names the cause if the manifest cannot be read.
    let Some(name) = current(db_path) else { return Ok(()) };
    let Ok(bytes) = fs::read(db_path.join(&name)) else { return Ok(()) };
    if bytes.chunks(BLOCK_BYTES).next_back().is_some_and(has_damaged_header) {
        let message = format!("the header of a record in {name} is invalid");
        return Err(Error::Corrupt { path: path.to_owned(), message });
    }
    Ok(())
}

/// Whether a block has a header that no write, finished or not, can have left.
pub(crate) fn has_damaged_header(block: &[u8]) -> bool {
    let mut rest = block;
    while let Some((header, body)) = rest.split_first_chunk::<HEADER_BYTES>() {
        let [a, b, c, d, low, high, kind] = *header;
        let length = usize::from(u16::from_le_bytes([low, high]));
        if kind > TYPE_MAX || block.len() - body.len() + length > BLOCK_BYTES {
            return true;
        }
        match body.get(length..) {
            Some(later) => rest = later,
            // A record is whole, and its length wrong, if a part of the rest has its checksum.
            None => {
                let stored = u32::from_le_bytes([a, b, c, d]);
                return checksums(&rest[HEADER_BYTES - 1..]).any(|one| one == stored);
            }
        }
    }
    false
}

/// The CRC-32C of each prefix, masked as RocksDB stores it.
fn checksums(bytes: &[u8]) -> impl Iterator<Item = u32> {
    let shift = |crc: u32, _| (crc >> 1) ^ if crc & 1 == 1 { 0x82F6_3B78 } else { 0 };
    bytes.iter().scan(u32::MAX, move |crc, byte| {
        *crc = (0..8).fold(*crc ^ u32::from(*byte), shift);
        Some((!*crc).rotate_right(15).wrapping_add(0xA282_EAD8))
    })
}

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
        let name = current(db_path)?;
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
