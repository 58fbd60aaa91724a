//! The first and the rare rows of a table, by column, and the types of their values.

use std::collections::HashSet;
use std::io::{self, Read};

use jiff::tz::TimeZone;

use super::rare_rows::{RareRows, VALUES_MAX};
use crate::error::Error;
use crate::mapping::{Kind, Layouts, Mapping, boolean, comparable, is_code, numbered};
use crate::replay::Replay;
use crate::tables::{Shape, Table};
use crate::values::cells::is_missing;
use crate::values::numbers::{self, Decimal};
use crate::values::{DateOrder, Dates};
use crate::warnings::Warnings;

/// The start of a file, of which all rows are kept.
pub(crate) const SAMPLE_BYTES: u64 = 1 << 20;
/// The limit of all kept rows.
const KEPT_BYTES_MAX: u64 = 8 << 20;
/// The values among which a single one is not odd.
pub(super) const FEW: usize = 3;
/// Each target is compared with all others.
const COLUMNS_MAX: usize = 2_000;
/// The least likely first.
const DELIMITERS: [u8; 4] = *b"|\t;,";

/// The rows that decide the mapping of a table.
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
    /// Reads a whole table, and sets the delimiter that gives the best header.
    pub(crate) fn new(
        text: &Replay,
        shape: &mut Shape,
        mapping: &Mapping<'_>,
        warnings: &Warnings,
    ) -> Result<Self, Error> {
        let is_whole = text.bytes < SAMPLE_BYTES;
        let open = |shape, warnings| {
            Table::open(Box::new(text.source().take(SAMPLE_BYTES)), shape, mapping, warnings)
        };
        if shape.delimiter.is_none() && !shape.is_sheet {
            shape.delimiter = DELIMITERS.into_iter().max_by_key(|delimiter| {
                let table =
                    open(Shape { delimiter: Some(*delimiter), ..*shape }, Warnings::default());
                table.ok().map(|table| (table.known, table.header.len()))
            });
        }
        let mut table = Table::open(text.source(), *shape, mapping, warnings.clone())?;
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
        let columns: Vec<Column> = names.iter().zip(numbered(&names)).map(column).collect();
        let Table { header_line, is_members, .. } = table;
        let mut sample = Self { columns, header_line, is_whole, is_members, shape: *shape };
        sample.read(&mut table, mapping, warnings)?;
        Ok(sample)
    }

    fn read(
        &mut self,
        table: &mut Table,
        mapping: &Mapping<'_>,
        warnings: &Warnings,
    ) -> io::Result<()> {
        let mut rare = RareRows::new(self.columns.len(), self.order_column(mapping));
        let (mut kept_bytes, mut next) = (0, table.next()?);
        while let Some(row) = next {
            next = table.next()?;
            let Ok(cells) = &row.cells else { continue };
            let following = next.as_ref().and_then(|row| row.cells.as_ref().ok());
            if !rare.keeps(cells, following, kept_bytes < SAMPLE_BYTES) {
                continue;
            }
            kept_bytes += (cells.as_slice().len() + cells.len()) as u64;
            if kept_bytes > KEPT_BYTES_MAX {
                warnings.add(&format!(
                    "the rows from line {} on are not examined: the sample exceeds limit \
                     {KEPT_BYTES_MAX} bytes",
                    row.line
                ));
                break;
            }
            for (column, cell) in self.columns.iter_mut().zip(cells) {
                if !cell.trim().is_empty() {
                    column.cells.push((row.line, cell.trim().to_owned()));
                }
            }
        }
        Ok(())
    }

    fn order_column(&self, mapping: &Mapping<'_>) -> Option<usize> {
        let layouts = Layouts::of_kind(&self.names(), Kind::Orders);
        self.columns.iter().position(|column| {
            let known = || layouts.known(&column.name).map(|known| known.target);
            mapping.target_of(&column.key).or_else(known) == Some("properties.order_id")
        })
    }

    /// The compared names of the columns.
    pub(super) fn names(&self) -> Vec<String> {
        self.columns.iter().map(|column| comparable(&column.name)).collect()
    }

    /// The number of rows, by the fullest column.
    pub(super) fn rows(&self) -> usize {
        self.columns.iter().map(|column| column.cells.len()).max().unwrap_or_default()
    }

    pub(super) fn has_dates(&self) -> bool {
        self.columns.iter().any(Column::has_dates)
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

    /// Whether some values meet a condition, and not only one odd cell.
    pub(super) fn several(&self, condition: impl Fn(&str) -> bool) -> bool {
        let odd_max = usize::from(self.values().nth(FEW).is_some());
        self.values().filter(|value| condition(value)).nth(odd_max).is_some()
    }

    /// The different cells in their order, without regard to case.
    pub(super) fn distinct(&self) -> Vec<&str> {
        let mut seen = HashSet::new();
        let cells = self.cells.iter().map(|(_, cell)| cell.as_str());
        cells.filter(|cell| seen.insert(cell.to_ascii_lowercase())).collect()
    }

    /// Whether nine in ten cells are the first with their value.
    pub(super) fn is_unique(&self) -> bool {
        !self.cells.is_empty() && 10 * (self.distinct().len() + 1) >= 9 * self.cells.len()
    }

    /// Whether the sample has every value of the column.
    pub(super) fn is_category(&self) -> bool {
        (1..=VALUES_MAX).contains(&self.distinct().len())
    }

    pub(super) fn has_numbers(&self) -> bool {
        self.mostly(is_number)
    }

    pub(super) fn has_dates(&self) -> bool {
        matches!(self.kind(), ":date" | ":time")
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
            && self.several(is_word)
            && !self.several(is_abbreviation)
        {
            ":bool"
        } else if self.mostly(|value| {
            (is_compact(value) || !is_number(value))
                && (value.len() >= 8 || value.contains('/'))
                && is_date(value)
        }) {
            if self.several(|value| value.contains(':')) { ":time" } else { ":date" }
        } else if self.mostly(is_number) && !self.several(has_code) {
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
    let read = |order| {
        let dates = Dates { order: Some(order), zone: Some(TimeZone::UTC) };
        dates.time(value).is_ok() || dates.is_abbreviated(value)
    };
    read(DateOrder::DayFirst) || read(DateOrder::MonthFirst)
}
