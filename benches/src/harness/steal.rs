//! Steal time: the processor time that the host of a virtual machine gives to other guests.
//!
//! It comes in bursts of seconds, so it can slow one contender of a round and not the next.

/// The processor time of all cores since the start of the system, in clock ticks.
#[derive(Clone, Copy, Debug)]
pub struct Ticks {
    total: u64,
    steal: u64,
}

impl Ticks {
    /// `None` on a system without `/proc/stat`.
    pub(crate) fn now() -> Option<Self> {
        Self::parse(&std::fs::read_to_string("/proc/stat").ok()?)
    }

    /// Steal is the eighth time of the first line. The later ones repeat parts of the first two:
    /// see `proc_stat(5)`.
    pub fn parse(stat: &str) -> Option<Self> {
        let times = stat.lines().next()?.strip_prefix("cpu ")?.split_whitespace().take(8);
        let times: Vec<u64> = times.map(|time| time.parse().ok()).collect::<Option<_>>()?;
        Some(Self { total: times.iter().sum(), steal: *times.get(7)? })
    }

    /// The share of steal in the time since `earlier`, from 0 to 1. `None` within one tick.
    pub fn steal_since(self, earlier: Self) -> Option<f64> {
        let total = self.total.checked_sub(earlier.total).filter(|total| *total > 0)?;
        Some(self.steal.saturating_sub(earlier.steal) as f64 / total as f64)
    }
}
