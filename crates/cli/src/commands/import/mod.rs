//! `acquaint import`: interactions from a file; safe to repeat.
//!
//! [`acquaint_import`] reads and sends the file. This command has the flags, the output and the
//! exit code.

mod choices;
mod failure;
mod preview;
mod summary;

use std::path::PathBuf;

use acquaint_client::{Client, ClientError};
use acquaint_import::{
    Assignment, Dates, Decimal, Exported, File, Formats, Item, Settings, Summary, Warnings,
    time_zone,
};
use anyhow::Context;
use clap::Args;
use jiff::tz::TimeZone;

use self::choices::{DateOrder, Encoding, Format};
use self::failure::reported;
use crate::connect::Connection;
use crate::exit::{Exit, InvalidArguments};
use crate::input::Input;
use crate::terminal::{self, Progress, printable};

pub(crate) use acquaint_import::{Entry, Options, Rejects};

/// The arguments of an import.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// NDJSON, JSON or CSV file, optionally compressed with gzip, or a workbook; - for standard
    /// input
    file: PathBuf,
    #[command(flatten)]
    connection: Connection,
    /// Apply the mapping that --dry-run proposes, and print it; other flags take precedence
    #[arg(long)]
    auto: bool,
    /// Format of the file; by default CSV for names with .csv or .tsv, otherwise NDJSON
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// CSV: target of a column, for example "Customer No=userId", "Mail=traits.email",
    /// "Card=id.loyalty_id", "Total=properties.revenue:number", or "Notes=-" to leave the column
    /// out; repeatable
    #[arg(long = "map", value_name = "COLUMN=TARGET", allow_hyphen_values = true, value_parser = Assignment::of_column)]
    map: Vec<Assignment>,
    /// CSV: member with the same value in every row, for example type=track or
    /// "event=Order Completed"; repeatable
    #[arg(long = "constant", value_name = "TARGET=VALUE", value_parser = Assignment::of_constant)]
    constants: Vec<Assignment>,
    /// CSV: delimiter between cells, by default a comma; tab for a tab
    #[arg(long, value_name = "CHARACTER", value_parser = delimiter)]
    delimiter: Option<u8>,
    /// CSV: character before the fraction of numbers, . or ,; with it, numbers may have separators
    /// between thousands
    #[arg(long, value_name = "CHARACTER", value_parser = Decimal::parse)]
    decimal: Option<Decimal>,
    /// CSV: time zone of times without an offset, such as 31.10.2025 14:05; for example
    /// Europe/Berlin
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    timezone: Option<TimeZone>,
    /// CSV: order of day and month in dates such as 05/10/2025
    #[arg(long, value_enum)]
    date_order: Option<DateOrder>,
    /// Sheet of a workbook, or CSV file of a ZIP archive; by default the first sheet with an
    /// identifier
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// CSV: number of the line with the names of the columns; by default it is found
    #[arg(long, value_name = "NUMBER")]
    header_line: Option<u64>,
    /// CSV: value that means an empty cell, for example NULL; repeatable
    #[arg(long, value_name = "VALUE")]
    empty: Vec<String>,
    /// CSV: what happens to the apostrophe in cells such as '00123; by default keep
    #[arg(long, value_name = "ACTION", value_parser = ["keep", "strip"])]
    apostrophes: Option<String>,
    /// CSV: whether a trait or property that lacks its type stays as text; by default its row is
    /// rejected
    #[arg(long, value_name = "ACTION", value_parser = ["reject", "keep"])]
    odd_cells: Option<String>,
    /// CSV: what happens to a row that lacks its last cells; by default reject
    #[arg(long, value_name = "ACTION", value_parser = ["reject", "keep"])]
    short_rows: Option<String>,
    /// Encoding of the file; by default UTF-8, or UTF-16 if the file starts like it
    #[arg(long, value_enum)]
    encoding: Option<Encoding>,
    /// Messages per batch, at most 2,500
    #[arg(long, value_name = "NUMBER", default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..=2_500))]
    batch: u32,
    /// Batches in flight at the same time, at most 256
    #[arg(long, value_name = "NUMBER", default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=256))]
    in_flight: u32,
    /// Retries of a batch while the node is busy or unavailable
    #[arg(long, value_name = "NUMBER", default_value_t = 10)]
    retries: u32,
    /// Output file for rejected lines, with number and reason; by default the name of the input
    /// with .rejects.ndjson, in the current directory. For a name with .csv the rejected rows of a
    /// CSV file are written as CSV, to be corrected and imported again
    #[arg(long, value_name = "FILE")]
    rejects: Option<PathBuf>,
    /// Output file for the numbers of lines with notes, for example on an identifier that was left
    /// out; by default the name of the input with .notes.ndjson, in the current directory
    #[arg(long, value_name = "FILE")]
    notes: Option<PathBuf>,
    /// Print the first five messages as they would be sent, and for CSV a proposed mapping; send
    /// nothing
    #[arg(long)]
    dry_run: bool,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    if arguments.dry_run {
        preview::run(&arguments)?;
        return Ok(Exit::Success);
    }
    let client = arguments.connection.client()?;
    // A wrong address is reported at once, not after all retries.
    if let Err(error @ ClientError::Connection { .. }) = client.ready().await {
        return Err(error.into());
    }
    let input = arguments.open()?;
    let file = File::open(&arguments.settings(), input.reader).map_err(reported)?;
    let warned = announce(&arguments, &file)?;
    let applied = file.words();
    let bytes_total = input.bytes_total.filter(|_| !file.reads_ahead());
    let File { mut lines, warnings, .. } = file;
    let progress = Progress::of_bytes(bytes_total, input.bytes_read);
    let path = |given: &Option<PathBuf>, ending| {
        given.clone().unwrap_or_else(|| output_of(&arguments.file, ending))
    };
    let rejects_path = path(&arguments.rejects, ".rejects.ndjson");
    let notes_path = path(&arguments.notes, ".notes.ndjson");
    for (flag, path) in [("--rejects", &rejects_path), ("--notes", &notes_path)] {
        let input = arguments.file.canonicalize();
        if path.canonicalize().is_ok_and(|path| input.is_ok_and(|input| input == path)) {
            return Err(InvalidArguments(format!("{flag}: the file is the input")).into());
        }
    }
    let is_csv = rejects_path.to_string_lossy().to_lowercase().ends_with(".csv");
    let mut rejects = Rejects::new(rejects_path).with_notes(notes_path);
    if is_csv {
        let rows = lines.keep_rows().ok_or_else(|| {
            InvalidArguments("--rejects: only rows of CSV can be written as CSV".to_owned())
        })?;
        rejects = rejects.with_rows(rows);
    }
    let options = Options {
        batch_messages_max: arguments.batch as usize,
        batches_in_flight_max: arguments.in_flight as usize,
        retries_max: arguments.retries,
    };
    let exported = lines.exported();
    let mut summary = load(&client, lines, &exported, &options, progress, rejects).await?;
    (summary.warnings, summary.arguments) = (print_warnings(&warnings, warned), applied);
    summary::print(&summary, arguments.json)?;
    Ok(match summary.rejected {
        0 => Exit::Success,
        _ => Exit::Rejected,
    })
}

/// Sends all messages of the source, and shows the progress.
pub(crate) async fn load(
    client: &Client,
    source: impl Iterator<Item = Item> + Send + 'static,
    exported: &Exported,
    options: &Options,
    mut progress: Progress,
    rejects: Rejects,
) -> anyhow::Result<Summary> {
    let advance = |lines| progress.advance(lines);
    let loaded = acquaint_import::load(client, source, exported, options, rejects, advance);
    let summary = loaded.await.map_err(reported)?;
    progress.finish();
    Ok(summary)
}

/// Prints the mapping of `--auto` and the warnings so far, whose number it returns.
fn announce(arguments: &Arguments, file: &File) -> anyhow::Result<usize> {
    if !arguments.json {
        // A closed pipe would end the program with success, and without the import.
        let _ = terminal::print(&preview::mapping(arguments, file));
    }
    let warned = print_warnings(&file.warnings, 0).len();
    match file.proposal.as_ref().filter(|proposal| !proposal.missing.is_empty()) {
        None => Ok(warned),
        Some(proposal) => {
            let missing = printable(&proposal.missing.join("; and without "));
            Err(InvalidArguments(format!("cannot import without {missing}")).into())
        }
    }
}

/// Prints the warnings from the given one on, and returns all.
fn print_warnings(warnings: &Warnings, first: usize) -> Vec<String> {
    let all = warnings.all();
    all.iter().skip(first).for_each(|text| eprintln!("warning: {text}"));
    all
}

impl Arguments {
    fn open(&self) -> anyhow::Result<Input> {
        Input::open(&self.file).with_context(|| format!("cannot read {}", self.file.display()))
    }

    fn settings(&self) -> Settings {
        let dates = Dates { zone: self.timezone.clone(), order: self.date_order.map(Into::into) };
        let is = |flag: &Option<String>, word| flag.as_ref().map(|given| given == word);
        Settings {
            name: self.file.clone(),
            proposes: self.auto || self.dry_run,
            format: self.format.map(Into::into),
            encoding: self.encoding.map(Into::into),
            sheet: self.sheet.clone(),
            header_line: self.header_line,
            delimiter: self.delimiter,
            map: self.map.clone(),
            constants: self.constants.clone(),
            formats: Formats {
                decimal: self.decimal,
                dates,
                empty: self.empty.clone(),
                strips_apostrophes: is(&self.apostrophes, "strip"),
                keeps_odd_cells: is(&self.odd_cells, "keep"),
                keeps_short_rows: is(&self.short_rows, "keep"),
            },
        }
    }
}

/// In the current directory, since the directory of the input may be read-only.
fn output_of(path: &std::path::Path, ending: &str) -> PathBuf {
    let name = path.file_name().filter(|_| path.as_os_str() != "-").unwrap_or("import".as_ref());
    let mut name = name.to_owned();
    name.push(ending);
    PathBuf::from(name)
}

fn delimiter(text: &str) -> Result<u8, String> {
    match text.as_bytes() {
        b"\\t" | b"tab" => Ok(b'\t'),
        [byte] if byte.is_ascii() && !byte.is_ascii_alphanumeric() && !b"\"\r\n".contains(byte) => {
            Ok(*byte)
        }
        _ => Err("expected one character, but no letter, digit or quote, for example ; or tab"
            .to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn rejects_are_written_to_the_current_directory() {
        for (file, rejects) in [
            ("x/a.csv", "a.csv.rejects.ndjson"),
            ("/read-only/b.ndjson.gz", "b.ndjson.gz.rejects.ndjson"),
            ("-", "import.rejects.ndjson"),
        ] {
            assert_eq!(output_of(Path::new(file), ".rejects.ndjson"), Path::new(rejects), "{file}");
        }
    }

    #[test]
    fn delimiters_are_single_characters() {
        assert_eq!(delimiter(";"), Ok(b';'));
        assert_eq!(delimiter("tab"), Ok(b'\t'));
        for wrong in ["", ";;", "a", "\"", "\n", "§"] {
            assert!(delimiter(wrong).is_err(), "{wrong:?}");
        }
    }
}
