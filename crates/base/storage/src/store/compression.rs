//! The compression of large values, which RocksDB would write to its log as they are.
//!
//! ```text
//! 0xFF, size of the value (4, little endian), LZ4 block
//! ```
//!
//! - Any other first byte is that of a plain value.
//! - It is local to a node. Readers, digests and backups see plain values, so replicas may compress
//!   differently.
//! - A record depends on no other, so its deletion deletes all that it has said.

use lz4_flex::block::{compress_into, decompress_into, get_maximum_output_size};

use crate::Error;

const COMPRESSED: u8 = 0xFF;
const HEADER_BYTES: usize = 5;
/// The size of the smallest value that is compressed. Smaller ones repeat too little.
const VALUE_BYTES_MIN: usize = 256;
/// The most bytes that one byte of a block can stand for.
const RATIO_MAX: usize = 255;

/// Turns values into records. It keeps its buffer from one to the next.
#[derive(Default)]
pub(crate) struct Compressor(Vec<u8>);

/// Turns records into values. It keeps its buffer from one to the next.
#[derive(Default)]
pub(crate) struct Expander(Vec<u8>);

impl Compressor {
    /// The record of a value.
    pub(crate) fn record<'a>(&'a mut self, value: &'a [u8]) -> &'a [u8] {
        // As a plain record, such a value would be taken for a compressed one.
        let looks_compressed = value.first() == Some(&COMPRESSED);
        if value.len() < VALUE_BYTES_MIN && !looks_compressed {
            return value;
        }
        let size = u32::try_from(value.len()).expect("no value has four gigabytes");
        let record = room(&mut self.0, HEADER_BYTES + get_maximum_output_size(value.len()));
        record[0] = COMPRESSED;
        record[1..HEADER_BYTES].copy_from_slice(&size.to_le_bytes());
        let block_bytes = compress_into(value, &mut record[HEADER_BYTES..])
            .expect("the buffer has the largest size of a block");
        let record = &record[..HEADER_BYTES + block_bytes];
        if record.len() < value.len() || looks_compressed { record } else { value }
    }
}

impl Expander {
    /// The value of a record.
    pub(crate) fn value<'a>(&'a mut self, record: &'a [u8]) -> Result<&'a [u8], Error> {
        if record.first() != Some(&COMPRESSED) {
            return Ok(record);
        }
        let broken = |message| Error::Decode { name: "record", version: COMPRESSED, message };
        let (size, block) = size_and_block(record)
            .filter(|(size, block)| *size <= block.len().saturating_mul(RATIO_MAX))
            .ok_or_else(|| broken("its size does not fit its block".to_owned()))?;
        let value = room(&mut self.0, size);
        match decompress_into(block, value) {
            Ok(written) if written == size => Ok(value),
            Ok(written) => Err(broken(format!("expected {size} bytes, found {written}"))),
            Err(error) => Err(broken(error.to_string())),
        }
    }
}

/// The value of a compressed record, for a search of files. A record that is cut off gives the part
/// before its end, and a plain one gives nothing.
pub fn expanded_record(record: &[u8]) -> Vec<u8> {
    let Some((size, block)) = size_and_block(record) else { return Vec::new() };
    let mut value = vec![0; size.min(block.len().saturating_mul(RATIO_MAX))];
    if decompress_into(block, &mut value).is_err() {
        // The bytes before the error are written, except for a literal that lacks its end.
        let completed = [block, &vec![0; value.len()]].concat();
        let _ = decompress_into(&completed, &mut value);
    }
    value
}

fn size_and_block(record: &[u8]) -> Option<(usize, &[u8])> {
    let (size, block) = record.strip_prefix(&[COMPRESSED])?.split_first_chunk()?;
    Some((u32::from_le_bytes(*size) as usize, block))
}

/// The first bytes of a buffer, which grows if it must.
fn room(buffer: &mut Vec<u8>, bytes: usize) -> &mut [u8] {
    if buffer.len() < bytes {
        buffer.resize(bytes, 0);
    }
    &mut buffer[..bytes]
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use super::*;

    #[test]
    fn the_form_of_a_record_is_frozen() {
        let record = b"\xFF\x12\0\0\0\x35ada\x03\0\x60, bob!";
        assert_eq!(Expander::default().value(record).unwrap(), b"adaadaadaada, bob!");
        assert!(expanded_record(&record[..record.len() - 2]).starts_with(b"adaadaadaada, bo"));
        assert!(Expander::default().value(&record[..record.len() - 2]).is_err());
    }

    #[test]
    fn only_a_large_value_that_shrinks_is_compressed() {
        let size = |value: &[u8]| {
            let record = Compressor::default().record(value).to_vec();
            assert_eq!(Expander::default().value(&record).unwrap(), value);
            record.len()
        };
        assert_eq!([size(&[]), size(&[1; 255]), size(&Vec::from_iter(0..=255))], [0, 255, 256]);
        assert!(size(&[1; 256]) < 20 && size(&[COMPRESSED]) > 1);
    }
}
