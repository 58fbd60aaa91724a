//! A sheet of a workbook, or a table in a ZIP archive, as CSV in a temporary file.
//!
//! - The limit holds for the bytes that an archive really has, not for those that it declares.
//! - A formula gives its saved result. Numbers have the 15 digits that a spreadsheet shows.

use std::io::{self, BufReader, Cursor, Read, Seek};

use calamine::{Cell, Data, DataRef, Reader, SheetType, SheetVisible, Sheets};
use tempfile::SpooledTempFile;
use zip::ZipArchive;

use super::ods_extent;
use super::table::{Shape, Table};
use crate::disk_map::{of_spool, spool};
use crate::mapping::Mapping;
use crate::text::Source;
use crate::values::numbers::Decimal;
use crate::warnings::Warnings;

/// The limit of a file, of its unpacked parts together, and of the text of a sheet.
const BYTES_MAX: u64 = 256 << 20;
/// The bytes of a sheet in which its header is sought.
const HEAD_BYTES: u64 = 1 << 16;
const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
/// The start of an `.xls` file, and of a workbook with a password.
const COMPOUND_MAGIC: &[u8] = b"\xd0\xcf\x11\xe0";

/// The reason for which a file cannot be read. Only its text is reported.
pub(super) type Reason = Box<dyn std::error::Error>;

/// Whether a file with this start is a workbook or an archive.
pub(crate) fn is_packed(start: &[u8]) -> bool {
    start.starts_with(ZIP_MAGIC) || start.starts_with(COMPOUND_MAGIC)
}

/// The part of a file to read, and the form of its text.
pub(crate) struct Unpack<'a> {
    pub(crate) sheet: Option<&'a str>,
    pub(crate) delimiter: Option<u8>,
    pub(crate) mapping: &'a Mapping<'a>,
    pub(crate) warnings: &'a Warnings,
}

impl Unpack<'_> {
    /// The text, and the name of the file if it is from an archive.
    pub(crate) fn read(&self, source: Source) -> Result<(Source, Option<String>), Reason> {
        let mut bytes = Vec::new();
        source.take(BYTES_MAX + 1).read_to_end(&mut bytes)?;
        check_size(bytes.len() as u64)?;
        let mut tables = Vec::new();
        if bytes.starts_with(ZIP_MAGIC) {
            let mut archive = ZipArchive::new(Cursor::new(&bytes))?;
            let (mut unpacked, mut contents) = (0, Vec::new());
            for index in 0..archive.len() {
                let part = archive.by_index(index)?;
                let name = String::from_utf8_lossy(part.name_raw()).into_owned();
                contents.extend(name.eq_ignore_ascii_case(ods_extent::CONTENT).then_some(index));
                if name.to_lowercase().ends_with(".csv") && !name.starts_with("__MACOSX") {
                    tables.push((name, index));
                }
                unpacked += io::copy(&mut part.take(BYTES_MAX + 1 - unpacked), &mut io::sink())?;
                check_size(unpacked)?;
            }
            if !tables.is_empty() {
                let names = self.chosen(tables.iter().map(|(name, _)| name.clone()).collect())?;
                if names.len() != 1 {
                    let names = names.join(", ");
                    return Err(
                        format!("it has several files: choose with --sheet from {names}").into()
                    );
                }
                tables.retain(|(name, _)| *name == names[0]);
                let (name, index) = tables.swap_remove(0);
                let mut text = spool();
                io::copy(&mut archive.by_index(index)?, &mut text).map_err(of_spool)?;
                return Ok((from_start(text)?, Some(name)));
            }
            for index in contents {
                ods_extent::check(BufReader::new(archive.by_index(index)?))?;
            }
        }
        Ok((from_start(self.best_sheet(&bytes)?)?, None))
    }

    /// The name that `--sheet` selects, or all.
    fn chosen(&self, names: Vec<String>) -> Result<Vec<String>, Reason> {
        match self.sheet {
            None => Ok(names),
            Some(name) if names.iter().any(|one| one == name) => Ok(vec![name.to_owned()]),
            Some(name) => {
                Err(format!("unknown --sheet `{name}`: expected {}", names.join(", ")).into())
            }
        }
    }

    /// The first visible sheet with an identifier, otherwise the first with a value.
    fn best_sheet(&self, bytes: &[u8]) -> Result<SpooledTempFile, Reason> {
        let mut book = calamine::open_workbook_auto_from_rs(Cursor::new(bytes))
            .map_err(|_| "it is damaged, has a password, or is no xlsx, xlsb, xls or ods file")?;
        let sheets = book.sheets_metadata().iter().filter(|sheet| {
            sheet.typ == SheetType::WorkSheet
                && (self.sheet.is_some() || sheet.visible == SheetVisible::Visible)
        });
        let names = self.chosen(sheets.map(|sheet| sheet.name.clone()).collect())?;
        let mut found = None;
        for name in &names {
            let mut text = self.sheet_text(&mut book, name)?;
            let mut head = Vec::new();
            text.rewind()?;
            text.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
            let shape = Shape { delimiter: self.delimiter, ..Shape::default() };
            let table =
                Table::open(Box::new(Cursor::new(head)), shape, self.mapping, Warnings::default())?;
            if table.has_identifier() {
                found = Some((name, text));
                break;
            }
            found = found.or((!table.header.is_empty()).then_some((name, text)));
        }
        let (name, text) = found.ok_or("no sheet has a value")?;
        if names.len() > 1 {
            let names = names.join(", ");
            self.warnings
                .add(&format!("only the sheet `{name}` is read; --sheet selects from {names}"));
        }
        Ok(text)
    }

    fn sheet_text(
        &self,
        book: &mut Sheets<Cursor<&[u8]>>,
        name: &str,
    ) -> Result<SpooledTempFile, Reason> {
        let writer = csv::WriterBuilder::new()
            .delimiter(self.delimiter.unwrap_or(b','))
            .flexible(true)
            .from_writer(spool());
        let mut sheet = SheetText { writer, row: 0, cells: Vec::new(), bytes: 0 };
        let decimal = self.mapping.formats.decimal;
        let mut put = |cell: Cell<DataRef<'_>>| {
            sheet.put(cell.get_position(), cell_text(&cell.get_value().clone().into(), decimal))
        };
        // Cell by cell where the library allows it, since a range takes memory for the empty ones.
        match book {
            Sheets::Xlsx(book) => {
                let mut cells = book.worksheet_cells_reader(name)?;
                while let Some(cell) = cells.next_cell()? {
                    put(cell)?;
                }
            }
            Sheets::Xlsb(book) => {
                let mut cells = book.worksheet_cells_reader(name)?;
                while let Some(cell) = cells.next_cell()? {
                    put(cell)?;
                }
            }
            _ => {
                let range = book.worksheet_range(name)?;
                let (top, left) = range.start().unwrap_or_default();
                for (row, column, value) in range.used_cells() {
                    sheet
                        .put((top + row as u32, left + column as u32), cell_text(value, decimal))?;
                }
            }
        }
        sheet.end_row()?;
        sheet.writer.into_inner().map_err(|error| of_spool(error.into_error()).into())
    }
}

pub(super) fn check_size(bytes: u64) -> Result<(), Reason> {
    let limit = BYTES_MAX >> 20;
    if bytes > BYTES_MAX {
        let reason = format!("its unpacked size exceeds limit {limit} MiB: save the table as CSV");
        return Err(reason.into());
    }
    Ok(())
}

fn from_start(mut text: SpooledTempFile) -> io::Result<Source> {
    text.rewind()?;
    Ok(Box::new(BufReader::new(text)))
}

/// Writes cells as rows. No row is shorter than one above it.
struct SheetText {
    writer: csv::Writer<SpooledTempFile>,
    row: u32,
    cells: Vec<String>,
    bytes: u64,
}

impl SheetText {
    fn put(&mut self, (row, column): (u32, u32), text: String) -> Result<(), Reason> {
        if text.is_empty() {
            return Ok(());
        }
        if row < self.row {
            return Err(format!("row {} is out of order", row + 1).into());
        }
        while self.row < row {
            self.end_row()?;
        }
        self.bytes += text.len() as u64;
        self.cells.resize(self.cells.len().max(column as usize + 1), String::new());
        self.cells[column as usize] = text;
        check_size(self.bytes)
    }

    fn end_row(&mut self) -> Result<(), Reason> {
        self.writer.write_record(self.cells.iter_mut().map(std::mem::take))?;
        self.row += 1;
        self.bytes += self.cells.len() as u64 + 1;
        check_size(self.bytes)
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
        Data::DateTime(time) if time.is_duration() || time.as_f64() < 1.0 => {
            let seconds = (time.as_f64() * 86_400.0).round() as i64;
            format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
        }
        Data::DateTime(time) => {
            let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
            let text = format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}");
            text.trim_end_matches(" 00:00:00").to_owned()
        }
        other => other.to_string(),
    }
}
