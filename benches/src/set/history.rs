//! `benches/history.ndjson`: one line per quick run.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::Path;

use acquaint_bench::Machine;
use acquaint_testing::binary;
use serde::Serialize;

use super::machine;
use super::options::{METHOD, Options};
use super::ratio::Ratio;
use super::results::Cost;
use crate::program;

/// One quick run.
#[derive(Debug, Serialize)]
pub(crate) struct Entry {
    date: String,
    commit: String,
    /// See [`METHOD`]. Lines before method 2 do not have it.
    method: u32,
    machine: Machine,
    /// See [`program::profile`]. Earlier lines do not have it.
    cargo_profile: String,
    /// See [`Node::rocksdb_linkage`](super::node::Node::rocksdb_linkage).
    rocksdb: &'static str,
    profiles: usize,
    rounds: usize,
    seconds: f64,
    /// Test switches of the node, except paths of the machine.
    switches: Vec<(String, String)>,
    /// `null` if a contender is missing.
    ratios: BTreeMap<&'static str, Option<f64>>,
    /// Items per second of the node and of the other contender.
    rates: BTreeMap<&'static str, [Option<f64>; 2]>,
    /// The highest share of steal time in one turn.
    steal: BTreeMap<&'static str, f64>,
    /// The reasons of ratios that are `null`.
    missing: BTreeMap<&'static str, String>,
    /// Earlier lines do not have them.
    costs: Vec<Cost>,
}

impl Entry {
    pub(crate) fn new(
        options: &Options,
        rocksdb: &'static str,
        ratios: &[Ratio],
        costs: Vec<Cost>,
    ) -> Self {
        let digits = |number: f64| (number * 1e4).round() / 1e4;
        let value = |ratio: &Ratio| (ratio.name, ratio.value().ok().map(|one| digits(one.median)));
        let rates = |ratio: &Ratio| (ratio.name, ratio.rates().map(|rate| rate.map(f64::round)));
        let steal = |ratio: &Ratio| Some((ratio.name, digits(ratio.row.steal?)));
        let reason = |ratio: &Ratio| Some((ratio.name, ratio.value().err()?));
        Self {
            date: machine::date(),
            commit: machine::commit(options),
            method: METHOD,
            machine: Machine::this(),
            cargo_profile: program::profile(&binary()),
            rocksdb,
            profiles: options.profiles,
            rounds: options.rounds,
            seconds: options.time.as_secs_f64(),
            switches: switches(),
            ratios: ratios.iter().map(value).collect(),
            rates: ratios.iter().map(rates).collect(),
            steal: ratios.iter().filter_map(steal).collect(),
            missing: ratios.iter().filter_map(reason).collect(),
            costs,
        }
    }
}

/// Appends a line.
pub(crate) fn append(path: &Path, entry: &Entry) -> Result<(), String> {
    let failed = |reason: String| format!("cannot append to {}: {reason}", path.display());
    let line = serde_json::to_string(entry).map_err(|error| failed(error.to_string()))?;
    let file = std::fs::OpenOptions::new().create(true).append(true).open(path);
    let mut file = file.map_err(|error| failed(error.to_string()))?;
    writeln!(file, "{line}").map_err(|error| failed(error.to_string()))
}

fn switches() -> Vec<(String, String)> {
    let all = super::node::test_environment().into_iter();
    all.filter(|(_, value)| !Path::new(value).is_absolute()).collect()
}
