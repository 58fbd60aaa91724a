//! The changed customers whose evaluation waits for their next messages.
//!
//! Without a segment, only a request can see a row. A customer who was evaluated a moment ago is
//! then evaluated once for a whole series of messages, when somebody asks, or when the feed rests.
//! The list is stored with the cursor, and is so short that a request can wait for all of it.

use std::collections::BTreeSet;

use acquaint_identity::IdentifierId;
use serde::{Deserialize, Serialize};

/// The time after an evaluation in which the next one is postponed, and the longest delay. It spans
/// the pause between two pages of a visit.
const DELAY_MS_MAX: i64 = 60_000;
/// The work of all waiting evaluations, in interactions: up to a second.
const WORK_MAX: u64 = 40_000;
/// The work of an evaluation beside that for its interactions.
const CUSTOMER_WORK: u64 = 12;

/// The postponed customers of a workspace.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Postponed {
    pub(crate) ids: BTreeSet<IdentifierId>,
    /// The time of the first one, in milliseconds since 1970.
    since_ms: i64,
    work: u64,
}

impl Postponed {
    /// Adds a customer, unless its last evaluation is old or the list is full.
    pub(crate) fn add(
        &mut self,
        id: IdentifierId,
        interactions: u64,
        evaluated_ms: i64,
        now_ms: i64,
    ) -> bool {
        if !is_recent(evaluated_ms, now_ms) || self.work >= WORK_MAX {
            return false;
        }
        if self.ids.is_empty() {
            self.since_ms = now_ms;
        }
        self.work += CUSTOMER_WORK + interactions.min(acquaint_cx::ROUTINE_MAX as u64);
        self.ids.insert(id);
        true
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.ids.is_empty()
    }

    /// Whether the first customer has waited for the longest time.
    pub(crate) fn is_due(&self, now_ms: i64) -> bool {
        !self.is_empty() && !is_recent(self.since_ms, now_ms)
    }
}

/// A time of the future is from before a correction of the clock.
fn is_recent(time_ms: i64, now_ms: i64) -> bool {
    (0..DELAY_MS_MAX).contains(&now_ms.saturating_sub(time_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_and_work_are_bounded() {
        let (mut postponed, id) = (Postponed::default(), |number| IdentifierId([number; 16]));
        assert!(!postponed.add(id(0), 1, 0, 60_000), "the first message after a pause");
        let added = (0..100).filter(|number| postponed.add(id(*number), 1 << 30, 0, 5_000));
        assert_eq!(added.count(), 4);
        assert_eq!([4_999, 64_999, 65_000].map(|now| postponed.is_due(now)), [true, false, true]);
    }
}
