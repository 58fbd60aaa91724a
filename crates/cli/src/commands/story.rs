//! `acquaint orders`, `matters` and `conversations`: the story of a customer.

use acquaint_api::cluster::Consistency;
use acquaint_api::story::{MatterKind, StoryQuery};
use acquaint_api::{PageToken, ReadOptions};
use acquaint_client::{Client, ClientError};
use acquaint_context::{Calendar, Outline, StoryPage, closing_statement};
use anyhow::{bail, ensure};
use clap::Args;
use serde::Serialize;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{note_claims, print, print_json, printable, withheld_text};

/// The arguments of a list.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Identifier as namespace:value, or a profile id (pf_…)
    #[arg(value_parser = connect::key)]
    key: String,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Only the entry with this id
    #[arg(long, value_name = "ID")]
    id: Option<String>,
    /// Only entries in this state. Orders: placed, paid, updated, shipped, partially_delivered,
    /// delivered, cancelled, partially_refunded, refunded. Matters: open, overdue, closed.
    /// Conversations: open, ended
    #[arg(long, value_name = "STATE")]
    state: Option<String>,
    /// Entries per page, at most 200
    #[arg(long, default_value_t = 20, value_name = "NUMBER")]
    limit: usize,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR")]
    page: Option<PageToken>,
    /// Print all pages
    #[arg(long, conflicts_with = "page")]
    all: bool,
    /// Print one JSON object per line, in the form of the API
    #[arg(long)]
    json: bool,
}

/// The arguments of `matters`.
#[derive(Debug, Args)]
pub(crate) struct MatterArguments {
    #[command(flatten)]
    list: Arguments,
    /// Close the open matter with this id: it is kept, solved or addressed
    #[arg(long, value_name = "ID", conflicts_with_all = ["id", "state", "page", "all"])]
    close: Option<String>,
    /// Outcome of the closed matter, in words
    #[arg(long, value_name = "TEXT", requires = "close")]
    text: Option<String>,
    /// Kind of the closed matter, if several have its id: promise, ticket or feedback
    #[arg(long, value_name = "KIND", requires = "close", value_parser = kind)]
    kind: Option<MatterKind>,
}

fn kind(name: &str) -> serde_json::Result<MatterKind> {
    serde_json::from_value(name.into())
}

pub(crate) async fn orders(arguments: Arguments) -> anyhow::Result<Exit> {
    list(arguments, Client::orders).await
}

pub(crate) async fn conversations(arguments: Arguments) -> anyhow::Result<Exit> {
    list(arguments, Client::conversations).await
}

pub(crate) async fn matters(arguments: MatterArguments) -> anyhow::Result<Exit> {
    let Some(id) = arguments.close else {
        return list(arguments.list, Client::matters).await;
    };
    let Arguments { key, connection, reading, json, .. } = arguments.list;
    let client = connection.client()?;
    let kind = match arguments.kind {
        Some(kind) => kind,
        None => kind_of(&client, &key, &id, reading.into()).await?,
    };
    let stated =
        client.state(&key, &closing_statement(kind, &id, arguments.text.as_deref())).await?;
    ensure!(stated.effective, "the matter stays open: {}", stated.detail.unwrap_or_default());
    if json {
        print_json(&stated)?;
    } else {
        print(&format!("closed the {} {}\n", kind.as_str(), printable(&id)))?;
    }
    Ok(Exit::Success)
}

/// The kind of the only open matter with this id.
async fn kind_of(
    client: &Client,
    key: &str,
    id: &str,
    at: ReadOptions,
) -> anyhow::Result<MatterKind> {
    let at = ReadOptions { consistency: at.consistency.or(Some(Consistency::Strong)), ..at };
    let query =
        StoryQuery { id: Some(id.into()), state: Some("open".into()), at, ..StoryQuery::default() };
    match &client.matters(key, &query).await?.matters[..] {
        [only] => Ok(only.kind),
        [] => bail!("cannot close {id}: the customer has no open matter with this id"),
        _ => bail!(InvalidArguments(format!("several open matters have the id {id}: add --kind"))),
    }
}

async fn list<T: Outline + Serialize, P: Into<StoryPage<T>>>(
    arguments: Arguments,
    read: impl AsyncFn(&Client, &str, &StoryQuery) -> Result<P, ClientError>,
) -> anyhow::Result<Exit> {
    let Arguments { key, connection, reading, id, state, limit, page, all, json } = arguments;
    let client = connection.client()?;
    let mut query = StoryQuery {
        id,
        state,
        limit: Some(limit),
        page,
        at: reading.into(),
        ..StoryQuery::default()
    };
    let last = loop {
        let page: StoryPage<T> = read(&client, &key, &query).await?.into();
        let calendar = &Calendar::new(jiff::Timestamp::now(), page.time_zone.as_deref());
        for entry in &page.entries {
            let text =
                if json { serde_json::to_string(entry)? } else { entry.outline_in(calendar) };
            print(&format!("{text}\n"))?;
        }
        query.page = page.next.filter(|_| all);
        if query.page.is_none() {
            break page;
        }
    };
    note_claims(&last.claims);
    if !last.withheld.is_empty() {
        eprintln!("{}", withheld_text(&last.withheld));
    }
    if last.truncated {
        eprintln!("limit reached: older {} are only in the timeline", last.part);
    }
    match last.next {
        Some(next) => eprintln!("{} {} in all: use --page {next} or --all", last.total, last.part),
        None if last.total == 0 => eprintln!("no matching {}", last.part),
        None => {}
    }
    Ok(Exit::Success)
}
