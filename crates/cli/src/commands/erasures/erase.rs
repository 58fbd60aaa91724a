//! `acquaint erase`: the erasure of a person, or of one for each line of a file.
//!
//! Nothing is erased until every key has a preview, and the user has agreed.

use std::collections::BTreeSet;
use std::io::{IsTerminal, stdin};
use std::path::PathBuf;

use acquaint_api::erasure::{
    ErasureBody, ErasureCounts, ErasureMode, ErasurePreviewBody, ErasureRequest, ErasureStatus,
    ErasuresQuery,
};
use acquaint_client::{Client, ClientError};
use anyhow::Context;
use clap::Args;
use futures::{StreamExt, TryStreamExt, stream};

use super::{POLL_PAUSE, id, lines, named, patiently, show, text};
use crate::connect::{Connection, key};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, counted, printable, program};

/// The requests in progress for a file.
const IN_FLIGHT: usize = 8;
/// The longest id for a file, which leaves room for the number of a line.
const PREFIX_BYTES_MAX: usize = 55;

/// The arguments of an erasure.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Keys of one person: namespace:value, for example email:ada@example.com, or a profile id
    #[arg(value_name = "KEY", value_parser = key, required_unless_present = "file")]
    keys: Vec<String>,
    /// File with one key on each line, or - for standard input; each line is an erasure
    #[arg(long, short, value_name = "FILE", conflicts_with = "keys")]
    file: Option<PathBuf>,
    /// Later messages: forget (they begin a new profile) or suppress (they are rejected)
    #[arg(long, default_value = "forget", value_parser = named::<ErasureMode>)]
    mode: ErasureMode,
    /// Id of the receipt, such as a ticket number; with it, a repetition erases nothing new
    #[arg(long, value_parser = id)]
    id: Option<String>,
    /// Erase without asking
    #[arg(long, short)]
    yes: bool,
    /// Only show what would be erased
    #[arg(long, visible_alias = "dry-run", conflicts_with_all = ["yes", "wait"])]
    preview: bool,
    /// Wait until answers are free of the person, also the messages of others
    #[arg(long)]
    wait: bool,
    /// Print the preview or the signed receipt as JSON; for a file, one on each line
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

struct Job {
    id: String,
    line: usize,
    request: ErasureRequest,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let new_id = || jiff::Timestamp::now().strftime("%Y%m%d-%H%M%S-%6f").to_string();
    let (id, mode) = (arguments.id.clone().unwrap_or_else(new_id), arguments.mode);
    let job = |id, line, keys| Job { id, line, request: ErasureRequest { keys, mode } };
    let lines = arguments.file.as_deref().map(lines).transpose()?;
    // A wrong address or token fails at once, and only once.
    client.erasures(&ErasuresQuery { limit: Some(1), ..ErasuresQuery::default() }).await?;
    let Some(mut lines) = lines else {
        return one(&client, &arguments, job(id, 0, arguments.keys.clone())).await;
    };
    let too_long = InvalidArguments(format!("--id exceeds limit {PREFIX_BYTES_MAX} for a file"));
    anyhow::ensure!(id.len() <= PREFIX_BYTES_MAX, too_long);
    let mut seen = BTreeSet::new();
    lines.retain(|(_, key)| seen.insert(key.clone()));
    let jobs = lines.into_iter().map(|(line, key)| job(format!("{id}-{line}"), line, vec![key]));
    many(&client, &arguments, &id, &jobs.collect::<Vec<_>>()).await
}

async fn one(client: &Client, arguments: &Arguments, job: Job) -> anyhow::Result<Exit> {
    let preview = preview(client, &job).await?;
    let whole =
        |body: &ErasurePreviewBody| text::preview(body) + &text::exceptions(&body.exceptions);
    if arguments.preview {
        return show(&preview, arguments.json, whole);
    }
    // Without a question, the receipt has the exceptions soon enough.
    confirm(arguments, &if arguments.yes { text::preview(&preview) } else { whole(&preview) })?;
    let mut receipt = patiently(|| client.erase(&job.id, &job.request)).await?;
    if arguments.wait {
        receipt = answered(client, &job).await?;
    }
    show(&receipt, arguments.json, text::receipt)
}

async fn many(
    client: &Client,
    arguments: &Arguments,
    id: &str,
    jobs: &[Job],
) -> anyhow::Result<Exit> {
    let summary = preview_all(client, jobs, arguments.preview && arguments.json).await?;
    if arguments.preview {
        terminal::print(if arguments.json { "" } else { &summary })?;
        return Ok(Exit::Success);
    }
    confirm(arguments, &summary)?;
    let erase = async |job: &Job| {
        patiently(|| client.erase(&job.id, &job.request)).await.map(drop).with_context(|| {
            format!("stopped at line {}; the same command with --id {id} continues", job.line)
        })
    };
    stream::iter(jobs).map(erase).buffered(IN_FLIGHT).try_collect::<()>().await?;
    for job in jobs.iter().filter(|_| arguments.wait || arguments.json) {
        let receipt = match arguments.wait {
            true => answered(client, job).await?,
            false => patiently(|| client.erasure(&job.id)).await?,
        };
        if arguments.json {
            terminal::print(&(serde_json::to_string(&receipt)? + "\n"))?;
        }
    }
    if !arguments.json {
        let state = if arguments.wait { "gone from answers" } else { "begun" };
        let (count, program) = (counted(jobs.len() as u64, "erasure"), program());
        let receipts = format!("{program} erasures show {id}-LINE");
        terminal::print(&format!("{count}: {state}\nreceipts: {receipts}\n"))?;
    }
    Ok(Exit::Success)
}

/// The sum of all previews as a text. Fails if any key is refused, and names each one.
async fn preview_all(client: &Client, jobs: &[Job], prints: bool) -> anyhow::Result<String> {
    let previews = stream::iter(jobs).map(|job| preview(client, job)).buffered(IN_FLIGHT);
    let mut previews = stream::iter(jobs).zip(previews);
    let (mut sum, mut profiles) = (ErasureCounts::default(), BTreeSet::new());
    let (mut unknown, mut refused) = (0, 0);
    while let Some((job, preview)) = previews.next().await {
        let preview = match preview {
            Err(error) if !error.is_retryable() => {
                eprintln!("line {}: {}", job.line, printable(&error.to_string()));
                refused += 1;
                continue;
            }
            preview => preview?,
        };
        if prints {
            terminal::print(&(serde_json::to_string(&preview)? + "\n"))?;
        }
        if preview.profiles.is_empty() {
            unknown += 1;
        } else if profiles.insert(preview.profiles) {
            sum.profiles += preview.counts.profiles;
            sum.identifiers += preview.counts.identifiers;
            sum.shared_identifiers += preview.counts.shared_identifiers;
            sum.interactions += preview.counts.interactions;
        }
    }
    let lines = counted(refused, "line");
    anyhow::ensure!(refused == 0, "nothing was erased: correct or remove {lines}");
    let mut summary = format!(
        "to erase: {}\n{} without a profile\n",
        text::counts(&sum),
        counted(unknown, "key")
    );
    if sum.shared_identifiers > 0 {
        let kept = counted(sum.shared_identifiers, "shared identifier");
        summary += &format!("to stay: {kept}, which --preview --json lists\n");
    }
    Ok(summary)
}

async fn preview(client: &Client, job: &Job) -> Result<ErasurePreviewBody, ClientError> {
    match patiently(|| client.preview_erasure(&job.request)).await {
        // In a repetition, a profile id leads nowhere any more.
        Err(_) if client.erasure(&job.id).await.is_ok() => Ok(ErasurePreviewBody::default()),
        preview => preview,
    }
}

fn confirm(arguments: &Arguments, preview: &str) -> anyhow::Result<()> {
    if arguments.json {
        eprint!("{preview}");
    } else {
        // A closed pipe must not look like a successful erasure.
        let printed = terminal::print(preview);
        printed.map_err(|error| anyhow::anyhow!("nothing was erased: {error}"))?;
    }
    let mut answer = String::new();
    if !arguments.yes && stdin().is_terminal() {
        eprint!("This cannot be undone. Erase? [y/N] ");
        stdin().read_line(&mut answer)?;
    }
    anyhow::ensure!(
        arguments.yes || matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"),
        InvalidArguments("nothing was erased: to erase without a question, add --yes".to_owned())
    );
    Ok(())
}

/// The receipt, once answers are free of the person.
async fn answered(client: &Client, job: &Job) -> anyhow::Result<ErasureBody> {
    loop {
        let receipt = patiently(|| client.erasure(&job.id)).await;
        let receipt = receipt.with_context(|| format!("cannot follow the erasure {}", job.id))?;
        // A node that has no search of its own gives it no deadline.
        let is_searching = receipt.search.done.is_none() && !receipt.search.due.is_empty();
        if receipt.status != ErasureStatus::Pending && !is_searching {
            return Ok(receipt);
        }
        tokio::time::sleep(POLL_PAUSE).await;
    }
}
