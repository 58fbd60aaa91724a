//! `acquaint context`: what an agent needs to know of a customer.

use acquaint_api::context::ContextQuery;
use acquaint_api::story::Period;
use clap::Args;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::Exit;
use crate::terminal;

/// The arguments of a context.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Identifier as namespace:value, or a profile id (pf_…)
    #[arg(value_parser = connect::key)]
    key: String,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Maximum number of tokens, 100 to 8,000
    #[arg(long, default_value_t = 600, value_name = "TOKENS")]
    budget: usize,
    /// Subject of the conversation; its matches are counted and shown. Separate wordings by |
    #[arg(long, value_name = "TEXT")]
    topic: Option<String>,
    /// Only matches from this day on, or from this time
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// Only matches until the end of this day, or before this time
    #[arg(long, value_name = "DAY")]
    to: Option<String>,
    /// Only what has changed since an earlier context (its `asOf`), or the facts after a time
    #[arg(long, value_name = "POSITION")]
    since: Option<String>,
    /// Print the response as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let query = ContextQuery {
        budget: Some(arguments.budget),
        topic: arguments.topic,
        period: Period { from: arguments.from, to: arguments.to },
        since: arguments.since,
        at: arguments.reading.into(),
        ..ContextQuery::default()
    };
    let client = arguments.connection.client()?;
    let now = jiff::Timestamp::now();
    let context = acquaint_context::context(&client, &arguments.key, &query, now).await?;
    match &context.text {
        Some(text) if !arguments.json => terminal::print(text)?,
        _ => terminal::print_json(&context)?,
    }
    Ok(Exit::Success)
}
