//! `acquaint segment`: live segments, their members, and who enters and leaves them.

use std::io::Write;
use std::path::PathBuf;

use acquaint_api::experience::{MembersQuery, SegmentRequest, TransitionsQuery, TriggerBody};
use acquaint_api::limits::CHANGES_WAIT_SECONDS_MAX;
use anyhow::Context;
use clap::{Args, Subcommand};
use serde_json::Value;

use super::{Target, document, text};
use crate::connect::{self, Connection, Reader};
use crate::exit::Exit;
use crate::terminal::{print, printable};

/// The arguments of `segment`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the segments with the numbers of their members
    List(Reader),
    /// Print the definition of a segment
    Show(Named<Reader>),
    /// Create or replace a segment; it covers all stored history
    Put(Named<Put>),
    /// Evaluate a stock segment or a disabled one
    Enable(Named<Target>),
    /// Stop evaluating a segment, and keep its definition
    Disable(Named<Target>),
    /// Delete a segment
    Delete(Named<Connection>),
    /// Count the customers of a condition, and store nothing
    #[command(mut_group("Definition", |group| group.required(true)))]
    Preview {
        #[command(flatten)]
        definition: Definition,
        #[command(flatten)]
        reader: Reader,
    },
    /// List the members of a segment who have the consent that it needs
    Members(Named<Members>),
    /// Show the typical channels, categories, friction and answers of the members
    Persona(Named<Reader>),
    /// Show the conditions that decide whether a customer is a member
    Explain(Named<Explain>),
    /// List or follow the entries and exits
    Changes(Changes),
}

#[derive(Debug, Args)]
struct Named<T: Args> {
    /// Name of the segment
    #[arg(value_parser = name)]
    name: String,
    #[command(flatten)]
    rest: T,
}

#[derive(Debug, Args)]
#[group(multiple = false)]
struct Definition {
    /// Condition, such as '{"measure": "orders", "at_least": 3}'
    #[arg(long, value_name = "JSON", value_parser = str::parse::<Value>)]
    when: Option<Value>,
    /// JSON or TOML file with `when`, and optionally `says` and `trigger`; - for standard input
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

#[derive(Debug, Args)]
struct Put {
    #[command(flatten)]
    definition: Definition,
    /// Description for people
    #[arg(long, value_name = "TEXT")]
    says: Option<String>,
    /// List and fire triggers only for customers who consent to this purpose
    #[arg(long, value_name = "PURPOSE")]
    consent: Option<String>,
    /// Shortest time between two entries of a customer that fire, such as 7d
    #[arg(long, value_name = "TIME")]
    cooldown: Option<String>,
    /// Fire only on the first entry of a customer
    #[arg(long)]
    once: bool,
    /// Fire for stored history, too
    #[arg(long)]
    backfill: bool,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
struct Members {
    /// List the members without the consent that the segment needs, too
    #[arg(long)]
    all: bool,
    /// Print the whole list as CSV
    #[arg(long, conflicts_with_all = ["json", "limit", "page"])]
    csv: bool,
    /// Members per page, at most 1,000; by default 100
    #[arg(long, value_name = "NUMBER")]
    limit: Option<usize>,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR")]
    page: Option<String>,
    #[command(flatten)]
    reader: Reader,
}

#[derive(Debug, Args)]
struct Explain {
    /// Identifier as namespace:value, or a profile id (pf_…)
    #[arg(value_parser = connect::key)]
    key: String,
    #[command(flatten)]
    reader: Reader,
}

#[derive(Debug, Args)]
struct Changes {
    /// Cursor that the previous page printed; by default the oldest change that is kept, or with
    /// --follow the next one
    #[arg(long, value_name = "CURSOR")]
    cursor: Option<String>,
    /// Only the changes of this segment
    #[arg(long, value_name = "NAME")]
    segment: Option<String>,
    /// Only the changes that are triggers
    #[arg(long)]
    fired: bool,
    /// Print changes until interrupted
    #[arg(long)]
    follow: bool,
    /// Changes after which a page ends, at most 1,000; by default 100
    #[arg(long, value_name = "NUMBER")]
    limit: Option<usize>,
    #[command(flatten)]
    reader: Reader,
}

/// The node checks a name, unless it would be another address of the API.
fn name(text: &str) -> Result<String, &'static str> {
    match text {
        "" | "." | ".." | "changes" | "preview" => Err("no segment can have this name"),
        _ => Ok(text.to_owned()),
    }
}

impl Definition {
    fn request(self) -> anyhow::Result<SegmentRequest> {
        match self.file {
            Some(file) => document(&file),
            None => Ok(SegmentRequest { when: self.when, ..SegmentRequest::default() }),
        }
    }
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let enabled = |is| SegmentRequest { enabled: Some(is), ..SegmentRequest::default() };
    match arguments.command {
        Command::List(reader) => {
            let (client, at, output) = reader.open()?;
            output.print(&client.segments(&at).await?, text::segments)
        }
        Command::Show(Named { name, rest }) => {
            let (client, at, output) = rest.open()?;
            output.print(&client.segment(&name, &at).await?, text::segment)
        }
        Command::Put(Named { name, rest }) => put(&name, rest).await,
        Command::Enable(Named { name, rest }) => store(&name, enabled(true), rest).await,
        Command::Disable(Named { name, rest }) => store(&name, enabled(false), rest).await,
        Command::Delete(Named { name, rest }) => {
            rest.client()?.delete_segment(&name).await?;
            print(&format!("deleted {}\n", printable(&name)))?;
            Ok(Exit::Success)
        }
        Command::Preview { definition, reader } => {
            let (client, at, output) = reader.open()?;
            output.print(&client.preview_segment(&definition.request()?, &at).await?, text::members)
        }
        Command::Members(Named { name, rest }) => members(&name, rest).await,
        Command::Persona(Named { name, rest }) => {
            let (client, at, output) = rest.open()?;
            output.print(&client.persona(&name, &at).await?, text::persona)
        }
        Command::Explain(Named { name, rest: Explain { key, reader } }) => {
            let (client, at, output) = reader.open()?;
            output.print(&client.explain_membership(&key, &name, &at).await?, text::membership)
        }
        Command::Changes(arguments) => changes(arguments).await,
    }
}

async fn put(name: &str, arguments: Put) -> anyhow::Result<Exit> {
    let Put { definition, says, consent, cooldown, once, backfill, target } = arguments;
    let mut request = definition.request()?;
    // A new cooldown alone must not end the need for a consent.
    if request.when.is_none() && request.trigger.is_none() {
        let known = target.connection.client()?.segment(name, &Default::default()).await;
        request.trigger =
            Some(known.context("without --when or --file, the segment must exist")?.trigger);
    }
    let base = request.trigger.unwrap_or_default();
    request.says = says.or(request.says);
    request.trigger = Some(TriggerBody {
        purpose: consent.or(base.purpose),
        cooldown: cooldown.or(base.cooldown),
        once: once || base.once,
        backfill: backfill || base.backfill,
    });
    store(name, request, target).await
}

async fn store(name: &str, request: SegmentRequest, target: Target) -> anyhow::Result<Exit> {
    let stored = target.connection.client()?.put_segment(name, &request).await?;
    target.output.print(&stored, text::segment)
}

async fn members(
    name: &str,
    Members { all, csv, limit, page, reader }: Members,
) -> anyhow::Result<Exit> {
    let (client, at, output) = reader.open()?;
    if !csv {
        let page = client.members(name, &MembersQuery { limit, page, all }, &at).await?;
        return output.print(&page, text::members);
    }
    crate::terminal::restrict_output();
    let mut response = client.members_csv(name, all, &at).await?;
    while let Some(chunk) = response.chunk().await.context("the file is incomplete")? {
        std::io::stdout().write_all(&chunk)?;
    }
    Ok(Exit::Success)
}

async fn changes(arguments: Changes) -> anyhow::Result<Exit> {
    let Changes { cursor, segment, fired, follow, limit, reader } = arguments;
    let (client, at, output) = reader.open()?;
    let (cursor, fired) = (cursor.or((!follow).then(|| "start".into())), fired.then_some(true));
    let mut query = TransitionsQuery { cursor, segment, fired, limit, wait: None };
    loop {
        let page = client.transitions(&query, &at).await?;
        output.print(&page, text::transitions)?;
        if !follow {
            let end = if page.more { "more changes" } else { "no more changes yet" };
            eprintln!("{end}: continue with --cursor {}", page.cursor);
            return Ok(Exit::Success);
        }
        (query.cursor, query.wait) = (Some(page.cursor), Some(CHANGES_WAIT_SECONDS_MAX));
    }
}
