//! Decides whether a jump of the wall clock is the true time.
//!
//! The steady time follows the monotonic clock, and a restart continues it from a saved value. It
//! takes the value of the wall clock when a majority of the nodes agrees, or without one when:
//!
//! - the two are close, or the steady time is that of a clock that was never set,
//! - a stop of at most [`Clock::GAP_MS_MAX`] explains the difference,
//! - the wall clock takes back a jump that was accepted in the last day of running, or
//! - the jump has lasted: a minute for each day that it leads ahead, from ten minutes to a day.

use std::fmt;

use super::{Clock, span};

const DAY_MS: i64 = 86_400_000;
/// The shortest time for which a jump must last.
const HOLD_MS_MIN: i64 = 600_000;
/// The size of a jump ahead for each unit of time that it must last. A larger one deletes more.
const HOLD_RATIO: i64 = 1_440;
/// The longest gap between two runs that is more likely a stop than a wrong clock.
const STOP_MS_MAX: i64 = 90 * DAY_MS;
/// The start of 2020. A machine without a battery has an earlier time until it is synchronized.
const SET_MS_MIN: i64 = 1_577_836_800_000;

/// The state that survives a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Saved {
    pub(super) steady_ms: i64,
    /// The sum of the latest accepted jumps.
    pub(super) accepted_ms: i64,
}

/// The clocks at one instant.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) wall_ms: i64,
    pub(super) steady_ms: i64,
    pub(super) jump: Option<Jump>,
}

/// An unconfirmed jump.
#[derive(Clone, Copy, Debug)]
pub(super) struct Jump {
    /// The lead of the wall clock over the steady time.
    pub(super) size_ms: i64,
    /// The time until it is accepted. None while a majority contradicts it.
    pub(super) left_ms: Option<i64>,
    /// Whether the node has started with it, and a stop or a correction meanwhile can explain it.
    pub(super) may_be_stop: bool,
    /// Whether a majority contradicts it, or the running node has seen it and no sleep explains it.
    pub(super) is_refuted: bool,
}

/// The state of the decision. A *base* is the value of a clock at the start of the process.
pub(super) struct Guard {
    base_ms: i64,
    /// Whether the steady time still lacks the duration of the stop before this run.
    is_resumed: bool,
    /// The base of the clocks of most nodes, if they agree.
    pub(super) majority_ms: Option<i64>,
    /// The size of the unconfirmed jump, and the uptime at which it began.
    pending: Option<(i64, i64)>,
    accepted_ms: i64,
    /// The uptime at the last accepted jump.
    accepted_at_ms: i64,
}

impl Guard {
    pub(super) fn new(saved: Option<Saved>, wall_ms: i64) -> Self {
        Self {
            base_ms: saved.map_or(wall_ms, |saved| saved.steady_ms),
            is_resumed: saved.is_some(),
            majority_ms: None,
            pending: None,
            accepted_ms: saved.map_or(0, |saved| saved.accepted_ms),
            accepted_at_ms: 0,
        }
    }

    pub(super) fn read(&mut self, wall_ms: i64, uptime_ms: i64) -> Reading {
        if let Some(majority_ms) = self.majority_ms {
            // A jump gains no time while a majority contradicts it.
            (self.base_ms, self.is_resumed, self.pending) = (majority_ms, false, None);
        }
        if uptime_ms - self.accepted_at_ms > DAY_MS {
            self.accepted_ms = 0;
        }
        let steady_ms = self.base_ms.saturating_add(uptime_ms);
        let size_ms = wall_ms.saturating_sub(steady_ms);
        if !is_small(size_ms) {
            let left_ms = self.majority_ms.is_none().then(|| self.wait_ms(size_ms, uptime_ms));
            if left_ms.is_none_or(|left_ms| left_ms > 0) {
                let may_be_stop = self.is_resumed && size_ms <= STOP_MS_MAX;
                let may_be_sleep = (0..=Clock::GAP_MS_MAX).contains(&size_ms);
                let is_refuted = left_ms.is_none() || !self.is_resumed && !may_be_sleep;
                let jump = Some(Jump { size_ms, left_ms, may_be_stop, is_refuted });
                return Reading { wall_ms, steady_ms, jump };
            }
            self.accepted_ms = self.accepted_ms.saturating_add(size_ms);
            self.accepted_at_ms = uptime_ms;
        }
        (self.base_ms, self.is_resumed, self.pending) = (wall_ms - uptime_ms, false, None);
        Reading { wall_ms, steady_ms: wall_ms, jump: None }
    }

    /// The time for which a jump must still last, if no majority decides.
    fn wait_ms(&mut self, size_ms: i64, uptime_ms: i64) -> i64 {
        // The hardware clock of a machine that was off can have lost some minutes.
        let is_short_stop =
            self.is_resumed && (-HOLD_MS_MIN..=Clock::GAP_MS_MAX).contains(&size_ms);
        let is_return = size_ms.signum() == -self.accepted_ms.signum()
            && size_ms.saturating_abs() - Clock::TOLERANCE_MS <= self.accepted_ms.saturating_abs();
        let was_unset = self.base_ms < SET_MS_MIN;
        if is_short_stop || is_return || was_unset {
            return 0;
        }
        // Another jump begins another wait.
        self.pending.take_if(|(known_ms, _)| !is_small(size_ms.saturating_sub(*known_ms)));
        let (_, since_ms) = *self.pending.get_or_insert((size_ms, uptime_ms));
        (size_ms / HOLD_RATIO).clamp(HOLD_MS_MIN, DAY_MS) - (uptime_ms - since_ms)
    }

    pub(super) fn saved(&self, uptime_ms: i64) -> Saved {
        Saved { steady_ms: self.base_ms.saturating_add(uptime_ms), accepted_ms: self.accepted_ms }
    }
}

/// Whether a difference between two clocks is no jump.
pub(super) fn is_small(difference_ms: i64) -> bool {
    difference_ms.saturating_abs() <= Clock::TOLERANCE_MS
}

impl Saved {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split_whitespace().map(|number| number.parse().ok());
        Some(Self { steady_ms: numbers.next()??, accepted_ms: numbers.next()?? })
    }
}

impl fmt::Display for Saved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} {}", self.steady_ms, self.accepted_ms)
    }
}

impl fmt::Display for Jump {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let direction = if self.size_ms > 0 { "ahead" } else { "back" };
        write!(f, "the clock of this node has jumped {} {direction}: ", span(self.size_ms))?;
        match self.left_ms {
            Some(left_ms) => write!(f, "correct it, or the node accepts it in {}", span(left_ms)),
            None => write!(f, "correct it; until then the node follows the other nodes"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: i64 = 60_000;
    const START: i64 = 20_000 * DAY_MS;

    /// The error of the steady time, while the wall clock has this error.
    fn error(guard: &mut Guard, minute: i64, wall_error: i64) -> i64 {
        let time = START + minute * MINUTE;
        guard.read(time + wall_error, minute * MINUTE).steady_ms - time
    }

    fn after_stop(gap: i64) -> Guard {
        Guard::new(Some(Saved { steady_ms: START - gap, accepted_ms: 0 }), START)
    }

    #[test]
    fn a_jump_counts_only_after_it_has_lasted() {
        for (size, minutes) in [(2 * MINUTE, 10), (400 * DAY_MS, 400), (-400 * DAY_MS, 10)] {
            let guard = &mut Guard::new(None, START);
            assert_eq!([error(guard, 1, size), error(guard, 2, 0)], [0, 0]);
            // The first one adds nothing to the time of the second.
            assert_eq!([error(guard, 3, size), error(guard, 2 + minutes, size)], [0, 0]);
            assert_eq!(error(guard, 3 + minutes, size), size);
            assert_eq!(error(guard, 4 + minutes, 0), 0, "a return needs no wait");
        }
        assert_eq!(error(&mut Guard::new(None, START), 1, 5_000), 5_000, "a small correction");
    }

    #[test]
    fn a_node_continues_after_a_stop() {
        assert_eq!(error(&mut after_stop(3 * DAY_MS), 0, 0), 0);
        for (days, may_be_stop) in [(21, true), (400, false)] {
            let guard = &mut after_stop(days * DAY_MS);
            assert_eq!(guard.read(START, 0).jump.map(|jump| jump.may_be_stop), Some(may_be_stop));
            assert_eq!(error(guard, days - 1, 0), -days * DAY_MS);
            assert_eq!(error(guard, days, 0), 0);
        }
        // A machine without a battery starts in 1970, until it has reached its time server.
        let guard = &mut after_stop(DAY_MS);
        assert_eq!([error(guard, 0, -START), error(guard, 1, 0)], [-DAY_MS, 0]);
        assert_eq!(error(&mut Guard::new(None, 0), 1, 0), 0, "the same at the first start");
    }

    #[test]
    fn a_clock_returns_across_a_restart() {
        for size in [2 * DAY_MS, 40 * DAY_MS, -40 * DAY_MS] {
            let mut wrong = after_stop(0);
            error(&mut wrong, 0, size);
            let saved = Saved::parse(&wrong.saved(0).to_string());
            assert_eq!(error(&mut Guard::new(saved, START), 0, 0), 0, "{size}");
        }
    }

    #[test]
    fn a_majority_decides_at_once_and_for_as_long_as_it_answers() {
        let guard = &mut after_stop(21 * DAY_MS);
        guard.majority_ms = Some(START);
        assert!(guard.read(START, 0).jump.is_none());
        assert_eq!([error(guard, 1, DAY_MS), error(guard, 1_000, DAY_MS)], [0, 0]);
        guard.majority_ms = None;
        assert_eq!([error(guard, 1_001, DAY_MS), error(guard, 1_011, DAY_MS)], [0, DAY_MS]);
    }
}
