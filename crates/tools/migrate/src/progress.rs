//! The progress of a conversion, as lines of the log.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// The time between two lines about one step.
const LINE_INTERVAL: Duration = Duration::from_secs(5);

/// Logs the start of each step, and its percentage every few seconds. Clones share the state.
#[derive(Clone, Default)]
pub(crate) struct Progress {
    /// The step and the time of the last line.
    last: Arc<Mutex<Option<(&'static str, Instant)>>>,
}

impl Progress {
    /// Notes that a step has done so many of all its parts.
    pub(crate) fn report(&self, step: &'static str, done: u64, all: u64) {
        let mut last = self.last.lock();
        if last.is_some_and(|(logged, time)| logged == step && time.elapsed() < LINE_INTERVAL) {
            return;
        }
        *last = Some((step, Instant::now()));
        let percent = (done.saturating_mul(100) / all.max(1)).min(100);
        tracing::info!(step, percent, "converting");
    }
}
