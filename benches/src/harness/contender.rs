//! The contenders of a row: the node, its floors and its peers, measured in turn.
//!
//! A failed turn or operation is an error of the whole row, because a refusal is faster than the
//! work. Only a contender that is missing from the start leaves a gap in the results.
//!
//! A turn begins when all servers are idle, so that the compactions of one do not slow another.

use std::future::Future;
use std::pin::Pin;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use acquaint_bench::{BenchError, LatencySummary, Measured, Report};
use acquaint_testing::until_descendants_idle;

use super::steal::Ticks;
use crate::peers::PeerError;
use crate::results::row::{Figure, Latency, Row, Spread, rounded};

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
    /// The value of the round, in the unit of its row.
    pub value: f64,
    pub latency: Option<LatencySummary>,
    /// Further numbers by name, which are the same names in each round.
    pub details: Vec<(&'static str, f64)>,
    pub errors: Vec<String>,
}

impl Sample {
    pub fn new(value: f64) -> Self {
        Self { value, latency: None, details: Vec::new(), errors: Vec::new() }
    }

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

    /// The same contender at a fixed rate, which all share. Its value is then the p99 of its
    /// latency in microseconds, and the reached rate is a detail.
    #[must_use]
    pub(crate) fn by_p99(self) -> Self {
        let Kind::Ready(mut measure) = self.kind else { return self };
        Self::new(&self.name, move |run| {
            let measurement = measure(run);
            async move {
                let mut sample = measurement.await?;
                sample.details.insert(0, ("per second", sample.value.round()));
                sample.value = sample.latency.as_ref().map_or(0.0, |latency| latency.p99_us);
                Ok(sample)
            }
        })
    }

    /// A contender that takes no turns, such as a peer that is not installed.
    pub fn missing(name: &str, reason: String) -> Self {
        Self { name: name.to_owned(), kind: Kind::Missing(reason) }
    }
}

/// A row before it is measured.
pub struct Heading<'a> {
    pub id: &'a str,
    pub title: &'a str,
    pub unit: &'a str,
    pub connections: usize,
}

/// The number of a run, which is used once. The numbers start at the time of day, so that two
/// programs on the same store use different ones.
pub(crate) fn next_run() -> u64 {
    static LAST: LazyLock<AtomicU64> = LazyLock::new(|| {
        AtomicU64::new(std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs() << 12)
    });
    LAST.fetch_add(1, Ordering::Relaxed) + 1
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
            let sample = measure(next_run()).await.and_then(Sample::without_errors);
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
) -> Result<Row, String> {
    let round = async || Round::measure(&mut contenders, until_idle).await;
    let rounds = least_disturbed(rounds, round).await;
    row(&heading, contenders, rounds)
}

/// The same with one round, which is too long to be repeated.
pub(crate) async fn measure_once(
    heading: Heading<'_>,
    mut contenders: Vec<Contender<'_>>,
) -> Result<Row, String> {
    let round = Round::measure(&mut contenders, until_idle).await;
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
    let figures = contenders.into_iter().enumerate().map(|(place, contender)| {
        let samples = rounds.iter().filter_map(|round| round.samples[place].as_ref());
        match contender.kind {
            Kind::Missing(reason) => Figure::missing(&contender.name, reason),
            Kind::Ready(_) => figure(&contender.name, &samples.collect::<Vec<_>>()),
        }
    });
    Ok(Row {
        connections: Some(heading.connections),
        steal: rounds.iter().filter_map(|round| round.steal).reduce(f64::max).map(rounded),
        ..Row::of(heading.id, heading.title, heading.unit, figures.collect())
    })
}

/// The figure of one contender's rounds. Each detail is their median.
fn figure(name: &str, samples: &[&Sample]) -> Figure {
    let median = |(place, (name, _)): (usize, &(&str, f64))| {
        let values: Vec<f64> = samples.iter().map(|sample| sample.details[place].1).collect();
        Some(((*name).to_owned(), rounded(Spread::of(&values)?.median)))
    };
    let details = samples.first().map_or(&[][..], |first| &first.details);
    let latencies: Vec<_> = samples.iter().filter_map(|one| one.latency.as_ref()).collect();
    Figure {
        details: details.iter().enumerate().filter_map(median).collect(),
        latency: Latency::of(&latencies),
        ..Figure::new(name, samples.iter().map(|sample| sample.value).collect())
    }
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
            errors: counted(&report.errors, report.first_error.as_deref()),
            latency: Some(report.latency),
            ..Self::new(report.items_per_second)
        }
    }
}

impl From<Measured> for Sample {
    fn from(measured: Measured) -> Self {
        Self {
            errors: counted(&measured.errors, measured.first_error.as_deref()),
            latency: Some((&measured.latency).into()),
            ..Self::new(measured.items_per_second())
        }
    }
}

pub(crate) fn reason(error: BenchError) -> String {
    error.to_string()
}

pub(crate) fn peer_reason(error: PeerError) -> String {
    error.to_string()
}
