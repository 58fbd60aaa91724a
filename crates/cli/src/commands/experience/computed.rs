//! `acquaint computed`: the definitions of computed traits.

use std::path::PathBuf;

use acquaint_api::experience::{ComputedTraitBody, ComputedTraitRequest};
use acquaint_context::computed_trait_text;
use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};

use super::text::warnings;
use super::{Target, document};
use crate::connect::{Connection, Reader};
use crate::exit::Exit;
use crate::terminal::{print, printable, table};

/// The arguments of `computed`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the computed traits
    List(Reader),
    /// Print the definition of a computed trait
    Show(Named<Reader>),
    /// Create or replace a computed trait; it covers the stored history
    Put(Box<Named<Put>>),
    /// Delete a computed trait that no condition uses
    Delete(Named<Connection>),
}

#[derive(Debug, Args)]
struct Named<T: Args> {
    /// Name of the trait
    #[arg(value_parser = name)]
    name: String,
    #[command(flatten)]
    rest: T,
}

#[derive(Debug, Args)]
struct Put {
    #[command(flatten)]
    definition: Definition,
    /// JSON or TOML file with the whole definition; - for standard input
    #[arg(long, value_name = "FILE", conflicts_with = "Definition")]
    file: Option<PathBuf>,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
struct Definition {
    /// Name of the events, such as 'Product Viewed'
    #[arg(long, value_name = "EVENT", required_unless_present = "file")]
    did: Option<String>,
    /// Only the events of this period, such as 90d
    #[arg(long, value_name = "TIME")]
    within: Option<String>,
    /// Only the events with these properties, such as '{"currency": "EUR"}'
    #[arg(long = "where", value_name = "JSON", value_parser = str::parse::<Value>)]
    filters: Option<Value>,
    /// Leave out the values that these events have too, such as 'Order Completed'
    #[arg(long, value_name = "EVENT", requires = "property")]
    unless: Option<String>,
    /// Operator: count, sum, mean, min, max, first, last, most_frequent, unique, unique_count or
    /// recent
    #[arg(long, value_name = "NAME", required_unless_present = "file")]
    op: Option<String>,
    /// Property of the events, such as category or context.campaign.name
    #[arg(long, value_name = "NAME")]
    property: Option<String>,
    /// Items of a list, at most 100; by default 5 for recent, and 100 for unique
    #[arg(long, value_name = "NUMBER")]
    limit: Option<u32>,
    /// Description for people
    #[arg(long, value_name = "TEXT")]
    says: Option<String>,
    /// Add the value to the context for agents
    #[arg(long)]
    context: bool,
}

/// The node checks a name, unless it would be another address of the API.
fn name(text: &str) -> Result<String, &'static str> {
    match text {
        "" | "." | ".." => Err("no computed trait can have this name"),
        _ => Ok(text.to_owned()),
    }
}

impl Definition {
    fn request(self) -> ComputedTraitRequest {
        let Self { did, within, filters, unless, op, property, limit, says, context } = self;
        let mut of = Map::new();
        of.insert("did".to_owned(), did.into());
        of.extend(within.map(|span| ("within".to_owned(), span.into())));
        of.extend(filters.map(|filters| ("where".to_owned(), filters)));
        of.extend(unless.map(|event| ("unless".to_owned(), json!({ "did": event }))));
        let op = op.unwrap_or_default();
        ComputedTraitRequest { of: of.into(), op, property, limit, says, context }
    }
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::List(reader) => {
            let (client, at, output) = reader.open()?;
            output.print(&client.computed_traits(&at).await?, |body| list_text(&body.traits))
        }
        Command::Show(Named { name, rest }) => {
            let (client, at, output) = rest.open()?;
            output.print(&client.computed_trait(&name, &at).await?, definition_text)
        }
        Command::Put(named) => {
            let Named { name, rest: Put { definition, file, target } } = *named;
            let request = match file {
                Some(file) => document(&file)?,
                None => definition.request(),
            };
            let client = target.connection.client()?;
            let stored = client.put_computed_trait(&name, &request).await?;
            target.output.print(&stored, |one| definition_text(one) + &warnings(&one.warnings))
        }
        Command::Delete(Named { name, rest }) => {
            rest.client()?.delete_computed_trait(&name).await?;
            print(&format!("deleted {}\n", printable(&name)))?;
            Ok(Exit::Success)
        }
    }
}

fn list_text(traits: &[ComputedTraitBody]) -> String {
    if traits.is_empty() {
        return "no computed traits\n".to_owned();
    }
    let rows = traits.iter().map(|one| {
        let context = if one.context { "yes" } else { "no" };
        [one.name.clone(), context.to_owned(), printable(&computed_trait_text(one))]
    });
    table(["trait", "in context", "value"], rows)
}

fn definition_text(one: &ComputedTraitBody) -> String {
    let lines = [
        Some(format!("{}: {}", one.name, computed_trait_text(one))),
        one.says.as_ref().map(|says| format!("  says: {says}")),
        one.context.then(|| "  in the context for agents".to_owned()),
        (!one.segments.is_empty()).then(|| format!("  used by: {}", one.segments.join(", "))),
    ];
    lines.iter().flatten().map(|line| printable(line) + "\n").collect()
}
