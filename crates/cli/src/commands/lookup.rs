//! `acquaint lookup`: the profile of a customer.

use acquaint_api::ProfileQuery;
use acquaint_api::profiles::{TraitHistoryBody, TraitHistoryQuery};
use clap::Args;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::Exit;
use crate::terminal::{self, change_line, fitted, profile_text, withheld_text};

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
    /// default. On request: story, accounts, measures, stage, emotion, segments, computed
    #[arg(long, value_delimiter = ',', value_name = "SECTIONS")]
    fields: Vec<String>,
    /// Show the source, the time and the rule of each trait
    #[arg(long)]
    verbose: bool,
    /// Number of latest interactions to show, at most 100
    #[arg(long, default_value_t = 10, value_name = "NUMBER")]
    interactions: usize,
    /// Show the traits, preferences and consents of this time (RFC 3339)
    #[arg(long, value_name = "TIME", conflicts_with = "interactions")]
    as_of: Option<String>,
    /// Show the values that this trait has had, latest first; with --as-of, those before that time
    #[arg(long, value_name = "TRAIT", conflicts_with_all = ["fields", "interactions"])]
    history: Option<String>,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let (client, key) = (arguments.connection.client()?, &arguments.key);
    if let Some(name) = &arguments.history {
        let query = TraitHistoryQuery { to: arguments.as_of, at: arguments.reading.into() };
        return print_history(&client.trait_history(key, name, &query).await?, arguments.json);
    }
    let query = ProfileQuery {
        fields: arguments.fields,
        verbose: arguments.verbose,
        interactions: if arguments.as_of.is_some() { 0 } else { arguments.interactions },
        at: arguments.reading.into(),
    };
    let found = match &arguments.as_of {
        Some(time) => client.profile_as_of(key, time, &query).await?,
        None => client.profile(key, &query).await?,
    };
    if arguments.json {
        terminal::print_json(&found)?;
        return Ok(Exit::Success);
    }
    terminal::show_times_in(found.time_zone.as_deref());
    terminal::print(&fitted(&profile_text(&found)))?;
    terminal::note_claims(&found.claims);
    for id in &found.claimed_by {
        terminal::print(&format!("also claimed, without proof, by {}\n", terminal::printable(id)))?;
    }
    Ok(Exit::Success)
}

fn print_history(body: &TraitHistoryBody, as_json: bool) -> anyhow::Result<Exit> {
    if as_json {
        terminal::print_json(body)?;
        return Ok(Exit::Success);
    }
    terminal::print(&String::from_iter(body.history.iter().map(change_line)))?;
    if let Some(rule) = &body.rule {
        eprintln!("rule: {}", terminal::printable(&rule.to_string()));
    }
    if body.history.is_empty() {
        eprintln!("no values of this trait; for a member of an object, name the whole trait");
    }
    if !body.truncated.is_empty() {
        eprintln!("older values can be missing: {}", body.truncated.join(", "));
    }
    terminal::note_claims(&body.claims);
    if !body.withheld.is_empty() {
        eprintln!("{}", withheld_text(&body.withheld));
    }
    Ok(Exit::Success)
}
