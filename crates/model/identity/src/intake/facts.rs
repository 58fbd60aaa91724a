//! Operator facts, as flags and counts on the vertices that they name.
//!
//! - Of two contradicting facts the later one wins. The partition applies facts from the latest to
//!   the earliest, and overrules one that contradicts those already applied.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::intake::references::{add_reference, remove_reference};
use crate::intake::safeguards;
use crate::model::{
    EvidenceIdentifier, FACTS_PER_VERTEX_MAX, Fact, FactId, FactRow, KeyId, Placement, Refusal,
    RevokedRow, RowKey, Source, Stage, Statement, Undo, VertexRow,
};
use crate::ownership::exclusion;
use crate::ownership::membership::set_placement;
use crate::ownership::owner::make_own_profile;
use crate::people::candidates::remove_candidates;
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The neighbours of an address, in one namespace, that a fact about it reports as changed.
const REPORTED_MAX: usize = 256;

/// Applies a fact, or refuses it with the reason.
pub(crate) fn apply<E>(
    graph: &mut Graph<'_, E>,
    fact: &Fact,
    work: &mut Worklist,
) -> Result<Result<(), Refusal>, E> {
    if let Some(known) = graph.fact(fact.id)? {
        return Ok(if known.fact == *fact { Ok(()) } else { Err(Refusal::FactIdTaken) });
    }
    let ends = ends(graph, fact);
    if ends.is_empty() && !fact.statement.ends().is_empty() {
        return Ok(Err(Refusal::SameVertex));
    }
    for (_, vertex) in &ends {
        let is_full = |row: &VertexRow| row.facts.len() >= FACTS_PER_VERTEX_MAX;
        if graph.vertex(*vertex)?.is_some_and(is_full) {
            return Ok(Err(Refusal::TooManyFacts));
        }
    }
    if let Statement::Safeguard(safeguard) = &fact.statement
        && safeguards::is_full(graph, safeguard)?
    {
        return Ok(Err(Refusal::TooManyFacts));
    }
    include(graph, fact, work).map(Ok)
}

/// The identifiers that a fact links, separates or blocks, with their vertices. There are none if
/// two identifiers have one vertex. Such a fact is refused, but the rules of another epoch can make
/// one vertex of two.
fn ends<'f, E>(graph: &Graph<'_, E>, fact: &'f Fact) -> Vec<(&'f EvidenceIdentifier, KeyId)> {
    let ends = fact.statement.ends().into_iter();
    let ends: Vec<_> = ends.map(|end| (end, graph.key_of(end).vertex)).collect();
    match ends[..] {
        [(_, a), (_, b)] if a == b => Vec::new(),
        _ => ends,
    }
}

/// Applies a new fact without a check of limits.
pub(crate) fn include<E>(
    graph: &mut Graph<'_, E>,
    fact: &Fact,
    work: &mut Worklist,
) -> Result<(), E> {
    let row = FactRow { fact: fact.clone(), undone: None };
    graph.put(RowKey::Fact { fact: fact.id }, row)?;
    for (end, vertex) in ends(graph, fact) {
        add_reference(graph, end, false, work)?;
        count_fact(graph, vertex, fact, true, work)?;
    }
    count_without_ends(graph, fact, true, work)
}

/// Adds a fact that names no identifier, or removes it.
fn count_without_ends<E>(
    graph: &mut Graph<'_, E>,
    fact: &Fact,
    counts: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    match &fact.statement {
        Statement::Revoke(source) => set_revoked(graph, source, fact.id, counts, work),
        Statement::Safeguard(one) => safeguards::count(graph, (fact.id, one), counts, work),
        _ => Ok(()),
    }
}

/// Withdraws a fact, or refuses the withdrawal with the reason.
pub(crate) fn withdraw<E>(
    graph: &mut Graph<'_, E>,
    id: FactId,
    undo: &Undo,
    work: &mut Worklist,
) -> Result<Result<(), Refusal>, E> {
    let Some(row) = graph.fact(id)? else {
        return Ok(Err(Refusal::UnknownFact));
    };
    if row.undone.is_some() {
        return Ok(Ok(()));
    }
    for (end, vertex) in ends(graph, &row.fact) {
        count_fact(graph, vertex, &row.fact, false, work)?;
        remove_reference(graph, end, false, work)?;
    }
    count_without_ends(graph, &row.fact, false, work)?;
    let row = FactRow { undone: Some(undo.clone()), ..Arc::unwrap_or_clone(row) };
    graph.put(RowKey::Fact { fact: id }, row)?;
    Ok(Ok(()))
}

/// Adds a fact to a vertex that it names, or removes it.
fn count_fact<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    fact: &Fact,
    counts: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let by = if counts { 1 } else { -1 };
    let rules = graph.rules;
    let Some(row) = graph.vertex_mut(vertex)? else {
        return Ok(());
    };
    let was_person = rules.is_person(row);
    match fact.statement {
        Statement::Block(_) => row.blocks = row.blocks.saturating_add_signed(by),
        Statement::Split(_) => row.splits = row.splits.saturating_add_signed(by),
        Statement::MustLink(..) | Statement::NeverLink(..) if counts => {
            row.facts.insert(fact.id);
        }
        Statement::MustLink(..) | Statement::NeverLink(..) => {
            row.facts.remove(&fact.id);
        }
        Statement::Revoke(_)
        | Statement::RevokeMessage(_)
        | Statement::RevokeStatements(_)
        | Statement::Safeguard(_) => {}
    }
    match fact.statement {
        Statement::Split(_) | Statement::MustLink(..) => report_with_givers(graph, vertex, work)?,
        Statement::NeverLink(..) => work.report(vertex),
        _ => {}
    }
    exclusion::classify(graph, vertex, work)?;
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(());
    };
    let is_person = rules.is_person(row);
    let is_placed = matches!(row.placement, Placement::Profile { .. });
    let is_isolated = row.is_isolated();
    if was_person != is_person {
        // The vertex now belongs to another universe of the partition.
        remove_candidates(graph, vertex)?;
        if is_placed {
            make_own_profile(graph, vertex, work)?;
        } else {
            set_placement(graph, vertex, Placement::Profile { root: vertex }, work)?;
        }
    }
    if is_isolated && !is_person {
        make_own_profile(graph, vertex, work)?;
    }
    if let Some(row) = graph.vertex(vertex)?
        && matches!(row.placement, Placement::Profile { .. })
        && rules.is_person(row)
    {
        work.add(Stage::PEOPLE, vertex);
    }
    if matches!(fact.statement, Statement::Block(_)) {
        work.add(Stage::STRANDS, vertex);
    }
    // Links between people do not change what each of them owns: assets follow their vertex.
    let is_about_people =
        matches!(fact.statement, Statement::MustLink(..) | Statement::NeverLink(..));
    if is_about_people && was_person == is_person {
        return Ok(());
    }
    invalidate::eligibility_changed(graph, vertex, work)
}

/// Reports the customers who can have a vertex in their traits. A fact takes it from them, also if
/// they only shared it, and so lose no member.
fn report_with_givers<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    work.report(vertex);
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(());
    };
    if !graph.rules.is_contact(row.rank) {
        return Ok(());
    }
    let all =
        [(Bonds::Links, &row.neighbours), (Bonds::Claims, &row.claims), (Bonds::Mails, &row.mails)];
    for (bonds, ranks) in all {
        for rank in ranks.keys() {
            for (key, _) in graph.scan(&bonds.towards(vertex, *rank), None, REPORTED_MAX)? {
                if let Some(neighbour) = Bonds::neighbour(&key) {
                    work.report(neighbour);
                }
            }
        }
    }
    Ok(())
}

/// Adds a fact that revokes a source, or removes it.
fn set_revoked<E>(
    graph: &mut Graph<'_, E>,
    source: &Source,
    fact: FactId,
    counts: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let key = RowKey::Revoked { source: source.id() };
    let known = graph.revoked(source.id())?.map(Arc::unwrap_or_clone);
    let mut row =
        known.unwrap_or_else(|| RevokedRow { source: source.clone(), facts: BTreeSet::new() });
    if counts {
        row.facts.insert(fact);
    } else {
        row.facts.remove(&fact);
    }
    if row.facts.is_empty() {
        graph.delete(key)?;
    } else {
        graph.put(key, row)?;
    }
    work.add(Stage::SOURCE, KeyId(source.id().0));
    Ok(())
}
