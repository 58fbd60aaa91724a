//! Live traffic: the visits of customers with histories.
//!
//! - Each connection has customers of its own, and several of them visit at once. Their events take
//!   turns, so the events of one visit are apart, as those of a person are.
//! - Each customer is as likely to visit, whatever the length of the history.

use std::collections::VecDeque;

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::client::Message;
use crate::population::{Regular, mixed};

/// The visits that one connection has under way, if it has enough customers.
const VISITS_MAX: usize = 8;

/// The events of one connection, without an end.
#[derive(Debug)]
pub struct Traffic {
    /// The start of all message ids.
    id: String,
    rng: ChaCha8Rng,
    /// The customers who are not visiting.
    absent: Vec<Regular>,
    /// The visits under way, in the order of their next events.
    visits: VecDeque<Visit>,
    width: usize,
    visits_begun: u64,
}

#[derive(Debug)]
struct Visit {
    visitor: Regular,
    /// The events that are still to come. There is at least one.
    events: VecDeque<Message>,
}

impl Traffic {
    /// The traffic of one of `connections` in a run, in a population with this number of regulars.
    pub fn new(
        regulars: usize,
        seed: u64,
        run: u64,
        connection: usize,
        connections: usize,
    ) -> Self {
        let own = (connection..regulars).step_by(connections);
        let absent: Vec<Regular> = own.map(|number| Regular { number }).collect();
        Self {
            id: format!("visit-{run}-{connection}"),
            rng: ChaCha8Rng::seed_from_u64(mixed([seed, run, connection as u64])),
            width: absent.len().min(VISITS_MAX),
            absent,
            visits: VecDeque::new(),
            visits_begun: 0,
        }
    }

    /// The next event of each visit under way.
    pub fn wave(&mut self) -> Vec<Message> {
        (0..self.width).map(|_| self.event()).collect()
    }

    /// The next event.
    ///
    /// # Panics
    /// The connection has no customer.
    pub fn event(&mut self) -> Message {
        while self.visits.len() < self.width {
            self.begin_visit();
        }
        let mut visit = self.visits.pop_front().expect("a run has a customer for each connection");
        let event = visit.events.pop_front().expect("a visit under way has a further event");
        match visit.events.is_empty() {
            true => self.absent.push(visit.visitor),
            false => self.visits.push_back(visit),
        }
        event
    }

    fn begin_visit(&mut self) {
        let visitor = self.absent.swap_remove(self.rng.random_range(0..self.absent.len()));
        self.visits_begun += 1;
        let events = visitor.visit(&format!("{}-{}", self.id, self.visits_begun), &mut self.rng);
        self.visits.push_back(Visit { visitor, events: events.into() });
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn connections_share_neither_customers_nor_message_ids() {
        let (mut users, mut ids) = (Vec::new(), BTreeSet::new());
        for connection in 0..3 {
            let mut traffic = Traffic::new(50, 1, 2, connection, 3);
            let events: Vec<Message> = (0..2_000).map(|_| traffic.event()).collect();
            ids.extend(events.iter().map(|event| event.message_id.clone()));
            users.extend(BTreeSet::from_iter(events.into_iter().filter_map(|one| one.user_id)));
        }
        assert_eq!((users.len(), BTreeSet::from_iter(&users).len(), ids.len()), (50, 50, 6_000));
    }

    /// A node evaluates a customer once for all events that are waiting.
    #[test]
    fn the_events_of_a_visit_are_in_different_waves() {
        for (regulars, width) in [(1, 1), (3, 3), (100, VISITS_MAX)] {
            let mut traffic = Traffic::new(regulars, 1, 2, 0, 1);
            for _ in 0..100 {
                let wave = traffic.wave();
                let visit = |event: &Message| Some(event.message_id.rsplit_once('-')?.0.to_owned());
                assert_eq!(BTreeSet::from_iter(wave.iter().map(visit)).len(), width);
            }
        }
    }
}
