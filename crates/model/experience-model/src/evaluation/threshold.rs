//! Conditions such as "at least 3 views within 30 days".
//!
//! Their count changes with each event, but their result only when it crosses the threshold. So
//! the replay of the stages takes a step for each crossing, and a timer waits for one.

use std::cmp::Ordering;

use acquaint_profile::Value;

use crate::Moment;
use crate::condition::{Comparison, Events, Take, Test};

impl Comparison {
    /// The lowest count whose result differs from that of all lower ones, if there is only one.
    fn threshold(&self) -> Option<usize> {
        let ([Test::Beyond(Value::Int(bound), side, is_inclusive)], []) =
            (&self.required[..], &self.excluded[..])
        else {
            return None;
        };
        let is_above_bound = (*side == Ordering::Greater) != *is_inclusive;
        usize::try_from(*bound).ok()?.checked_add(is_above_bound.into()).filter(|count| *count > 0)
    }
}

impl Events {
    /// The count of the events, if `test` compares it with a threshold. The moment notes only the
    /// first instant at which the count can cross that.
    pub(super) fn count_for(&self, test: &Comparison, moment: &Moment<'_>) -> Option<usize> {
        let has_one_window = self.not_within.is_none() && self.before.or(self.after).is_none();
        // In the present, the profile counts what a truncated history lacks.
        let has_all = moment.is_past || !moment.customer.is_truncated();
        if !(self.take == Take::Count && self.takes_any() && has_one_window && has_all) {
            return None;
        }
        let threshold = test.threshold()?;
        let events = moment.customer.named(&self.name.plain);
        let known = events.partition_point(|event| !moment.is_past || event.time <= moment.at);
        let end =
            |place: usize| self.within.map(|span| span.end(events[place].time, moment.zone()));
        let expired = self.within.map_or(0, |span| {
            events[..known].partition_point(|one| span.end(one.time, moment.zone()) <= moment.at)
        });
        let count = known - expired;
        let crossing = match threshold.checked_sub(count) {
            // It cannot rise to the threshold before that many further events have happened.
            Some(missing @ 1..) => {
                events.get(known.saturating_add(missing - 1)).map(|one| one.time)
            }
            // Whatever follows, it stays there while the window has the latest ones.
            _ => end(known - threshold),
        };
        if let Some(instant) = crossing {
            let has_passed = moment.has_passed(instant);
            debug_assert!(!has_passed, "a crossing is in the future");
        }
        Some(count)
    }
}
