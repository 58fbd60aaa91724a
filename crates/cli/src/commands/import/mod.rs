//! `acquaint import`: interactions from a file; safe to repeat.
//!
//! [`acquaint_import`] reads and sends the file. This command has the flags, the output and the
//! exit code.

mod choices;
mod effect;
mod failure;
mod old_export;
mod preview;
mod questions;
mod reading;
mod runs;
mod snapshot;
mod summary;
mod undo;

use std::io::IsTerminal;
use std::path::{Path, PathBuf};

use acquaint_api::imports::ImportRun;
use acquaint_client::{Client, ClientError};
use acquaint_import::snapshot::{Plan, Removed};
use acquaint_import::{Exported, File, Item, Summary, Warnings};
use clap::Args;

use self::failure::reported;
use self::old_export::Translation;
use self::preview::Opened;
use self::reading::Reading;
use self::undo::Undo;
use crate::connect::Connection;
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{Progress, printable};

pub(crate) use acquaint_import::{Options, Rejects};

/// The arguments of an import.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// NDJSON, JSON, CSV, .eml or mbox file, optionally compressed with gzip, a workbook, or a
    /// folder of mails; - for standard input
    #[arg(required_unless_present_any = ["undo", "runs"])]
    file: Option<PathBuf>,
    /// Delete the messages that an earlier run has added; its refusals stay. Needs the scope erase.
    /// With --dry-run, only count them
    #[arg(long, value_name = "RUN", conflicts_with_all = ["file", "Reading", "rejects", "notes"])]
    undo: Option<ImportRun>,
    /// List the runs whose messages are stored, latest first. Needs the scope erase
    #[arg(long, conflicts_with_all = ["file", "undo", "Reading", "rejects", "notes", "dry_run"])]
    runs: bool,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: Reading,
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
    /// Print the effect of the file, its first messages, and for a table a proposed mapping; send
    /// nothing
    #[arg(long)]
    dry_run: bool,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match (arguments.undo, &arguments.file) {
        (Some(run), _) => take_back(&arguments, run).await,
        (None, Some(name)) => import(&arguments, name).await,
        (None, None) => {
            let client = &arguments.connection.client()?;
            reach(client).await?;
            runs::list(client, arguments.retries, arguments.json).await?;
            Ok(Exit::Success)
        }
    }
}

async fn take_back(arguments: &Arguments, run: ImportRun) -> anyhow::Result<Exit> {
    let client = &arguments.connection.client()?;
    reach(client).await?;
    let undo = Undo { client, run, dry_run: arguments.dry_run, retries_max: arguments.retries };
    undo.run(arguments.json).await?;
    Ok(Exit::Success)
}

/// Reports a wrong address at once, not after all retries.
async fn reach(client: &Client) -> Result<(), ClientError> {
    match client.ready().await {
        Err(error @ ClientError::Connection { .. }) => Err(error),
        _ => Ok(()),
    }
}

async fn import(arguments: &Arguments, name: &Path) -> anyhow::Result<Exit> {
    let settings = arguments.reading.settings(name);
    let client = arguments.connection.client()?;
    if arguments.dry_run {
        preview::run(settings, &client, arguments.json).await?;
        return Ok(Exit::Success);
    }
    reach(&client).await?;
    let Opened { file, progress, warned } =
        preview::open(settings.clone(), &client, arguments.json).await?;
    let applied = file.words();
    let File { mut lines, warnings, proposal, .. } = file;
    let path =
        |given: &Option<PathBuf>, ending| given.clone().unwrap_or_else(|| output_of(name, ending));
    let rejects_path = path(&arguments.rejects, ".rejects.ndjson");
    let notes_path = path(&arguments.notes, ".notes.ndjson");
    for (flag, path) in [("--rejects", &rejects_path), ("--notes", &notes_path)] {
        let input = name.canonicalize();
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
        run: ImportRun::random(),
        batch_messages_max: arguments.batch as usize,
        batches_in_flight_max: arguments.in_flight as usize,
        retries_max: arguments.retries,
    };
    // A signal ends a run without its summary.
    if std::io::stderr().is_terminal() || name.as_os_str() == "-" {
        eprintln!("run {}", options.run);
    }
    let command = undo::command(&client, options.run);
    let loaded = if settings.snapshot.is_some() {
        let node = (&client, arguments.retries);
        let mut plan = snapshot::plan(&settings, lines, options.run, node).await?;
        if let Some(question) = plan.question.take() {
            return Err(InvalidArguments(questions::refusal(&[question])).into());
        }
        plan.warning.iter().for_each(|text| warnings.add(text));
        load_snapshot(&client, plan, &options, rejects).await
    } else {
        lines.name_table(name);
        let exported = lines.exported();
        let (translation, lines) = Translation::begin(&client, lines, arguments.retries).await?;
        match load(&client, lines, &exported, &options, progress, rejects).await {
            Ok(summary) => translation.finish(&client, &options).await.map(|()| summary),
            failed => failed,
        }
    };
    let mut summary = loaded.inspect_err(|_| eprintln!("{}", undo::advice(&command)))?;
    summary.undo = (summary.added() > summary.unmarked).then_some(command);
    (summary.warnings, summary.arguments) = (print_warnings(&warnings, warned), applied);
    let of_removals = summary.removed.as_ref().map(Removed::warnings).unwrap_or_default();
    for warning in of_removals {
        eprintln!("warning: {}", printable(&warning));
        summary.warnings.push(warning);
    }
    summary.kind = proposal.and_then(|proposal| proposal.kind);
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

/// Sends the changed values of a snapshot, and then its removals.
async fn load_snapshot(
    client: &Client,
    plan: Plan,
    options: &Options,
    rejects: Rejects,
) -> anyhow::Result<Summary> {
    let progress = Progress::of_bytes(None, Default::default());
    let items = plan.items.into_iter().map(Ok);
    let mut summary = load(client, items, &Exported::default(), options, progress, rejects).await?;
    summary.removed = Some(snapshot::remove(&plan.removals, (client, options.retries_max)).await?);
    summary.snapshot = Some(plan.changes);
    Ok(summary)
}

/// Prints the warnings from the given one on, and returns all.
fn print_warnings(warnings: &Warnings, first: usize) -> Vec<String> {
    let all = warnings.all();
    all.iter().skip(first).for_each(|text| eprintln!("warning: {text}"));
    all
}

/// In the current directory, since the directory of the input may be read-only.
fn output_of(path: &Path, ending: &str) -> PathBuf {
    let name = path.file_name().filter(|_| path.as_os_str() != "-").unwrap_or("import".as_ref());
    let mut name = name.to_owned();
    name.push(ending);
    PathBuf::from(name)
}

#[cfg(test)]
mod tests {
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
}
