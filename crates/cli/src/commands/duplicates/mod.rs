//! `acquaint duplicates`: profiles that are probably one person, and the decisions on them.

mod sample;
mod text;

use std::time::{Duration, Instant};

use acquaint_api::cluster::Consistency;
use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, DuplicatesBody, DuplicatesQuery, MatchRequest,
};
use acquaint_api::{ErrorCode, ReadOptions};
use acquaint_client::{Client, ClientError};
use acquaint_matcher::Hold;
use anyhow::Context;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};

use crate::connect::{Connection, Output, Reader};
use crate::exit::Exit;
use crate::terminal::{counted, printable};

/// The largest page of the API.
const PAGE_MAX: usize = 1_000;
/// The longest wait for a node that is still indexing or comparing, and the pause between requests.
const WAIT_MAX: Duration = Duration::from_secs(15 * 60);
const PAUSE: Duration = Duration::from_secs(1);

/// The arguments of `duplicates`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    list: List,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the likely pairs, the most likely first (the default)
    List(List),
    /// Merge two profiles, with a must-link
    Accept(Decision),
    /// Keep two profiles apart, with a never-link
    Reject(Decision),
    /// Preview the merge of all pairs that nothing contradicts; with --yes, merge them
    Merge(Merge),
    /// Draw a random sample of the pairs that a reason holds back from the bulk merge
    Sample(sample::Arguments),
    /// List the bulk merges
    Runs(Reader),
    /// Undo a bulk merge
    Undo(Undo),
}

#[derive(Debug, Args)]
struct List {
    /// Lowest probability, from 0.05 to 1
    #[arg(long, value_name = "PROBABILITY", default_value_t = 0.5)]
    above: f64,
    /// Number of pairs
    #[arg(long, value_name = "N", default_value_t = 20)]
    limit: usize,
    /// List all pairs
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    #[command(flatten)]
    reader: Reader,
}

#[derive(Debug, Args)]
struct Decision {
    /// Identifier as namespace:value, or profile id
    a: String,
    /// Second identifier or profile id
    b: String,
    /// Author of the fact
    #[arg(long, value_name = "NAME", default_value = "cli")]
    author: String,
    #[command(flatten)]
    output: Output,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Merge {
    /// Lowest probability, from 0.5 to 1
    #[arg(long, value_name = "PROBABILITY", default_value_t = 0.99)]
    above: f64,
    /// Also merge the pairs that only these reasons hold back
    #[arg(long, value_name = "REASON", value_delimiter = ',', value_parser = reason(Hold::is_acceptable))]
    accept: Vec<Hold>,
    /// Merge the pairs
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    output: Output,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Undo {
    /// Id of the run, as `merge` and `runs` print it
    run: String,
    #[command(flatten)]
    output: Output,
    #[command(flatten)]
    connection: Connection,
}

/// The arguments of `match`.
#[derive(Debug, Args)]
pub(crate) struct MatchArguments {
    /// Traits of the person, such as name='Ada Holt' birthday=1984-05-06
    #[arg(required = true, value_name = "TRAIT=VALUE", value_parser = named_value)]
    traits: Vec<(String, String)>,
    /// Number of customers, at most 50
    #[arg(long, value_name = "N")]
    limit: Option<usize>,
    #[command(flatten)]
    reader: Reader,
}

fn named_value(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=')
        .map(|(name, value)| (name.into(), value.into()))
        .ok_or("expected TRAIT=VALUE")
}

/// The parser of the name of a reason.
fn reason(is_allowed: fn(Hold) -> bool) -> impl TypedValueParser<Value = Hold> {
    let names = Hold::ALL.into_iter().filter(|hold| is_allowed(*hold)).map(Hold::as_str);
    PossibleValuesParser::new(names).try_map(|name| Hold::named(&name).ok_or("unknown reason"))
}

fn names(reasons: &[Hold]) -> Vec<String> {
    reasons.iter().map(|reason| reason.as_str().to_owned()).collect()
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command.unwrap_or(Command::List(arguments.list)) {
        Command::List(arguments) => list(arguments).await,
        Command::Accept(pair) => decide(pair, |a, b| FactStatement::MustLink { a, b }).await,
        Command::Reject(pair) => decide(pair, |a, b| FactStatement::NeverLink { a, b }).await,
        Command::Merge(arguments) => merge(arguments).await,
        Command::Sample(arguments) => sample::run(arguments).await,
        Command::Runs(reader) => {
            let (client, at, output) = reader.open()?;
            output.print(&client.merge_runs(&at).await?, text::runs)
        }
        Command::Undo(Undo { run, output, connection }) => {
            let run = connection.client()?.undo_merge_run(&run).await?;
            output.print(&run, |run| {
                format!("undone: {} of run {}\n", counted(run.undone, "merge"), printable(&run.id))
            })
        }
    }
}

pub(crate) async fn run_match(arguments: MatchArguments) -> anyhow::Result<Exit> {
    let (client, at, output) = arguments.reader.open()?;
    let traits = arguments.traits.into_iter().map(|(name, value)| (name, value.into())).collect();
    let (request, at) = (MatchRequest { traits, limit: arguments.limit, above: None }, current(at));
    output.print(&patiently(|| client.match_person(&request, &at)).await?, text::matches)
}

/// Without other options, a read includes an import that has just ended.
fn current(mut at: ReadOptions) -> ReadOptions {
    if at.after.is_none() && at.max_staleness_ms.is_none() {
        at.consistency.get_or_insert(Consistency::Strong);
    }
    at
}

async fn list(List { above, limit, all, reader }: List) -> anyhow::Result<Exit> {
    let (client, at, output) = reader.open()?;
    let (at, limit) = (current(at), if all { usize::MAX } else { limit });
    let mut found = DuplicatesBody::default();
    loop {
        let size = PAGE_MAX.min(limit - found.pairs.len());
        let query = DuplicatesQuery { above: Some(above), limit: Some(size), page: found.next };
        let page = patiently(|| client.duplicates(&query, &at)).await?;
        found.pairs.extend(page.pairs);
        found = DuplicatesBody { pairs: found.pairs, ..page };
        if found.next.is_none() || found.pairs.len() >= limit {
            return output.print(&found, text::list);
        }
    }
}

async fn decide(
    pair: Decision,
    statement: fn(String, String) -> FactStatement,
) -> anyhow::Result<Exit> {
    let client = pair.connection.client()?;
    let statement =
        statement(strongest(&client, &pair.a).await?, strongest(&client, &pair.b).await?);
    let reason = pair.connection.reason_or("review of duplicates");
    let fact = client.state_fact(&FactRequest { statement, author: pair.author, reason }).await?;
    pair.output.print(&fact, super::facts::line)
}

/// The strongest identifier of a customer, unless the key is one. An unknown key is an error.
async fn strongest(client: &Client, key: &str) -> anyhow::Result<String> {
    let found = client.identifiers(key, &current(ReadOptions::default())).await?;
    if key.contains(':') {
        return Ok(key.to_owned());
    }
    let first = found.identifiers.first().filter(|_| found.withheld.is_empty());
    let first = first
        .context("cannot name the profile in a fact: the token does not see its identifiers")?;
    Ok(format!("{}:{}", first.namespace, first.value))
}

async fn merge(Merge { above, accept, yes, output, connection }: Merge) -> anyhow::Result<Exit> {
    let all = all_steps(&connection.client()?, above, &accept, yes).await?;
    output.print(&all, |all| text::merge(all, above, &accept))
}

/// Previews a whole bulk merge, or with `yes` does it.
async fn all_steps(
    client: &Client,
    above: f64,
    accept: &[Hold],
    yes: bool,
) -> Result<BulkMergeBody, ClientError> {
    let at = ReadOptions::default();
    let mut all = BulkMergeBody::default();
    loop {
        let request =
            BulkMergeRequest { above: Some(above), accept: names(accept), page: all.next };
        let step = match yes {
            true => patiently(|| client.merge_duplicates(&request)).await,
            false => patiently(|| client.preview_duplicates(&request, &at)).await,
        };
        let step = step.inspect_err(|error| {
            if yes && (all.run.is_some() || error.is_retryable()) {
                eprintln!("the run is incomplete: `duplicates runs` lists what it has merged");
            }
        })?;
        all.merged.extend(step.merged);
        all.held.extend(step.held);
        (all.run, all.next) = (all.run.or(step.run), step.next);
        if all.next.is_none() {
            return Ok(all);
        }
    }
}

/// Repeats a call while the node is indexing or comparing the profiles.
async fn patiently<T, F: Future<Output = Result<T, ClientError>>>(
    call: impl Fn() -> F,
) -> Result<T, ClientError> {
    let is_working = |error: &ClientError| {
        let causes = ["the search index", "being compared"];
        error.code() == Some(ErrorCode::Unavailable)
            && causes.iter().any(|cause| error.to_string().contains(cause))
    };
    let (began, mut is_told) = (Instant::now(), false);
    loop {
        match call().await {
            Err(error) if is_working(&error) && began.elapsed() < WAIT_MAX => {
                if !std::mem::replace(&mut is_told, true) {
                    eprintln!("waiting for the node to index and compare the profiles");
                }
                tokio::time::sleep(PAUSE).await;
            }
            done => return done,
        }
    }
}
