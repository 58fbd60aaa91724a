//! The first rows of a table, by column, and the types of their values.

use std::io::Cursor;

use jiff::tz::TimeZone;

use crate::error::Error;
use crate::mapping::{Mapping, boolean, is_code, numbered};
use crate::tables::{Shape, Table};
use crate::values::cells::is_missing;
use crate::values::numbers::{self, Decimal};
use crate::values::{DateOrder, Dates};
use crate::warnings::Warnings;

/// The part of a file that is read.
pub(crate) const SAMPLE_BYTES: usize = 1 << 20;
/// Each target is compared with all others.
const COLUMNS_MAX: usize = 2_000;
/// The least likely first.
const DELIMITERS: [u8; 4] = *b"|\t;,";

/// The start of a table.
pub(crate) struct Sample {
    pub(super) columns: Vec<Column>,
    pub(super) header_line: u64,
    pub(super) is_whole: bool,
    pub(super) is_members: bool,
    pub(super) shape: Shape,
}

/// A column with its filled cells.
pub(super) struct Column {
    pub(super) name: String,
    /// The name in `--map`.
    pub(super) key: String,
    /// With their line numbers, ascending.
    pub(super) cells: Vec<(u64, String)>,
}

impl Sample {
    /// Reads the start of a file, and sets the delimiter that gives the best header.
    pub(crate) fn new(
        mut head: Vec<u8>,
        shape: &mut Shape,
        mapping: &Mapping<'_>,
        warnings: &Warnings,
    ) -> Result<Self, Error> {
        let is_whole = head.len() < SAMPLE_BYTES;
        if !is_whole && let Some(end) = head.iter().rposition(|byte| b"\r\n".contains(byte)) {
            head.truncate(end);
        }
        let open = |shape, warnings| {
            Table::open(Box::new(Cursor::new(head.clone())), shape, mapping, warnings)
        };
        if shape.delimiter.is_none() && !shape.is_sheet {
            shape.delimiter = DELIMITERS.into_iter().max_by_key(|delimiter| {
                let table =
                    open(Shape { delimiter: Some(*delimiter), ..*shape }, Warnings::default());
                table.ok().map(|table| (table.known, table.header.len()))
            });
        }
        let mut table = open(*shape, warnings.clone())?;
        shape.delimiter = Some(table.delimiter());
        let mut names: Vec<&str> = table.header.iter().map(str::trim).collect();
        while names.last().is_some_and(|name| name.is_empty()) {
            names.pop();
        }
        if names.len() > COLUMNS_MAX {
            let message =
                format!("cannot propose a mapping: the header exceeds limit {COLUMNS_MAX} columns");
            return Err(Error::Invalid(message));
        }
        let column = |(name, key): (&&str, String)| Column {
            name: (*name).to_owned(),
            key,
            cells: Vec::new(),
        };
        let mut columns: Vec<Column> = names.iter().zip(numbered(&names)).map(column).collect();
        while let Some(row) = table.next()? {
            for (column, cell) in columns.iter_mut().zip(row.cells.iter().flatten()) {
                if !cell.trim().is_empty() {
                    column.cells.push((row.line, cell.trim().to_owned()));
                }
            }
        }
        let Table { header_line, is_members, .. } = table;
        Ok(Self { columns, header_line, is_whole, is_members, shape: *shape })
    }
}

impl Column {
    /// The cells without marks for a missing value.
    pub(super) fn values(&self) -> impl Iterator<Item = &str> {
        self.cells.iter().map(|(_, cell)| cell.as_str()).filter(|cell| !is_missing(cell))
    }

    pub(super) fn at(&self, line: u64) -> Option<&str> {
        let index = self.cells.binary_search_by_key(&line, |cell| cell.0).ok()?;
        Some(&self.cells[index].1)
    }

    /// Whether the values meet a condition, except for one or for a fifth of them.
    pub(super) fn mostly(&self, condition: impl Fn(&str) -> bool) -> bool {
        let count = self.values().count();
        let odd_max = (count / 5).max(usize::from(count > 1));
        count > 0 && self.values().filter(|value| !condition(value)).nth(odd_max).is_none()
    }

    /// The type of the values, as the suffix of a target. Text has none.
    pub(super) fn kind(&self) -> &'static str {
        let is_word = |value: &str| {
            !value.eq_ignore_ascii_case("f")
                && value.starts_with(char::is_alphabetic)
                && boolean(value).is_some()
        };
        // The gender F, the country NO and the initial J are no answers.
        let is_abbreviation = |value: &str| value.len() <= 2 && boolean(value).is_none();
        let has_code =
            |value: &str| matches!(value.as_bytes(), [b'0', b'0'..=b'9', ..] | [b'+', ..]);
        let is_compact = |value: &str| value.len() == 8 && self.name.to_lowercase().contains("dat");
        if is_code(&self.name) {
            ""
        } else if self.mostly(|value| boolean(value).is_some())
            && self.values().any(is_word)
            && !self.values().any(is_abbreviation)
        {
            ":bool"
        } else if self.mostly(|value| {
            (is_compact(value) || !is_number(value))
                && (value.len() >= 8 || value.contains('/'))
                && is_date(value)
        }) {
            if self.values().any(|value| value.contains(':')) { ":time" } else { ":date" }
        } else if self.mostly(is_number) && !self.values().any(has_code) {
            ":number"
        } else {
            ""
        }
    }
}

/// The value of a number in either form.
pub(super) fn number(value: &str) -> Option<f64> {
    let forms = [None, Some(Decimal::Comma), Some(Decimal::Point)];
    forms.into_iter().find_map(|form| numbers::number(value, form).ok()?.as_f64())
}

fn is_number(value: &str) -> bool {
    number(value).is_some()
}

/// Whether a value is a date in either order.
pub(super) fn is_date(value: &str) -> bool {
    let read = |order| Dates { order: Some(order), zone: Some(TimeZone::UTC) }.time(value).is_ok();
    read(DateOrder::DayFirst) || read(DateOrder::MonthFirst)
}
