//! The way from the bytes of a file and the settings to its messages.

use std::io::{self, BufRead, Read};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Instant;

use encoding_rs::UTF_8;

use crate::error::Error;
use crate::mail::{Mailbox, mbox};
use crate::mapping::Target;
use crate::messages::Lines;
use crate::proposal::{Proposal, Question, SAMPLE_BYTES, Sample};
use crate::replay::Replay;
use crate::settings::{Format, Settings, format_of, has_ending};
use crate::tables::workbook::LostZeros;
use crate::tables::{Shape, Table, Unpack, is_packed, refuse_parquet};
use crate::text::{Encoding, Source, guess_encoding, has_utf8, to_utf8};
use crate::warnings::Warnings;

/// A file whose messages can be read.
pub struct File {
    /// The messages.
    pub lines: Lines,
    /// The mapping of a table, if the settings ask for a proposal.
    pub proposal: Option<Proposal>,
    /// The input of the proposal.
    copy: Option<TableCopy>,
    pub(crate) settings: Settings,
    /// The settings that the content has completed.
    pub(crate) format: Option<Format>,
    pub(crate) encoding: Option<Encoding>,
    pub(crate) shape: Shape,
    /// The warnings so far. Reading the lines adds more.
    pub warnings: Warnings,
}

/// A whole table as text, for which mappings are proposed.
#[derive(Clone)]
struct TableCopy {
    text: Replay,
    name: String,
    format: Option<Format>,
    encoding: Option<Encoding>,
    /// The guess for a text that has letters of UTF-8, too. The text is not decoded yet.
    doubted_encoding: Option<Encoding>,
    shape: Shape,
    lost_zeros: LostZeros,
    /// The warnings that hold for every mapping.
    warnings: Vec<String>,
}

impl File {
    /// Reads the start of a file, or for a proposal a whole table.
    /// An invalid mapping is an error before anything is sent.
    pub fn open(settings: &Settings, mut source: Source) -> Result<Self, Error> {
        let Settings { proposes, mut format, mut encoding, delimiter, header_line, .. } = *settings;
        let (mapping, warnings) = (settings.mapping(), Warnings::default());
        let mut path = settings.name.clone();
        let is_tsv = has_ending(&path, ".tsv") || has_ending(&path, ".tsv.gz");
        let mut shape = Shape { delimiter, header_line, is_sheet: false };
        if is_tsv && format.is_none() {
            shape.delimiter.get_or_insert(b'\t');
        }
        refuse_parquet(source.fill_buf()?, &path)?;
        let is_packed = is_packed(source.fill_buf()?);
        let mut lost_zeros = LostZeros::default();
        if is_packed {
            let (sheet, is_upload) = (settings.sheet.as_deref(), settings.is_upload);
            let unpack =
                Unpack { sheet, delimiter, is_upload, mapping: &mapping, warnings: &warnings };
            let table = unpack.read(source, settings.has_zeros()).map_err(|error| {
                Error::Invalid(format!("cannot read the workbook or archive: {error}"))
            })?;
            refuse_lost_zeros(settings, &table.lost_zeros)?;
            source = table.text;
            lost_zeros = table.lost_zeros;
            shape.is_sheet = table.name.is_none();
            path = table.name.map_or(path, Into::into);
        }
        let given = if shape.is_sheet { Some(UTF_8) } else { encoding };
        let (mut source, named) = to_utf8(source, given)?;
        let start = source.fill_buf()?.trim_ascii_start();
        refuse_zero_bytes(start)?;
        let is_table = is_packed || format.unwrap_or(format_of(&path)) == Format::Csv;
        let is_mail = match format {
            Some(given) => given == Format::Mail,
            None => format_of(&path) == Format::Mail || mbox::is_mail(start),
        };
        if settings.is_upload && !is_table && (is_mail || !may_be_table(&path, start)) {
            let message = "the file is no table: JSON and mail need the command `acquaint import`";
            return Err(Error::Invalid(message.to_owned()));
        }
        if is_mail && !is_table {
            let mut mailbox = Mailbox::new();
            mailbox.add_file(&path.to_string_lossy(), source).map_err(Error::Sample)?;
            return Self::of_mailbox(settings, mailbox);
        }
        if !settings.company.is_empty() || !settings.customers.is_empty() {
            let message = "--customer or --company applies to mail only; is --format mail missing?";
            return Err(Error::Invalid(message.to_owned()));
        }
        if !is_table && proposes && format.is_none() && may_be_table(&path, start) {
            format = Some(Format::Csv);
        } else if !is_table || !proposes {
            let lines = match is_table {
                true => {
                    Lines::table(Table::open(source, shape, &mapping, warnings.clone())?, &mapping)?
                }
                false if mapping.is_empty() => Lines::json(source)?,
                false => {
                    let message = "--map, --constant and the flags for cells apply to tables only; \
                                   is --format csv missing?";
                    return Err(Error::Invalid(message.to_owned()));
                }
            };
            let (proposal, copy, settings) = (None, None, settings.clone());
            return Ok(Self { lines, proposal, copy, settings, format, encoding, shape, warnings });
        }
        let mut text = Replay::new(source).map_err(Error::Sample)?;
        let mut doubted_encoding = None;
        if named.is_none()
            && let Some(part) = find_part(text.source(), |part| !part.is_ascii())?
            && let guessed = guess_encoding(&part)
            && guessed != UTF_8
        {
            if find_part(text.source(), has_utf8)?.is_some() {
                doubted_encoding = Some(guessed);
            } else {
                warnings.add(&format!("the file is not UTF-8, and is read as {}", guessed.name()));
                encoding = Some(guessed);
                text = Replay::new(to_utf8(text.source(), encoding)?.0)?;
            }
        }
        text.begun = settings.is_upload.then(Instant::now);
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let warnings = warnings.all();
        let copy = TableCopy {
            text,
            name,
            format,
            encoding,
            doubted_encoding,
            shape,
            lost_zeros,
            warnings,
        };
        Self::propose(settings, copy)
    }

    /// Reads the mails in the folder that the settings name.
    pub fn of_folder(settings: &Settings) -> Result<Self, Error> {
        Self::of_mailbox(settings, Mailbox::of_folder(&settings.name)?)
    }

    fn of_mailbox(settings: &Settings, mut mailbox: Mailbox) -> Result<Self, Error> {
        // Each mail names its own encoding.
        if !settings.mapping().is_empty() || settings.kind.is_some() || settings.encoding.is_some()
        {
            let message = "--encoding, --kind, --map and the flags for cells do not apply to mail";
            return Err(Error::Invalid(message.to_owned()));
        }
        mailbox.set_company(settings)?;
        Ok(Self {
            warnings: mailbox.warnings.clone(),
            lines: Lines::mail(mailbox),
            proposal: None,
            copy: None,
            settings: settings.clone(),
            format: Some(Format::Mail),
            encoding: None,
            shape: Shape::default(),
        })
    }

    /// Whether the messages are those of mails. Their numbers then count mails instead of lines.
    pub fn is_mail(&self) -> bool {
        self.format == Some(Format::Mail)
    }

    /// The same file with settings that have the answer to a question.
    pub fn reopen(mut self, settings: &Settings) -> Result<Self, Error> {
        match self.copy {
            Some(mut copy) => {
                if copy.doubted_encoding.take_if(|_| settings.encoding.is_some()).is_some() {
                    copy.encoding = settings.encoding;
                    copy.text = Replay::new(to_utf8(copy.text.source(), copy.encoding)?.0)?;
                }
                Self::propose(settings, copy)
            }
            None => {
                self.lines.set_company(settings)?;
                Ok(self)
            }
        }
    }

    fn propose(settings: &Settings, copy: TableCopy) -> Result<Self, Error> {
        let TableCopy { format, encoding, mut shape, .. } = copy;
        let warnings = Warnings::default();
        copy.warnings.iter().for_each(|text| warnings.add(text));
        let sample = Sample::new(&copy.text, &mut shape, &settings.mapping(), &warnings)?;
        let mut proposal = Proposal::new(sample, &copy.name, settings, &warnings);
        if settings.keeps_zeros.is_none() {
            let question = zeros_question(&proposal, &copy.lost_zeros);
            proposal.questions.extend(question);
        }
        if let Some(guessed) = copy.doubted_encoding {
            // The names of the columns, and so the other questions, depend on its answer.
            proposal.questions = vec![encoding_question(guessed)];
            proposal.ids.clear();
        }
        let mapping = proposal.mapping();
        let table = Table::open(copy.text.source(), shape, &mapping, warnings.clone())?;
        let lines = Lines::table(table, &mapping)?;
        Ok(Self {
            lines,
            proposal: Some(proposal),
            copy: Some(copy),
            settings: settings.clone(),
            format,
            encoding,
            shape,
            warnings,
        })
    }

    /// The messages of a table with a proposal, once more. The lines stay to be read.
    pub fn second_lines(&self) -> Result<Option<Lines>, Error> {
        self.lines_in(u64::MAX)
    }

    /// The same for its start.
    pub(crate) fn first_lines(&self) -> Result<Option<Lines>, Error> {
        self.lines_in(SAMPLE_BYTES)
    }

    fn lines_in(&self, bytes: u64) -> Result<Option<Lines>, Error> {
        let (Some(copy), Some(proposal)) = (&self.copy, &self.proposal) else { return Ok(None) };
        let (start, mapping) = (copy.text.source().take(bytes), proposal.mapping());
        let table = Table::open(Box::new(start), self.shape, &mapping, Warnings::default())?;
        Lines::table(table, &mapping).map(Some)
    }

    /// The size of the copy from which the lines are read, and their place in it, in bytes.
    pub fn progress(&self) -> Option<(u64, Arc<AtomicU64>)> {
        self.copy.as_ref().map(|copy| (copy.text.bytes, Arc::clone(&copy.text.position)))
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

/// The first part of a text that meets a condition.
fn find_part(mut source: Source, is_wanted: fn(&[u8]) -> bool) -> io::Result<Option<Vec<u8>>> {
    loop {
        let mut part = Vec::new();
        if source.by_ref().take(SAMPLE_BYTES).read_to_end(&mut part)? == 0 {
            return Ok(None);
        }
        if is_wanted(&part) {
            return Ok(Some(part));
        }
    }
}

fn encoding_question(guessed: Encoding) -> Question {
    let flag = |encoding: Encoding| [("--encoding", encoding.name().to_lowercase())];
    Question::new("the file has letters of UTF-8, but also bytes that are none")
        .or("it is UTF-8, and its damaged rows are rejected", flag(UTF_8))
        .or(format!("it is `{}`", guessed.name()), flag(guessed))
        .or_text("--encoding", "", "LABEL")
}

/// The login `00123` is another customer than `123`, so the user must choose.
fn refuse_lost_zeros(settings: &Settings, lost: &LostZeros) -> Result<(), Error> {
    let Some((row, column)) = lost.first.filter(|_| settings.keeps_zeros.is_none()) else {
        return Ok(());
    };
    Err(Error::Invalid(format!(
        "cannot import without --leading-zeros keep or drop: the number in row {}, column {} has \
         leading zeros in its format",
        row + 1,
        column + 1
    )))
}

/// The same doubt about an identifier in a workbook whose formats are not read.
fn zeros_question(proposal: &Proposal, lost: &LostZeros) -> Option<Question> {
    let mut columns = lost.doubtful_columns.iter().filter_map(|index| proposal.columns.get(*index));
    let ids =
        columns.find(|one| one.target.parse().is_ok_and(|one: Target| one.is_identifier()))?;
    let reason = format!(
        "the numbers in `{}` are read without their format; if they show leading zeros, save the \
         table as xlsx or CSV",
        ids.key
    );
    Some(Question::new(reason).or("they show none", [("--leading-zeros", "drop".to_owned())]))
}

/// Zero bytes are valid UTF-8, so without this error they would become a part of names and values.
fn refuse_zero_bytes(start: &[u8]) -> Result<(), Error> {
    if start.iter().take(4).any(|byte| *byte == 0) {
        let message = "the file is no text, UTF-32, or UTF-16 without a byte-order mark: \
                       save it as UTF-8; for UTF-16, you can add --encoding utf-16le";
        return Err(Error::Invalid(message.to_owned()));
    }
    Ok(())
}
