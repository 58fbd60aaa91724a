//! Safeguards, as rows under the vertices that they are about.
//!
//! - The rows exist with or without their vertex, so the order of evidence and facts is free.
//! - Their number has a row, so that a graph without any reads nothing else.

use std::sync::Arc;

use crate::model::{FactId, KeyId, RowKey, RowValue, SAFEGUARDS_PER_VERTEX_MAX, Safeguard, Stage};
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// Whether a vertex of the safeguard has as many as it can have.
pub(crate) fn is_full<E>(graph: &Graph<'_, E>, safeguard: &Safeguard) -> Result<bool, E> {
    for vertex in safeguard.subjects() {
        if graph.safeguards(vertex)?.facts.len() >= SAFEGUARDS_PER_VERTEX_MAX {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Adds a safeguard to its vertices, or removes it.
pub(crate) fn count<E>(
    graph: &mut Graph<'_, E>,
    (fact, safeguard): (FactId, &Safeguard),
    counts: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    for vertex in safeguard.subjects() {
        let mut row = Arc::unwrap_or_clone(graph.safeguards(vertex)?);
        if counts {
            row.facts.insert(fact, safeguard.clone());
        } else {
            row.facts.remove(&fact);
        }
        if row.facts.is_empty() {
            graph.delete(RowKey::Safeguards { vertex })?;
        } else {
            graph.put(RowKey::Safeguards { vertex }, row)?;
        }
        enqueue(graph, vertex, work)?;
    }
    match graph.safeguard_count()?.saturating_add_signed(if counts { 1 } else { -1 }) {
        0 => graph.delete(RowKey::SafeguardCount)?,
        count => graph.put(RowKey::SafeguardCount, RowValue::SafeguardCount(count))?,
    }
    Ok(())
}

/// Applies the safeguards that have waited for a new vertex.
pub(crate) fn vertex_created<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    if graph.safeguards(vertex)?.facts.is_empty() { Ok(()) } else { enqueue(graph, vertex, work) }
}

/// Enqueues the tasks that read the safeguards of a vertex.
fn enqueue<E>(graph: &mut Graph<'_, E>, vertex: KeyId, work: &mut Worklist) -> Result<(), E> {
    if graph.vertex(vertex)?.is_some() {
        for stage in [Stage::STAFF, Stage::MAILBOX, Stage::CO_OCCURRENCE, Stage::STRANDS] {
            work.add(stage, vertex);
        }
    }
    invalidate::vertex_changed(graph, vertex, work)
}
