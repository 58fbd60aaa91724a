//! `acquaint identity score`: the agreement of the profiles with a known truth.
//!
//! - The profiles come from one export, and so from one snapshot of the store.
//! - The order test runs on this machine, from the evidence that the node exports.

use std::io::BufRead;
use std::path::{Path, PathBuf};

use acquaint_api::ReadOptions;
use acquaint_evaluation::{Owners, ScoreReport, Tally, Truth, test_orders};
use acquaint_profile::Region;
use anyhow::Context;
use clap::Args;

use super::live_evidence::live_evidence;
use super::score_text::score_text;
use crate::connect::{Connection, each_line};
use crate::exit::Exit;
use crate::input::Input;
use crate::terminal;

/// The arguments of `score`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// CSV file with the person behind each message: columns messageId, person_id (or customer)
    /// and optionally cls
    #[arg(long, value_name = "FILE")]
    truth: PathBuf,
    /// CSV file with the owners of each identifier: columns ns, value and owners, several of them
    /// separated by ;. It adds the oracle and the bound
    #[arg(long, value_name = "FILE")]
    owners: Option<PathBuf>,
    /// Class of the messages to score; repeatable, `ok` by default
    #[arg(long = "class", value_name = "CLASS")]
    classes: Vec<String>,
    /// Country of the workspace, for phone numbers without a country code
    #[arg(long, value_name = "COUNTRY", default_value = "US")]
    region: Region,
    /// Country for phone numbers in the owners file; by default that of the workspace
    #[arg(long, value_name = "COUNTRY")]
    owners_region: Option<Region>,
    /// Score an export file instead of a node
    #[arg(long, value_name = "FILE")]
    export: Option<PathBuf>,
    /// List so many profiles with more than one person, those with most persons first
    #[arg(long, value_name = "NUMBER", default_value_t = 0)]
    mixed: usize,
    /// Order test: compute the profiles again in so many random orders of the evidence, and compare
    #[arg(long, value_name = "NUMBER", default_value_t = 0, conflicts_with = "export")]
    orders: u32,
    /// Seed of the random orders
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,
    #[command(flatten)]
    connection: Connection,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

pub(super) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let (name, input) = open(&arguments.truth)?;
    let truth = Truth::read(&name, input.reader, &arguments.classes)?;
    let owners_region = arguments.owners_region.unwrap_or(arguments.region);
    let owners = match &arguments.owners {
        Some(path) => {
            let (name, input) = open(path)?;
            Owners::read(&name, input.reader, &owners_region)?
        }
        None => Owners::default(),
    };
    let mut tally = Tally::new(&truth, &owners, arguments.region)?;
    match &arguments.export {
        Some(path) => {
            for line in open(path)?.1.reader.split(b'\n') {
                tally.line(&line.with_context(|| format!("cannot read {}", path.display()))?)?;
            }
        }
        None => {
            let response = arguments.connection.client()?.export(&ReadOptions::default()).await?;
            each_line(response, |line| tally.line(line)).await?;
        }
    }
    let mut report = ScoreReport::new(tally, arguments.mixed);
    if arguments.orders > 0 {
        let live = live_evidence(&arguments.connection.client()?).await?;
        let compute = || test_orders(&live, arguments.orders, arguments.seed);
        report.orders = Some(tokio::task::block_in_place(compute)?);
    }
    match arguments.json {
        true => terminal::print_json(&report)?,
        false => terminal::print(&score_text(&report))?,
    }
    Ok(Exit::Success)
}

/// The name of a file, and its content.
fn open(path: &Path) -> anyhow::Result<(String, Input)> {
    let name = path.display().to_string();
    let input = Input::open(path).with_context(|| format!("cannot read {name}"))?;
    Ok((name, input))
}
