//! `acquaint bench`: measures the throughput and latency of a node or a cluster.
//!
//! ```text
//! load ─► a population of numbered customers ─► run WORKLOAD ─► table, JSON
//! ```
//!
//! - A run needs the customers of its workload in the store and does not start without them.
//! - A run with failed operations has the exit code of a failure.

mod report_text;

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use acquaint_bench::{
    Pace, Population, Report, Settings, Target, Workload, load, run as run_workload,
};
use anyhow::Context;
use clap::{Args, Subcommand};

use self::report_text::report_text;
use crate::connect::DEFAULT_URL;
use crate::exit::Exit;
use crate::terminal::{self, counted};

/// The arguments of `bench`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Load the customers that workloads use; safe to repeat
    Load(Load),
    /// Run a workload and print the measurements
    Run(Run),
    /// List the workloads
    List,
}

/// The nodes under load, and the credentials.
#[derive(Debug, Args)]
struct Nodes {
    /// Address of a node; repeat it to spread the connections over several nodes
    #[arg(
        long,
        help_heading = "Connection",
        env = "ACQUAINT_URL",
        value_delimiter = ',',
        default_value = DEFAULT_URL,
        value_name = "URL"
    )]
    url: Vec<String>,
    /// Token for lookups, if the node requires one
    #[arg(
        long,
        help_heading = "Connection",
        env = "ACQUAINT_TOKEN",
        hide_env_values = true,
        value_name = "TOKEN"
    )]
    token: Option<String>,
    /// Write key for messages, if the node requires one
    #[arg(
        long,
        help_heading = "Connection",
        env = "ACQUAINT_WRITE_KEY",
        hide_env_values = true,
        value_name = "KEY"
    )]
    write_key: Option<String>,
    /// Authorities that issue the certificates of nodes with `https` addresses (PEM)
    #[arg(long, help_heading = "Connection", env = "ACQUAINT_CA_FILE", value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

impl Nodes {
    async fn target(&self) -> anyhow::Result<Target> {
        let (token, write_key) = (self.token.clone(), self.write_key.clone());
        Ok(Target::resolve(&self.url, token, write_key, self.ca_file.as_deref()).await?)
    }
}

#[derive(Debug, Args)]
struct Load {
    #[command(flatten)]
    nodes: Nodes,
    /// Number of customers with three identifiers and four interactions
    #[arg(long, default_value_t = 100_000, value_name = "NUMBER")]
    profiles: usize,
    /// Number of customers with nine anchors, for mid-conversation and context-changed
    #[arg(long, default_value_t = 512, value_name = "NUMBER")]
    talkers: usize,
    /// Number of customers with histories of 4 to 2,000 interactions, for live and live-lookup;
    /// also defines ten segments and three computed traits
    #[arg(long, default_value_t = 0, value_name = "NUMBER")]
    regulars: usize,
    /// Seed of the customers' traits
    #[arg(long, default_value_t = 1, value_name = "NUMBER")]
    seed: u64,
}

#[derive(Debug, Args)]
struct Run {
    /// Name of the workload, as `acquaint bench list` prints it
    workload: String,
    #[command(flatten)]
    nodes: Nodes,
    /// Operations per second on a fixed schedule; without it, full speed
    #[arg(long, value_name = "PER_SECOND")]
    rate: Option<f64>,
    /// Total number of connections
    #[arg(long, default_value_t = 16, value_name = "NUMBER")]
    connections: usize,
    /// Items per request, at most 1,000; 1 by default, 100 for lookup-batch
    #[arg(long, value_name = "NUMBER")]
    batch: Option<usize>,
    /// Duration of the measurement in seconds
    #[arg(long, default_value_t = 10.0, value_parser = seconds, value_name = "SECONDS")]
    duration: f64,
    /// Duration of the warm-up in seconds
    #[arg(long, default_value_t = 2.0, value_parser = seconds, value_name = "SECONDS")]
    warm_up: f64,
    /// Number of customers to use; all customers of the store by default
    #[arg(long, value_name = "NUMBER")]
    profiles: Option<usize>,
    /// Seed of the requests
    #[arg(long, default_value_t = 1, value_name = "NUMBER")]
    seed: u64,
    /// Number of the run, which selects message ids and customers; by default the time in ms
    #[arg(long, value_name = "NUMBER")]
    run: Option<u64>,
    /// Also write the report to a file, as JSON
    #[arg(long, value_name = "FILE")]
    json: Option<PathBuf>,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Load(arguments) => load_population(arguments).await,
        Command::Run(arguments) => measure(arguments).await,
        Command::List => list(),
    }
}

fn list() -> anyhow::Result<Exit> {
    let lines = Workload::ALL.map(|one| format!("{:<20} {}\n", one.name(), one.about()));
    terminal::print(&lines.concat())?;
    Ok(Exit::Success)
}

async fn load_population(arguments: Load) -> anyhow::Result<Exit> {
    let target = arguments.nodes.target().await?;
    let population = Population {
        profiles: arguments.profiles,
        talkers: arguments.talkers,
        regulars: arguments.regulars,
        seed: arguments.seed,
    };
    let loaded = load(&target, population).await?;
    let seconds = loaded.took.as_secs_f64();
    let regulars = match arguments.regulars {
        0 => String::new(),
        regulars => format!(", and {} with a history", counted(regulars as u64, "customer")),
    };
    terminal::print(&format!(
        "sent {} in {seconds:.1} s; the store holds {} and {} with nine anchors{regulars}\n",
        counted(loaded.messages as u64, "message"),
        counted(arguments.profiles as u64, "customer"),
        counted(arguments.talkers as u64, "customer"),
    ))?;
    Ok(Exit::Success)
}

async fn measure(arguments: Run) -> anyhow::Result<Exit> {
    let workload: Workload = arguments.workload.parse()?;
    let target = arguments.nodes.target().await?;
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    let settings = Settings {
        pace: arguments.rate.map_or(Pace::Full, Pace::Rate),
        connections: arguments.connections,
        batch: arguments.batch.unwrap_or(workload.batch()),
        warm_up: Duration::from_secs_f64(arguments.warm_up),
        time: Duration::from_secs_f64(arguments.duration),
        profiles: arguments.profiles,
        seed: arguments.seed,
        ..Settings::new(
            workload,
            arguments.run.unwrap_or(now.unwrap_or_default().as_millis() as u64),
        )
    };
    let report = run_workload(&target, &settings).await?;
    terminal::print(&report_text(&report))?;
    if let Some(path) = &arguments.json {
        write_json(path, &report)?;
    }
    Ok(match report.failed() {
        0 => Exit::Success,
        _ => Exit::Failure,
    })
}

fn write_json(path: &Path, report: &Report) -> anyhow::Result<()> {
    let mut text = serde_json::to_string_pretty(report)?;
    text.push('\n');
    std::fs::write(path, text).with_context(|| format!("cannot write {}", path.display()))
}

fn seconds(text: &str) -> Result<f64, String> {
    let seconds: f64 = text.parse().map_err(|_| "expected a number of seconds")?;
    match (0.0..=86_400.0).contains(&seconds) {
        true => Ok(seconds),
        false => Err("expected 0 to 86400 seconds".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_are_a_day_at_most() {
        assert_eq!(seconds("0.5"), Ok(0.5));
        for wrong in ["", "-1", "NaN", "inf", "86401", "1s"] {
            assert!(seconds(wrong).is_err(), "{wrong}");
        }
    }
}
