//! The rows of a table by order, ticket or subscription, wherever they are in the file, in constant
//! memory.
//!
//! The first pass copies the rows to a temporary file, each with the place of the previous row of
//! its group. The second pass follows this chain from each row that is the last of its group.

use std::io::{self, BufRead, BufReader, BufWriter, Seek, Write};

use acquaint_api::tracking::RejectReason;
use serde::{Deserialize, Serialize};
use tempfile::SpooledTempFile;

use super::table::Table;
use crate::disk_map::{DiskMap, of_spool, spool};
use crate::mapping::Columns;
use crate::text::Row;

/// The limit of the rows of one group in the temporary file.
const GROUP_BYTES_MAX: u64 = 16 << 20;

/// A row in the temporary file. Places count from 1, and 0 is none.
#[derive(Serialize, Deserialize)]
struct Stored {
    group: String,
    previous: u64,
    line: u64,
    content: String,
    cells: Result<Vec<String>, (RejectReason, String)>,
}

/// The rows after the first pass.
pub(crate) struct GroupedRows {
    file: BufReader<SpooledTempFile>,
    /// The place of the last row of each group.
    last: DiskMap,
    /// The place of the reader.
    place: u64,
    /// The place of the next row of the second pass.
    next: u64,
    end: u64,
}

impl GroupedRows {
    /// Reads the whole table.
    pub(crate) fn new(table: &mut Table, columns: &Columns) -> io::Result<Self> {
        let (mut file, mut last) = (BufWriter::new(spool()), DiskMap::default());
        let mut group = String::new();
        let mut end = 1;
        while let Some(Row { line, content, cells }) = table.next()? {
            let named = cells.as_ref().ok().and_then(|cells| match columns.is_orders {
                true => columns.group(cells),
                false => columns.thing(cells),
            });
            match named {
                Some(named) => group = named,
                None if cells.as_ref().is_ok_and(|cells| columns.is_only_item(cells)) => {}
                None => group = format!("line {line}"),
            }
            let previous = last.update(&group, |_| end)?;
            let cells = cells.map(|cells| cells.iter().map(str::to_owned).collect());
            let mut bytes = serde_json::to_vec(&Stored {
                group: group.clone(),
                previous,
                line,
                content,
                cells,
            })?;
            bytes.push(b'\n');
            file.write_all(&bytes).map_err(of_spool)?;
            end += bytes.len() as u64;
        }
        file.rewind().map_err(of_spool)?;
        Ok(Self { file: BufReader::new(file.into_inner()?), last, place: 1, next: 1, end })
    }

    /// The rows of the next group; none at the end.
    pub(crate) fn next(&mut self) -> io::Result<Vec<Row>> {
        while self.next < self.end {
            let place = self.next;
            let stored = self.read(place)?;
            self.next = self.place;
            if self.last.update(&stored.group, |last| last)? == place {
                return self.chain(stored);
            }
        }
        Ok(Vec::new())
    }

    fn chain(&mut self, mut stored: Stored) -> io::Result<Vec<Row>> {
        let (mut rows, mut bytes) = (Vec::new(), 0);
        loop {
            let Stored { group, previous, line, content, cells } = stored;
            rows.push(Row { line, content, cells: cells.map(Into::into) });
            if previous == 0 {
                rows.reverse();
                return Ok(rows);
            }
            stored = self.read(previous)?;
            bytes += self.place - previous;
            if bytes > GROUP_BYTES_MAX {
                return Err(io::Error::other(format!(
                    "{group} exceeds limit {GROUP_BYTES_MAX} bytes; is its id in the right column?"
                )));
            }
        }
    }

    fn read(&mut self, place: u64) -> io::Result<Stored> {
        self.file.seek_relative(place as i64 - self.place as i64)?;
        let mut text = String::new();
        self.place = place + self.file.read_line(&mut text)? as u64;
        Ok(serde_json::from_str(&text)?)
    }
}
