//! The bytes of a file, decompressed where it is gzip.

use std::io::{self, BufRead, BufReader, Read};

use flate2::bufread::MultiGzDecoder;

use super::encoding::Source;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];
const BUFFER_BYTES: usize = 256 * 1024;

/// The content of a file. Detects gzip by its magic bytes, not by the file name.
pub fn decompressed(file: impl Read + Send + 'static) -> io::Result<Source> {
    let mut reader = BufReader::with_capacity(BUFFER_BYTES, file);
    let compressed = reader.fill_buf()?.starts_with(&GZIP_MAGIC);
    Ok(match compressed {
        true => Box::new(BufReader::with_capacity(BUFFER_BYTES, MultiGzDecoder::new(reader))),
        false => Box::new(reader),
    })
}
