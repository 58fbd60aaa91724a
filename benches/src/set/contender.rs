//! The contenders of a row: the node, its floors and its peers, measured in turn.
//!
//! A failed turn or operation is an error of the whole row, because a refusal is faster than the
//! work. Only a contender that is missing from the start leaves a gap in the results.
//!
//! A turn begins when all servers are idle, so that the compactions of one do not slow another.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use acquaint_bench::{BenchError, LatencySummary, Measured, Report};
use acquaint_testing::until_descendants_idle;

use super::results::{Other, Outcome, Part, Row, Series, Spread};
use super::steal::Ticks;
use crate::peers::PeerError;

/// The highest share of steal time in a turn of an undisturbed round.
const STEAL_MAX: f64 = 0.05;
/// All servers together are idle if they take at most this processor time in a tenth of a second.
/// The heartbeats of two clusters take about half of it.
const IDLE_TIME_MAX: Duration = Duration::from_millis(30);
/// The longest wait for idle servers.
pub(crate) const IDLE_WITHIN: Duration = Duration::from_secs(600);

/// One measurement of one contender.
#[derive(Clone, Debug)]
pub struct Sample {
    pub per_second: f64,
    pub latency: LatencySummary,
    pub errors: Vec<String>,
}

impl Sample {
    /// The sample, or an error if any of its operations failed.
    pub fn without_errors(self) -> Result<Self, String> {
        if !self.errors.is_empty() {
            return Err(format!("operations failed: {}", self.errors.join(", ")));
        }
        Ok(self)
    }
}

type Measurement<'a> = Pin<Box<dyn Future<Output = Result<Sample, String>> + 'a>>;

/// The node, a floor or a peer.
pub struct Contender<'a> {
    name: String,
    kind: Kind<'a>,
}

enum Kind<'a> {
    /// Measures once. The number of the run is unique.
    Ready(Box<dyn FnMut(u64) -> Measurement<'a> + 'a>),
    Missing(String),
}

impl<'a> Contender<'a> {
    pub fn new<F>(name: &str, mut measure: impl FnMut(u64) -> F + 'a) -> Self
    where
        F: Future<Output = Result<Sample, String>> + 'a,
    {
        Self {
            name: name.to_owned(),
            kind: Kind::Ready(Box::new(move |run| Box::pin(measure(run)))),
        }
    }

    /// A contender that takes no turns, such as a peer that is not installed.
    pub fn missing(name: &str, reason: String) -> Self {
        Self { name: name.to_owned(), kind: Kind::Missing(reason) }
    }
}

/// A row before it is measured.
pub struct Heading<'a> {
    pub id: &'a str,
    pub part: Part,
    pub title: &'a str,
    pub unit: &'a str,
    pub connections: usize,
}

/// The numbers of runs. Each is used once.
#[derive(Debug)]
pub struct Runs(u64);

impl Runs {
    /// Starts at the time of day, so that two programs on the same store use different numbers.
    #[allow(clippy::new_without_default, reason = "it reads the clock")]
    pub fn new() -> Self {
        let since = std::time::UNIX_EPOCH.elapsed().unwrap_or_default();
        Self(since.as_secs() << 12)
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.0 += 1;
        self.0
    }
}

/// One turn of each contender.
pub struct Round {
    /// `None` for a contender that is missing.
    pub samples: Vec<Option<Sample>>,
    /// The highest share of steal time in one turn.
    pub steal: Option<f64>,
}

impl Round {
    pub async fn measure(
        contenders: &mut [Contender<'_>],
        runs: &mut Runs,
        until_idle: impl AsyncFn() -> Result<(), String>,
    ) -> Result<Self, String> {
        let mut round = Self { samples: Vec::new(), steal: None };
        for contender in contenders {
            let Kind::Ready(measure) = &mut contender.kind else {
                round.samples.push(None);
                continue;
            };
            until_idle().await?;
            let before = Ticks::now();
            let sample = measure(runs.next()).await.and_then(Sample::without_errors);
            let sample = sample.map_err(|reason| format!("{}: {reason}", contender.name))?;
            let steal = before.and_then(|before| Ticks::now()?.steal_since(before));
            round.steal = round.steal.into_iter().chain(steal).reduce(f64::max);
            round.samples.push(Some(sample));
        }
        Ok(round)
    }

    fn is_disturbed(&self) -> bool {
        self.steal.is_some_and(|steal| steal > STEAL_MAX)
    }
}

/// Measures rounds until `count` are undisturbed, or twice as many in all. Returns the `count` with
/// the least steal time. Rates have no part in the choice.
pub async fn least_disturbed(
    count: usize,
    mut measure: impl AsyncFnMut() -> Result<Round, String>,
) -> Result<Vec<Round>, String> {
    let mut rounds: Vec<Round> = Vec::new();
    while rounds.iter().filter(|round| !round.is_disturbed()).count() < count
        && rounds.len() < 2 * count
    {
        rounds.push(measure().await?);
    }
    rounds.sort_by(|a, b| a.steal.unwrap_or(0.0).total_cmp(&b.steal.unwrap_or(0.0)));
    rounds.truncate(count);
    Ok(rounds)
}

/// Measures the contenders in turn, round by round. The first one is the node.
pub async fn measure(
    heading: Heading<'_>,
    mut contenders: Vec<Contender<'_>>,
    rounds: usize,
    runs: &mut Runs,
) -> Result<Row, String> {
    let round = async || Round::measure(&mut contenders, runs, until_idle).await;
    let rounds = least_disturbed(rounds, round).await;
    row(&heading, contenders, rounds)
}

/// The same with one round, which is too long to be repeated.
pub(crate) async fn measure_once(
    heading: Heading<'_>,
    mut contenders: Vec<Contender<'_>>,
    runs: &mut Runs,
) -> Result<Row, String> {
    let round = Round::measure(&mut contenders, runs, until_idle).await;
    row(&heading, contenders, round.map(|round| vec![round]))
}

/// Waits until all servers are idle.
pub(crate) async fn until_idle() -> Result<(), String> {
    until_descendants_idle(IDLE_TIME_MAX, IDLE_WITHIN).await
}

fn row(
    heading: &Heading<'_>,
    contenders: Vec<Contender<'_>>,
    rounds: Result<Vec<Round>, String>,
) -> Result<Row, String> {
    let rounds = rounds.map_err(|reason| format!("cannot measure {}: {reason}", heading.id))?;
    let mut all = contenders.into_iter().enumerate().map(|(place, contender)| {
        let samples: Vec<Sample> =
            rounds.iter().filter_map(|round| round.samples[place].clone()).collect();
        let outcome = match contender.kind {
            Kind::Missing(missing) => Outcome::Missing { missing },
            Kind::Ready(_) => outcome(&samples),
        };
        (contender.name, outcome)
    });
    let node = all.next().map_or_else(|| outcome(&[]), |(_, first)| first);
    let other = |(name, outcome)| Other { name, ratio: node.ratio_to(&outcome), outcome };
    let others = all.map(other).collect();
    let row = Row {
        id: heading.id.to_owned(),
        part: heading.part,
        title: heading.title.to_owned(),
        unit: heading.unit.to_owned(),
        connections: heading.connections,
        node,
        others,
        steal: rounds.iter().filter_map(|round| round.steal).reduce(f64::max),
    };
    eprintln!("{}", line(&row));
    Ok(row)
}

fn outcome(samples: &[Sample]) -> Outcome {
    let rounds: Vec<f64> = samples.iter().map(|one| one.per_second).collect();
    let median = |of: fn(&LatencySummary) -> f64| {
        let values: Vec<f64> = samples.iter().map(|one| of(&one.latency)).collect();
        Spread::of(&values).map_or(0.0, |spread| spread.median)
    };
    let Some(rate) = Spread::of(&rounds) else {
        return Outcome::Missing { missing: "nothing was measured".to_owned() };
    };
    Outcome::Measured(Series {
        rate,
        p50_us: median(|one| one.p50_us),
        p99_us: median(|one| one.p99_us),
        p99_9_us: median(|one| one.p99_9_us),
        max_us: samples.iter().map(|one| one.latency.max_us).fold(0.0, f64::max),
        points: samples.first().map(|one| one.latency.points.clone()).unwrap_or_default(),
        rounds,
    })
}

/// The progress line of a row.
fn line(row: &Row) -> String {
    let rate = |outcome: &Outcome| match outcome {
        Outcome::Measured(series) => format!("{:.0}", series.rate.median),
        Outcome::Missing { missing } => format!("MISSING ({missing})"),
    };
    let mut text = format!("{:<32} {:>9} {}", row.id, rate(&row.node), row.unit);
    for other in &row.others {
        let ratio = other.ratio.map_or_else(String::new, |ratio| format!("{:.3} x ", ratio.median));
        text.push_str(&format!(" | {ratio}{} {}", other.name, rate(&other.outcome)));
    }
    if let Some(steal) = row.steal {
        text.push_str(&format!(" | steal up to {:.0} %", steal * 100.0));
    }
    text
}

fn counted(errors: &std::collections::BTreeMap<String, u64>, first: Option<&str>) -> Vec<String> {
    let counts = errors.iter().map(|(name, count)| format!("{count} x {name}"));
    let mut all: Vec<String> = counts.collect();
    all.extend(first.filter(|_| !errors.is_empty()).map(|first| format!("first: {first}")));
    all
}

impl From<Report> for Sample {
    fn from(report: Report) -> Self {
        Self {
            per_second: report.items_per_second,
            errors: counted(&report.errors, report.first_error.as_deref()),
            latency: report.latency,
        }
    }
}

impl From<Measured> for Sample {
    fn from(measured: Measured) -> Self {
        Self {
            per_second: measured.items_per_second(),
            errors: counted(&measured.errors, measured.first_error.as_deref()),
            latency: (&measured.latency).into(),
        }
    }
}

pub(crate) fn reason(error: BenchError) -> String {
    error.to_string()
}

pub(crate) fn peer_reason(error: PeerError) -> String {
    error.to_string()
}
