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

/// The input as UTF-8. A byte-order mark takes precedence over the given encoding, and is removed.
/// The first buffer has the first line, or 4 KiB.
pub(crate) fn to_utf8(mut source: Source, given: Option<Encoding>) -> io::Result<Source> {
    // The reader's own `bom_override` would keep the given encoding after the mark of UTF-8.
    let mark = read_start(&mut source, |start| start.len() >= MARK_BYTES_MAX)?;
    let given = given.filter(|_| encoding_rs::Encoding::for_bom(&mark).is_none());
    let decoded = DecodeReaderBytesBuilder::new()
        // UTF-8 passes unchanged, so that a line with invalid bytes is rejected and not altered.
        .encoding(given.filter(|given| *given != UTF_8))
        .utf8_passthru(true)
        .strip_bom(true)
        .build(Cursor::new(mark).chain(source));
    let mut text = BufReader::new(decoded);
    let start = read_start(&mut text, has_line)?;
    Ok(Box::new(Cursor::new(start).chain(text)))
}

/// The most likely encoding of a part of a file.
pub(crate) fn guess_encoding(part: &[u8]) -> Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(part, false);
    detector.guess(None, Utf8Detection::Allow)
}
