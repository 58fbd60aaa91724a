//! The header and the data rows of a file, without what people put above, between and below them.
//!
//! - The header is the early row with the most known names.
//! - Titles, totals, repeated headers and footers are skipped, each with a warning.
//! - In a file that this program wrote, cells lose the apostrophe that kept them text.

use std::cell::LazyCell;
use std::collections::{BTreeSet, VecDeque};
use std::io;

use acquaint_api::experience::MEMBERS_CSV_HEADER;
use acquaint_api::experience::spreadsheet::unescaped;
use csv::StringRecord;

use super::kept_rows;
use crate::error::Error;
use crate::mapping::{Layouts, Mapping, Target, WORDS};
use crate::text::{Row, Rows, Source};
use crate::warnings::{Warnings, excerpt};

/// The rows in which the header is sought.
const HEAD_ROWS_MAX: usize = 30;
/// The cells of a row that decide whether it is the header.
const HEAD_CELLS_MAX: usize = 200;
const FOOTER_ROWS_MAX: usize = 10;

/// The place of a table in its text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Shape {
    /// By default a comma.
    pub(crate) delimiter: Option<u8>,
    pub(crate) header_line: Option<u64>,
    /// Whether the text is from a workbook, whose rows have one number each.
    pub(crate) is_sheet: bool,
}

/// A table that is being read.
pub(crate) struct Table {
    rows: Rows,
    ahead: VecDeque<Row>,
    pub(crate) header: StringRecord,
    pub(crate) header_line: u64,
    /// The number of known names in the header.
    pub(crate) known: usize,
    /// Whether the cells are exact texts of profiles.
    pub(crate) is_members: bool,
    is_rejects: bool,
    /// Whether a line of a footer has been read.
    is_below: bool,
    /// The columns with identifiers.
    identifiers: Vec<usize>,
    warnings: Warnings,
}

impl Table {
    /// Reads up to the header.
    pub(crate) fn open(
        source: Source,
        shape: Shape,
        mapping: &Mapping<'_>,
        warnings: Warnings,
    ) -> Result<Self, Error> {
        let mut rows = Rows::new(source, shape.delimiter.unwrap_or(b','));
        rows.begin(shape.is_sheet)?;
        let mut first = rows.next()?;
        let is_rejects = first.iter().flat_map(filled).next() == Some(kept_rows::COLUMNS[0]);
        let wanted = shape.header_line.filter(|_| !is_rejects);
        while first.as_ref().is_some_and(|row| Some(row.line) < wanted) {
            first = rows.next()?;
        }
        if wanted.is_some() && first.is_none() {
            return Err(Error::Invalid("--header-line: the file ends before it".into()));
        }
        let mut ahead: VecDeque<Row> = first.into_iter().collect();
        while wanted.is_none() && !is_rejects && ahead.len() < HEAD_ROWS_MAX {
            let Some(row) = rows.next()? else { break };
            ahead.push_back(row);
        }
        let (index, known) = find_header(&ahead, mapping);
        for Row { line, content, .. } in ahead.drain(..index) {
            let text = excerpt(&content);
            warnings.add(&format!("line {line} is above the header, and is skipped: {text}"));
        }
        let (header_line, mut header) = match ahead.pop_front() {
            None => (1, StringRecord::new()),
            Some(Row { line, cells: Ok(cells), .. }) => (line, cells),
            Some(Row { line, cells: Err((_, detail)), .. }) => {
                let message = format!("cannot read the header in line {line}: {detail}");
                return Err(Error::Invalid(message));
            }
        };
        if is_rejects {
            header = header.iter().map(unescaped).collect();
        }
        let is_members = header.iter().eq(MEMBERS_CSV_HEADER.trim_end().split(','));
        let identifiers = identifier_columns(&header, mapping);
        Ok(Self {
            rows,
            ahead,
            header,
            header_line,
            known,
            is_members,
            is_rejects,
            is_below: false,
            identifiers,
            warnings,
        })
    }

    pub(crate) fn has_identifier(&self) -> bool {
        !self.identifiers.is_empty()
    }

    pub(crate) fn delimiter(&self) -> u8 {
        self.rows.delimiter()
    }

    /// The next row with data, or `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Row>> {
        loop {
            while self.ahead.len() <= FOOTER_ROWS_MAX {
                let Some(row) = self.rows.next()? else { break };
                self.ahead.push_back(row);
            }
            let Some(mut row) = self.ahead.pop_front() else { return Ok(None) };
            if self.is_members || self.is_rejects {
                row.cells = row.cells.map(|cells| cells.iter().map(unescaped).collect());
                return Ok(Some(row));
            }
            let kind = match &row.cells {
                Ok(cells) if *cells == self.header => "repeats the header",
                Ok(cells) if self.is_total(cells) => "is a row of totals",
                Ok(_) if self.is_footer(&row) => {
                    self.is_below = true;
                    "is below the table"
                }
                _ => return Ok(Some(row)),
            };
            let (line, text) = (row.line, excerpt(&row.content));
            self.warnings.add(&format!("line {line} {kind}, and is skipped: {text}"));
        }
    }

    /// A label and numbers. A customer with the name Total has an identifier beside it.
    fn is_total(&self, cells: &StringRecord) -> bool {
        let mut filled = cells.iter().enumerate().filter(|(_, cell)| !cell.trim().is_empty());
        let is_word = |cell: &(usize, &str)| {
            cell.1.chars().filter(|one| one.is_alphabetic()).nth(2).is_some()
        };
        let Some((place, label)) = filled.clone().find(is_word) else { return false };
        let is_figure = |(index, cell): (usize, &str)| {
            (self.identifiers.contains(&place) || !self.identifiers.contains(&index))
                && !cell.contains('@')
                && (cell.contains(char::is_numeric) || cell.trim().len() <= 3)
        };
        filled.all(|cell| cell.0 == place || is_figure(cell)) && WORDS.patterns.total.is_in(label)
    }

    /// One of the last lines, which are single texts, if one of them reads like a footer.
    fn is_footer(&self, row: &Row) -> bool {
        let rest = || [row].into_iter().chain(&self.ahead);
        let is_known = |row: &Row| WORDS.patterns.footer.is_in(&row.content);
        let is_text = |row: &Row| {
            let is_short = row.cells.as_ref().is_ok_and(|cells| cells.len() < self.header.len());
            is_known(row) && (is_short || filled(row).count() == 1) && !filled(row).any(is_address)
                || filled(row).count() == 1
                    && !row.content.contains('@')
                    && (is_short || row.content.contains(' '))
                    && row.content.contains(char::is_alphabetic)
        };
        self.header.len() > 1
            && self.ahead.len() < FOOTER_ROWS_MAX
            && rest().all(is_text)
            && (self.is_below || rest().any(is_known))
    }
}

fn filled(row: &Row) -> impl Iterator<Item = &str> {
    row.cells.iter().flatten().map(str::trim).filter(|cell| !cell.is_empty())
}

/// Whether a cell looks like an email address.
pub(crate) fn is_address(cell: &str) -> bool {
    let parts = cell.split_once('@').filter(|_| !cell.contains(' '));
    parts.is_some_and(|(mailbox, domain)| !mailbox.is_empty() && domain.contains('.'))
}

/// The index of the header, and the number of its known names.
fn find_header(rows: &VecDeque<Row>, mapping: &Mapping<'_>) -> (usize, usize) {
    let widest = rows.iter().map(|row| filled(row).count()).max().unwrap_or_default();
    let (mut best, mut best_score) = (0, (0, false));
    for (index, row) in rows.iter().enumerate() {
        let names: BTreeSet<&str> = filled(row).take(HEAD_CELLS_MAX).collect();
        let is_wide = 2 * filled(row).count() > widest;
        let has_address = names.iter().any(|name| is_address(name));
        // The data has begun.
        if has_address && is_wide && (best_score.0 > 1 || names.len() > 2) {
            break;
        }
        let is_mapped =
            |name: &str| mapping.target_of(name).is_some() || name.parse::<Target>().is_ok();
        if index == 0 && is_wide && names.iter().all(|name| is_mapped(name)) {
            return (0, names.len());
        }
        let layouts = Layouts::of(names.iter().copied(), true);
        let known = names.iter().filter(|name| is_mapped(name) || layouts.known(name).is_some());
        let has_value = has_address || names.iter().any(|name| name.starts_with(char::is_numeric));
        let known = known.count().saturating_sub(usize::from(has_value && !is_wide || has_address));
        // An unreadable header must be reported, and not be taken for a title.
        let score = (known, is_wide && !has_value || row.cells.is_err() && index == 0);
        if score > best_score {
            (best, best_score) = (index, score);
        }
    }
    (best, best_score.0)
}

fn identifier_columns(header: &StringRecord, mapping: &Mapping<'_>) -> Vec<usize> {
    let layouts = LazyCell::new(|| Layouts::of(header.iter().take(HEAD_CELLS_MAX), true));
    let is_identifier = |name: &str| {
        let given = mapping.target_of(name).unwrap_or(name).parse().ok();
        let known = || layouts.known(name)?.target.parse().ok();
        given.or_else(known).is_some_and(|target: Target| target.is_identifier())
    };
    (0..header.len().min(HEAD_CELLS_MAX))
        .filter(|index| is_identifier(header[*index].trim()))
        .collect()
}
