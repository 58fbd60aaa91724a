//! The way from the bytes of a file and the flags to its messages.

use std::io::{BufRead, Cursor, Read};
use std::path::Path;

use anyhow::{Context, bail};

use super::encoding::{Encoding, Source, to_utf8};
use super::lines::Lines;
use super::proposal::{Proposal, SAMPLE_BYTES, Sample};
use super::table::{Shape, Table};
use super::warnings::Warnings;
use super::workbook::{Unpack, is_packed};
use super::{Arguments, Format, format_of, has_ending};
use crate::exit::InvalidArguments;

/// A file whose messages can be read.
pub(super) struct File {
    pub(super) lines: Lines,
    /// The mapping of a table, with `--auto` or `--dry-run`.
    pub(super) proposal: Option<Proposal>,
    /// The flags that the content has completed.
    pub(super) format: Option<Format>,
    pub(super) encoding: Option<Encoding>,
    pub(super) shape: Shape,
    pub(super) warnings: Warnings,
}

impl File {
    pub(super) fn open(arguments: &Arguments, mut source: Source) -> anyhow::Result<Self> {
        let Arguments { mut format, mut encoding, delimiter, header_line, .. } = *arguments;
        let (mapping, warnings) = (arguments.mapping(), Warnings::default());
        let proposes = arguments.auto || arguments.dry_run;
        let mut path = arguments.file.clone();
        let is_tsv = has_ending(&path, ".tsv") || has_ending(&path, ".tsv.gz");
        let mut shape = Shape { delimiter, header_line, is_sheet: false };
        if is_tsv && format.is_none() {
            shape.delimiter.get_or_insert(b'\t');
        }
        let is_packed = is_packed(source.fill_buf()?);
        if is_packed {
            let sheet = arguments.sheet.as_deref();
            let unpack = Unpack { sheet, delimiter, mapping: &mapping, warnings: &warnings };
            let (text, name) = unpack.read(source).map_err(|error| {
                InvalidArguments(format!("cannot read the workbook or archive: {error}"))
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
                bail!(InvalidArguments(message.to_owned()));
            }
            let lines = Lines::json(source)?;
            return Ok(Self { lines, proposal: None, format, encoding, shape, warnings });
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
        Ok(Self { lines, proposal, format, encoding, shape, warnings })
    }
}

fn may_be_table(path: &Path, start: &[u8]) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    !name.contains("json") && !matches!(start, [] | [b'{' | b'[', ..])
}

/// The start of a source, which stays to be read.
fn peek(source: &mut Source) -> anyhow::Result<Vec<u8>> {
    let mut head = Vec::new();
    source.take(SAMPLE_BYTES as u64).read_to_end(&mut head).context("cannot read the input")?;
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
