//! The rejected rows of a CSV file as CSV, to be corrected and imported again.
//!
//! - Each row has the cells of the input after its line number and the reason. An import leaves
//!   these columns out.
//! - No cell is a formula: see [`acquaint_api::experience::spreadsheet`].
//! - The text of a row is kept until its verdict. Memory is bounded by the batches in flight.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acquaint_api::experience::spreadsheet::escaped;
use csv::StringRecord;

use crate::messages::Reject;
use crate::text::Row;

/// The columns before those of the input.
pub(crate) const COLUMNS: [&str; 3] = ["reject.line", "reject.reason", "reject.detail"];

/// The rows without a verdict, shared by the reader and the writer of rejects.
#[derive(Clone)]
pub struct KeptRows {
    header: Arc<StringRecord>,
    delimiter: char,
    /// By the number of their first line. An order has several.
    rows: Arc<Mutex<HashMap<u64, Vec<Row>>>>,
}

impl KeptRows {
    pub(crate) fn new(header: &StringRecord, delimiter: u8) -> Self {
        Self { header: header.clone().into(), delimiter: delimiter.into(), rows: Arc::default() }
    }

    pub(crate) fn keep(&self, line: u64, rows: Vec<Row>) {
        self.rows().insert(line, rows);
    }

    /// Removes a row that has its verdict.
    pub(crate) fn take(&self, line: u64) -> Option<Vec<Row>> {
        self.rows().remove(&line)
    }

    /// The first line of the output. The byte-order mark selects UTF-8 for spreadsheets and for the
    /// next import, also with `--encoding`.
    pub(crate) fn header(&self) -> String {
        format!("\u{feff}{}", self.line(COLUMNS, self.header.iter()))
    }

    /// The lines of a reject.
    pub(crate) fn row(&self, reject: &Reject) -> String {
        let (reason, detail) = (reject.reason.as_str(), reject.detail.as_str());
        let Some(rows) = self.take(reject.line) else {
            return self.line([&reject.line.to_string(), reason, detail], std::iter::empty());
        };
        let lines = rows.iter().map(|row| {
            let number = row.line.to_string();
            match &row.cells {
                Ok(cells) => self.line([&number, reason, detail], cells.iter()),
                Err(_) => self.line([&number, reason, detail], row.content.split(self.delimiter)),
            }
        });
        lines.collect()
    }

    fn line<'a>(&self, own: [&'a str; 3], cells: impl Iterator<Item = &'a str>) -> String {
        // The input can be a file of rejects itself.
        let earlier = self.header.iter().take_while(|name| COLUMNS.contains(name)).count();
        let cells = own.into_iter().chain(cells.skip(earlier)).map(escaped).map(|cell| {
            // A spreadsheet may split at another delimiter than ours.
            match cell.contains([self.delimiter, ',', ';', '\t', '"', '\r', '\n']) {
                true => format!("\"{}\"", cell.replace('"', "\"\"")),
                false => cell.into_owned(),
            }
        });
        cells.collect::<Vec<_>>().join(&self.delimiter.to_string()) + "\n"
    }

    fn rows(&self) -> MutexGuard<'_, HashMap<u64, Vec<Row>>> {
        self.rows.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
