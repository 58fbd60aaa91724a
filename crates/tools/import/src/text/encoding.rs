//! The text encoding of an input, converted to UTF-8.
//!
//! - A byte-order mark selects the encoding and is removed. UTF-16 without one is recognised by
//!   the zero byte of its first character.
//! - Windows-1252 has no mark and needs `--encoding`.
//! - Bytes without a character become a byte that is invalid in UTF-8, so that the line is rejected
//!   and not changed.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use crate::error::Error;

/// The bytes that are read before the encoding is known.
const HEAD_BYTES: u64 = 4_096;
/// Never part of UTF-8.
const INVALID: u8 = 0xff;
/// The characters of the bytes 0x80 to 0x9f in Windows-1252; five have none.
const WINDOWS_1252: [char; 32] = [
    '€', '\0', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\0', 'Ž', '\0', '\0', '‘',
    '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\0', 'ž', 'Ÿ',
];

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

/// The input as UTF-8, without a byte-order mark.
pub(crate) fn to_utf8(mut source: Source, given: Option<Encoding>) -> Result<Source, Error> {
    let mut head = Vec::new();
    source.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
    let (encoding, mark_bytes) = detect(&head, given).map_err(Error::Invalid)?;
    head.drain(..mark_bytes);
    let source = Cursor::new(head).chain(source);
    Ok(match encoding {
        Encoding::Utf8 => Box::new(source),
        _ => Box::new(BufReader::new(Decoder {
            source,
            encoding,
            input: Vec::new(),
            text: Cursor::default(),
        })),
    })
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

struct Decoder<R> {
    source: R,
    encoding: Encoding,
    /// Bytes without their other half.
    input: Vec<u8>,
    text: Cursor<Vec<u8>>,
}

impl<R: BufRead> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.text.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            let bytes = self.source.fill_buf()?;
            let (length, ended) = (bytes.len(), bytes.is_empty());
            if ended && self.input.is_empty() {
                return Ok(0);
            }
            self.input.extend_from_slice(bytes);
            self.source.consume(length);
            self.text = Cursor::new(self.decode(ended));
        }
    }
}

impl<R> Decoder<R> {
    fn decode(&mut self, ended: bool) -> Vec<u8> {
        let mut text = Vec::with_capacity(self.input.len() * 3 / 2);
        let mut push = |character: Option<char>| match character {
            Some(character) => {
                text.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            }
            None => text.push(INVALID),
        };
        if self.encoding == Encoding::Windows1252 {
            self.input.drain(..).for_each(|byte| push(of_windows_1252(byte)));
            return text;
        }
        let big_endian = self.encoding == Encoding::Utf16BigEndian;
        let (pairs, _) = self.input.as_chunks::<2>();
        let mut units: Vec<u16> = pairs
            .iter()
            .map(|pair| match big_endian {
                true => u16::from_be_bytes(*pair),
                false => u16::from_le_bytes(*pair),
            })
            .collect();
        // The second half of a character may be in the next bytes.
        if !ended && units.last().is_some_and(|unit| (0xd800..0xdc00).contains(unit)) {
            units.pop();
        }
        self.input.drain(..units.len() * 2);
        char::decode_utf16(units).for_each(|character| push(character.ok()));
        if ended && !self.input.is_empty() {
            self.input.clear();
            push(None);
        }
        text
    }
}

fn of_windows_1252(byte: u8) -> Option<char> {
    match byte {
        0x80..=0x9f => {
            Some(WINDOWS_1252[usize::from(byte - 0x80)]).filter(|character| *character != '\0')
        }
        _ => Some(char::from(byte)),
    }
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
