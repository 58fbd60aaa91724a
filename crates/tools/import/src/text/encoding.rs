//! The text encoding of an input, converted to UTF-8.
//!
//! - A byte-order mark selects the encoding and is removed. UTF-16 without one is recognised by
//!   the zero byte of its first character.
//! - Windows-1252 has no mark and needs `--encoding`.
//! - Bytes without a character become a byte that is invalid in UTF-8, so that the line is rejected
//!   and not changed.

use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::iter;

use encoding_rs::{DecoderResult, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::start::{has_line, read_start};
use crate::error::Error;

/// Never part of UTF-8.
const INVALID: u8 = 0xff;
/// The bytes without a character in Windows-1252. `encoding_rs` reads them as control characters.
const UNDEFINED_IN_WINDOWS_1252: [u8; 5] = [0x81, 0x8d, 0x8f, 0x90, 0x9d];

/// A readable input.
pub type Source = Box<dyn BufRead + Send>;

/// An encoding that can be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// UTF-8.
    Utf8,
    /// UTF-16 in the byte order of the mark, otherwise little-endian.
    Utf16,
    /// UTF-16 in the byte order of the mark, otherwise big-endian.
    Utf16BigEndian,
    /// The code page of Windows in Western Europe and America; includes ISO-8859-1.
    Windows1252,
}

impl Encoding {
    /// The value of `--encoding`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Utf8 => "utf-8",
            Self::Utf16 => "utf-16",
            Self::Utf16BigEndian => "utf-16be",
            Self::Windows1252 => "windows-1252",
        }
    }
}

/// The input as UTF-8, without a byte-order mark. Its first buffer has the first line, or 4 KiB.
pub(crate) fn to_utf8(mut source: Source, given: Option<Encoding>) -> Result<Source, Error> {
    let mut head = read_start(&mut source, has_line)?;
    let (encoding, mark_bytes) = detect(&head, given).map_err(Error::Invalid)?;
    head.drain(..mark_bytes);
    let source = Cursor::new(head).chain(source);
    let encoding = match encoding {
        // The readers of lines validate it.
        Encoding::Utf8 => return Ok(Box::new(source)),
        Encoding::Utf16 => UTF_16LE,
        Encoding::Utf16BigEndian => UTF_16BE,
        Encoding::Windows1252 => WINDOWS_1252,
    };
    Ok(Box::new(BufReader::new(Decoded::new(source, encoding))))
}

/// The encoding and the length of its mark. The mark takes precedence over the given encoding.
fn detect(head: &[u8], given: Option<Encoding>) -> Result<(Encoding, usize), String> {
    let refuse = |found: &str| Err(format!("cannot read {found}: save the file as UTF-8"));
    Ok(match (head, given) {
        ([0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..], _)
        | ([1..=u8::MAX, 0, 0, 0, ..] | [0, 0, 0, 1..=u8::MAX, ..], None) => {
            return refuse("UTF-32");
        }
        ([0xef, 0xbb, 0xbf, ..], _) => (Encoding::Utf8, 3),
        ([0xff, 0xfe, ..], _) => (Encoding::Utf16, 2),
        ([0xfe, 0xff, ..], _) => (Encoding::Utf16BigEndian, 2),
        ([1..=u8::MAX, 0, ..], None) => (Encoding::Utf16, 0),
        ([0, 1..=u8::MAX, ..], None) => (Encoding::Utf16BigEndian, 0),
        (_, given) => (given.unwrap_or(Encoding::Utf8), 0),
    })
}

/// The text of a source as UTF-8, one buffer of the source at a time.
struct Decoded<R> {
    source: R,
    decoder: encoding_rs::Decoder,
    text: Cursor<Vec<u8>>,
    /// A decoder must not be used after the end of its input.
    has_ended: bool,
}

impl<R> Decoded<R> {
    fn new(source: R, encoding: &'static encoding_rs::Encoding) -> Self {
        let decoder = encoding.new_decoder_without_bom_handling();
        Self { source, decoder, text: Cursor::default(), has_ended: false }
    }
}

impl<R: BufRead> Read for Decoded<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.text.read(buffer)?;
            if count > 0 || buffer.is_empty() || self.has_ended {
                return Ok(count);
            }
            let bytes = self.source.fill_buf()?;
            let length = bytes.len();
            self.has_ended = bytes.is_empty();
            self.text = Cursor::new(decode(&mut self.decoder, bytes, self.has_ended));
            self.source.consume(length);
        }
    }
}

/// The text of the next bytes. The decoder keeps the start of an incomplete character.
fn decode(decoder: &mut encoding_rs::Decoder, bytes: &[u8], is_last: bool) -> Vec<u8> {
    let is_windows = decoder.encoding() == WINDOWS_1252;
    let parts = bytes.split(|byte| is_windows && UNDEFINED_IN_WINDOWS_1252.contains(byte));
    let mut text = Vec::with_capacity(bytes.len());
    let mut output = [0; 4_096];
    for (index, mut part) in parts.enumerate() {
        if index > 0 {
            text.push(INVALID);
        }
        loop {
            let (result, read, written) =
                decoder.decode_to_utf8_without_replacement(part, &mut output, is_last);
            text.extend_from_slice(&output[..written]);
            part = &part[read..];
            match result {
                DecoderResult::InputEmpty => break,
                DecoderResult::OutputFull => {}
                // One for each unit of UTF-16, or half of one.
                DecoderResult::Malformed(length, _) => {
                    text.extend(iter::repeat_n(INVALID, length.div_ceil(2).into()));
                }
            }
        }
    }
    text
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn read(bytes: &[u8], given: Option<Encoding>) -> Result<Vec<u8>, String> {
        // Small buffers split characters.
        let source = BufReader::with_capacity(3, Cursor::new(bytes.to_vec()));
        let mut text = Vec::new();
        to_utf8(Box::new(source), given)
            .map_err(|error| error.to_string())?
            .read_to_end(&mut text)
            .unwrap();
        Ok(text)
    }

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn every_encoding_becomes_utf_8() {
        let long = "Zürich 😀 ".repeat(1_000);
        let windows = Some(Encoding::Windows1252);
        for (bytes, given, expected) in [
            (b"a,b".to_vec(), None, "a,b"),
            (Vec::new(), None, ""),
            ("\u{feff}ü".into(), None, "ü"),
            ("\u{feff}ü".into(), windows, "ü"),
            (utf16("\u{feff}ü😀", u16::to_le_bytes), None, "ü😀"),
            (utf16("\u{feff}ü😀", u16::to_be_bytes), None, "ü😀"),
            (utf16(&long, u16::to_le_bytes), None, &long),
            (utf16(&long, u16::to_be_bytes), None, &long),
            (utf16("一", u16::to_le_bytes), Some(Encoding::Utf16), "一"),
            (utf16("一", u16::to_be_bytes), Some(Encoding::Utf16BigEndian), "一"),
            (b"Z\xfcrich \x80 \x93x\x94".to_vec(), windows, "Zürich € “x”"),
        ] {
            let text = read(&bytes, given).unwrap();
            assert_eq!(String::from_utf8(text).unwrap(), expected, "{given:?}");
        }
    }

    #[test]
    fn bytes_without_a_character_are_invalid_text() {
        for (bytes, given) in [
            (b"a\x81b".to_vec(), Some(Encoding::Windows1252)),
            (b"a\0b\0\x00\xd8c\0".to_vec(), None),
            (b"a\0b".to_vec(), None),
            (b"a\0\x00\xd8".to_vec(), None),
        ] {
            let text = read(&bytes, given).unwrap();
            assert_eq!(text[0], b'a');
            assert!(String::from_utf8(text).is_err(), "{bytes:?}");
        }
    }

    #[test]
    fn five_bytes_of_windows_1252_have_no_character() {
        let text = |byte| read(&[b'a', byte, b'b'], Some(Encoding::Windows1252)).unwrap();
        let invalid: Vec<u8> = (0..=u8::MAX).filter(|byte| text(*byte) == b"a\xffb").collect();
        assert_eq!(invalid, [0x81, 0x8d, 0x8f, 0x90, 0x9d]);
    }

    #[test]
    fn broken_utf_16_loses_only_its_broken_units_wherever_buffers_end() {
        const UNITS: [u16; 5] = [0, 0x0a, 0x20ac, 0xd83d, 0xde00];
        for case in 0..UNITS.len().pow(4) {
            let units = [1, 5, 25, 125].map(|place| UNITS[case / place % UNITS.len()]);
            let text = char::decode_utf16(units).flat_map(|character| {
                character.map_or(vec![INVALID], |character| character.to_string().into_bytes())
            });
            let text: Vec<u8> = text.collect();
            for (half, end) in [([].as_slice(), [].as_slice()), (b"a", &[INVALID])] {
                let bytes = [units.map(u16::to_le_bytes).as_flattened(), half].concat();
                for capacity in 1..=bytes.len() {
                    let source = BufReader::with_capacity(capacity, bytes.as_slice());
                    let mut decoded = Decoded::new(source, UTF_16LE);
                    let mut found = Vec::new();
                    decoded.read_to_end(&mut found).unwrap();
                    assert_eq!(found, [text.as_slice(), end].concat(), "{bytes:x?} by {capacity}");
                    assert_eq!(decoded.read(&mut [0]).unwrap(), 0);
                }
            }
        }
    }

    #[test]
    fn an_endless_input_is_read_as_a_stream() {
        let source = Box::new(BufReader::new(io::repeat(0x80)));
        let mut text = vec![0; 3 * 100_000];
        to_utf8(source, Some(Encoding::Windows1252)).unwrap().read_exact(&mut text).unwrap();
        assert!(text == "€".repeat(100_000).as_bytes());
    }

    #[test]
    fn other_formats_are_refused_by_name() {
        for (bytes, name) in [
            (b"\xff\xfe\0\0a\0\0\0".as_slice(), "UTF-32"),
            (b"\0\0\xfe\xff\0\0\0a", "UTF-32"),
            (b"a\0\0\0b\0\0\0", "UTF-32"),
        ] {
            assert!(read(bytes, None).unwrap_err().contains(name), "{name}");
        }
    }
}
