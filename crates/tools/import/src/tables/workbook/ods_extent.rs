//! Measures the sheets of an `.ods` file before they are loaded.
//!
//! The reader fills a rectangle with every cell up to the last value, and a few bytes of the file
//! can repeat a row or a cell a million times. So the size of the file says nothing about memory.

use std::io::BufRead;

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use super::{BYTES_MAX, CELLS_MAX, Reason, check_size};

/// Checks that the sheets fit into the limits once their repetitions are written out. Each
/// counts from `A1` to its last row and column with a value.
pub(crate) fn check(content: impl BufRead) -> Result<(), Reason> {
    let mut reader = Reader::from_reader(content);
    reader.config_mut().expand_empty_elements = true;
    let (mut extent, mut buffer) = (Extent::default(), Vec::new());
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer)? {
            Event::Start(element) => extent.begin(&element)?,
            Event::Text(text) if !text.trim_ascii().is_empty() => extent.add(text.len() as u64)?,
            Event::GeneralRef(name) => extent.add(name.len() as u64)?,
            Event::Eof => return Ok(()),
            _ => {}
        }
    }
}

/// The latest row or cell: the number of its last repetition, and the number of repetitions.
#[derive(Clone, Copy, Default)]
struct Run {
    end: u64,
    repeated: u64,
}

impl Run {
    fn followed_by(self, repeated: u64) -> Self {
        Self { end: self.end.saturating_add(repeated), repeated }
    }
}

/// The extent of the sheets so far.
#[derive(Default)]
struct Extent {
    row: Run,
    cell: Run,
    /// The last row and the last column with a value in the present sheet.
    last: (u64, u64),
    /// The cells of the earlier sheets.
    cells: u64,
    /// The bytes of all values.
    bytes: u64,
}

impl Extent {
    fn begin(&mut self, element: &BytesStart<'_>) -> Result<(), Reason> {
        match element.name().as_ref() {
            "table:table" => {
                *self = Self { cells: self.all_cells(), bytes: self.bytes, ..Self::default() };
            }
            "table:table-row" => {
                self.row = self.row.followed_by(count(element, "table:number-rows-repeated")?);
                self.cell = Run::default();
            }
            "table:table-cell" | "table:covered-table-cell" => {
                self.cell = self.cell.followed_by(count(element, "table:number-columns-repeated")?);
                for attribute in element.attributes().with_checks(false) {
                    let attribute = attribute?;
                    let name = attribute.key.as_ref();
                    if name.starts_with("office:") || name == "table:formula" {
                        self.add(attribute.value.len() as u64)?;
                    }
                }
            }
            "text:s" => self.add(count(element, "text:c")?)?,
            _ => {}
        }
        Ok(())
    }

    /// Adds a part of the value of the present cell.
    fn add(&mut self, bytes: u64) -> Result<(), Reason> {
        let (row, column) = (self.row.end, self.cell.end);
        self.last = (self.last.0.max(row), self.last.1.max(column));
        if self.all_cells() > CELLS_MAX {
            return Err(format!(
                "with the value in row {row}, column {column}, its number of cells exceeds limit \
                 {CELLS_MAX}: delete stray values, or save the table as CSV"
            )
            .into());
        }
        let copies = self.row.repeated.saturating_mul(self.cell.repeated);
        self.bytes = self.bytes.saturating_add(bytes.saturating_mul(copies));
        check_size(self.bytes, BYTES_MAX)
    }

    fn all_cells(&self) -> u64 {
        self.cells.saturating_add(self.last.0.saturating_mul(self.last.1))
    }
}

/// The number in an attribute, which is 1 by default.
fn count(element: &BytesStart<'_>, name: &str) -> Result<u64, Reason> {
    let Some(attribute) = element.try_get_attribute(name)? else { return Ok(1) };
    let number = attribute.value.parse().ok();
    number.ok_or_else(|| format!("`{name}` is no number").into())
}
