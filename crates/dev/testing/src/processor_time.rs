//! The processor time of a process, as Linux reports it.

use std::time::{Duration, Instant};

/// The unit of the times in `/proc`.
const TICK: Duration = Duration::from_millis(10);
/// The interval in which [`until_idle`] compares processor times.
const IDLE_INTERVAL: Duration = Duration::from_millis(100);

/// The time of all threads of a process, including those that have ended, in user mode and in the
/// kernel. `None` if the process has ended, or the system is not Linux.
#[cfg(target_os = "linux")]
pub fn processor_time(pid: u32) -> Option<Duration> {
    // The ticks of `/proc` are too coarse for the cost of a few hundred messages.
    let process = nix::unistd::Pid::from_raw(i32::try_from(pid).ok()?);
    Some(nix::time::clock_getcpuclockid(process).ok()?.now().ok()?.into())
}

/// Only Linux reports the processor time of another process.
#[cfg(not(target_os = "linux"))]
pub fn processor_time(_pid: u32) -> Option<Duration> {
    None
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
    until_steady(|| total_processor_time(pids), time_max, within).await
}

/// The same as [`until_idle`] for all descendants of this process, which may start and end
/// meanwhile. It does not wait on systems other than Linux.
pub async fn until_descendants_idle(time_max: Duration, within: Duration) -> Result<(), String> {
    if !cfg!(target_os = "linux") {
        return Ok(());
    }
    let time = || Ok(descendants_time(&Process::all()?, std::process::id()));
    until_steady(time, time_max, within).await
}

/// Waits for an interval in which `time` grows by at most `time_max`.
async fn until_steady(
    mut time: impl FnMut() -> Result<Duration, String>,
    time_max: Duration,
    within: Duration,
) -> Result<(), String> {
    let (begun, mut last) = (Instant::now(), time()?);
    while begun.elapsed() < within {
        tokio::time::sleep(IDLE_INTERVAL).await;
        let earlier = std::mem::replace(&mut last, time()?);
        if last.saturating_sub(earlier) <= time_max {
            return Ok(());
        }
    }
    Err(format!("time until the processes are idle exceeds limit {within:?}"))
}

/// The processor time of the descendants of a process.
fn descendants_time(all: &[Process], pid: u32) -> Duration {
    let children = all.iter().filter(|process| process.parent == pid);
    children.map(|child| child.time + child.ended_children + descendants_time(all, child.pid)).sum()
}

/// The status of a process.
struct Process {
    pid: u32,
    parent: u32,
    time: Duration,
    /// The processor time of its children that have ended.
    ended_children: Duration,
}

impl Process {
    /// All processes, except those that end during the call.
    fn all() -> Result<Vec<Self>, String> {
        let entries = std::fs::read_dir("/proc");
        let entries = entries.map_err(|error| format!("cannot list the processes: {error}"))?;
        let pids = entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
        Ok(pids.filter_map(Self::read).collect())
    }

    fn read(pid: u32) -> Option<Self> {
        Self::parse(pid, &std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
    }

    /// The fields have the numbers of `proc_pid_stat(5)`. Field 2 is the name in parentheses, which
    /// can contain any character.
    fn parse(pid: u32, stat: &str) -> Option<Self> {
        let (_, after_name) = stat.rsplit_once(") ")?;
        let field = |number: usize| after_name.split(' ').nth(number - 3)?.parse::<u32>().ok();
        Some(Self {
            pid,
            parent: field(4)?,
            time: TICK * field(14)? + TICK * field(15)?,
            ended_children: TICK * field(16)? + TICK * field(17)?,
        })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn process(pid: u32, parent: u32) -> Process {
        let stat = format!("{pid} (a) b) S {parent} 7 7 0 -1 4194304 90 0 0 0 120 35 8 9 20 0");
        Process::parse(pid, &stat).unwrap()
    }

    #[test]
    fn the_name_of_a_process_does_not_shift_its_times() {
        assert_eq!(process(7, 1).time, Duration::from_millis(1_550));
        assert!(Process::parse(7, "7 (a) S 1 7 7 0 -1 4194304 90 0 0 0 120").is_none());
    }

    #[test]
    fn descendants_include_grandchildren_and_exclude_other_processes() {
        let all = [process(7, 1), process(8, 7), process(9, 8), process(10, 1)];
        assert_eq!(descendants_time(&all, 7), 2 * Duration::from_millis(1_550 + 170));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn this_process_is_listed_with_its_parent() {
        let own = Process::all().unwrap().into_iter().find(|one| one.pid == std::process::id());
        assert_eq!(own.unwrap().parent, std::os::unix::process::parent_id());
    }

    #[tokio::test]
    async fn the_wait_ends_with_the_first_idle_interval() {
        let mut ticks = [0, 9, 11, 12, 99].into_iter();
        until_steady(|| Ok(TICK * ticks.next().unwrap()), TICK, Duration::MAX).await.unwrap();
        assert_eq!(ticks.next(), Some(99));
    }
}
