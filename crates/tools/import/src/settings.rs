//! The user's choices for reading a file.

use std::path::{Path, PathBuf};
use std::time::Duration;

use acquaint_mail::Company;

use crate::mapping::{Assignment, Formats, Kind, Mapping};
use crate::order_part::OrderPart;
use crate::snapshot::{Missing, SnapshotName};
use crate::text::{Encoding, encoding_of};
use crate::values::numbers::Decimal;
use crate::values::{DateOrder, time_zone};

/// The size of an upload after unpacking, and that of its sheet as text.
pub(crate) const UNPACKED_BYTES_MAX: u64 = 32 << 20;
/// The time after which the reading of an upload is given up.
pub(crate) const READ_TIME_MAX: Duration = Duration::from_secs(30);

/// A flag of `acquaint import` and its value.
pub type Flag = (&'static str, String);

/// The user's choices for reading a file. The name or the content decides those that are `None`.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The name of the file, which can select the format and a consent. Only a folder is opened.
    pub name: PathBuf,
    /// Whether a [`Proposal`](crate::Proposal) completes the mapping of a table.
    pub proposes: bool,
    /// The kind of table for the proposal.
    pub kind: Option<Kind>,
    /// The format of the file.
    pub format: Option<Format>,
    /// The encoding of a file without a byte-order mark.
    pub encoding: Option<Encoding>,
    /// The sheet of a workbook, or the CSV file of a ZIP archive.
    pub sheet: Option<String>,
    /// Whether a number in a sheet has the leading zeros of its format; by default in a proposal.
    pub keeps_zeros: Option<bool>,
    /// The number of the line with the names of the columns.
    pub header_line: Option<u64>,
    /// The delimiter between cells.
    pub delimiter: Option<u8>,
    /// The targets of columns.
    pub map: Vec<Assignment>,
    /// The members with the same value in every row.
    pub constants: Vec<Assignment>,
    /// The forms of the values in cells.
    pub formats: Formats,
    /// The consent purposes that the workspace need not know.
    pub new_purposes: Vec<String>,
    /// The columns whose ids keep their target, though stored customers have them in another way.
    pub new_ids: Vec<String>,
    /// The parts that the orders lack, as the user has confirmed.
    pub orders_lack: Vec<OrderPart>,
    /// The addresses and the domains of the company in mails.
    pub company: Vec<String>,
    /// The senders of mails who are one customer each, whatever their `Reply-To`.
    pub customers: Vec<String>,
    /// The snapshot whose next run the file is.
    pub snapshot: Option<SnapshotName>,
    /// The treatment of its missing rows. By default they are cleared, unless that is doubtful.
    pub missing: Option<Missing>,
    /// Whether a node reads the file, within the formats and limits of an [upload](crate::upload).
    pub is_upload: bool,
}

impl Settings {
    /// Adds a flag from the answer to a [`Question`](crate::Question).
    pub fn answer(&mut self, (flag, value): &(&str, String)) -> Result<(), String> {
        let formats = &mut self.formats;
        match (*flag, value.as_str()) {
            ("--kind", _) => self.kind = Some(value.parse()?),
            ("--map", _) => {
                let new = Assignment::of_column(value)?;
                self.map.retain(|old| old.column() != new.column());
                self.map.push(new);
            }
            ("--company", _) => {
                let entries = Vec::from_iter(value.split(',').map(str::to_owned));
                Company::new(&entries).map_err(|error| error.to_string())?;
                self.company = entries;
            }
            ("--customer", _) => self.customers.push(value.clone()),
            ("--constant", _) => self.constants.push(Assignment::of_constant(value)?),
            ("--new-purpose", _) => self.new_purposes.push(value.clone()),
            ("--new-ids", _) => self.new_ids.push(value.clone()),
            ("--orders-lack", _) => self.orders_lack.push(value.parse()?),
            ("--leading-zeros", "drop") => self.keeps_zeros = Some(false),
            ("--value", _) => formats.values.push(Assignment::of_column(value)?),
            ("--skip", _) => formats.skips.push(Assignment::of_constant(value)?),
            ("--encoding", _) => self.encoding = Some(encoding_of(value)?),
            ("--odd-cells", "keep") => formats.keeps_odd_cells = Some(true),
            ("--decimal", _) => formats.decimal = Some(Decimal::parse(value)?),
            ("--timezone", _) => formats.dates.zone = Some(time_zone(value)?),
            ("--date-order", "dmy") => formats.dates.order = Some(DateOrder::DayFirst),
            ("--date-order", "mdy") => formats.dates.order = Some(DateOrder::MonthFirst),
            ("--snapshot", _) => self.snapshot = Some(value.parse()?),
            ("--missing", _) => self.missing = Some(value.parse()?),
            ("--sheet", _) => self.sheet = Some(value.clone()),
            ("--header-line", _) => {
                self.header_line = Some(value.parse().map_err(|_| "expected a line number")?);
            }
            _ => return Err(format!("{flag} {value} answers no question")),
        }
        Ok(())
    }

    pub(crate) fn has_zeros(&self) -> bool {
        self.keeps_zeros.unwrap_or(self.proposes)
    }

    pub(crate) fn mapping(&self) -> Mapping<'_> {
        Mapping { map: &self.map, constants: &self.constants, formats: self.formats.clone() }
    }
}

/// The format of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// JSON objects in the format of the tracking API, one per line or in an array.
    Ndjson,
    /// A header and one row per message.
    Csv,
    /// One mail, or an mbox.
    Mail,
}

impl Format {
    /// The value of `--format`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Ndjson => "ndjson",
            Self::Csv => "csv",
            Self::Mail => "mail",
        }
    }
}

pub(crate) fn has_ending(path: &Path, ending: &str) -> bool {
    path.to_string_lossy().to_lowercase().ends_with(ending)
}

pub(crate) fn format_of(path: &Path) -> Format {
    if [".eml", ".eml.gz", ".mbox", ".mbox.gz"].iter().any(|ending| has_ending(path, ending)) {
        return Format::Mail;
    }
    match [".csv", ".csv.gz", ".tsv", ".tsv.gz"].iter().any(|ending| has_ending(path, ending)) {
        true => Format::Csv,
        false => Format::Ndjson,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_selects_the_format() {
        for (name, format) in [
            ("a.csv", Format::Csv),
            ("a.CSV.gz", Format::Csv),
            ("a.ndjson.gz", Format::Ndjson),
            ("-", Format::Ndjson),
        ] {
            assert_eq!(format_of(Path::new(name)), format, "{name}");
        }
    }
}
