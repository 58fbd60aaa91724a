//! One result: a figure of the node, beside those of floors and peers.
//!
//! A row stores only the value of each round. Medians, ranges and ratios follow from these.

use acquaint_bench::LatencySummary;
use serde::{Deserialize, Serialize};

/// The name of a row's first figure.
pub const NODE: &str = "node";

/// A result. Scripts print it as a line of JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Row {
    /// The stable id, by which rows of two runs are compared. In a run, it begins with the name of
    /// its benchmark and a slash.
    pub id: String,
    pub title: String,
    /// The unit of all rounds.
    pub unit: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub connections: Option<usize>,
    /// The figure of the node, and then the others.
    pub figures: Vec<Figure>,
    /// The highest share of steal time in a turn that counts, from 0 to 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub steal: Option<f64>,
}

/// The result of one contender.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Figure {
    pub name: String,
    /// The value of each round. A missing contender has none.
    #[serde(default)]
    pub rounds: Vec<f64>,
    /// Further numbers by name. A name has its unit if that is not the unit of the row.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<(String, f64)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latency: Option<Latency>,
    /// The reason why there are no rounds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing: Option<String>,
}

/// The latency of operations in microseconds. Each quantile is a median of the rounds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Latency {
    pub p50_us: f64,
    pub p99_us: f64,
    pub p99_9_us: f64,
    /// The slowest of all rounds.
    pub max_us: f64,
    /// The quantiles of the least disturbed round, for the plot of tail latencies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub points: Vec<(f64, f64)>,
}

/// A median with the lowest and highest value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spread {
    pub median: f64,
    pub min: f64,
    pub max: f64,
}

impl Row {
    /// A row with one value of the node.
    pub fn new(id: &str, title: &str, unit: &str, value: f64) -> Self {
        Self::of(id, title, unit, vec![Figure::new(NODE, vec![value])])
    }

    pub fn of(id: &str, title: &str, unit: &str, figures: Vec<Figure>) -> Self {
        let [id, title, unit] = [id, title, unit].map(str::to_owned);
        Self { id, title, unit, connections: None, figures, steal: None }
    }

    /// With the value of a further contender.
    #[must_use]
    pub fn beside(mut self, name: &str, value: f64) -> Self {
        self.figures.push(Figure::new(name, vec![value]));
        self
    }

    /// With further numbers of the last figure.
    #[must_use]
    pub fn details<'a>(mut self, details: impl IntoIterator<Item = (&'a str, f64)>) -> Self {
        let last = self.figures.last_mut().expect("a row has a figure");
        last.details.extend(details.into_iter().map(|(name, value)| (name.into(), rounded(value))));
        self
    }

    /// With the latency of the last figure.
    #[must_use]
    pub fn latency(mut self, summary: &LatencySummary) -> Self {
        self.figures.last_mut().expect("a row has a figure").latency = Latency::of(&[summary]);
        self
    }

    /// The name of the benchmark, in a run.
    pub fn benchmark(&self) -> &str {
        self.id.split_once('/').map_or(&self.id, |(benchmark, _)| benchmark)
    }

    pub fn node(&self) -> &Figure {
        &self.figures[0]
    }

    pub fn others(&self) -> &[Figure] {
        &self.figures[1..]
    }

    /// The other contender with this name.
    pub fn other(&self, name: &str) -> Option<&Figure> {
        self.others().iter().find(|one| one.name == name)
    }

    /// The ratios of the node to another contender in the same rounds, except those in which the
    /// other value is zero.
    pub fn ratio(&self, other: &str) -> Option<Spread> {
        let rounds = self.node().rounds.iter().zip(&self.other(other)?.rounds);
        let ratios = rounds.filter(|(_, other)| **other > 0.0).map(|(own, other)| own / other);
        Spread::of(&ratios.collect::<Vec<_>>())
    }

    /// The change of the ratio to the first other contender since an earlier run. The values of two
    /// runs are not comparable, because the speed of a machine changes. `None` without this ratio
    /// in both runs.
    pub fn factor_since(&self, earlier: &Self) -> Option<f64> {
        let other = &self.others().first()?.name;
        self.ratio(other)?.factor_since(earlier.ratio(other)?)
    }
}

impl Figure {
    pub fn new(name: &str, rounds: Vec<f64>) -> Self {
        let rounds = rounds.into_iter().map(rounded).collect();
        Self { name: name.to_owned(), rounds, ..Self::default() }
    }

    /// A contender without a result, such as a peer that is not installed.
    pub fn missing(name: &str, reason: String) -> Self {
        Self { missing: Some(reason), ..Self::new(name, Vec::new()) }
    }

    pub fn spread(&self) -> Option<Spread> {
        Spread::of(&self.rounds)
    }

    pub fn median(&self) -> Option<f64> {
        self.spread().map(|spread| spread.median)
    }
}

impl Latency {
    /// The latency of these rounds, of which the first is the least disturbed. `None` without any.
    pub fn of(rounds: &[&LatencySummary]) -> Option<Self> {
        let spread = |of: fn(&LatencySummary) -> f64| {
            Spread::of(&rounds.iter().map(|round| of(round)).collect::<Vec<_>>())
        };
        Some(Self {
            p50_us: spread(|round| round.p50_us)?.median,
            p99_us: spread(|round| round.p99_us)?.median,
            p99_9_us: spread(|round| round.p99_9_us)?.median,
            max_us: spread(|round| round.max_us)?.max,
            points: rounds.first()?.points.clone(),
        })
    }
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

/// A number with four decimal places, which keeps the files short.
pub(crate) fn rounded(number: f64) -> f64 {
    (number * 1e4).round() / 1e4
}
