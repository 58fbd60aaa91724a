//! `acquaint erasures`: receipts, suppressions, the scrub, and the scan that proves it.

pub(super) mod erase;
mod scan;
mod text;

use std::io::Read;
use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_api::erasure::{ErasureStatus, ErasuresQuery};
use acquaint_api::scrub::ScrubBody;
use acquaint_client::{Client, ClientError};
use anyhow::Context;
use clap::{Args, Subcommand};
use serde::Serialize;
use serde::de::{DeserializeOwned, IntoDeserializer, value};

use crate::connect::Connection;
use crate::exit::{Exit, InvalidArguments};
use crate::input::Input;
use crate::terminal;

/// The pause between two requests for the progress.
const POLL_PAUSE: Duration = Duration::from_millis(100);
/// The pause before a failed request is repeated, and the time for which it is.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
const RETRY_TIME_MAX: Duration = Duration::from_secs(300);
/// The largest file of keys or texts.
const FILE_BYTES_MAX: u64 = 16 << 20;

/// The arguments of the commands about erasures.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    connection: Connection,
    /// Print JSON; a receipt then has its signature
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    action: Option<Action>,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List the erasures, newest first (the default)
    List {
        /// Only those with this status: pending, in_progress or completed
        #[arg(long, value_parser = named::<ErasureStatus>)]
        status: Option<ErasureStatus>,
        /// Number of erasures, 1 to 1,000; 100 by default
        #[arg(long, value_name = "NUMBER")]
        limit: Option<usize>,
        /// Page that the previous one has named
        #[arg(long, value_name = "TOKEN")]
        page: Option<String>,
    },
    /// Print the receipt of an erasure
    Show {
        /// Id of the erasure
        #[arg(value_parser = id)]
        id: String,
    },
    /// Accept new messages of a suppressed person again
    Lift {
        /// Id of the erasure
        #[arg(value_parser = id)]
        id: String,
    },
    /// Declare the profiles that a page connects with the person to be other people
    Dismiss {
        /// Id of the erasure
        #[arg(value_parser = id)]
        id: String,
    },
    /// Remove the bytes of erased and expired data from the files of all nodes
    Scrub {
        /// Wait until every node has finished
        #[arg(long)]
        wait: bool,
        /// Show the latest round instead of beginning one
        #[arg(long)]
        status: bool,
    },
    /// Search the files of a node for texts, also in deleted data; fails if it finds any
    Scan(scan::Arguments),
}

pub(crate) async fn run(Arguments { connection, json, action }: Arguments) -> anyhow::Result<Exit> {
    let client = connection.client()?;
    match action.unwrap_or(Action::List { status: None, limit: None, page: None }) {
        Action::List { status, limit, page } => {
            show(&client.erasures(&ErasuresQuery { page, status, limit }).await?, json, text::list)
        }
        Action::Show { id } => show(&client.erasure(&id).await?, json, text::receipt),
        Action::Lift { id } => show(&client.lift_suppression(&id).await?, json, text::receipt),
        Action::Dismiss { id } => show(&client.dismiss_claimants(&id).await?, json, text::receipt),
        Action::Scrub { wait, status } => {
            show(&scrub(&client, !status, wait).await?, json, text::scrub)
        }
        Action::Scan(arguments) => scan::run(arguments, json),
    }
}

async fn scrub(client: &Client, begins: bool, waits: bool) -> Result<ScrubBody, ClientError> {
    // A wrong address fails at once.
    let mut body = client.scrub().await?;
    if begins {
        body = patiently(|| client.begin_scrub()).await?;
    }
    let (round, mut shown) = (body.round, String::new());
    while waits && !body.complete {
        let open = body.nodes.iter().filter(|node| node.round < round);
        let open: Vec<String> = open.map(text::open_node).collect();
        if open.is_empty() && body.round > round {
            break;
        }
        if !open.is_empty() && shown != open.join("; ") {
            shown = open.join("; ");
            eprintln!("{shown}");
        }
        tokio::time::sleep(5 * POLL_PAUSE).await;
        body = patiently(|| client.scrub()).await?;
    }
    Ok(body)
}

/// Repeats a request while the node restarts, has no leader or is overloaded.
async fn patiently<T, F>(request: impl Fn() -> F) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, ClientError>>,
{
    let (began, mut is_first) = (Instant::now(), true);
    loop {
        match request().await {
            Err(error) if error.is_retryable() && began.elapsed() < RETRY_TIME_MAX => {
                if std::mem::take(&mut is_first) {
                    eprintln!("trying again: {}", terminal::printable(&error.to_string()));
                }
                tokio::time::sleep(error.retry_after().unwrap_or(RETRY_PAUSE)).await;
            }
            done => return done,
        }
    }
}

fn show<T: Serialize>(body: &T, json: bool, text: fn(&T) -> String) -> anyhow::Result<Exit> {
    match json {
        true => terminal::print_json(body)?,
        false => terminal::print(&text(body))?,
    }
    Ok(Exit::Success)
}

/// The lines of a file with their numbers, without the empty ones and those that begin with `#`.
fn lines(path: &Path) -> anyhow::Result<Vec<(usize, String)>> {
    let (name, mut text) = (path.display(), String::new());
    let read = Input::open(path)
        .and_then(|input| input.reader.take(FILE_BYTES_MAX + 1).read_to_string(&mut text));
    if read.with_context(|| format!("cannot read {name}"))? as u64 > FILE_BYTES_MAX {
        return Err(InvalidArguments(format!("{name} exceeds limit {FILE_BYTES_MAX} bytes")).into());
    }
    let numbered = (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim));
    let lines = numbered.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
    let lines: Vec<_> = lines.map(|(number, line)| (number, line.to_owned())).collect();
    anyhow::ensure!(!lines.is_empty(), InvalidArguments(format!("{name} is empty")));
    Ok(lines)
}

/// A value by its name in the API.
fn named<T: DeserializeOwned>(name: &str) -> Result<T, value::Error> {
    T::deserialize(name.into_deserializer())
}

/// The id of an erasure. These would be other addresses of the API; the node checks the rest.
fn id(text: &str) -> Result<String, &'static str> {
    match text {
        "" | "." | ".." | "preview" | "scrub" => Err("it is empty or reserved"),
        _ => Ok(text.to_owned()),
    }
}
