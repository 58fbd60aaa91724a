//! `acquaint lookup`: the profile of a customer.

use acquaint_api::ProfileQuery;
use clap::Args;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::Exit;
use crate::terminal::{self, fitted, profile_text};

/// The arguments of a lookup.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Identifier as namespace:value, for example email:ada@example.com or phone:+12025550123, or a
    /// profile id (pf_…)
    #[arg(value_parser = connect::key)]
    key: String,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Sections to return, separated by commas: identifiers, traits, preferences, consents, seen,
    /// channels, events, kinds, groups, orders, surveys, sentiment, activeDays; all of these by
    /// default. On request: story, measures, stage, emotion, segments
    #[arg(long, value_delimiter = ',', value_name = "SECTIONS")]
    fields: Vec<String>,
    /// Show the source and the time of each trait
    #[arg(long)]
    verbose: bool,
    /// Number of latest interactions to show, at most 100
    #[arg(long, default_value_t = 10, value_name = "NUMBER")]
    interactions: usize,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let query = ProfileQuery {
        fields: arguments.fields,
        verbose: arguments.verbose,
        interactions: arguments.interactions,
        at: arguments.reading.into(),
    };
    let profile = arguments.connection.client()?.profile(&arguments.key, &query).await?;
    if arguments.json {
        terminal::print_json(&profile)?;
    } else {
        terminal::print(&fitted(&profile_text(&profile)))?;
    }
    Ok(Exit::Success)
}
