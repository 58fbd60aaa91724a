//! The encoding of a stream.
//!
//! A record is its part (1 byte), the lengths of key and value (4 each, big endian), the key and
//! the value. A page is a run of these bytes as an LZ4 block.

use bytes::Bytes;
use lz4_flex::block::{compress_into, decompress_into, get_maximum_output_size};
use serde::{Deserialize, Serialize};

use crate::store::engine::STATE;
use crate::{Error, KeyRange, Manifest};

/// The largest content of a page.
pub(super) const PAGE_BYTES_MAX: usize = 1 << 20;

/// A piece of a streamed snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPage {
    /// The number of pages before it.
    pub number: u64,
    /// Whether it ends the stream.
    pub is_last: bool,
    /// The CRC-32 of `bytes`.
    pub crc32: u32,
    /// The content, compressed like a table.
    pub bytes: Bytes,
}

pub(super) struct Record<'a> {
    pub(super) part: u8,
    pub(super) key: &'a [u8],
    pub(super) value: &'a [u8],
}

impl StreamPage {
    pub(super) fn new(number: u64, is_last: bool, content: &[u8]) -> Result<Self, Error> {
        let mut bytes = vec![0; get_maximum_output_size(content.len())];
        let length = compress_into(content, &mut bytes).map_err(failed)?;
        bytes.truncate(length);
        Ok(Self { number, is_last, crc32: crc32fast::hash(&bytes), bytes: bytes.into() })
    }

    pub(super) fn content(&self) -> Result<Vec<u8>, Error> {
        if crc32fast::hash(&self.bytes) != self.crc32 {
            return Err(failed(format!("the checksum of page {} does not match", self.number)));
        }
        let mut content = vec![0; PAGE_BYTES_MAX];
        let length = decompress_into(&self.bytes, &mut content).map_err(failed)?;
        content.truncate(length);
        Ok(content)
    }
}

impl<'a> Record<'a> {
    pub(super) fn append_to(&self, bytes: &mut Vec<u8>) {
        bytes.push(self.part);
        // RocksDB has the same limit on both lengths.
        bytes.extend((self.key.len() as u32).to_be_bytes());
        bytes.extend((self.value.len() as u32).to_be_bytes());
        bytes.extend_from_slice(self.key);
        bytes.extend_from_slice(self.value);
    }

    /// The first record, if it is complete, and the bytes after it.
    pub(super) fn split(bytes: &'a [u8]) -> Option<(Self, &'a [u8])> {
        let (&part, rest) = bytes.split_first()?;
        let (&key_length, rest) = rest.split_first_chunk::<4>()?;
        let (&value_length, rest) = rest.split_first_chunk::<4>()?;
        let (key, rest) = rest.split_at_checked(u32::from_be_bytes(key_length) as usize)?;
        let (value, rest) = rest.split_at_checked(u32::from_be_bytes(value_length) as usize)?;
        Some((Self { part, key, value }, rest))
    }
}

/// The column family and the range of each part.
pub(super) fn parts(manifest: &Manifest) -> Vec<(&'static str, KeyRange)> {
    let ranges = manifest.slot_map.ranges(manifest.group).into_iter();
    ranges.flat_map(|range| STATE.map(|name| (name, range.clone()))).collect()
}

/// The action in the errors of a stream.
pub(super) const ACTION: &str = "stream a snapshot";

pub(super) fn failed(reason: impl ToString) -> Error {
    Error::Engine { action: ACTION, message: reason.to_string() }
}
