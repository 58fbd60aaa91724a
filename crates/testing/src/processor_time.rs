//! The processor time of a process, as Linux reports it.

use std::time::{Duration, Instant};

/// The unit of the times in `/proc`.
const TICK: Duration = Duration::from_millis(10);
/// The interval in which [`until_idle`] compares processor times.
const IDLE_INTERVAL: Duration = Duration::from_millis(100);

/// The time of all threads of a process, including those that have ended, in user mode and in the
/// kernel. `None` if the process has ended, or the system has no `/proc`.
pub fn processor_time(pid: u32) -> Option<Duration> {
    parse(&std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
}

/// The sum of the [`processor_time`] of processes. Fails if one of them has none.
pub fn total_processor_time(pids: &[u32]) -> Result<Duration, String> {
    let of = |pid: &u32| {
        processor_time(*pid).ok_or_else(|| format!("cannot read the processor time of {pid}"))
    };
    pids.iter().map(of).sum()
}

/// Waits until the processes together take at most `time_max` of processor time in a tenth of a
/// second. Fails after `within`, or if a process has no processor time.
pub async fn until_idle(pids: &[u32], time_max: Duration, within: Duration) -> Result<(), String> {
    let (begun, mut last) = (Instant::now(), total_processor_time(pids)?);
    while begun.elapsed() < within {
        tokio::time::sleep(IDLE_INTERVAL).await;
        let earlier = std::mem::replace(&mut last, total_processor_time(pids)?);
        if last.saturating_sub(earlier) <= time_max {
            return Ok(());
        }
    }
    Err(format!("time until the processes are idle exceeds limit {within:?}"))
}

/// The times are fields 14 and 15: see `proc_pid_stat(5)`. Field 2 is the name in parentheses,
/// which can contain any character.
fn parse(stat: &str) -> Option<Duration> {
    let (_, after_name) = stat.rsplit_once(") ")?;
    let mut times = after_name.split(' ').skip(11).map(|ticks| ticks.parse::<u32>().ok());
    Some(TICK * times.next()?? + TICK * times.next()??)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_process_does_not_shift_its_times() {
        let stat = "7 (a) b) S 1 7 7 0 -1 4194304 90 0 0 0 120 35 8 9 20 0";
        assert_eq!(parse(stat), Some(Duration::from_millis(1_550)));
        assert_eq!(parse("7 (a) S 1 7 7 0 -1 4194304 90 0 0 0 120"), None);
    }
}
