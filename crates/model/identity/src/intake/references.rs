//! References to identifiers. The first one creates an identifier and its vertex, and the last one
//! removes them.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::intake::{safeguards, sessions};
use crate::model::{
    EvidenceIdentifier, IdentifierId, IdentifierRow, KeyId, MatchingKey, ProfileRow, RowKey,
    RowPrefix, RowValue, Scope, SortedMap, Stage, VertexRow,
};
use crate::ownership::membership::{
    ALL_STRANDS, detach, member_key, put_full_member, release_owned,
};
use crate::people::candidates::remove_candidates;
use crate::people::co_occurrence;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// Adds a reference to an identifier. The first one creates it, and its vertex if necessary.
pub(crate) fn add_reference<E>(
    graph: &mut Graph<'_, E>,
    identifier: &EvidenceIdentifier,
    is_anchor: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let key = graph.key_of(identifier);
    // No identifier exists without its vertex.
    let known = if graph.vertex(key.vertex)?.is_some() {
        graph.identifier(key.vertex, identifier.id)?.map(Arc::unwrap_or_clone)
    } else {
        create_vertex(graph, identifier, &key, work)?;
        None
    };
    let is_new = known.is_none();
    let mut row = known.unwrap_or_else(|| IdentifierRow {
        canonical: identifier.canonical.clone(),
        key: (key.value != identifier.canonical).then(|| key.value.clone()),
        references: 0,
        anchors: 0,
    });
    let was_anchor = row.anchors > 0;
    row.references += 1;
    row.anchors += u32::from(is_anchor);
    let Some(vertex) = graph.vertex_mut(key.vertex)? else {
        return Ok(());
    };
    vertex.references += 1;
    if identifier.id < vertex.canonical {
        vertex.canonical = identifier.id;
    }
    if is_new || was_anchor != (row.anchors > 0) {
        let (holders, of) = (vertex.holders.clone(), (key.vertex, vertex.rank));
        for (holder, scope) in &holders {
            put_full_member(graph, *holder, of, (identifier.id, &row), scope)?;
        }
    }
    if is_new {
        if let Some(spelling) = spelling_key(key.vertex, identifier.id) {
            graph.put(spelling, RowValue::Spelling(key.vertex))?;
        }
        invalidate::identifiers_changed(graph, key.vertex, work)?;
    }
    graph.put(RowKey::Identifier { vertex: key.vertex, id: identifier.id }, row)?;
    sessions::counts_changed(graph, key.vertex, work)
}

/// The key of the row that leads from an identifier to its vertex, unless its id does so.
fn spelling_key(vertex: KeyId, id: IdentifierId) -> Option<RowKey> {
    (id.0 != vertex.0).then_some(RowKey::Spelling { id })
}

/// Creates a vertex, alone in its profile.
fn create_vertex<E>(
    graph: &mut Graph<'_, E>,
    identifier: &EvidenceIdentifier,
    key: &MatchingKey,
    work: &mut Worklist,
) -> Result<(), E> {
    let vertex = key.vertex;
    let blocked_by_rule = graph.rules.is_blocked(identifier.rank, &key.value);
    let mut row = VertexRow::new(identifier, vertex, blocked_by_rule);
    let scope = if blocked_by_rule { Scope::Strands } else { Scope::All };
    row.holders = SortedMap::from([(vertex, scope)]);
    graph.set_vertex(vertex, Some(row))?;
    let profile = ProfileRow {
        canonical: identifier.id,
        vertices: BTreeSet::from([vertex]),
        stable: true,
        contested: 0,
    };
    graph.put(RowKey::Profile { root: vertex }, profile)?;
    invalidate::vertex_changed(graph, vertex, work)?;
    work.touch(vertex);
    safeguards::vertex_created(graph, vertex, work)
}

/// Removes a reference to an identifier. The last one removes it, and its vertex with the last
/// identifier.
pub(crate) fn remove_reference<E>(
    graph: &mut Graph<'_, E>,
    identifier: &EvidenceIdentifier,
    is_anchor: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let of = graph.key_of(identifier).vertex;
    let Some(row) = graph.identifier(of, identifier.id)? else {
        return Ok(());
    };
    let mut row = Arc::unwrap_or_clone(row);
    row.references -= 1;
    row.anchors -= u32::from(is_anchor);
    let Some(vertex) = graph.vertex_mut(of)? else {
        return Ok(());
    };
    vertex.references -= 1;
    let (holders, rank, is_last) = (vertex.holders.clone(), vertex.rank, vertex.references == 0);
    sessions::counts_changed(graph, of, work)?;
    let key = RowKey::Identifier { vertex: of, id: identifier.id };
    if row.references > 0 {
        for (holder, scope) in &holders {
            put_full_member(graph, *holder, (of, rank), (identifier.id, &row), scope)?;
        }
        graph.put(key, row)?;
        return Ok(());
    }
    if is_last {
        remove_vertex(graph, of, work)?;
    }
    graph.delete(key)?;
    if let Some(spelling) = spelling_key(of, identifier.id) {
        graph.delete(spelling)?;
    }
    for holder in holders.keys() {
        graph.delete(member_key(*holder, of, identifier.id, ALL_STRANDS))?;
    }
    if is_last {
        return Ok(());
    }
    let smallest = graph.scan(&RowPrefix::Identifiers(of), None, 1)?.pop();
    if let (Some((RowKey::Identifier { id, .. }, _)), Some(vertex)) =
        (smallest, graph.vertex_mut(of)?)
    {
        vertex.canonical = id;
    }
    invalidate::identifiers_changed(graph, of, work)
}

/// Removes a vertex without references. Its links and traits disappeared with the evidence.
fn remove_vertex<E>(graph: &mut Graph<'_, E>, vertex: KeyId, work: &mut Worklist) -> Result<(), E> {
    co_occurrence::set_pairs(graph, vertex, BTreeSet::new(), work)?;
    remove_candidates(graph, vertex)?;
    release_owned(graph, vertex, work)?;
    detach(graph, vertex, work)?;
    graph.delete(RowKey::Profile { root: vertex })?;
    graph.set_vertex(vertex, None)?;
    work.touch(vertex);
    for stage in [Stage::PEOPLE, Stage::SHARED_ASSETS, Stage::ALL_ASSETS, Stage::CO_OCCURRENCE] {
        work.remove(stage, vertex);
    }
    Ok(())
}
