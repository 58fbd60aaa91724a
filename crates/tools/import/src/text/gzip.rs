//! The bytes of a file, decompressed where it is gzip.

use std::io::{self, BufReader, Cursor, Read};

use flate2::bufread::MultiGzDecoder;

use super::Source;
use super::start::{has_line, read_start};

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];
/// The bytes by which gzip, a workbook and Parquet are recognised.
const MAGIC_BYTES: usize = 8;
const BUFFER_BYTES: usize = 256 * 1024;

/// The content of a file. Detects gzip by its magic bytes, not by the file name.
pub fn decompressed(file: impl Read + Send + 'static) -> io::Result<Source> {
    let mut rest = BufReader::with_capacity(BUFFER_BYTES, file);
    let start = read_start(&mut rest, |start| start.len() >= MAGIC_BYTES || has_line(start))?;
    let compressed = start.starts_with(&GZIP_MAGIC);
    let reader = Cursor::new(start).chain(rest);
    Ok(match compressed {
        true => Box::new(BufReader::with_capacity(BUFFER_BYTES, MultiGzDecoder::new(reader))),
        false => Box::new(reader),
    })
}
