//! The lines of a text with their numbers.
//!
//! - A line ends with `\n`, `\r\n` or `\r`, and keeps its line break.
//! - Memory is bounded: the rest of a line beyond the limit is skipped.

use std::collections::VecDeque;
use std::io::{self, BufRead};

use acquaint_api::limits::MESSAGE_BYTES_MAX;

use super::Source;

/// Longer than a message, since a line may contain spaces and escapes.
pub(crate) const LINE_BYTES_MAX: usize = 8 * MESSAGE_BYTES_MAX;

/// One line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TextLine {
    /// The line number, from 1.
    pub(crate) number: u64,
    /// At most one byte more than [`LINE_BYTES_MAX`], and the line break.
    pub(crate) bytes: Vec<u8>,
}

impl TextLine {
    pub(crate) fn is_blank(&self) -> bool {
        self.bytes.trim_ascii().is_empty()
    }

    pub(crate) fn exceeds_limit(&self) -> bool {
        let line_break = self.bytes.iter().rev().take_while(|byte| matches!(byte, b'\n' | b'\r'));
        self.bytes.len() - line_break.count() > LINE_BYTES_MAX
    }
}

/// The lines of a source.
pub(crate) struct TextLines {
    source: Source,
    number: u64,
    returned: VecDeque<TextLine>,
}

impl TextLines {
    pub(crate) fn new(source: Source) -> Self {
        Self { source, number: 0, returned: VecDeque::new() }
    }

    /// The next line, or `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<TextLine>> {
        if let Some(line) = self.returned.pop_front() {
            return Ok(Some(line));
        }
        let mut bytes = Vec::new();
        if !read_line(&mut self.source, &mut bytes)? {
            return Ok(None);
        }
        self.number += 1;
        Ok(Some(TextLine { number: self.number, bytes }))
    }

    /// The next line with a character other than a space.
    pub(crate) fn next_filled(&mut self) -> io::Result<Option<TextLine>> {
        loop {
            match self.next()? {
                Some(line) if line.is_blank() => {}
                line => return Ok(line),
            }
        }
    }

    /// Returns lines, in their order, to be read again.
    pub(crate) fn put_back(&mut self, lines: Vec<TextLine>) {
        for line in lines.into_iter().rev() {
            self.returned.push_front(line);
        }
    }
}

/// Appends a line to `bytes`. Returns false at the end of the source.
fn read_line(source: &mut Source, bytes: &mut Vec<u8>) -> io::Result<bool> {
    let mut found = false;
    loop {
        let buffer = source.fill_buf()?;
        if buffer.is_empty() {
            return Ok(found);
        }
        found = true;
        let end = buffer.iter().position(|byte| matches!(byte, b'\n' | b'\r'));
        let text = &buffer[..end.unwrap_or(buffer.len())];
        let room = (LINE_BYTES_MAX + 1).saturating_sub(bytes.len());
        bytes.extend_from_slice(&text[..text.len().min(room)]);
        let Some(end) = end else {
            let length = buffer.len();
            source.consume(length);
            continue;
        };
        let line_break = buffer[end];
        bytes.push(line_break);
        source.consume(end + 1);
        if line_break == b'\r' && source.fill_buf()?.first() == Some(&b'\n') {
            bytes.push(b'\n');
            source.consume(1);
        }
        return Ok(true);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::{BufReader, Cursor};

    use super::*;

    #[test]
    fn every_line_break_ends_one_line() {
        for capacity in [1, 2, 100] {
            let text = "a\r\nb\rc\n\n\r\nd";
            let source = BufReader::with_capacity(capacity, Cursor::new(text));
            let mut lines = TextLines::new(Box::new(source));
            let mut found = Vec::new();
            while let Some(line) = lines.next().unwrap() {
                found.push((line.number, String::from_utf8(line.bytes).unwrap()));
            }
            let expected = [(1, "a\r\n"), (2, "b\r"), (3, "c\n"), (4, "\n"), (5, "\r\n"), (6, "d")];
            assert_eq!(found, expected.map(|(number, text)| (number, text.to_owned())));
        }
    }
}
