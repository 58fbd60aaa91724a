//! `acquaint timeline`: the interactions of a customer.

use acquaint_api::TimelineQuery;
use acquaint_api::profiles::TimelinePage;
use acquaint_context::hits_text;
use clap::Args;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, change_line, fitted, interaction_text, withheld_text};

/// The arguments of a timeline.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Identifier as namespace:value, or a profile id (pf_…)
    #[arg(value_parser = connect::key)]
    key: String,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Words or a question: show the interactions that fit best, with their replies
    #[arg(short, long, value_name = "WORDS", value_parser = words)]
    query: Option<String>,
    /// Only interactions of this channel
    #[arg(long, value_name = "CHANNEL")]
    channel: Option<String>,
    /// Only interactions with this event name
    #[arg(long, value_name = "EVENT")]
    event: Option<String>,
    /// Only interactions at or after this time (RFC 3339)
    #[arg(long, value_name = "TIME")]
    from: Option<String>,
    /// Only interactions before this time (RFC 3339)
    #[arg(long, value_name = "TIME")]
    to: Option<String>,
    /// Interactions per page, at most 1,000; with --query by default 10, and at most 100
    #[arg(long, default_value_t = 50, value_name = "NUMBER")]
    #[arg(default_value_if("query", clap::builder::ArgPredicate::IsPresent, "10"))]
    limit: usize,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR")]
    page: Option<String>,
    /// Print all pages
    #[arg(long, conflicts_with = "page")]
    all: bool,
    /// Print one JSON object per line, in the form of the API
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let page = arguments.page.as_deref().map(str::parse).transpose();
    let mut query = TimelineQuery {
        q: arguments.query.clone(),
        channel: arguments.channel,
        event: arguments.event,
        from: arguments.from,
        to: arguments.to,
        limit: Some(arguments.limit),
        page: page.map_err(|error| InvalidArguments(format!("--page: {error}")))?,
        at: arguments.reading.into(),
        ..TimelineQuery::default()
    };
    let mut shown = false;
    loop {
        let page = client.timeline(&arguments.key, &query).await?;
        terminal::show_times_in(page.time_zone.as_deref());
        shown |= !page.interactions.is_empty();
        match arguments.query {
            Some(_) => print_hits(&page, arguments.json)?,
            None => print_interactions(&page, arguments.json)?,
        }
        if let Some(older) = page.older.filter(|_| !arguments.all) {
            eprintln!("older interactions were not searched: use --page {older}");
        }
        if page.next.is_none() || !arguments.all {
            terminal::note_claims(&page.claims);
        }
        if !page.withheld.is_empty() && (page.next.is_none() || !arguments.all) {
            eprintln!("{}", withheld_text(&page.withheld));
        }
        match page.next {
            None => {
                if !shown {
                    eprintln!("no matching interactions");
                }
                return Ok(Exit::Success);
            }
            Some(next) if !arguments.all => {
                eprintln!("more interactions: use --page {next} or --all");
                return Ok(Exit::Success);
            }
            Some(next) => query.page = Some(next),
        }
    }
}

fn words(text: &str) -> Result<String, &'static str> {
    if text.trim().is_empty() { Err("expected words or a question") } else { Ok(text.to_owned()) }
}

fn print_interactions(page: &TimelinePage, as_json: bool) -> anyhow::Result<()> {
    for interaction in &page.interactions {
        let line = match as_json {
            true => serde_json::to_string(interaction)?,
            false => fitted(&interaction_text(interaction)),
        };
        terminal::print(&format!("{line}\n"))?;
    }
    Ok(())
}

fn print_hits(page: &TimelinePage, as_json: bool) -> anyhow::Result<()> {
    if as_json {
        for hit in &page.hits {
            terminal::print(&(serde_json::to_string(hit)? + "\n"))?;
        }
        return Ok(());
    }
    let changes = page.changes.iter().filter(|change| change.before.is_some());
    terminal::print(
        &(hits_text(&page.hits, &terminal::calendar())
            + &String::from_iter(changes.map(change_line))),
    )?;
    Ok(())
}
