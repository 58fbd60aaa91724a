//! The text of an input as UTF-8, by the encodings of the WHATWG standard.

use std::io::{self, BufReader, Cursor, Read};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::UTF_8;
use encoding_rs_io::DecodeReaderBytesBuilder;

use super::Source;
use super::start::{has_line, read_start};

/// The length of the longest byte-order mark.
const MARK_BYTES_MAX: usize = 3;

/// An encoding that can be read.
pub type Encoding = &'static encoding_rs::Encoding;

/// The encoding with a label such as `windows-1250` or `shift_jis`.
pub fn encoding_of(label: &str) -> Result<Encoding, String> {
    encoding_rs::Encoding::for_label_no_replacement(label.as_bytes()).ok_or_else(|| {
        "unknown encoding: expected a label such as utf-16le, windows-1250 or shift_jis".to_owned()
    })
}

/// The input as UTF-8, and the encoding that its byte-order mark or else the caller names. The
/// mark is removed. The first buffer has the first line, or 4 KiB.
pub(crate) fn to_utf8(
    mut source: Source,
    given: Option<Encoding>,
) -> io::Result<(Source, Option<Encoding>)> {
    let mut first = read_start(&mut source, |start| start.len() >= MARK_BYTES_MAX)?;
    let mark = encoding_rs::Encoding::for_bom(&first);
    first.drain(..mark.map_or(0, |(_, length)| length));
    let named = mark.map(|(encoding, _)| encoding).or(given);
    let decoded = DecodeReaderBytesBuilder::new()
        // UTF-8 passes unchanged, so that a line with invalid bytes is rejected and not altered.
        .encoding(named.filter(|named| *named != UTF_8))
        .bom_sniffing(false)
        .build(Cursor::new(first).chain(source));
    let mut text = BufReader::new(decoded);
    let start = read_start(&mut text, has_line)?;
    Ok((Box::new(Cursor::new(start).chain(text)), named))
}

/// The most likely encoding of a part of a file.
pub(crate) fn guess_encoding(part: &[u8]) -> Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(part, false);
    detector.guess(None, Utf8Detection::Allow)
}

/// Whether a part of a file has letters of UTF-8, which another encoding would change: a whole
/// line with some, or as many as it has invalid bytes. Single ones occur by chance in Shift JIS.
pub(crate) fn has_utf8(part: &[u8]) -> bool {
    let is_utf8 = |line: &[u8]| !line.is_ascii() && str::from_utf8(line).is_ok();
    let valid = part.utf8_chunks().flat_map(|chunk| chunk.valid().chars());
    let letters = valid.filter(|letter| !letter.is_ascii()).count();
    let faults = part.utf8_chunks().filter(|chunk| !chunk.invalid().is_empty()).count();
    letters >= faults.max(1) || part.split(|byte| matches!(byte, b'\n' | b'\r')).any(is_utf8)
}
