//! Notices a disk that neither completes a write nor fails it.
//!
//! ```text
//! write in progress   ├─────────────┬──────────────────────────┬──►
//!                              stall_max                    exit_after
//!                     no calls to other nodes:          fatal error:
//!                     they elect other leaders          the node stops
//! ```
//!
//! - Without calls, this node loses its leaderships within an election timeout, and confirms no
//!   proposal. This needs no other thread and no disk.
//! - If the write completes after all, the node continues as a follower.
//! - Time is counted in ticks of the watchdog, so a process that was paused does not count its
//!   pause.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use acquaint_storage::Store;
use parking_lot::Mutex;

use crate::failure::Report;

/// The ticks before the node gives up its leaderships.
const TICKS: u32 = 10;

/// The state of the disk, which the watchdog updates.
#[derive(Debug, Default)]
pub(crate) struct DiskState {
    /// The duration of the oldest write in progress, if it exceeds the limit. Else zero.
    stalled_ms: AtomicU64,
}

impl DiskState {
    /// The duration of a write that exceeds the limit.
    pub(crate) fn stalled(&self) -> Option<Duration> {
        let stalled = self.stalled_ms.load(Ordering::Acquire);
        (stalled > 0).then(|| Duration::from_millis(stalled))
    }

    fn set(&self, stalled: Option<Duration>) {
        let stalled = stalled.map_or(0, |time| time.as_millis());
        self.stalled_ms.store(u64::try_from(stalled).unwrap_or(u64::MAX), Ordering::Release);
    }
}

/// The thread that observes the writes of a store.
#[derive(Debug)]
pub(crate) struct Watchdog {
    stopped: Arc<AtomicBool>,
    thread: Mutex<Option<JoinHandle<()>>>,
}

/// The limits of a write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StallLimits {
    /// The duration after which the node gives up its leaderships.
    pub(crate) stall_max: Duration,
    /// The duration after which the node stops.
    pub(crate) exit_after: Duration,
}

impl Watchdog {
    pub(crate) fn start(
        store: Store,
        state: Arc<DiskState>,
        limits: StallLimits,
        report: Report,
    ) -> io::Result<Self> {
        let stopped = Arc::<AtomicBool>::default();
        let own = stopped.clone();
        let builder = thread::Builder::new().name("disk watchdog".to_string());
        let thread = builder.spawn(move || {
            let tick = limits.stall_max / TICKS;
            let mut oldest = Oldest::default();
            while !own.load(Ordering::Relaxed) {
                thread::park_timeout(tick);
                let writing = oldest.tick(store.oldest_write(), tick);
                observe(&state, limits, writing, &report);
            }
        })?;
        Ok(Watchdog { stopped, thread: Mutex::new(Some(thread)) })
    }

    /// Ends the thread, which holds the store.
    pub(crate) fn stop(&self) {
        self.stopped.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.lock().take() {
            thread.thread().unpark();
            if thread.join().is_err() {
                tracing::error!("the disk watchdog panicked");
            }
        }
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The oldest write in progress, and the time for which it was seen.
#[derive(Debug, Default)]
struct Oldest {
    write: Option<u64>,
    seen: Duration,
}

impl Oldest {
    fn tick(&mut self, write: Option<u64>, tick: Duration) -> Duration {
        self.seen = match write {
            Some(_) if write == self.write => self.seen + tick,
            _ => Duration::ZERO,
        };
        self.write = write;
        self.seen
    }
}

fn observe(state: &DiskState, limits: StallLimits, writing: Duration, report: &Report) {
    let was_stalled = state.stalled().is_some();
    let is_stalled = writing >= limits.stall_max;
    state.set(is_stalled.then_some(writing));
    if is_stalled && !was_stalled {
        let seconds = writing.as_secs();
        tracing::error!(
            seconds,
            "the disk does not complete a write: the node gives up its leaderships"
        );
    }
    if was_stalled && !is_stalled {
        tracing::warn!("the disk completes writes again: the node can lead again");
    }
    if writing >= limits.exit_after {
        report(format!("the disk has not completed a write for {} s", writing.as_secs()));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn a_write_that_does_not_end_is_reported_once_it_exceeds_the_limits() {
        let limits = StallLimits { stall_max: 3 * SECOND, exit_after: 5 * SECOND };
        let (state, reported) = (DiskState::default(), Arc::new(Mutex::new(Vec::new())));
        let report: Report = {
            let reported = reported.clone();
            Arc::new(move |reason| reported.lock().push(reason))
        };
        let mut oldest = Oldest::default();
        let mut check = |write: Option<u64>, stalled: Option<u64>, reports: usize| {
            observe(&state, limits, oldest.tick(write, SECOND), &report);
            assert_eq!(state.stalled().map(|time| time.as_secs()), stalled, "{write:?}");
            assert_eq!(reported.lock().len(), reports, "{write:?}");
        };
        // Many short writes are no long one.
        (1..9).for_each(|write| check(Some(write), None, 0));
        check(Some(9), None, 0);
        check(Some(9), None, 0);
        check(Some(9), None, 0);
        check(Some(9), Some(3), 0);
        check(None, None, 0);
        for stalled in [None, None, None, Some(3), Some(4)] {
            check(Some(10), stalled, 0);
        }
        check(Some(10), Some(5), 1);
    }
}
