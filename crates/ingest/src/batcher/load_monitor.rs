//! Measures whether the node has idle cores. Without them, a node of a cluster proposes single
//! messages in cohorts.
//!
//! A core is idle if the machine has no work for it, and the limits of the process include it.

use std::fs::read_to_string;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_replica::{Error, Progress, Worker};

use crate::Ingest;

/// The time between two measurements. Linux counts in hundredths of a second.
const INTERVAL: Duration = Duration::from_millis(250);
/// The mean number of idle cores below which a node is saturated. On two cores, a single client
/// leaves about one, and lookups at full speed leave less than half of one.
const IDLE_CORES_MIN: f64 = 0.6;

/// The worker that measures the load.
pub struct LoadMonitor {
    ingest: Weak<Ingest>,
    /// The cores that the process may use, within its affinity and the quota of its container.
    allowed: usize,
    last: Option<CpuTime>,
}

/// Processor time since the start of the system, in ticks.
#[derive(Clone, Copy, Debug)]
struct CpuTime {
    /// The cores of the machine.
    cores: usize,
    all: u64,
    /// The time without work, including that in which a thread waited for the disk.
    idle: u64,
    /// The time of this process.
    own: u64,
}

impl LoadMonitor {
    /// Creates the worker.
    pub fn new(ingest: &Arc<Ingest>) -> Self {
        let allowed = std::thread::available_parallelism().map_or(usize::MAX, usize::from);
        Self { ingest: Arc::downgrade(ingest), allowed, last: None }
    }
}

impl Worker for LoadMonitor {
    fn name(&self) -> String {
        "load-monitor".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(ingest) = self.ingest.upgrade() else {
            return Ok(Progress::Finished);
        };
        let now = CpuTime::now();
        let last = std::mem::replace(&mut self.last, now);
        let idle = now.zip(last).and_then(|(now, last)| now.idle_cores_since(last, self.allowed));
        // An unknown load counts as low.
        let has_idle_cores = idle.is_none_or(|idle| idle >= IDLE_CORES_MIN);
        ingest.is_saturated.store(!has_idle_cores, Ordering::Relaxed);
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

impl CpuTime {
    /// `None` on other systems than Linux.
    fn now() -> Option<Self> {
        Self::parse(&read_to_string("/proc/stat").ok()?, &read_to_string("/proc/self/stat").ok()?)
    }

    /// Reads the formats of `proc_stat(5)` and `proc_pid_stat(5)`.
    fn parse(machine: &str, process: &str) -> Option<Self> {
        // A line for all cores, then one for each.
        let mut lines = machine.lines().take_while(|line| line.starts_with("cpu"));
        // User, nice, system, idle, iowait, irq, softirq, steal. Later fields repeat some of them.
        let all: [u64; 8] = numbers(lines.next()?, 1)?;
        // The name of the process is in parentheses, and can contain any character.
        let [user, system] = numbers(process.rsplit_once(')')?.1, 11)?;
        let (idle, own) = (all[3] + all[4], user + system);
        Some(Self { cores: lines.count(), all: all.iter().sum(), idle, own })
    }

    /// The mean number of idle cores, for a process that may use `allowed` cores. `None` if no time
    /// has passed.
    fn idle_cores_since(self, earlier: Self, allowed: usize) -> Option<f64> {
        let all = self.all.checked_sub(earlier.all).filter(|all| *all > 0)?;
        // The count of the waits for the disk can decrease.
        let cores =
            |now: u64, then| now.saturating_sub(then) as f64 * self.cores as f64 / all as f64;
        Some(cores(self.idle, earlier.idle).min(allowed as f64 - cores(self.own, earlier.own)))
    }
}

/// The numbers in the fields of a line after the first `skipped` ones.
fn numbers<const N: usize>(line: &str, skipped: usize) -> Option<[u64; N]> {
    let fields = line.split_whitespace().skip(skipped).take(N);
    fields.map(|field| field.parse().ok()).collect::<Option<Vec<_>>>()?.try_into().ok()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    /// The times of a machine with four cores, and of a process with this user and system time.
    fn times(machine: &str, own: &str) -> CpuTime {
        let machine = format!("cpu  {machine}\ncpu0 1\ncpu1 1\ncpu2 1\ncpu3 1\nintr 7 0\n");
        CpuTime::parse(&machine, &format!("7 (a) b) S 1 7 7 0 -1 0 9 9 9 9 {own} 9 9")).unwrap()
    }

    #[test]
    fn waits_for_the_disk_are_idle_and_stolen_time_is_not() {
        let start = times("100 0 100 100 100 0 0 0 0 0", "5 5");
        let since_start = |machine| times(machine, "5 5").idle_cores_since(start, 4);
        assert_eq!(since_start("110 0 110 110 110 0 0 0 10 0"), Some(2.0));
        assert_eq!(since_start("110 0 110 110 100 0 0 10 0 0"), Some(1.0));
        assert_eq!(since_start("150 0 100 100 99 0 0 0 0 0"), Some(0.0));
        assert_eq!(start.idle_cores_since(start, 4), None);
    }

    #[test]
    fn cores_beyond_the_limit_of_the_process_are_not_idle() {
        let (start, end) = (times("0 0 0 0 0 0 0 0", "0 0"), times("10 0 5 25 0 0 0 0", "10 5"));
        assert_eq!(
            [2, 4].map(|allowed| end.idle_cores_since(start, allowed)),
            [0.5, 2.5].map(Some)
        );
    }

    #[test]
    fn only_the_formats_of_linux_are_read() {
        assert!(CpuTime::parse("cpu 1 2 3 4 5 6 7 8", "7 (a) S").is_none());
        assert_eq!(CpuTime::now().is_some_and(|now| now.cores > 0), cfg!(target_os = "linux"));
    }
}
