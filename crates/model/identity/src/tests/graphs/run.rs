//! Runs a script, and reports the first check that fails.

use std::collections::BTreeSet;

use crate::tests::graphs::script::{Event, Script};
use crate::tests::graphs::{attacks, coverage, oracle};
use crate::tests::{World, difference, from_scratch, outdated, unsettled};
use crate::{Effects, Evidence, Fact, FactId, Rules, Undo};

/// The limit of rows that the steps of a small graph read together. Tasks that enqueue each other
/// exceed it.
const ROWS_MAX: u32 = 3_000_000;

/// The limit of rows that a command reads for a small graph.
const WORK_MAX: u32 = 300_000;

/// A graph with its inputs.
struct Told {
    world: World,
    evidence: Vec<Evidence>,
    facts: Vec<Fact>,
    withdrawn: BTreeSet<FactId>,
}

/// Runs a script with all its checks, and one at the end.
pub(crate) fn run(script: &Script) -> Result<World, String> {
    let mut told = Told {
        world: World::new(script.rules()),
        evidence: Vec::new(),
        facts: Vec::new(),
        withdrawn: BTreeSet::new(),
    };
    for (number, event) in script.events.iter().enumerate() {
        let at = |wrong| format!("at event {number}: {wrong}");
        told.take(event).map_err(at)?;
        coverage::everybody_is_found(&told.world).map_err(at)?;
        outdated(&told.world).map_or(Ok(()), |wrong| Err(at(wrong)))?;
    }
    told.check().map_err(|wrong| format!("at the end: {wrong}"))?;
    attacks::check(script, &told.generous(), &told.world)?;
    told.world.rules = told.generous();
    let again = told.world.resolver().observe(&told.evidence).unwrap();
    if !again.vertices.is_empty() || !again.writes.is_empty() || !again.changes.is_empty() {
        return Err(format!("what is known has the effects {again:?}"));
    }
    match unsettled(&told.world) {
        Some(row) => Err(format!("at the end: {row}")),
        None => Ok(told.world),
    }
}

impl Told {
    fn take(&mut self, event: &Event) -> Result<(), String> {
        match event {
            Event::See(batch) => {
                self.evidence.extend_from_slice(batch);
                self.world.observe(batch);
            }
            Event::Forget(taken) => {
                let of = |other: &Evidence| (other.strand, other.source.clone());
                self.evidence.retain(|other| of(other) != of(taken));
                self.world.retract(taken);
            }
            Event::Fact(fact) => {
                let effects = self.world.resolver().fact(fact).unwrap();
                let is_known = self.withdrawn.contains(&fact.id) || self.facts.contains(fact);
                self.apply(effects);
                if !is_known {
                    self.facts.push(fact.clone());
                }
            }
            Event::Undo(number) => {
                let id = FactId([*number; 16]);
                let undo =
                    Undo { author: "operator".to_owned(), reason: "mistaken".to_owned(), at_ms: 0 };
                let effects = self.world.resolver().undo(id, &undo).unwrap();
                self.apply(effects);
                if self.facts.iter().any(|fact| fact.id == id) {
                    self.facts.retain(|fact| fact.id != id);
                    self.withdrawn.insert(id);
                }
            }
            Event::Check => return self.check(),
        }
        Ok(())
    }

    /// A refusal changes nothing. (A reduced script can undo facts that it does not state.)
    fn apply<E>(&mut self, outcome: Result<Effects, E>) {
        if let Ok(effects) = outcome {
            self.world.memory.apply(effects);
        }
    }

    fn check(&mut self) -> Result<(), String> {
        self.settle()?;
        let scratch = from_scratch(&self.generous(), &self.evidence, &self.facts);
        if let Some(difference) = difference(&self.world, &scratch) {
            return Err(format!("not what computing all at once gives: {difference}"));
        }
        coverage::check(&self.world)?;
        oracle::check(&self.world)
    }

    /// The rules with a limit on the work of a command that only tasks without end exceed.
    fn generous(&self) -> Rules {
        Rules { work_max: WORK_MAX, region_vertices_max: u32::MAX >> 8, ..self.world.rules.clone() }
    }

    fn settle(&mut self) -> Result<(), String> {
        for _ in 0..ROWS_MAX / self.world.rules.work_max.max(100) {
            if self.world.resolver().pending(1).unwrap().is_empty() {
                return Ok(());
            }
            self.world.step();
        }
        Err("the steps do not end".to_owned())
    }
}
