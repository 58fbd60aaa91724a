//! The safeguards that a removal of evidence needs, so that it gives nothing to those who remain.
//!
//! ```text
//! stored rows ─► removal, in memory ─► compare ─┬► nobody gains ─► done
//!                       ▲                       └► safeguards for the earliest stage with a gain
//!                       └───────────────────────────────┘
//! ```
//!
//! - The resolver itself computes the effect, so every rule is covered, also a later one.
//! - Earlier stages come first: a mailbox that stays shared needs nothing for its people.
//! - The rounds and the work of each are bounded.

mod gains;

use std::collections::BTreeSet;
use std::sync::Arc;

use self::gains::Comparison;
use crate::drain::finish;
use crate::intake::sources::Stored;
use crate::model::{Cause, Effects, Evidence, FactId, Reader, RowKey, Rules, Safeguard, Undo};
use crate::resolver::Resolver;
use crate::store::draft::Draft;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The limit of comparisons. Each stage needs one, and seldom a second.
const ROUNDS_MAX: usize = 32;
/// The limit of rows that one simulated command reads. It is high, so that no task stays pending.
const WORK_MAX: u32 = 2_000_000;
/// The limit of steps for the tasks that other commands have left pending.
const STEPS_MAX: usize = 16;

/// The changes that an erasure, or a step of retention, makes to the inputs.
#[derive(Clone, Debug, Default)]
pub struct Removal {
    /// The remaining states of stored evidence. An empty one is retracted.
    pub remaining: Vec<Evidence>,
    /// Evidence that moves to other strands, because its messages lose identifiers.
    pub moved: Vec<Evidence>,
    /// The facts that are withdrawn.
    pub facts: Vec<FactId>,
    /// Whether it erases people. All others then stay whole, while an expiry may split a profile.
    pub is_erasure: bool,
}

/// The changes of safeguards that go with a removal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Safeguarding {
    /// Those to state before it.
    pub needed: Vec<Safeguard>,
    /// Those to withdraw after it, because their vertex is gone. Its next user begins anew.
    pub obsolete: BTreeSet<FactId>,
}

impl Removal {
    /// The safeguards with which the removal merges no two profiles, and gives none of them an
    /// identifier, a day or a strand that was not its own. They are stated with the time `at_ms`.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn safeguards<R: Reader>(
        &self,
        stored: &R,
        rules: &Rules,
        at_ms: i64,
    ) -> Result<Safeguarding, R::Error> {
        let rules = &Rules { work_max: WORK_MAX, region_vertices_max: WORK_MAX, ..rules.clone() };
        let mut before = Draft::over(stored);
        for _ in 0..STEPS_MAX {
            if before.get(&RowKey::PendingCount)?.is_some() {
                let effects = Resolver::new(&before, rules).step()?;
                before.apply(effects);
            }
        }
        let (mut after, mut stated) = (Draft::over(&before), Vec::new());
        self.apply(&mut after, rules)?;
        for _ in 0..ROUNDS_MAX {
            let comparison = Comparison::new(Graph::new(&before, rules), Graph::new(&after, rules));
            let (vertices, strands) = (after.written_vertices(), after.written_strands());
            let needed = comparison.needed(&vertices, &strands, self.is_erasure)?;
            if needed.is_empty() {
                break;
            }
            for safeguard in needed {
                let fact = safeguard.clone().into_fact(at_ms);
                let effects = Resolver::new(&after, rules).fact(&fact)?;
                if let Ok(effects) = effects {
                    after.apply(effects);
                    stated.push(safeguard);
                }
            }
        }
        let (graph, mut obsolete) = (Graph::new(&before, rules), BTreeSet::new());
        for vertex in after.written_vertices() {
            if after.get(&RowKey::Vertex { vertex })?.is_none() {
                obsolete.extend(graph.safeguards(vertex)?.facts.keys());
            }
        }
        Ok(Safeguarding { needed: stated, obsolete })
    }

    fn apply<E>(&self, rows: &mut Draft<'_, E>, rules: &Rules) -> Result<(), E> {
        let effects = self.change_evidence(Graph::new(rows, rules))?;
        rows.apply(effects);
        let undo = Undo { author: String::new(), reason: String::new(), at_ms: 0 };
        for fact in &self.facts {
            let effects = Resolver::new(rows, rules).undo(*fact, &undo)?;
            rows.apply(effects.unwrap_or_default());
        }
        Ok(())
    }

    fn change_evidence<E>(&self, mut graph: Graph<'_, E>) -> Result<Effects, E> {
        let mut work = Worklist::new(Cause::Step);
        for new in &self.remaining {
            let stored = Stored::of(&graph, new, &work)?;
            let new = (!new.is_empty()).then(|| Arc::new(new.clone()));
            stored.replace(&mut graph, new.as_ref(), &mut work)?;
        }
        for moved in &self.moved {
            let (stored, mut new) = (Stored::of(&graph, moved, &work)?, moved.clone());
            if let Some(old) = stored.state() {
                new.revision = old.revision;
                new.merge(old);
            }
            stored.replace(&mut graph, Some(&Arc::new(new)), &mut work)?;
        }
        finish(graph, work)
    }
}
