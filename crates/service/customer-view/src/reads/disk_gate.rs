//! Decides whether a small read may use the disk on the thread of its request.
//!
//! A block that RocksDB has not cached is mostly in the cache of the system, and takes less time
//! than the way to another thread and back.
//!
//! - There is one pass less than a runtime has threads, so a disk that hangs cannot block all.
//! - After slow reads the gate closes for a while. Reads that need the disk then go to the pool.

use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};

/// The time of a slow read. A busy processor also delays a few reads for so long.
const SLOW: Duration = Duration::from_millis(2);
/// The time of a read that closes the gate by itself.
const STALLED: Duration = Duration::from_millis(100);
/// The quick reads that make up for a slow one.
const SLOW_WEIGHT: u32 = 4;
/// The excess of slow reads that closes the gate.
const DEBT_MAX: u32 = 16 * SLOW_WEIGHT;
/// The longest wait for a pass. Its holder mostly waits for the processor of the thread that asks.
const WAIT_MAX: Duration = Duration::from_millis(10);
/// The time for which it closes.
const CLOSED_TIME: Duration = Duration::from_secs(2);

/// The gate of a node.
#[derive(Default)]
pub(crate) struct DiskGate {
    state: Mutex<State>,
    returned: Condvar,
}

#[derive(Default)]
struct State {
    passes: usize,
    debt: u32,
    closed_until: Option<Instant>,
}

/// The permission for one read, which ends when this is dropped.
pub(crate) struct Pass<'a> {
    gate: &'a DiskGate,
    began: Instant,
}

impl DiskGate {
    /// A pass for a thread of the current runtime.
    pub(crate) fn enter(&self) -> Option<Pass<'_>> {
        let threads = tokio::runtime::Handle::try_current().ok()?.metrics().num_workers();
        let (mut state, asked) = (self.state.lock(), Instant::now());
        let mut began = asked;
        while !state.begin(threads, began) {
            if threads == 1 || !state.is_open(began) {
                return None;
            }
            let is_late = self.returned.wait_until(&mut state, asked + WAIT_MAX).timed_out();
            began = Instant::now();
            if is_late {
                state.count(asked, began);
                return None;
            }
        }
        Some(Pass { gate: self, began })
    }
}

impl Drop for Pass<'_> {
    fn drop(&mut self) {
        let ended = Instant::now();
        self.gate.state.lock().end(self.began, ended);
        self.gate.returned.notify_one();
    }
}

impl State {
    fn is_open(&self, now: Instant) -> bool {
        self.closed_until.is_none_or(|until| until <= now)
    }

    fn begin(&mut self, threads: usize, now: Instant) -> bool {
        let is_admitted = self.is_open(now) && self.passes + 1 < threads;
        self.passes += usize::from(is_admitted);
        is_admitted
    }

    fn end(&mut self, began: Instant, ended: Instant) {
        self.passes -= 1;
        self.count(began, ended);
    }

    /// Counts the time of a read, or of a wait in vain.
    fn count(&mut self, began: Instant, ended: Instant) {
        self.debt = match ended - began {
            took if took < SLOW => self.debt.saturating_sub(1),
            took if took < STALLED => self.debt + SLOW_WEIGHT,
            _ => DEBT_MAX,
        };
        if self.debt >= DEBT_MAX {
            self.closed_until = Some(ended + CLOSED_TIME);
            self.debt = DEBT_MAX / 2;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The number of reads with these times in microseconds that get a pass, of 1,000 in a row.
    fn admitted(micros: &[u64]) -> usize {
        let (mut state, mut now) = (State::default(), Instant::now());
        for (count, micros) in micros.iter().cycle().take(1_000).enumerate() {
            if !state.begin(2, now) {
                assert!(state.begin(2, now + CLOSED_TIME), "it opens again");
                return count;
            }
            let began = now;
            now += Duration::from_micros(*micros);
            state.end(began, now);
        }
        1_000
    }

    #[test]
    fn a_slow_disk_closes_the_gate_and_a_busy_processor_does_not() {
        assert_eq!(admitted(&[5_000]), 16);
        assert_eq!(admitted(&[50, 200_000]), 2);
        assert_eq!(admitted(&[50, 50, 50, 50, 50, 9_000]), 1_000);
    }

    #[test]
    fn one_thread_never_waits_for_the_disk() {
        for threads in 1..5 {
            let mut state = State::default();
            let passes = (0..10).filter(|_| state.begin(threads, Instant::now()));
            assert_eq!(passes.count(), threads - 1);
        }
    }
}
