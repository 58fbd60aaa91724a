//! Waits for the work that a node does after its answers.
//!
//! ```text
//! last answer ─► strong search ─► strong read of measures ─► quiet processor
//! ```
//!
//! A node can postpone search and measures, so a quiet processor alone proves nothing. A strong
//! read makes it do that work.

use std::time::{Duration, Instant};

use acquaint_bench::{BenchError, Endpoint, HttpSession, Target};
use acquaint_testing::total_processor_time;
use serde_json::Value;

use crate::harness::contender::{IDLE_WITHIN, reason};

const SEARCH: &str = "/v1/search?q=missing&consistency=strong";
/// This read waits for the evaluator and visits no customer, but does not say if it gave up.
const SEGMENTS: &str = "/v1/segments?consistency=strong";
/// This read says so by `building`, but visits all customers.
const MEASURE: &str = "/v1/measures/nps?consistency=strong";
/// A faster read has not given up: it waits two seconds for the evaluator.
const PROMPT: Duration = Duration::from_secs(1);
const CAUGHT_UP_WITHIN: Duration = Duration::from_secs(7_200);
/// The pause between two requests, and between two readings of the processor time.
const PAUSE: Duration = Duration::from_millis(100);
/// The share of one core that a quiet node takes at most.
const QUIET_SHARE_MAX: f64 = 0.1;
/// A node must be quiet for as long as its load took, up to this time.
const QUIET_TIME_MAX: Duration = Duration::from_millis(2_500);

/// The processor time of a process at an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    pub at: Instant,
    pub used: Duration,
}

impl Reading {
    pub(crate) fn of(pid: u32) -> Result<Self, String> {
        Ok(Self { at: Instant::now(), used: total_processor_time(&[pid])? })
    }

    /// The processor time since `earlier` in microseconds, for one of so many operations.
    pub fn micros_each_since(self, earlier: Self, operations: u64) -> f64 {
        self.used.saturating_sub(earlier.used).as_micros() as f64 / operations as f64
    }

    fn is_quiet_until(self, later: Self) -> bool {
        later.used.saturating_sub(self.used) <= (later.at - self.at).mul_f64(QUIET_SHARE_MAX)
    }
}

/// The reading that is `time` before the last one, if the process has been quiet since then.
pub fn quiet_since(readings: &[Reading], time: Duration) -> Option<Reading> {
    let last = *readings.last()?;
    let pair = readings.windows(2).rfind(|pair| last.at - pair[0].at >= time)?;
    // The mean alone would hide the end of the work.
    (pair[0].is_quiet_until(pair[1]) && pair[0].is_quiet_until(last)).then_some(pair[0])
}

/// Waits for a quiet process after a load of this length. Returns the start of the quiet time.
pub(crate) async fn quiet(pid: u32, load: Duration) -> Result<Reading, String> {
    let (begun, mut readings) = (Instant::now(), Vec::new());
    while begun.elapsed() < IDLE_WITHIN {
        readings.push(Reading::of(pid)?);
        if let Some(first) = quiet_since(&readings, load.min(QUIET_TIME_MAX)) {
            return Ok(first);
        }
        tokio::time::sleep(PAUSE).await;
    }
    Err(format!("time until the node is idle exceeds limit {IDLE_WITHIN:?}"))
}

/// Waits for search and measures with cheap reads. Their backlog would slow the next contender.
pub(crate) async fn drained(target: &Target) -> Result<(), String> {
    for node in target.nodes() {
        repeat(target, node, SEARCH, |_, _| true).await?;
        repeat(target, node, SEGMENTS, |_, took| took < PROMPT).await?;
    }
    Ok(())
}

/// The same with a complete measure as proof, for figures that include the wait.
pub async fn caught_up(target: &Target) -> Result<(), String> {
    drained(target).await?;
    for node in target.nodes() {
        repeat(target, node, MEASURE, |body, _| body["building"].is_null()).await?;
    }
    Ok(())
}

/// Repeats a read until `is_done` accepts its body and its duration.
async fn repeat(
    target: &Target,
    node: &Endpoint,
    path: &str,
    is_done: fn(&Value, Duration) -> bool,
) -> Result<(), String> {
    let (begun, request) = (Instant::now(), target.get(path));
    let mut session = HttpSession::new(node.clone());
    while begun.elapsed() < CAUGHT_UP_WITHIN {
        let sent = Instant::now();
        match session.send(&request).await {
            Ok(body) => {
                let body = serde_json::from_slice::<Value>(&body);
                let body = body.map_err(|error| format!("cannot read {path}: {error}"))?;
                if is_done(&body, sent.elapsed()) {
                    return Ok(());
                }
            }
            // An earlier program has no search, or no measures.
            Err(BenchError::Refused { status: 404, .. }) => return Ok(()),
            Err(BenchError::Refused { status: 503, .. }) => {}
            Err(error) => return Err(reason(error)),
        }
        tokio::time::sleep(PAUSE).await;
    }
    Err(format!("time until {path} has caught up exceeds limit {CAUGHT_UP_WITHIN:?}"))
}
