//! The time that a step may spend on evaluations before other work goes on.

use std::sync::atomic::{AtomicI64, Ordering};
use std::time::{Duration, Instant};

use rustix::time::{ClockId, clock_gettime};

use crate::Segments;

/// The time after which a step lets the other workspaces and the search go on.
const TURN: Duration = Duration::from_millis(200);
/// The further processor time of the only workspace for each of its tasks. Usual customers need
/// less, so only costly segments reach the end of its turn.
const TASK_TIME: Duration = Duration::from_millis(1);

/// A turn.
pub(crate) enum Turn {
    /// Other workspaces wait, also while this one reads the disk.
    Until(Instant),
    /// Only the search waits. A saturated node delays that as much, so the clock does not count.
    ProcessorMicros(AtomicI64),
}

impl Turn {
    pub(crate) fn begin(segments: &Segments, tasks: usize) -> Self {
        if segments.results.has_short_turns.load(Ordering::Relaxed) {
            return Self::Until(Instant::now());
        }
        if segments.local.workspaces().all().len() > 1 {
            return Self::Until(Instant::now() + TURN);
        }
        let time = TURN + TASK_TIME * u32::try_from(tasks).unwrap_or(u32::MAX);
        Self::ProcessorMicros(AtomicI64::new(micros(time)))
    }

    pub(crate) fn is_over(&self) -> bool {
        match self {
            Self::Until(end) => Instant::now() >= *end,
            Self::ProcessorMicros(left) => left.load(Ordering::Relaxed) <= 0,
        }
    }

    /// Runs an evaluation, and counts its time.
    pub(crate) fn spend<T>(&self, evaluate: impl FnOnce() -> T) -> T {
        let Self::ProcessorMicros(left) = self else { return evaluate() };
        let began = thread_time();
        let result = evaluate();
        left.fetch_sub(micros(thread_time().saturating_sub(began)), Ordering::Relaxed);
        result
    }
}

/// The processor time of this thread.
fn thread_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or_default()
}

fn micros(time: Duration) -> i64 {
    i64::try_from(time.as_micros()).unwrap_or(i64::MAX)
}
