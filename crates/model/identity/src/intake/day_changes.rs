//! Differences of days between two states of evidence, as exact counts per day.

use std::collections::BTreeSet;

use crate::model::{Day, SortedMap};

/// The difference in days between two states of evidence.
pub(super) struct DayChanges {
    added: Vec<Day>,
    removed: Vec<Day>,
}

impl DayChanges {
    pub(super) fn between(old: Option<&BTreeSet<Day>>, new: Option<&BTreeSet<Day>>) -> Self {
        let none = BTreeSet::new();
        let (old, new) = (old.unwrap_or(&none), new.unwrap_or(&none));
        Self {
            added: new.difference(old).copied().collect(),
            removed: old.difference(new).copied().collect(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }

    /// Applies the difference to counts per day. Returns whether a day appeared or disappeared.
    pub(super) fn count(&self, days: &mut SortedMap<Day, u32>) -> bool {
        let before = days.len();
        let mut changed = false;
        for day in &self.added {
            let count = days.get_or_default(*day);
            changed |= *count == 0;
            *count += 1;
        }
        for day in &self.removed {
            if let Some(count) = days.get_mut(day) {
                *count -= 1;
                if *count == 0 {
                    days.remove(day);
                    changed = true;
                }
            }
        }
        changed || days.len() != before
    }
}
