//! The part of a rollup that the story needs.

use serde::{Deserialize, Serialize};

use super::{AnswerBook, Days, Entry, OrderBook, Rollup, StatementKey, facts};
use crate::reading::Reading;
use crate::{Interaction, Monoid, Trust};

/// The size of the index of notable interactions, and the orders by id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorySum {
    /// The number of rows in the index, also of revoked interactions.
    pub notable: u64,
    /// The orders.
    pub ledger: OrderBook,
}

impl Rollup {
    /// Completes the rollup of one interaction with its part in the story.
    #[must_use]
    pub fn with_story(mut self, reading: &Reading<'_>) -> Self {
        self.story.notable = reading.role.shelf().is_some().into();
        if !reading.interaction.is_counted() {
            return self;
        }
        self.story.ledger = OrderBook::of(reading);
        self.surveys = AnswerBook::of(reading);
        if reading.is_removal() && reading.interaction.trust == Trust::Server {
            let subject = reading.account_id().unwrap_or_default();
            let entry = Entry::of(reading.interaction, true);
            if subject.len() <= Interaction::EVENT_BYTES_MAX {
                self.removals.put(StatementKey { subject, public: false }, entry);
            }
        }
        if !reading.is_visit() {
            self.seen.last = None;
            self.channels.entries.values_mut().for_each(|tally| tally.last = None);
            self.active_days = Days::empty();
        }
        // The sentiment can have another name, which only the reading knows.
        if let Some(score) = reading.value(&["sentiment"]).filter(|_| self.sentiment.count == 0) {
            let properties = [("sentiment".to_owned(), score.clone())].into();
            let standard = Interaction { properties, ..reading.interaction.clone() };
            self.sentiment = facts::of(&standard).sentiment;
        }
        self
    }
}

impl Monoid for StorySum {
    fn empty() -> Self {
        Self::default()
    }

    fn merge(&mut self, other: &Self) {
        self.absorb(other.clone());
    }

    fn absorb(&mut self, other: Self) {
        self.notable += other.notable;
        self.ledger.absorb(other.ledger);
    }
}
