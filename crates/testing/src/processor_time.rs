//! The processor time of a process, as Linux reports it.

use std::time::Duration;

/// The unit of the times in `/proc`.
const TICK: Duration = Duration::from_millis(10);

/// The time of all threads of a process, including those that have ended, in user mode and in the
/// kernel. `None` if the process has ended, or the system has no `/proc`.
pub fn processor_time(pid: u32) -> Option<Duration> {
    parse(&std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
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
