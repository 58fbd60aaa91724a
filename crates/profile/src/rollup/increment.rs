//! The increment between two states of a rollup.
//!
//! If `earlier + increment = later`, then `(others + earlier) + increment = others + later`. A sum
//! of many rollups can therefore follow one of them without the others.
//!
//! - Counts and sums are subtracted. Maxima and last-writer entries are those of the later state,
//!   because they can be added twice.
//! - A monoid has no subtraction in general, so each increment is verified by adding it.

use std::collections::BTreeMap;

use super::{Latest, Purchases, Rollup, Sample, Scores, Tally};
use crate::{Money, Monoid};

impl Rollup {
    /// Replaces this rollup by a later state of it. Returns the rollup that was added in between,
    /// or `None` if there is none, as after a removal of interactions.
    pub fn advance(&mut self, later: Self) -> Option<Self> {
        let increment = later.since(self);
        if let Some(increment) = &increment {
            self.merge(increment);
        }
        if *self == later {
            return increment;
        }
        *self = later;
        None
    }
}

/// A sum whose increment can be proposed.
trait Since: Sized {
    /// The probable increment. `None` if a count has decreased.
    fn since(&self, earlier: &Self) -> Option<Self>;
}

impl Since for Rollup {
    fn since(&self, earlier: &Self) -> Option<Self> {
        let is_same_days = self.active_days == earlier.active_days;
        Some(Self {
            seen: self.seen.since(&earlier.seen)?,
            channels: self.channels.since(&earlier.channels)?,
            kinds: self.kinds.since(&earlier.kinds)?,
            events: self.events.since(&earlier.events)?,
            traits: self.traits.since(&earlier.traits)?,
            preferences: self.preferences.since(&earlier.preferences)?,
            consents: self.consents.since(&earlier.consents)?,
            groups: self.groups.since(&earlier.groups)?,
            purchases: self.purchases.since(&earlier.purchases)?,
            claimed_purchases: self.claimed_purchases.since(&earlier.claimed_purchases)?,
            surveys: self.surveys.since(&earlier.surveys)?,
            sentiment: self.sentiment.since(&earlier.sentiment)?,
            active_days: if is_same_days { Monoid::empty() } else { self.active_days.clone() },
        })
    }
}

impl Since for Tally {
    fn since(&self, earlier: &Self) -> Option<Self> {
        Some(Self { count: self.count.checked_sub(earlier.count)?, ..*self })
    }
}

impl Since for Purchases {
    fn since(&self, earlier: &Self) -> Option<Self> {
        Some(Self {
            orders: self.orders.checked_sub(earlier.orders)?,
            revenue: Money(self.revenue.0 - earlier.revenue.0),
            refunds: self.refunds.checked_sub(earlier.refunds)?,
            refunded: Money(self.refunded.0 - earlier.refunded.0),
            ..*self
        })
    }
}

impl Since for Scores {
    fn since(&self, earlier: &Self) -> Option<Self> {
        let count = self.count.checked_sub(earlier.count)?;
        Some(Self { count, sum: self.sum - earlier.sum, ..self.clone() })
    }
}

impl<K: Ord + Clone, V: Since + Clone + Eq, const MAX: usize> Since for Sample<K, V, MAX> {
    fn since(&self, earlier: &Self) -> Option<Self> {
        let mut increment = Self { entries: BTreeMap::new(), truncated: self.truncated };
        for (key, sum) in &self.entries {
            let added = match earlier.entries.get(key) {
                Some(before) if before == sum => continue,
                Some(before) => sum.since(before)?,
                None => sum.clone(),
            };
            increment.entries.insert(key.clone(), added);
        }
        Some(increment)
    }
}

impl<K: Ord + Clone, V: Clone + Eq, const MAX: usize> Since for Latest<K, V, MAX> {
    fn since(&self, earlier: &Self) -> Option<Self> {
        let new =
            self.entries.iter().filter(|(key, entry)| earlier.entries.get(key) != Some(entry));
        let entries = new.map(|(key, entry)| (key.clone(), entry.clone())).collect();
        Some(Self { entries, truncated: self.truncated })
    }
}
