//! The header and the data rows of a file, without what people put above, between and below them.
//!
//! - The header is the early row with the most known names.
//! - Titles, totals, repeated headers and footers are skipped, each with a warning.
//! - With a complete mapping, a row of a pipe waits for later ones only if it may be a footer.
//! - In a file that this program wrote, cells lose the apostrophe that kept them text.

use std::cell::LazyCell;
use std::collections::{BTreeSet, VecDeque};
use std::io;

use acquaint_api::experience::MEMBERS_CSV_HEADER;
use acquaint_api::experience::spreadsheet::unescaped;
use csv::StringRecord;

use super::kept_rows;
use super::missing_results::{self, MissingResults};
use super::survey_headers::{SecondLine, has_import_ids};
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
    /// Only a sheet has them.
    missing_results: Option<MissingResults>,
    pub(crate) warnings: Warnings,
}

impl Table {
    /// Reads the header and the row below it.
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
            let is_below_header = ahead.back().is_some_and(|above| {
                is_mapped_row(above, mapping) && 2 * filled(above).count() > filled(&row).count()
            });
            ahead.push_back(row);
            if is_below_header {
                break;
            }
        }
        let (index, known) = find_header(&ahead, mapping);
        let index = first_line_of_header(&ahead, index, mapping);
        for row in ahead.drain(..index) {
            warn_of_skipped(&warnings, &row, "is above the header");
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
        let mut table = Self {
            rows,
            ahead,
            header,
            header_line,
            known,
            is_members,
            is_rejects,
            is_below: false,
            identifiers: Vec::new(),
            missing_results: None,
            warnings,
        };
        if !is_rejects {
            table.skip_rest_of_header(mapping)?;
        }
        table.identifiers = identifier_columns(&table.header, mapping);
        if shape.is_sheet {
            table.check_results(mapping).map_err(|error| Error::Invalid(error.to_string()))?;
        }
        Ok(table)
    }

    /// Skips the further lines of the header of a survey.
    fn skip_rest_of_header(&mut self, mapping: &Mapping<'_>) -> io::Result<()> {
        self.read_ahead(1)?;
        if self.second_line().is_some_and(SecondLine::may_have_questions) {
            self.read_ahead(2)?;
        }
        let Some(second) = self.second_line() else { return Ok(()) };
        let mut skipped = usize::from(second.is_header(cells_at(&self.ahead, 1)));
        skipped += usize::from(cells_at(&self.ahead, skipped).is_some_and(has_import_ids));
        if second.has_parts() {
            let named = second.with_parts();
            // Flags for the first line alone stay valid.
            if is_mapped_header(&named, mapping) || !is_mapped_header(&self.header, mapping) {
                self.header = named;
            }
        }
        for row in self.ahead.drain(..skipped) {
            warn_of_skipped(&self.warnings, &row, "continues the header");
        }
        Ok(())
    }

    fn second_line(&self) -> Option<SecondLine<'_>> {
        Some(SecondLine { header: &self.header, row: cells_at(&self.ahead, 0)? })
    }

    /// Starts to check the formulas of a sheet. A whole column without results fails at once.
    fn check_results(&mut self, mapping: &Mapping<'_>) -> io::Result<()> {
        self.missing_results = Some(MissingResults::new(&self.header, mapping)?);
        if let Some(first) = self.next_with_data()? {
            self.ahead.push_front(first);
        }
        Ok(())
    }

    /// Reads until this number of rows is ahead. Returns false if the text ends before.
    fn read_ahead(&mut self, count: usize) -> io::Result<bool> {
        while self.ahead.len() < count {
            let Some(row) = self.rows.next()? else { return Ok(false) };
            self.ahead.push_back(row);
        }
        Ok(true)
    }

    pub(crate) fn has_identifier(&self) -> bool {
        !self.identifiers.is_empty()
    }

    pub(crate) fn delimiter(&self) -> u8 {
        self.rows.delimiter()
    }

    /// The next row with data, or `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Row>> {
        let Some(mut row) = self.next_with_data()? else { return Ok(None) };
        if self.is_members || self.is_rejects {
            row.cells = row.cells.map(|cells| cells.iter().map(unescaped).collect());
        }
        Ok(Some(row))
    }

    fn next_with_data(&mut self) -> io::Result<Option<Row>> {
        loop {
            self.read_ahead(1)?;
            let Some(mut row) = self.ahead.pop_front() else { return Ok(None) };
            if let Some(reason) = self.reason_to_skip(&row)? {
                warn_of_skipped(&self.warnings, &row, reason);
                continue;
            }
            if let Some(missing_results) = &self.missing_results {
                missing_results.clear(&mut row)?;
            }
            if row.cells.is_err() || filled(&row).next().is_some() {
                return Ok(Some(row));
            }
        }
    }

    fn reason_to_skip(&mut self, row: &Row) -> io::Result<Option<&'static str>> {
        Ok(match &row.cells {
            _ if self.is_members || self.is_rejects => None,
            Ok(cells) if *cells == self.header => Some("repeats the header"),
            Ok(cells) if self.is_total(cells) => Some("is a row of totals"),
            Ok(_) if self.is_footer(row)? => {
                self.is_below = true;
                Some("is below the table")
            }
            _ => None,
        })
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
    fn is_footer(&mut self, row: &Row) -> io::Result<bool> {
        if self.header.len() <= 1 || !self.may_be_footer(row) {
            return Ok(false);
        }
        for index in 0..FOOTER_ROWS_MAX {
            if !self.read_ahead(index + 1)? {
                let mut rest = [row].into_iter().chain(&self.ahead);
                return Ok(self.is_below || rest.any(reads_like_footer));
            }
            if !self.may_be_footer(&self.ahead[index]) {
                break;
            }
        }
        Ok(false)
    }

    fn may_be_footer(&self, row: &Row) -> bool {
        let is_short = row.cells.as_ref().is_ok_and(|cells| cells.len() < self.header.len());
        let is_single = filled(row).take(2).count() == 1;
        (is_short || is_single) && reads_like_footer(row) && !filled(row).any(is_address)
            || is_single
                && !row.content.contains('@')
                && (is_short || row.content.contains(' '))
                && row.content.contains(char::is_alphabetic)
    }
}

fn reads_like_footer(row: &Row) -> bool {
    // A formula without a result has no words, like a rule, but can be an identifier.
    WORDS.patterns.footer.is_in(&row.content)
        && filled(row).any(|cell| cell != missing_results::MARK)
}

fn warn_of_skipped(warnings: &Warnings, row: &Row, reason: &str) {
    let text = excerpt(&row.content).replace(missing_results::MARK, "");
    warnings.add(&format!("line {} {reason}, and is skipped: {text}", row.line));
}

fn cells_at(rows: &VecDeque<Row>, index: usize) -> Option<&StringRecord> {
    rows.get(index)?.cells.as_ref().ok()
}

fn filled(row: &Row) -> impl Iterator<Item = &str> {
    row.cells.iter().flatten().map(str::trim).filter(|cell| !cell.is_empty())
}

/// Whether a cell looks like an email address.
pub(crate) fn is_address(cell: &str) -> bool {
    let parts = cell.split_once('@').filter(|_| !cell.contains(' '));
    parts.is_some_and(|(mailbox, domain)| !mailbox.is_empty() && domain.contains('.'))
}

fn has_calling_code(cell: &str) -> bool {
    const DIGITS_MIN: usize = 8;
    let cell = acquaint_profile::ascii_digits(cell);
    cell.starts_with('+') && cell.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN
}

fn is_mapped(name: &str, mapping: &Mapping<'_>) -> bool {
    mapping.target_of(name).is_some() || name.parse::<Target>().is_ok()
}

fn is_mapped_header(names: &StringRecord, mapping: &Mapping<'_>) -> bool {
    names.iter().map(str::trim).all(|name| name.is_empty() || is_mapped(name, mapping))
}

fn is_mapped_row(row: &Row, mapping: &Mapping<'_>) -> bool {
    row.cells.as_ref().is_ok_and(|names| is_mapped_header(names, mapping))
}

/// The second line of a survey can have more known names than the first. It is the header only if
/// the flags name its columns.
fn first_line_of_header(rows: &VecDeque<Row>, found: usize, mapping: &Mapping<'_>) -> usize {
    let above = found.checked_sub(1).and_then(|index| cells_at(rows, index));
    let Some((header, row)) = above.zip(cells_at(rows, found)) else { return found };
    let is_second = SecondLine { header, row }.is_header(cells_at(rows, found + 1));
    let is_named = is_mapped_header(row, mapping) && !is_mapped_header(header, mapping);
    found - usize::from(is_second && !is_named)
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
        let is_mapped = |name: &str| is_mapped(name, mapping);
        if index == 0 && is_wide && names.iter().all(|name| is_mapped(name)) {
            return (0, names.len());
        }
        let layouts = Layouts::of(names.iter().copied());
        let known = names.iter().filter(|name| is_mapped(name) || layouts.known(name).is_some());
        // A label such as `Mobile` beside a number is no name of a column.
        let has_contact = has_address || names.iter().any(|name| has_calling_code(name));
        let has_value = has_contact || names.iter().any(|name| name.starts_with(char::is_numeric));
        let known = known.count().saturating_sub(usize::from(has_value && !is_wide || has_contact));
        // Below a full row of names, a value such as the state `ID` or the channel `Email` makes
        // no header of a row with numbers.
        let numbers = filled(row).filter(|cell| cell.starts_with(char::is_numeric)).count();
        let is_below_names = best_score.1 && filled(&rows[best]).count() >= filled(row).count();
        if is_below_names && known <= 2 && 5 * numbers >= filled(row).count() {
            continue;
        }
        // An unreadable header must be reported, and not be taken for a title.
        let score = (known, is_wide && !has_value || row.cells.is_err() && index == 0);
        if score > best_score {
            (best, best_score) = (index, score);
        }
    }
    (best, best_score.0)
}

fn identifier_columns(header: &StringRecord, mapping: &Mapping<'_>) -> Vec<usize> {
    let layouts = LazyCell::new(|| Layouts::of(header.iter().take(HEAD_CELLS_MAX)));
    let is_identifier = |name: &str| {
        let given = mapping.target_of(name).unwrap_or(name).parse().ok();
        let known = || layouts.known(name)?.target.parse().ok();
        given.or_else(known).is_some_and(|target: Target| target.is_identifier())
    };
    (0..header.len().min(HEAD_CELLS_MAX))
        .filter(|index| is_identifier(header[*index].trim()))
        .collect()
}
