//! A partition under new rules, built beside the one that serves.
//!
//! ```text
//! inputs in order of key:  evidence ────────────────► facts ──────────► done
//!                          │ before the cursor │ after it
//! new evidence, facts ─────┘ applied at once    read when the cursor gets there
//! ```
//!
//! - It is an ordinary partition of the inputs before the cursor. Facts after the cursor are
//!   hidden from it, so its rows are a function of the visible inputs at every moment, and of all
//!   inputs at the end.
//! - It copies the evidence that the serving partition counts, because its vertices can be others.
//!   So it also follows the revocation of a source. It never writes the shared inputs.
//! - A step reads a bounded number of inputs. It first runs the tasks that an earlier step left
//!   pending.

use std::sync::Arc;

use crate::drain::{self, finish};
use crate::intake::{facts, sources};
use crate::model::{
    BuildCursor, Cause, Effects, EvidenceChange, FactId, FactRow, KeyId, Reader, RowKey, RowPrefix,
    RowValue, Rules, SourceId, Statement, StrandId, Vertex,
};
use crate::store::decoded::Decoded;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The limit of inputs that one step reads.
const INPUTS_MAX: usize = 256;

/// The rows of the epoch, without the facts after the cursor.
struct VisibleInputs<'a, R> {
    rows: &'a R,
    cursor: BuildCursor,
}

impl<R> VisibleInputs<'_, R> {
    fn hides(&self, key: &RowKey) -> bool {
        matches!(key, RowKey::Fact { .. }) && !self.cursor.has_passed(key)
    }
}

impl<R: Reader> Reader for VisibleInputs<'_, R> {
    type Error = R::Error;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, R::Error> {
        self.rows.vertex(vertex)
    }

    fn vertices(&self, vertices: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, R::Error> {
        self.rows.vertices(vertices)
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, R::Error> {
        self.rows.vertices_from(first, limit)
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, R::Error> {
        if self.hides(key) { Ok(None) } else { self.rows.loose_row(key) }
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, R::Error> {
        let mut rows = self.rows.loose_range(prefix, after, limit)?;
        // The visible inputs come first, in order of key.
        if let Some(end) = rows.iter().position(|(key, _)| self.hides(key)) {
            rows.truncate(end);
        }
        Ok(rows)
    }
}

/// A partition that is being built. Its rows are the inputs of the workspace and the derived rows
/// of its epoch.
pub struct EpochBuild<'a, R: Reader> {
    inputs: VisibleInputs<'a, R>,
    rules: &'a Rules,
}

/// The result of one step of a build.
#[derive(Clone, Debug)]
pub struct BuildStep {
    /// The derived rows to write.
    pub effects: Effects,
    /// The progress afterwards.
    pub cursor: BuildCursor,
}

impl<'a, R: Reader> EpochBuild<'a, R> {
    /// A build that has come to the cursor.
    #[must_use]
    pub fn new(rows: &'a R, rules: &'a Rules, cursor: BuildCursor) -> Self {
        Self { inputs: VisibleInputs { rows, cursor }, rules }
    }

    /// Applies a decision of the serving partition to the visible inputs. The rows must be those
    /// from before the decision.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn follow(&self, decided: &Effects) -> Result<Effects, R::Error> {
        let rows = Decoded::of(&self.inputs);
        let mut graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Step);
        let cursor = self.inputs.cursor;
        for EvidenceChange { key, evidence, is_counted } in &decided.evidence {
            if cursor.has_passed(key) {
                let old = graph.counted_like(evidence)?;
                sources::count(
                    &mut graph,
                    old.as_ref(),
                    is_counted.then_some(evidence),
                    &mut work,
                )?;
            }
        }
        for (key, value) in &decided.writes {
            if let Some(RowValue::Fact(row)) = value
                && cursor.has_passed(key)
            {
                apply_fact(&mut graph, row, &mut work)?;
            }
        }
        Ok(derived(finish(graph, work)?))
    }

    /// Runs pending tasks, or reads the next inputs if there are none. The evidence is that of the
    /// serving partition.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn advance(&self, serving: &impl Reader<Error = R::Error>) -> Result<BuildStep, R::Error> {
        let rows = Decoded::of(&self.inputs);
        let mut graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Step);
        let pending = graph.scan(&RowPrefix::Pending, None, 1)?;
        let cursor = if pending.is_empty() {
            self.read_inputs(serving, &mut graph, &mut work)?
        } else {
            drain::resume(&graph, &mut work)?;
            self.inputs.cursor
        };
        let effects = derived(finish(graph, work)?);
        Ok(BuildStep { effects, cursor })
    }

    /// Whether the partition is complete, so that it can serve.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn is_ready(&self) -> Result<bool, R::Error> {
        let pending = self.inputs.scan(&RowPrefix::Pending, None, 1)?;
        Ok(self.inputs.cursor == BuildCursor::All && pending.is_empty())
    }

    fn read_inputs(
        &self,
        serving: &impl Reader<Error = R::Error>,
        graph: &mut Graph<'_, R::Error>,
        work: &mut Worklist,
    ) -> Result<BuildCursor, R::Error> {
        match self.inputs.cursor {
            BuildCursor::Evidence(last) => self.read_evidence(serving, last, graph, work),
            BuildCursor::Facts(last) => self.read_facts(last, graph, work),
            BuildCursor::All => Ok(BuildCursor::All),
        }
    }

    fn read_evidence(
        &self,
        serving: &impl Reader<Error = R::Error>,
        mut last: Option<(KeyId, StrandId, SourceId)>,
        graph: &mut Graph<'_, R::Error>,
        work: &mut Worklist,
    ) -> Result<BuildCursor, R::Error> {
        let after =
            last.map(|(anchor, strand, source)| RowKey::Evidence { anchor, strand, source });
        let rows = serving.scan(&RowPrefix::Evidence, after.as_ref(), INPUTS_MAX)?;
        let is_more = rows.len() == INPUTS_MAX;
        let read_max = graph.read().saturating_add(self.rules.work_max);
        for (key, value) in rows {
            let (RowKey::Evidence { anchor, strand, source }, RowValue::Evidence(evidence)) =
                (key, value)
            else {
                continue;
            };
            // The derived work has a budget of its own.
            if graph.read() >= read_max {
                return Ok(BuildCursor::Evidence(last));
            }
            sources::count(graph, None, Some(&evidence), work)?;
            last = Some((anchor, strand, source));
        }
        Ok(if is_more { BuildCursor::Evidence(last) } else { BuildCursor::Facts(None) })
    }

    fn read_facts(
        &self,
        mut last: Option<FactId>,
        graph: &mut Graph<'_, R::Error>,
        work: &mut Worklist,
    ) -> Result<BuildCursor, R::Error> {
        let after = last.map(|fact| RowKey::Fact { fact });
        let rows = (self.inputs.rows).scan(&RowPrefix::Facts, after.as_ref(), INPUTS_MAX)?;
        let is_more = rows.len() == INPUTS_MAX;
        for (key, value) in rows {
            if let (RowKey::Fact { fact }, RowValue::Fact(row)) = (key, value) {
                apply_fact(graph, &row, work)?;
                last = Some(fact);
            }
        }
        Ok(if is_more { BuildCursor::Facts(last) } else { BuildCursor::All })
    }
}

/// Applies a fact in the state of its row: in force, or withdrawn. Facts about sources only move
/// evidence, which the build follows.
fn apply_fact<E>(graph: &mut Graph<'_, E>, row: &FactRow, work: &mut Worklist) -> Result<(), E> {
    let statement = &row.fact.statement;
    if statement.ends().is_empty() && !matches!(statement, Statement::Safeguard(_)) {
        return Ok(());
    }
    let known = graph.fact(row.fact.id)?;
    match (&row.undone, known) {
        // The serving partition has accepted it.
        (None, None) => facts::include(graph, &row.fact, work)?,
        (Some(undo), Some(known)) if known.undone.is_none() => {
            let done = facts::withdraw(graph, row.fact.id, undo, work)?;
            debug_assert!(done.is_ok(), "{done:?}");
        }
        _ => {}
    }
    Ok(())
}

/// The derived rows of effects. The partition does not serve yet, so its changes are not published.
fn derived(mut effects: Effects) -> Effects {
    effects.writes.retain(|(key, _)| !key.is_input());
    effects.evidence.clear();
    effects.changes.clear();
    effects.members.clear();
    effects
}
