//! The cells of a sheet whose formula has no saved result.
//!
//! - Only the table knows whether such a cell matters: not in a title, a row of totals, or a column
//!   that is mapped to `-`. So the text of a sheet has a mark in its place.
//! - Anywhere else it ends the import. A rejected row would leave its order with a wrong total.

use std::io;

use csv::StringRecord;

use crate::mapping::{Mapping, numbered};
use crate::text::Row;

/// A noncharacter, which Unicode reserves for the internal use of programs.
pub(super) const MARK: &str = "\u{fdd0}";
const ADVICE: &str = "recalculate the file in a spreadsheet and save it as xlsx";

/// The columns of a sheet by their names in `--map`; `None` for one that is left out.
pub(super) struct MissingResults(Vec<Option<String>>);

impl MissingResults {
    pub(super) fn new(header: &StringRecord, mapping: &Mapping<'_>) -> io::Result<Self> {
        if header.iter().any(|name| name == MARK) {
            let message = format!("a formula in the header has no saved result: {ADVICE}");
            return Err(io::Error::other(message));
        }
        let names: Vec<&str> = header.iter().map(str::trim).collect();
        let column = |(name, key): (&&str, String)| {
            let target = mapping.target_of(&key).or(mapping.target_of(name));
            (target != Some("-")).then_some(key)
        };
        Ok(Self(names.iter().zip(numbered(&names)).map(column).collect()))
    }

    /// Empties the marked cells of a row with data. One that would be imported is an error.
    pub(super) fn clear(&self, row: &mut Row) -> io::Result<()> {
        let Ok(cells) = &mut row.cells else { return Ok(()) };
        if !cells.as_slice().contains(MARK) {
            return Ok(());
        }
        for (index, _) in cells.iter().enumerate().filter(|(_, cell)| *cell == MARK) {
            let (column, way_out) = match self.0.get(index) {
                Some(None) => continue,
                Some(Some(key)) => (format!("`{key}`"), "map the column to -"),
                None => ((index + 1).to_string(), "delete the cell"),
            };
            return Err(io::Error::other(format!(
                "the formula in row {}, column {column}, has no saved result: {ADVICE}, or {way_out}",
                row.line
            )));
        }
        *cells = cells.iter().map(|cell| if cell == MARK { "" } else { cell }).collect();
        row.content = row.content.replace(MARK, "");
        Ok(())
    }
}
