//! The results of a run in the form in which they are printed, stored and compared.

use std::time::Duration;

use acquaint_bench::Machine;
use serde::{Deserialize, Serialize};

/// All results of a run with their conditions.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Results {
    pub date: String,
    pub commit: String,
    pub command: String,
    pub machine: Machine,
    /// The file system and the disk of the stores.
    pub disk: String,
    /// The versions of programs.
    pub versions: Vec<(String, String)>,
    /// Settings of node and peers that affect the speed.
    pub settings: Vec<(String, String)>,
    pub profiles: usize,
    pub rounds: usize,
    pub seconds: f64,
    /// The total duration in minutes.
    pub minutes: f64,
    /// Sizes by name: bytes on disk, bytes of a response, caches.
    pub sizes: Vec<(String, String)>,
    pub rows: Vec<Row>,
    /// Earlier runs have none.
    #[serde(default)]
    pub costs: Vec<Cost>,
    /// Earlier runs have none.
    #[serde(default)]
    pub sections: Vec<Section>,
}

/// The processor time of the node for one message or lookup.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Cost {
    pub id: String,
    pub title: String,
    /// The number of measured messages or lookups.
    pub items: u64,
    /// Until the last answer.
    pub answered_us: f64,
    /// Until the node is idle.
    pub idle_us: f64,
}

impl Cost {
    /// The id of a cached lookup, with which the others are compared.
    pub const UNIT: &'static str = "hot";

    /// From the processor times of the node at three instants.
    pub fn new(id: &str, title: &str, items: u64, [begun, answered, idle]: [Duration; 3]) -> Self {
        let each = |end: Duration| end.saturating_sub(begun).as_micros() as f64 / items as f64;
        let (id, title) = (id.to_owned(), title.to_owned());
        Self { id, title, items, answered_us: each(answered), idle_us: each(idle) }
    }
}

/// A section of the report that quotes a subcommand.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Section {
    pub heading: String,
    pub note: String,
    /// Its name and its arguments.
    pub subcommand: String,
    /// `None` until it has succeeded.
    pub output: Option<String>,
}

/// A row of the report: the node and other contenders with the same work.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Row {
    /// The stable id, by which rows of two runs are compared.
    pub id: String,
    /// The table of the row.
    pub part: Part,
    pub title: String,
    /// The unit of the rates.
    pub unit: String,
    pub connections: usize,
    pub node: Outcome,
    pub others: Vec<Other>,
    /// The highest share of [steal time](super::steal) in a turn that counts, from 0 to 1.
    pub steal: Option<f64>,
}

/// A table of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    Lookups,
    Ingest,
    Growth,
    Conversations,
    Mixed,
    Rates,
    Cluster,
    Identity,
    Floors,
}

/// A floor or a peer beside the node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Other {
    pub name: String,
    pub outcome: Outcome,
    /// The ratio of the node's rate to this one.
    pub ratio: Option<Spread>,
}

/// The measured rounds, or the reason why there are none.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Outcome {
    Measured(Series),
    Missing { missing: String },
}

impl Outcome {
    pub fn series(&self) -> Option<&Series> {
        match self {
            Self::Measured(series) => Some(series),
            Self::Missing { .. } => None,
        }
    }

    /// The ratios of the rates in the same rounds, except those in which the other rate is zero.
    pub fn ratio_to(&self, other: &Self) -> Option<Spread> {
        let rounds = self.series()?.rounds.iter().zip(&other.series()?.rounds);
        let ratios = rounds.filter(|(_, other)| **other > 0.0).map(|(own, other)| own / other);
        Spread::of(&ratios.collect::<Vec<_>>())
    }
}

/// The rounds of one contender.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Series {
    /// Items per second.
    pub rate: Spread,
    /// Medians over the rounds, in microseconds.
    pub p50_us: f64,
    pub p99_us: f64,
    pub p99_9_us: f64,
    /// The slowest of all rounds.
    pub max_us: f64,
    /// The quantiles of the least disturbed round, for the plot of tail latencies.
    pub points: Vec<(f64, f64)>,
    /// The rate of each round.
    pub rounds: Vec<f64>,
}

/// A median with the lowest and highest value.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    pub median: f64,
    pub min: f64,
    pub max: f64,
}

impl Spread {
    /// `None` without values.
    pub fn of(values: &[f64]) -> Option<Self> {
        let mut sorted = values.to_vec();
        sorted.sort_by(f64::total_cmp);
        let (min, max) = (*sorted.first()?, *sorted.last()?);
        let middle = sorted.len() / 2;
        let median = match sorted.len() % 2 {
            1 => sorted[middle],
            _ => (sorted[middle - 1] + sorted[middle]) / 2.0,
        };
        Some(Self { median, min, max })
    }

    /// The change of the median. `None` if the earlier one is zero.
    pub fn factor_since(self, earlier: Self) -> Option<f64> {
        (earlier.median > 0.0).then(|| self.median / earlier.median)
    }
}

impl Row {
    /// The median rate of the node, or the reason why it is missing.
    pub fn rate(&self) -> Result<f64, String> {
        match &self.node {
            Outcome::Measured(series) => Ok(series.rate.median),
            Outcome::Missing { missing } => Err(missing.clone()),
        }
    }

    /// The ratio to another contender, by its name.
    pub fn ratio(&self, other: &str) -> Option<Spread> {
        self.others.iter().find(|one| one.name == other)?.ratio
    }

    /// The change of the ratio to the first other contender since an earlier run. The rates of two
    /// runs are not comparable, because the speed of a machine changes. `None` without this ratio
    /// in both runs, and at a fixed rate, which all contenders share.
    pub fn factor_since(&self, earlier: &Self) -> Option<f64> {
        let other = self.others.first().filter(|_| self.part != Part::Rates)?;
        other.ratio?.factor_since(earlier.ratio(&other.name)?)
    }
}
