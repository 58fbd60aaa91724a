//! The cells of a sheet as CSV in a temporary file.
//!
//! - Numbers have the 15 digits that a spreadsheet shows. No row is shorter than one above it.
//! - Derived ids depend on these texts. Leading zeros are therefore kept only on request.

use std::collections::BTreeSet;

use calamine::{Data, ExcelDateTime, ExcelDateTimeType};
use jiff::SignedDuration;
use jiff::civil::date;
use tempfile::SpooledTempFile;

use super::parts::check_number;
use super::zeros::ZeroFormat;
use super::{CELLS_MAX, Reason, check_size};
use crate::disk_map::{of_spool, spool};
use crate::tables::missing_results;
use crate::values::numbers::Decimal;

/// The limit of a sheet in Excel.
const COLUMNS_MAX: u64 = 16_384;
const DAY_SECONDS: f64 = 86_400.0;

/// The row and the column of a cell, from 0.
pub(crate) type Position = (u32, u32);

/// A sheet as text.
pub(super) struct Sheet {
    pub(super) text: SpooledTempFile,
    pub(super) lost_zeros: LostZeros,
}

/// The numbers of a sheet whose text lacks the leading zeros that their format shows.
#[derive(Clone, Default)]
pub(crate) struct LostZeros {
    /// The first one that is known.
    pub(crate) first: Option<Position>,
    /// The columns with whole numbers whose format is unknown.
    pub(crate) doubtful_columns: BTreeSet<usize>,
}

/// Writes cells as rows.
pub(super) struct SheetText {
    writer: csv::Writer<SpooledTempFile>,
    decimal: Option<Decimal>,
    keeps_zeros: bool,
    row: u32,
    cells: Vec<String>,
    bytes: u64,
    bytes_max: u64,
    filled_cells: u64,
    lost_zeros: LostZeros,
}

impl SheetText {
    pub(super) fn new(
        delimiter: u8,
        decimal: Option<Decimal>,
        keeps_zeros: bool,
        bytes_max: u64,
    ) -> Self {
        let writer =
            csv::WriterBuilder::new().delimiter(delimiter).flexible(true).from_writer(spool());
        Self {
            writer,
            decimal,
            keeps_zeros,
            row: 0,
            cells: Vec::new(),
            bytes: 0,
            bytes_max,
            filled_cells: 0,
            lost_zeros: LostZeros::default(),
        }
    }

    pub(super) fn put(
        &mut self,
        position: Position,
        value: &Data,
        format: Option<&ZeroFormat>,
    ) -> Result<(), Reason> {
        let text = cell_text(value, self.decimal);
        let shown = format.and_then(|format| Some(format.show(text.parse().ok()?)));
        match shown.filter(|shown| *shown != text) {
            Some(shown) if self.keeps_zeros => return self.put_text(position, shown),
            Some(_) => self.lost_zeros.first = self.lost_zeros.first.or(Some(position)),
            None => {}
        }
        self.put_text(position, text)
    }

    pub(super) fn put_of_unknown_format(
        &mut self,
        position: Position,
        value: &Data,
    ) -> Result<(), Reason> {
        let is_whole = match value {
            Data::Float(number) => number.fract() == 0.0,
            other => matches!(other, Data::Int(_)),
        };
        self.lost_zeros.doubtful_columns.extend(is_whole.then_some(position.1 as usize));
        self.put(position, value, None)
    }

    pub(super) fn put_missing_result(&mut self, position: Position) -> Result<(), Reason> {
        self.put_text(position, missing_results::MARK.to_owned())
    }

    pub(super) fn finish(mut self) -> Result<Sheet, Reason> {
        self.end_row()?;
        let text = self.writer.into_inner().map_err(|error| of_spool(error.into_error()))?;
        Ok(Sheet { text, lost_zeros: self.lost_zeros })
    }

    fn put_text(&mut self, (row, column): Position, text: String) -> Result<(), Reason> {
        if text.is_empty() {
            return Ok(());
        }
        if row < self.row {
            return Err(format!("row {} is out of order", row + 1).into());
        }
        self.filled_cells += 1;
        check_number("cells", self.filled_cells, CELLS_MAX)?;
        check_number("columns", u64::from(column) + 1, COLUMNS_MAX)?;
        while self.row < row {
            self.end_row()?;
        }
        self.bytes += text.len() as u64;
        self.cells.resize(self.cells.len().max(column as usize + 1), String::new());
        self.cells[column as usize] = text;
        check_size(self.bytes, self.bytes_max)
    }

    fn end_row(&mut self) -> Result<(), Reason> {
        self.writer.write_record(self.cells.iter_mut().map(std::mem::take))?;
        self.row += 1;
        self.bytes += self.cells.len() as u64 + 1;
        check_size(self.bytes, self.bytes_max)
    }
}

fn cell_text(value: &Data, decimal: Option<Decimal>) -> String {
    match value {
        // Its last digits are lost, and this form is no identifier.
        Data::Float(number) if number.abs() >= 1e15 => format!("{number:.14E}").replace('E', "E+"),
        Data::Float(number) => {
            let text = format!("{number:.14e}").parse().unwrap_or(*number).to_string();
            if decimal == Some(Decimal::Comma) { text.replace('.', ",") } else { text }
        }
        Data::DateTime(time) if time.is_duration() || time.as_f64().abs() < 1.0 => {
            let seconds = seconds(time);
            format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
        }
        Data::DateTime(time) => date_text(time).trim_end_matches(" 00:00:00").to_owned(),
        other => other.to_string(),
    }
}

fn seconds(time: &ExcelDateTime) -> i64 {
    (time.as_f64() * DAY_SECONDS).round() as i64
}

fn date_text(time: &ExcelDateTime) -> String {
    let days = time.as_f64();
    if days > 0.0 {
        let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
        return format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}");
    }
    // The library neither counts back from the epoch of a workbook, nor names it.
    let is_from_1904 = *time == ExcelDateTime::new(days, ExcelDateTimeType::DateTime, true);
    let epoch = if is_from_1904 { date(1904, 1, 1) } else { date(1899, 12, 30) };
    match epoch.at(0, 0, 0, 0).checked_add(SignedDuration::from_secs(seconds(time))) {
        Ok(earlier) => earlier.strftime("%Y-%m-%d %H:%M:%S").to_string(),
        Err(_) => days.to_string(),
    }
}
