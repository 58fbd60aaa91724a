//! The customers that a population adds to a smaller one, in one sequence.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::customers::{Customer, Talker};
use super::marker::Population;
use super::regular::Regular;
use crate::client::Message;

/// A batch ends when it has this many messages. Its last customer can add many more.
const BATCH_MESSAGES: usize = 500;

/// The messages of a load in batches: those of the plain customers, then of the talkers, then of
/// the regulars. Clones share the sequence, so each customer goes to one of them.
#[derive(Clone, Debug)]
pub struct Additions {
    stored: Population,
    wanted: Population,
    /// The time at which histories end.
    now_millis: i64,
    /// The place of the next customer.
    next: Arc<AtomicUsize>,
}

impl Additions {
    /// The customers of `wanted` that `stored` lacks.
    pub fn new(stored: Population, wanted: Population) -> Self {
        let now_millis = jiff::Timestamp::now().as_millisecond();
        Self { stored, wanted, now_millis, next: Arc::default() }
    }

    /// The messages of the customer at this place, or `None` after the last one.
    fn messages(&self, place: usize) -> Option<Vec<Message>> {
        let Self { stored, wanted, now_millis, .. } = *self;
        let mut customers = stored.profiles..wanted.profiles;
        let mut talkers = stored.talkers..wanted.talkers;
        let mut regulars = stored.regulars..wanted.regulars;
        let (first_talker, first_regular) = (customers.len(), customers.len() + talkers.len());
        if place < first_talker {
            customers.nth(place).map(|number| Customer { number }.messages(wanted.seed))
        } else if place < first_regular {
            talkers.nth(place - first_talker).map(|number| Talker { number }.messages())
        } else {
            let regular = Regular { number: regulars.nth(place - first_regular)? };
            Some(regular.history(regular.interactions(), wanted.seed, now_millis))
        }
    }
}

impl Iterator for Additions {
    type Item = Vec<Message>;

    fn next(&mut self) -> Option<Vec<Message>> {
        let mut batch = Vec::new();
        while batch.len() < BATCH_MESSAGES
            && let Some(messages) = self.messages(self.next.fetch_add(1, Ordering::Relaxed))
        {
            batch.extend(messages);
        }
        (!batch.is_empty()).then_some(batch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_missing_customers_are_added() {
        let stored = Population { profiles: 2, talkers: 5, regulars: 1, seed: 1 };
        let wanted = Population { profiles: 4, talkers: 3, regulars: 2, seed: 1 };
        let additions = Additions::new(stored, wanted);
        let user = |place| additions.messages(place)?.remove(0).user_id;
        let users: Vec<String> = (0..).map_while(user).collect();
        assert_eq!(users, ["user-2", "user-3", "regular-1"]);
        let all: usize = (0..).map_while(|place| additions.messages(place)).flatten().count();
        assert_eq!(additions.clone().flatten().count(), all);
        assert_eq!(additions.count(), 0, "a clone has taken the customers");
    }
}
