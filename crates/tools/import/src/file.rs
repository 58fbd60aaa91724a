//! The way from the bytes of a file and the settings to its messages.

use std::io::{BufRead, Cursor, Read};
use std::path::Path;

use crate::error::Error;
use crate::messages::Lines;
use crate::proposal::{Proposal, SAMPLE_BYTES, Sample};
use crate::settings::{Format, Settings, format_of, has_ending};
use crate::tables::{Shape, Table, Unpack, is_packed};
use crate::text::{Encoding, Source, to_utf8};
use crate::warnings::Warnings;

/// A file whose messages can be read.
pub struct File {
    /// The messages.
    pub lines: Lines,
    /// The mapping of a table, if the settings ask for a proposal.
    pub proposal: Option<Proposal>,
    pub(crate) sheet: Option<String>,
    /// The settings that the content has completed.
    pub(crate) format: Option<Format>,
    pub(crate) encoding: Option<Encoding>,
    pub(crate) shape: Shape,
    /// The warnings so far. Reading the lines adds more.
    pub warnings: Warnings,
}

impl File {
    /// Reads the start of a file. An invalid mapping is an error before anything is sent.
    pub fn open(settings: &Settings, mut source: Source) -> Result<Self, Error> {
        let Settings { proposes, mut format, mut encoding, delimiter, header_line, .. } = *settings;
        let (mapping, warnings) = (settings.mapping(), Warnings::default());
        let sheet = settings.sheet.clone();
        let mut path = settings.name.clone();
        let is_tsv = has_ending(&path, ".tsv") || has_ending(&path, ".tsv.gz");
        let mut shape = Shape { delimiter, header_line, is_sheet: false };
        if is_tsv && format.is_none() {
            shape.delimiter.get_or_insert(b'\t');
        }
        let is_packed = is_packed(source.fill_buf()?);
        if is_packed {
            let sheet = sheet.as_deref();
            let unpack = Unpack { sheet, delimiter, mapping: &mapping, warnings: &warnings };
            let (text, name) = unpack.read(source).map_err(|error| {
                Error::Invalid(format!("cannot read the workbook or archive: {error}"))
            })?;
            (source, shape.is_sheet) = (text, name.is_none());
            path = name.map_or(path, Into::into);
        }
        let mut source = to_utf8(source, encoding.filter(|_| !shape.is_sheet))?;
        let start = source.fill_buf()?.trim_ascii_start();
        let is_table = is_packed || format.unwrap_or(format_of(&path)) == Format::Csv;
        if !is_table && proposes && format.is_none() && may_be_table(&path, start) {
            format = Some(Format::Csv);
        } else if !is_table {
            if !mapping.is_empty() {
                let message = "--map, --constant and the flags for cells apply to tables only; is \
                               --format csv missing?";
                return Err(Error::Invalid(message.to_owned()));
            }
            let lines = Lines::json(source)?;
            return Ok(Self { lines, proposal: None, sheet, format, encoding, shape, warnings });
        }
        let mut proposal = None;
        if proposes {
            let mut head = peek(&mut source)?;
            if encoding.is_none() && is_western(&head) {
                warnings.add("the file is not UTF-8, and is read as windows-1252");
                encoding = Some(Encoding::Windows1252);
                source = to_utf8(source, encoding)?;
                head = peek(&mut source)?;
            }
            let sample = Sample::new(head, &mut shape, &mapping, &warnings)?;
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            proposal = Some(Proposal::new(sample, &name, &mapping, &warnings));
        }
        let mapping = proposal.as_ref().map_or(mapping, Proposal::mapping);
        let lines =
            Lines::table(Table::open(source, shape, &mapping, warnings.clone())?, &mapping)?;
        Ok(Self { lines, proposal, sheet, format, encoding, shape, warnings })
    }

    /// Whether the whole input is read before the first message.
    pub fn reads_ahead(&self) -> bool {
        self.shape.is_sheet || self.lines.reads_ahead()
    }
}

fn may_be_table(path: &Path, start: &[u8]) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    !name.contains("json") && !matches!(start, [] | [b'{' | b'[', ..])
}

/// The start of a source, which stays to be read.
fn peek(source: &mut Source) -> Result<Vec<u8>, Error> {
    let mut head = Vec::new();
    source.take(SAMPLE_BYTES as u64).read_to_end(&mut head).map_err(Error::Sample)?;
    let rest = std::mem::replace(source, Box::new(std::io::empty()));
    *source = Box::new(Cursor::new(head.clone()).chain(rest));
    Ok(head)
}

/// Whether a text has single letters beyond ASCII, and none in UTF-8. The code pages of other
/// scripts have whole words of them.
fn is_western(head: &[u8]) -> bool {
    std::str::from_utf8(head).is_err_and(|error| error.error_len().is_some())
        && head.utf8_chunks().all(|chunk| chunk.valid().is_ascii())
        && head.split(u8::is_ascii).all(|letters| letters.len() < 4)
}
