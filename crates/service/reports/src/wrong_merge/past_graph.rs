//! The identity graph around some customers as it was at an earlier time.
//!
//! The partition is a function of messages, facts and rules. Giving these to a resolver in the
//! order in which they arrived therefore passes through each state that the profiles have had.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;

use acquaint_identity::{
    Effects, Evidence, Fact, FactId, IdentifierId, Memory, Resolver, RevokedMessage, Rules, Source,
    Statement, StrandId,
};
use acquaint_profile::Timestamp;

use super::epochs::Epoch;
use super::inputs::{Inputs, Message, Place};

/// The steps of pending work after one event, at most.
const STEPS_MAX: usize = 256;

/// Something that can change profiles, by its place in its list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Event {
    Message(usize),
    Fact(usize),
    Undo(usize),
    Rules(usize),
}

/// All events in the order of their times. The first epoch has none, since it serves from the
/// start.
pub(super) fn events(inputs: &Inputs, epochs: &[Epoch]) -> Vec<(Timestamp, Event)> {
    let messages = inputs.messages.iter().enumerate();
    let mut events = Vec::from_iter(messages.map(|(at, one)| (one.received, Event::Message(at))));
    for (at, row) in inputs.facts.iter().enumerate() {
        let stated = Timestamp(row.fact.at_ms);
        events.push((stated, Event::Fact(at)));
        // The two times can be those of different clocks.
        let undone = row.undone.as_ref().map(|undo| stated.max(Timestamp(undo.at_ms)));
        events.extend(undone.map(|time| (time, Event::Undo(at))));
    }
    let switches = epochs.iter().enumerate().skip(1);
    events.extend(switches.map(|(at, epoch)| (epoch.since, Event::Rules(at))));
    events.sort_unstable();
    events
}

/// A graph in memory, with the events so far.
pub(super) struct PastGraph<'a> {
    inputs: &'a Inputs,
    epochs: &'a [Epoch],
    rules: Arc<Rules>,
    rows: Memory,
    /// The number of the messages that have arrived.
    arrived: usize,
    evidence: BTreeMap<(Place, &'a Source), Evidence>,
    in_force: BTreeMap<FactId, &'a Fact>,
}

impl<'a> PastGraph<'a> {
    /// The graph before the first event. There is at least one epoch.
    pub(super) fn new(inputs: &'a Inputs, epochs: &'a [Epoch]) -> Self {
        Self {
            inputs,
            epochs,
            rules: Arc::clone(&epochs[0].rules),
            rows: Memory::default(),
            arrived: 0,
            evidence: BTreeMap::new(),
            in_force: BTreeMap::new(),
        }
    }

    pub(super) fn rules(&self) -> &Rules {
        &self.rules
    }

    /// Runs a query of the resolver.
    pub(super) fn resolve<T>(
        &self,
        question: impl FnOnce(&Resolver<'_, Memory>) -> Result<T, Infallible>,
    ) -> T {
        let Ok(answer) = question(&Resolver::new(&self.rows, &self.rules));
        answer
    }

    /// Applies the next event. Returns false if the graph is certainly the same as before.
    pub(super) fn apply(&mut self, event: Event) -> bool {
        let inputs = self.inputs;
        match event {
            Event::Message(at) => {
                debug_assert_eq!(at, self.arrived, "messages are sorted as their events are");
                self.arrived += 1;
                let Some(evidence) = self.count(&inputs.messages[at]) else { return false };
                self.observe(&[evidence]);
            }
            Event::Fact(at) => {
                let fact = &inputs.facts[at].fact;
                self.in_force.insert(fact.id, fact);
                self.state(fact);
                self.count_again(fact);
            }
            Event::Undo(at) => {
                let row = &inputs.facts[at];
                self.in_force.remove(&row.fact.id);
                if let Some(undo) = &row.undone {
                    let undone = self.resolve(|resolver| resolver.undo(row.fact.id, undo));
                    self.write(undone.unwrap_or_default());
                }
                self.count_again(&row.fact);
            }
            Event::Rules(at) => {
                self.rules = Arc::clone(&self.epochs[at].rules);
                self.rows = Memory::default();
                self.in_force.clone().into_values().for_each(|fact| self.state(fact));
                self.observe(&Vec::from_iter(self.evidence.values().cloned()));
            }
        }
        true
    }

    /// Adds a message to the evidence of its strand, and returns this evidence if it has changed.
    fn count(&mut self, message: &'a Message) -> Option<Evidence> {
        let revokes = |fact: &&Fact| match &fact.statement {
            Statement::RevokeMessage(revoked) => {
                revoked.message_id == message.id.as_str() && has_place(revoked, message.place)
            }
            _ => false,
        };
        if self.in_force.values().any(revokes) {
            return None;
        }
        let identifiers = self.inputs.strands.get(&message.place)?;
        let (anchor, strand) = message.place;
        let evidence = self.evidence.entry((message.place, &message.source)).or_insert_with(|| {
            let source = message.source.clone();
            Evidence::new(StrandId(strand.0), source, IdentifierId(anchor.0), identifiers.clone())
        });
        evidence.add(&message.contribution).then(|| evidence.clone())
    }

    /// Derives the evidence of a message's strands again, as their anchors do when a fact about the
    /// message is stated or undone.
    fn count_again(&mut self, fact: &Fact) {
        let Statement::RevokeMessage(revoked) = &fact.statement else { return };
        for ((place, _), evidence) in &mut self.evidence {
            if has_place(revoked, *place) {
                *evidence = evidence.without_contributions();
                evidence.revision += 1;
            }
        }
        let inputs = self.inputs;
        for message in &inputs.messages[..self.arrived] {
            if has_place(revoked, message.place) {
                self.count(message);
            }
        }
        let revised = self.evidence.iter().filter(|((place, _), _)| has_place(revoked, *place));
        self.observe(&Vec::from_iter(revised.map(|(_, evidence)| evidence.clone())));
    }

    fn observe(&mut self, evidence: &[Evidence]) {
        self.write(self.resolve(|resolver| resolver.observe(evidence)));
    }

    fn state(&mut self, fact: &Fact) {
        // A refused fact changes nothing.
        self.write(self.resolve(|resolver| resolver.fact(fact)).unwrap_or_default());
    }

    fn write(&mut self, effects: Effects) {
        let mut is_pending = effects.pending;
        self.rows.apply(effects);
        for _ in 0..STEPS_MAX {
            if !is_pending {
                return;
            }
            let effects = self.resolve(|resolver| resolver.step());
            is_pending = effects.pending;
            self.rows.apply(effects);
        }
    }
}

fn has_place(revoked: &RevokedMessage, (anchor, strand): Place) -> bool {
    revoked.strands.contains(&(IdentifierId(anchor.0), StrandId(strand.0)))
}
