//! The messages of a JSON document: an array, or objects over several lines.
//!
//! - Values are read one by one, so an array of any length needs little memory.
//! - Spaces between tokens are removed. The text of a message is thus the same in every layout.

use std::io::{self, BufRead};

use super::Source;
use super::text_lines::LINE_BYTES_MAX;

/// Whether the text is a document, and not one message per line.
pub(crate) fn is_document(start: &[u8]) -> bool {
    let start = start.trim_ascii_start();
    let mut lines = start.split(|byte| matches!(byte, b'\n' | b'\r'));
    let first = lines.next().unwrap_or_default();
    first.starts_with(b"[") || (first.trim_ascii_end() == b"{" && lines.next().is_some())
}

/// A value, or the end of an array that is incomplete.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum JsonValue {
    /// The text, at most one byte more than [`LINE_BYTES_MAX`].
    Text(Vec<u8>),
    MissingEnd,
}

/// The values of a source, those of an array one by one.
pub(crate) struct JsonValues {
    source: Source,
    line: u64,
    in_array: bool,
}

impl JsonValues {
    pub(crate) fn new(source: Source) -> Self {
        Self { source, line: 1, in_array: false }
    }

    /// The next value with the number of its first line, or `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<(u64, JsonValue)>> {
        loop {
            let Some(&byte) = self.source.fill_buf()?.first() else {
                let missing = std::mem::take(&mut self.in_array);
                return Ok(missing.then_some((self.line, JsonValue::MissingEnd)));
            };
            match byte {
                b'\n' => self.line += 1,
                b'[' if !self.in_array => self.in_array = true,
                b']' if self.in_array => self.in_array = false,
                b',' if self.in_array => {}
                byte if byte.is_ascii_whitespace() => {}
                _ => {
                    let line = self.line;
                    return Ok(Some((line, JsonValue::Text(self.value()?))));
                }
            }
            self.source.consume(1);
        }
    }

    fn value(&mut self) -> io::Result<Vec<u8>> {
        let mut text = Vec::new();
        let mut scanner = Scanner::default();
        loop {
            let buffer = self.source.fill_buf()?;
            if buffer.is_empty() {
                return Ok(text);
            }
            let mut used = 0;
            for &byte in buffer {
                if !text.is_empty() && scanner.ends_before(byte) {
                    self.source.consume(used);
                    return Ok(text);
                }
                used += 1;
                self.line += u64::from(byte == b'\n');
                if scanner.keeps(byte) && text.len() <= LINE_BYTES_MAX {
                    text.push(byte);
                }
                scanner.advance(byte);
            }
            self.source.consume(used);
        }
    }
}

/// The state between two bytes of a value.
#[derive(Default)]
struct Scanner {
    depth: usize,
    quoted: bool,
    escaped: bool,
    /// After the last bracket of an object or an array.
    closed: bool,
}

impl Scanner {
    fn ends_before(&self, byte: u8) -> bool {
        let outside = self.depth == 0 && !self.quoted;
        self.closed || (outside && (byte.is_ascii_whitespace() || matches!(byte, b',' | b']')))
    }

    fn keeps(&self, byte: u8) -> bool {
        self.quoted || !byte.is_ascii_whitespace()
    }

    fn advance(&mut self, byte: u8) {
        if self.quoted {
            // A string has no line break. A missing quote thus costs its own message alone.
            self.quoted = byte != b'\n' && (self.escaped || byte != b'"');
            self.escaped = !self.escaped && byte == b'\\';
            return;
        }
        match byte {
            b'"' => (self.quoted, self.escaped) = (true, false),
            b'{' | b'[' => self.depth += 1,
            b'}' | b']' => {
                self.depth = self.depth.saturating_sub(1);
                self.closed = self.depth == 0;
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::{BufReader, Cursor};

    use super::*;

    fn values(text: &str) -> Vec<(u64, String)> {
        let source = BufReader::with_capacity(3, Cursor::new(text.as_bytes().to_vec()));
        let mut values = JsonValues::new(Box::new(source));
        let mut found = Vec::new();
        while let Some((line, value)) = values.next().unwrap() {
            found.push(match value {
                JsonValue::Text(text) => (line, String::from_utf8(text).unwrap()),
                JsonValue::MissingEnd => (line, "missing end".to_owned()),
            });
        }
        found
    }

    #[test]
    fn documents_are_read_value_by_value() {
        for (text, expected) in [
            ("[]", vec![]),
            ("[{\"a\":1},{\"b\":2}]", vec![(1, "{\"a\":1}"), (1, "{\"b\":2}")]),
            ("[\n  {\n    \"a\": [1, 2]\n  },\r\n  {}\n]\n", vec![(2, "{\"a\":[1,2]}"), (5, "{}")]),
            ("{\n \"a\": 1\n}\n{\n}", vec![(1, "{\"a\":1}"), (4, "{}")]),
            ("[{}]\n[{}]", vec![(1, "{}"), (2, "{}")]),
            ("[\"]} ,\\\" x\", 1 , null]", vec![(1, "\"]} ,\\\" x\""), (1, "1"), (1, "null")]),
            ("[{\"a\": \"b \\\\\"}, {}]", vec![(1, "{\"a\":\"b \\\\\"}"), (1, "{}")]),
            ("[{},\n{\"a\":", vec![(1, "{}"), (2, "{\"a\":"), (2, "missing end")]),
            ("[{} {}", vec![(1, "{}"), (1, "{}"), (1, "missing end")]),
            ("[{\"a\": \"b\n}, {}]", vec![(1, "{\"a\":\"b\n}"), (2, "{}")]),
            ("[{}] rest", vec![(1, "{}"), (1, "rest")]),
        ] {
            let expected: Vec<_> =
                expected.into_iter().map(|(line, text)| (line, text.to_owned())).collect();
            assert_eq!(values(text), expected, "{text:?}");
        }
    }

    #[test]
    fn a_document_is_recognised_by_its_start() {
        for (start, expected) in [
            ("[{\"a\":1}]", true),
            (" \r\n [", true),
            ("{\n  \"a\": 1", true),
            ("{ \r\n", true),
            ("{\"a\":1}\n{\"b\":2}", false),
            ("{\"a\":\n", false),
            ("{", false),
            ("", false),
        ] {
            assert_eq!(is_document(start.as_bytes()), expected, "{start:?}");
        }
    }
}
