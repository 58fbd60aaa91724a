//! The rows of a CSV file, each with the number of its first line and its text.
//!
//! - A cell in quotes may contain delimiters, line breaks and doubled quotes.
//! - A quote without an end costs its line alone: the following lines are read as rows again.

use std::io;

use acquaint_api::tracking::RejectReason;
use csv::StringRecord;
use csv_core::{ReadRecordResult, ReaderBuilder};

use super::Source;
use super::text_lines::{LINE_BYTES_MAX, TextLine, TextLines};

/// A row, or the reason for which it cannot be read.
pub(crate) struct Row {
    /// The number of the first line, from 1.
    pub(crate) line: u64,
    /// The text as it is in the file, without the last line break.
    pub(crate) content: String,
    pub(crate) cells: Result<StringRecord, (RejectReason, String)>,
}

/// The rows of a source.
pub(crate) struct Rows {
    lines: TextLines,
    parser: Parser,
    /// The number of the last row, if rows are numbered in place of lines.
    row: Option<u64>,
    /// The last line that was searched in vain for the end of a quote.
    searched: u64,
}

impl Rows {
    pub(crate) fn new(source: Source, delimiter: u8) -> Self {
        Self {
            lines: TextLines::new(source),
            parser: Parser::new(delimiter),
            row: None,
            searched: 0,
        }
    }

    /// Numbers the rows of a sheet as a spreadsheet does, or reads Excel's first line `sep=;`.
    pub(crate) fn begin(&mut self, is_sheet: bool) -> io::Result<()> {
        if is_sheet {
            self.row = Some(0);
        } else if let Some(line) = self.lines.next_filled()? {
            match text(&line.bytes).trim_matches('"').to_lowercase().as_bytes() {
                [b's', b'e', b'p', b'=', mark, rest @ ..]
                    if rest.iter().all(|byte| byte == mark) =>
                {
                    self.parser = Parser::new(*mark)
                }
                _ => self.lines.put_back(vec![line]),
            }
        }
        Ok(())
    }

    pub(crate) fn delimiter(&self) -> u8 {
        self.parser.delimiter
    }

    /// The next row, or `None` at the end. Rows without a value are skipped: spreadsheets add them
    /// at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Row>> {
        loop {
            let mut row = self.read()?;
            if let (Some(row), Some(number)) = (&mut row, &mut self.row) {
                *number += 1;
                row.line = *number;
            }
            match row {
                Some(Row { cells: Ok(cells), .. })
                    if cells.iter().all(|cell| cell.trim().is_empty()) => {}
                row => return Ok(row),
            }
        }
    }

    fn read(&mut self) -> io::Result<Option<Row>> {
        let Some(first) = self.lines.next_filled()? else {
            return Ok(None);
        };
        if first.exceeds_limit() {
            return Ok(Some(too_large(&first)));
        }
        let mut bytes = first.bytes.clone();
        self.parser.begin();
        let mut is_complete = self.parser.push(&first.bytes);
        // Without this, a file with such a quote in each line would take quadratic time.
        if !is_complete && first.number < self.searched {
            return Ok(Some(without_end(&first)));
        }
        let mut following = Vec::new();
        while !is_complete {
            let line = self.lines.next()?;
            let fits = line.as_ref().is_some_and(|line| {
                following.len() < LINE_BYTES_MAX && bytes.len() + line.bytes.len() <= LINE_BYTES_MAX
            });
            following.extend(line);
            if !fits {
                self.searched = first.number + following.len() as u64 - 1;
                self.lines.put_back(following);
                return Ok(Some(without_end(&first)));
            }
            if let Some(line) = following.last() {
                bytes.extend_from_slice(&line.bytes);
                is_complete = self.parser.push(&line.bytes);
            }
        }
        let cells = self.parser.cells().ok_or_else(|| (RejectReason::InvalidMember, not_utf8()));
        Ok(Some(Row { line: first.number, content: text(&bytes), cells }))
    }
}

/// The detail of text in another encoding.
pub(crate) fn not_utf8() -> String {
    "invalid text: expected UTF-8; is --encoding missing, for example windows-1252?".to_owned()
}

fn without_end(line: &TextLine) -> Row {
    let detail = "a quote at the start of a cell has no end".to_owned();
    unreadable(line, RejectReason::InvalidMember, detail)
}

fn too_large(line: &TextLine) -> Row {
    let detail = format!("line exceeds limit {LINE_BYTES_MAX} bytes");
    unreadable(line, RejectReason::TooLarge, detail)
}

fn unreadable(line: &TextLine, reason: RejectReason, detail: String) -> Row {
    Row { line: line.number, content: text(&line.bytes), cells: Err((reason, detail)) }
}

fn text(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    text.trim_end_matches(['\r', '\n']).to_owned()
}

/// The parser of `csv`, which gets a row line by line, so that a row can be given up.
struct Parser {
    delimiter: u8,
    reader: csv_core::Reader,
    cells: Vec<u8>,
    /// The end of each finished cell in `cells`.
    ends: Vec<usize>,
}

impl Parser {
    fn new(delimiter: u8) -> Self {
        let reader = ReaderBuilder::new().delimiter(delimiter).build();
        Self { delimiter, reader, cells: Vec::new(), ends: Vec::new() }
    }

    fn begin(&mut self) {
        self.reader.reset();
        self.cells.clear();
        self.ends.clear();
    }

    /// Adds a line. Returns whether the row ends with it.
    fn push(&mut self, line: &[u8]) -> bool {
        let (bytes, cells) = (self.cells.len(), self.ends.len());
        self.cells.resize(bytes + line.len() + 1, 0);
        self.ends.resize(cells + line.len() + 1, 0);
        let (result, _, new_bytes, new_cells) =
            self.reader.read_record(line, &mut self.cells[bytes..], &mut self.ends[cells..]);
        self.cells.truncate(bytes + new_bytes);
        self.ends.truncate(cells + new_cells);
        // The last line of a file can lack its line break.
        result == ReadRecordResult::Record
            || !matches!(line, [.., b'\r' | b'\n']) && self.push(b"\n")
    }

    /// The cells, if they are UTF-8.
    fn cells(&self) -> Option<StringRecord> {
        let text = std::str::from_utf8(&self.cells).ok()?;
        let mut record = StringRecord::with_capacity(text.len(), self.ends.len());
        let mut start = 0;
        for &end in &self.ends {
            record.push_field(text.get(start..end)?);
            start = end;
        }
        Some(record)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Cursor;

    use super::*;

    /// Line number, content, and the cells or the error.
    fn rows(text: &[u8]) -> Vec<(u64, String, String)> {
        let mut rows = Rows::new(Box::new(Cursor::new(text.to_vec())), b',');
        let mut found = Vec::new();
        while let Some(row) = rows.next().unwrap() {
            let cells = match row.cells {
                Ok(cells) => cells.iter().collect::<Vec<_>>().join("|"),
                Err((_, detail)) => detail[..12].to_owned(),
            };
            found.push((row.line, row.content, cells));
        }
        found
    }

    #[test]
    fn rows_have_their_cells_and_the_number_of_their_first_line() {
        for (text, expected) in [
            ("a,b\nc,d\n", vec![(1, "a,b", "a|b"), (2, "c,d", "c|d")]),
            ("a,b\r\nc,d\r\n", vec![(1, "a,b", "a|b"), (2, "c,d", "c|d")]),
            ("a,b\rc,d\r", vec![(1, "a,b", "a|b"), (2, "c,d", "c|d")]),
            ("a,b\r\n,\r\n , \r\nc,\r\n,,,", vec![(1, "a,b", "a|b"), (4, "c,", "c|")]),
            ("a,\r\n\r\n \r\n,d", vec![(1, "a,", "a|"), (4, ",d", "|d")]),
            ("\"a\r\nb\",c\r\nd", vec![(1, "\"a\r\nb\",c", "a\r\nb|c"), (3, "d", "d")]),
            ("\"a\"\"b\",\"c,d\"\n", vec![(1, "\"a\"\"b\",\"c,d\"", "a\"b|c,d")]),
            ("a\"b,5\" x\nc", vec![(1, "a\"b,5\" x", "a\"b|5\" x"), (2, "c", "c")]),
            ("\"a\"b,\"\"\n", vec![(1, "\"a\"b,\"\"", "ab|")]),
            ("a,\"b\nc,d\ne", vec![(1, "a,\"b", "a quote at t"), (2, "c,d", "c|d"), (3, "e", "e")]),
        ] {
            let expected: Vec<_> = expected
                .into_iter()
                .map(|(line, content, cells)| (line, content.to_owned(), cells.to_owned()))
                .collect();
            assert_eq!(rows(text.as_bytes()), expected, "{text:?}");
        }
    }

    #[test]
    fn an_unreadable_row_costs_itself_alone() {
        let long = "x".repeat(LINE_BYTES_MAX + 5);
        let text = [b"Z\xfcrich,1\n".as_slice(), long.as_bytes(), b"\r\nBern,2\n"].concat();
        let found = rows(&text);
        assert_eq!((found[0].0, found[0].1.as_str()), (1, "Z\u{fffd}rich,1"));
        assert_eq!(found[0].2, "invalid text");
        assert_eq!((found[1].0, found[1].2.as_str()), (2, "line exceeds"));
        assert_eq!((found[2].0, found[2].2.as_str()), (3, "Bern|2"));
        // Many lines after a quote without an end are read again.
        let text = format!("\"a\n{}", "b\n".repeat(LINE_BYTES_MAX));
        let found = rows(text.as_bytes());
        assert_eq!(found.len(), LINE_BYTES_MAX + 1);
        assert_eq!(found[LINE_BYTES_MAX].0 as usize, LINE_BYTES_MAX + 1);
    }

    #[test]
    fn each_quote_without_an_end_costs_its_line() {
        let text = format!("{}Bern,2\n", "\"a\",\"b\n".repeat(50_000));
        let found = rows(text.as_bytes());
        assert_eq!(found.len(), 50_001);
        assert!(found[..50_000].iter().all(|row| row.2 == "a quote at t"));
        assert_eq!(found[50_000].2, "Bern|2");
    }
}
