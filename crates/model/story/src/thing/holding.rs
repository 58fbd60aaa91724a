//! The times at which a customer has a thing, and so its steps that name nobody.
//!
//! An order stays with its customer. A ticket or a conversation is theirs from an own message until
//! it moves: whoever joins it has no part in its past, and whoever has left none in what follows.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::Timestamp;
use acquaint_profile::reading::Reading;

use super::marks::is_move;
use super::{Kind, things};
use crate::Report;

/// The things of a customer by their names.
#[derive(Debug, Default)]
pub struct Holdings(pub BTreeMap<String, Holding>);

/// A customer's part in one thing.
#[derive(Debug, Default)]
pub struct Holding {
    is_case: bool,
    /// The times of the own messages about a case.
    named: BTreeSet<Timestamp>,
    /// The times at which it has moved away.
    left: BTreeSet<Timestamp>,
}

impl Holdings {
    /// Adds the things in one of the customer's own reports.
    pub fn add(&mut self, report: &Report) {
        // A visitor can dictate a statement to an agent, and so name the ticket of another.
        if report.sender.public || report.is_by_id || report.message_id.is_of_statement() {
            return;
        }
        for (kind, id) in things(report).into_iter().filter_map(|(kind, id)| Some((kind, id?))) {
            let own = self.0.entry(kind.name(&report.sender.source, id)).or_default();
            own.is_case = matches!(kind, Kind::Ticket | Kind::Conversation);
            if own.is_case {
                let times = if report.is_move { &mut own.left } else { &mut own.named };
                times.insert(report.time);
            }
        }
    }
}

impl Holding {
    /// The time before which no step is the customer's.
    pub fn since(&self) -> Option<Timestamp> {
        self.named.first().or(self.left.first()).copied()
    }

    /// Notes that the steps up to a time are unknown. One of them can be a move.
    pub fn lacks_steps_until(&mut self, time: Timestamp) {
        self.left.insert(time);
    }

    /// Whether a step is the customer's. It must get all steps, oldest first.
    pub fn takes(&mut self, step: &Reading<'_>) -> bool {
        if !self.is_case {
            return true;
        }
        let time = step.interaction.time;
        let has_case = self.named.range(..=time).next_back() > self.left.range(..time).next_back();
        // A revoked step is still a record about the customer, but it moves nothing.
        if !is_move(step) || step.interaction.is_taken_back() {
            return has_case;
        }
        // The customer who gets the case has a message of the same time.
        let leaves = has_case && !self.named.contains(&time);
        self.left.extend(leaves.then_some(time));
        leaves
    }
}
