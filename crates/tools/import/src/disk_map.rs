//! A map from texts to numbers whose memory does not grow: a hash table in a temporary file.
//!
//! - A text is stored as a keyed hash of 128 bits, whose first bits select a bucket.
//! - A full bucket doubles the table. Each bucket becomes two neighbours, so one pass does it.

use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufReader, BufWriter, Read, Seek, SeekFrom, Write};

use tempfile::SpooledTempFile;

/// The size up to which a temporary file stays in memory.
const MEMORY_BYTES_MAX: usize = 1 << 20;
const HASH_BYTES: usize = 16;
const SLOT_BYTES: usize = HASH_BYTES + 8;
const BUCKET_BYTES: usize = 42 * SLOT_BYTES;

/// A temporary file without a name.
pub(crate) fn spool() -> SpooledTempFile {
    SpooledTempFile::new(MEMORY_BYTES_MAX)
}

/// Names the cause of an error of a temporary file.
pub(crate) fn of_spool(error: io::Error) -> io::Error {
    io::Error::other(format!("cannot use a temporary file: {error}; TMPDIR selects its directory"))
}

/// The map. Every text has the value 0 at first.
pub(crate) struct DiskMap {
    file: SpooledTempFile,
    /// The number of buckets is 2 to this power. With 0 the file is still empty.
    bits: u32,
    key: RandomState,
}

impl Default for DiskMap {
    fn default() -> Self {
        Self { file: spool(), bits: 0, key: RandomState::new() }
    }
}

impl DiskMap {
    /// Changes the value of a text, and returns the previous one.
    pub(crate) fn update(&mut self, text: &str, change: impl Fn(u64) -> u64) -> io::Result<u64> {
        let [high, low] = [0_u8, 1].map(|half| u128::from(self.key.hash_one((half, text))));
        // A hash of 0 marks a free slot.
        self.update_hash(high << 64 | low | 1, change).map_err(of_spool)
    }

    fn update_hash(&mut self, hash: u128, change: impl Fn(u64) -> u64) -> io::Result<u64> {
        if self.bits == 0 {
            self.file.write_all(&[0; 2 * BUCKET_BYTES])?;
            self.bits = 1;
        }
        loop {
            let start = (hash >> (128 - self.bits)) as u64 * BUCKET_BYTES as u64;
            let mut bucket = [0; BUCKET_BYTES];
            self.file.seek(SeekFrom::Start(start))?;
            self.file.read_exact(&mut bucket)?;
            let mut slots = bucket.as_chunks().0.iter().map(parts).enumerate();
            let Some((index, (_, value))) = slots.find(|(_, (own, _))| [hash, 0].contains(own))
            else {
                self.double()?;
                continue;
            };
            let new = change(value);
            if new != value {
                self.file.seek(SeekFrom::Start(start + (index * SLOT_BYTES) as u64))?;
                self.file.write_all(&[&hash.to_be_bytes()[..], &new.to_be_bytes()].concat())?;
            }
            return Ok(value);
        }
    }

    fn double(&mut self) -> io::Result<()> {
        self.file.rewind()?;
        let (mut old, mut new) = (BufReader::new(&mut self.file), BufWriter::new(spool()));
        for _ in 0..1_u64 << self.bits {
            let mut bucket = [0; BUCKET_BYTES];
            old.read_exact(&mut bucket)?;
            let mut halves = [Vec::new(), Vec::new()];
            for slot in bucket.as_chunks().0 {
                let half = (parts(slot).0 >> (127 - self.bits)) as usize & 1;
                halves[half].extend_from_slice(slot);
            }
            for mut half in halves {
                half.resize(BUCKET_BYTES, 0);
                new.write_all(&half)?;
            }
        }
        self.file = new.into_inner()?;
        self.bits += 1;
        Ok(())
    }
}

fn parts(slot: &[u8; SLOT_BYTES]) -> (u128, u64) {
    let hash = slot.first_chunk().copied().unwrap_or_default();
    (u128::from_be_bytes(hash), u64::from_be_bytes(slot.last_chunk().copied().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    #[test]
    fn values_survive_the_move_to_the_disk() -> std::io::Result<()> {
        let mut map = super::DiskMap::default();
        for round in 0..2 {
            for key in 1..=50_000 {
                assert_eq!(map.update(&key.to_string(), |value| value + key)?, round * key);
            }
        }
        assert!(map.file.is_rolled());
        Ok(())
    }
}
