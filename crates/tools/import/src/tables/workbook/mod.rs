//! A sheet of a workbook, or a table in a ZIP archive, as CSV in a temporary file.
//!
//! - The limit holds for the bytes that an archive really has, not for those that it declares.
//! - A formula gives its saved result, or the mark of [`super::missing_results`].

mod cells;
pub(crate) mod ods_extent;
pub(crate) mod parts;
mod sheet_text;
#[cfg(test)]
mod tests;
pub(crate) mod zeros;

use std::io::{self, BufReader, Cursor, Read, Seek};

use calamine::{Reader, SheetType, SheetVisible};
use tempfile::SpooledTempFile;
use zip::ZipArchive;

use self::parts::Parts;
pub(crate) use self::sheet_text::LostZeros;
use self::sheet_text::{Sheet, SheetText};
use super::table::{Shape, Table};
use crate::disk_map::{of_spool, spool};
use crate::mapping::Mapping;
use crate::settings::UNPACKED_BYTES_MAX;
use crate::text::Source;
use crate::warnings::Warnings;

/// The limit of a file, of its unpacked parts together, and of the text of a sheet.
const BYTES_MAX: u64 = 256 << 20;
/// The limit of the cells that are read or take memory, and of their different texts.
const CELLS_MAX: u64 = 8_000_000;
/// The bytes of a sheet in which its header is sought.
const HEAD_BYTES: u64 = 1 << 16;
/// The sheets of an upload in which an identifier is sought.
const SHEETS_MAX: usize = 8;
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
    pub(crate) is_upload: bool,
    pub(crate) mapping: &'a Mapping<'a>,
    pub(crate) warnings: &'a Warnings,
}

/// The table in a workbook or an archive.
pub(crate) struct Unpacked {
    pub(crate) text: Source,
    /// The name of the file, if it is from an archive.
    pub(crate) name: Option<String>,
    pub(crate) lost_zeros: LostZeros,
}

impl Unpack<'_> {
    /// With `keeps_zeros`, a number has the leading zeros of its format.
    pub(crate) fn read(&self, source: Source, keeps_zeros: bool) -> Result<Unpacked, Reason> {
        let (mut bytes, bytes_max) = (Vec::new(), self.bytes_max());
        source.take(bytes_max + 1).read_to_end(&mut bytes)?;
        check_size(bytes.len() as u64, bytes_max)?;
        let (mut tables, mut parts) = (Vec::new(), Parts::default());
        if bytes.starts_with(ZIP_MAGIC) {
            let mut archive = ZipArchive::new(Cursor::new(&bytes))?;
            let mut unpacked = 0;
            for index in 0..archive.len() {
                let part = archive.by_index(index)?;
                let name = String::from_utf8_lossy(part.name_raw()).into_owned();
                if name.to_lowercase().ends_with(".csv") && !name.starts_with("__MACOSX") {
                    tables.push((name, index));
                }
                unpacked += io::copy(&mut part.take(bytes_max + 1 - unpacked), &mut io::sink())?;
                check_size(unpacked, bytes_max)?;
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
                let lost_zeros = LostZeros::default();
                return Ok(Unpacked { text: from_start(text)?, name: Some(name), lost_zeros });
            }
            for index in 0..archive.len() {
                let part = archive.by_index(index)?;
                let name = String::from_utf8_lossy(part.name_raw()).into_owned();
                parts.examine(&name, BufReader::new(part))?;
            }
        }
        let Sheet { text, lost_zeros } = self.best_sheet(&bytes, &parts, keeps_zeros)?;
        Ok(Unpacked { text: from_start(text)?, name: None, lost_zeros })
    }

    fn bytes_max(&self) -> u64 {
        if self.is_upload { UNPACKED_BYTES_MAX } else { BYTES_MAX }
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
    fn best_sheet(&self, bytes: &[u8], parts: &Parts, keeps_zeros: bool) -> Result<Sheet, Reason> {
        let mut book = if self.is_upload { cells::open_xlsx(bytes)? } else { cells::open(bytes)? };
        let sheets = book.sheets_metadata().iter().filter(|sheet| {
            sheet.typ == SheetType::WorkSheet
                && (self.sheet.is_some() || sheet.visible == SheetVisible::Visible)
        });
        let names = self.chosen(sheets.map(|sheet| sheet.name.clone()).collect())?;
        let mut found = None;
        let tried_max = if self.is_upload { SHEETS_MAX } else { names.len() };
        for name in names.iter().take(tried_max) {
            let delimiter = self.delimiter.unwrap_or(b',');
            let mut writer = SheetText::new(
                delimiter,
                self.mapping.formats.decimal,
                keeps_zeros,
                self.bytes_max(),
            );
            cells::copy(&mut book, parts, name, &mut writer)?;
            let mut sheet = writer.finish()?;
            let mut head = Vec::new();
            sheet.text.rewind()?;
            sheet.text.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
            let shape = Shape { delimiter: self.delimiter, ..Shape::default() };
            let table =
                Table::open(Box::new(Cursor::new(head)), shape, self.mapping, Warnings::default())?;
            if table.has_identifier() {
                found = Some((name, sheet));
                break;
            }
            found = found.or((!table.header.is_empty()).then_some((name, sheet)));
        }
        let (name, sheet) = found.ok_or("no sheet has a value")?;
        if names.len() > 1 {
            let names = names.join(", ");
            self.warnings
                .add(&format!("only the sheet `{name}` is read; --sheet selects from {names}"));
        }
        if !sheet.lost_zeros.doubtful_columns.is_empty() {
            self.warnings.add(
                "number formats are read only from xlsx files; if ids or postal codes show leading \
                 zeros, save the table as CSV",
            );
        }
        Ok(sheet)
    }
}

fn check_size(bytes: u64, bytes_max: u64) -> Result<(), Reason> {
    let limit = bytes_max >> 20;
    if bytes > bytes_max {
        let reason = format!("its unpacked size exceeds limit {limit} MiB: save the table as CSV");
        return Err(reason.into());
    }
    Ok(())
}

fn from_start(mut text: SpooledTempFile) -> io::Result<Source> {
    text.rewind()?;
    Ok(Box::new(BufReader::new(text)))
}
