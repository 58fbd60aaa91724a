//! The settings that decide how the text of a cell is read.

use super::csv_mapping::Assignment;
use crate::error::Error;
use crate::values::numbers::Decimal;
use crate::values::{Dates, cells};

/// The forms of the values in a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Formats {
    /// The character before the fraction of numbers.
    pub decimal: Option<Decimal>,
    /// The forms of dates and times.
    pub dates: Dates,
    /// The values that mean an empty cell.
    pub empty: Vec<String>,
    /// Whether cells such as `'00123` lose their apostrophe.
    pub strips_apostrophes: Option<bool>,
    /// Whether a trait or property that lacks its type stays as text.
    pub keeps_odd_cells: Option<bool>,
    /// Whether a row that lacks its last cells is read.
    pub keeps_short_rows: Option<bool>,
    /// The values that are read as other values, each as `COLUMN:VALUE=NEW`.
    pub values: Vec<Assignment>,
    /// The values whose rows are left out, each as `COLUMN=VALUE`.
    pub skips: Vec<Assignment>,
}

impl Formats {
    /// The text of a cell, which is empty if it has no value.
    pub(crate) fn text<'a>(&self, cell: &'a str) -> &'a str {
        match cell.trim() {
            text if self.empty.iter().any(|mark| mark == text) => "",
            text if self.strips_apostrophes == Some(true) => cells::unguarded(text),
            text => text,
        }
    }

    /// The text that `--value` gives to a cell.
    pub(crate) fn replacement(&self, column: &str, text: &str) -> Option<&str> {
        let applies = |rule: &&Assignment| {
            value_in(rule, column).is_some_and(|value| value.eq_ignore_ascii_case(text))
        };
        self.values.iter().find(applies).map(Assignment::target)
    }

    /// Whether `--skip` leaves out the row of a cell.
    pub(crate) fn is_skipped(&self, column: &str, cell: &str) -> bool {
        let mut own = self.skips.iter().filter(|skip| skip.column() == column);
        own.any(|skip| skip.target().eq_ignore_ascii_case(self.text(cell)))
    }

    /// Refuses a rule for a column that the table lacks.
    pub(super) fn check_names(&self, names: &[String]) -> Result<(), Error> {
        let unknown = |flag: &str, rule: &Assignment| {
            let (given, names) = (rule.column(), names.join(", "));
            Err(Error::Invalid(format!("{flag}: unknown column in `{given}`: expected {names}")))
        };
        for rule in &self.values {
            if !names.iter().any(|name| value_in(rule, name).is_some()) {
                return unknown("--value COLUMN:VALUE=NEW", rule);
            }
        }
        for rule in &self.skips {
            if !names.iter().any(|name| name == rule.column()) {
                return unknown("--skip COLUMN=VALUE", rule);
            }
        }
        Ok(())
    }
}

/// The value that a rule replaces, if the rule is for this column.
fn value_in<'a>(rule: &'a Assignment, column: &str) -> Option<&'a str> {
    rule.column().strip_prefix(column)?.strip_prefix(':').map(str::trim)
}
