//! Evidence as exact counts on rows.
//!
//! - Counting is exact in both directions. The return to an earlier state removes exactly what the
//!   later state had added, and a row whose count is zero is deleted.
//! - Every changed count enqueues the tasks that depend on it ([`crate::worklist::invalidate`]).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::intake::authority::{Authority, guesses};
use crate::intake::bonds::{Counted, replace_bonds};
use crate::intake::day_changes::DayChanges;
use crate::intake::references::{add_reference, remove_reference};
use crate::intake::{logins, sessions};
use crate::model::{
    Day, Evidence, EvidenceIdentifier, KeyId, RowKey, RowPrefix, RowValue, SortedMap, Stage,
    TraitKind, TraitRow, Trust, ValueId, VertexRow,
};
use crate::ownership::kept_browsers;
use crate::people::proxy;
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The number of evidence rows that one task counts again at a time.
const REVIEWED_MAX: usize = 64;

/// Replaces one state of a (strand, source) in the counts by another. `None` counts nothing.
pub(crate) fn replace_evidence<E>(
    graph: &mut Graph<'_, E>,
    old: Option<&Arc<Evidence>>,
    new: Option<&Arc<Evidence>>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(any) = new.or(old) else {
        return Ok(());
    };
    // Both decide which vertices gain trust from the evidence.
    if let (Some(old), Some(new)) = (old, new)
        && (old.trust, old.alias) != (new.trust, new.alias)
    {
        replace_evidence(graph, Some(old), None, work)?;
        return replace_evidence(graph, None, Some(new), work);
    }
    let vertices = graph.vertices_of(any);
    if old.is_none() {
        for identifier in &any.identifiers {
            add_reference(graph, identifier, identifier.id == any.anchor, work)?;
        }
    }
    let before = match old {
        Some(old) => {
            let is_reviewed = graph.pending_before()? == 0
                && !vertices.iter().any(|(vertex, _)| work.contains(Stage::AUTHORITY, *vertex));
            Some(Authority::counted(graph, old, &vertices, is_reviewed)?)
        }
        None => None,
    };
    let appeared = i32::from(new.is_some()) - i32::from(old.is_some());
    if appeared != 0 {
        kept_browsers::count_anchor(graph, any, appeared, work)?;
        let guesses = guesses(graph, any, &vertices);
        for (at, vertex) in vertices.iter().enumerate() {
            if guesses.iter().all(|(browser, _)| *browser != at) {
                change_trust(graph, *vertex, any, appeared, work)?;
            }
        }
    }
    let after = match new {
        Some(new) => Some(Authority::now(graph, new, &vertices)?),
        None => None,
    };
    let old = old.map(Arc::as_ref).zip(before.as_ref());
    let new = new.map(Arc::as_ref).zip(after.as_ref());
    replace_counts(graph, &vertices, any, (old, new), work)
}

/// Counts evidence again, after the trust of a vertex changed.
pub(crate) fn recount<E>(
    graph: &mut Graph<'_, E>,
    evidence: &Evidence,
    work: &mut Worklist,
) -> Result<(), E> {
    let vertices = graph.vertices_of(evidence);
    let before = Authority::counted(graph, evidence, &vertices, false)?;
    let after = Authority::now(graph, evidence, &vertices)?;
    let states = (Some((evidence, &before)), Some((evidence, &after)));
    replace_counts(graph, &vertices, evidence, states, work)
}

/// The evidence, if it describes the vertex with this index.
fn describing(counted: Counted<'_>, at: usize) -> Option<&Evidence> {
    counted.filter(|(_, authority)| authority.describes(at)).map(|(evidence, _)| evidence)
}

fn replace_counts<E>(
    graph: &mut Graph<'_, E>,
    vertices: &[End],
    any: &Evidence,
    (old, new): (Counted<'_>, Counted<'_>),
    work: &mut Worklist,
) -> Result<(), E> {
    index_evidence(graph, any, vertices, old, new)?;
    replace_bonds(graph, vertices, old, new, work)?;
    sessions::count(graph, vertices, (old, new), work)?;
    let rules = graph.rules;
    let has_login = vertices.iter().any(|(_, rank)| rules.namespace(*rank).exclusive);
    for (at, (vertex, rank)) in vertices.iter().enumerate() {
        let rule = rules.namespace(*rank);
        let (old, new) = (describing(old, at), describing(new, at));
        // A name beside a login is that of the account, whatever was typed with it.
        if rule.exclusive || !has_login {
            let (names, other) = (old.map(|e| &e.first_names), new.map(|e| &e.first_names));
            replace_traits(graph, *vertex, TraitKind::FirstName, names, other, work)?;
        }
        if rule.describes {
            if rule.exclusive {
                let days = DayChanges::between(old.map(|e| &e.days), new.map(|e| &e.days));
                logins::change_days(graph, *vertex, &days, work)?;
            }
            let (dates, other) = (old.map(|e| &e.birth_dates), new.map(|e| &e.birth_dates));
            replace_traits(graph, *vertex, TraitKind::BirthDate, dates, other, work)?;
        }
    }
    let (old, new) = (old.map(|(e, _)| e), new.map(|(e, _)| e));
    proxy::evidence_changed(graph, vertices, (old, new), work)?;
    invalidate::strand_changed(graph, any.strand, vertices, old, new, work)?;
    if new.is_none() {
        for identifier in &any.identifiers {
            remove_reference(graph, identifier, identifier.id == any.anchor, work)?;
        }
    }
    Ok(())
}

/// Updates the trust of a vertex after evidence with it appeared or disappeared. Less trusted
/// evidence of the vertex is counted again if the trust changes.
fn change_trust<E>(
    graph: &mut Graph<'_, E>,
    (vertex, _): End,
    evidence: &Evidence,
    by: i32,
    work: &mut Worklist,
) -> Result<(), E> {
    if evidence.trust == Trust::Public {
        return Ok(());
    }
    let Some(row) = graph.vertex_mut(vertex)? else {
        return Ok(());
    };
    let trust = row.trust();
    let count = count_of(row, evidence.trust);
    let old = *count;
    *count = old.saturating_add_signed(by);
    // Most evidence changes no trust, so the row is only copied afterwards.
    if row.trust() == trust {
        return Ok(());
    }
    let references = row.references;
    let is_own = |one: &&EvidenceIdentifier| graph.key_of(one).vertex == vertex;
    let own = evidence.identifiers.iter().filter(is_own).count();
    if !usize::try_from(references).is_ok_and(|references| references > own) {
        return Ok(());
    }
    let Some(after) = graph.vertex(vertex)?.cloned() else {
        return Ok(());
    };
    let mut before = after.clone();
    *count_of(&mut before, evidence.trust) = old;
    // A lookup names the trust as the link of its key.
    work.report(vertex);
    work.add(Stage::AUTHORITY, vertex);
    invalidate::trust_changed(graph, vertex, &before, &after, work)
}

/// The number of evidence rows of a vertex in a trust class above the public one.
fn count_of(row: &mut VertexRow, trust: Trust) -> &mut u32 {
    match trust {
        Trust::Server => &mut row.stated,
        Trust::Public | Trust::Verified => &mut row.verified,
    }
}

/// Writes the index entries of evidence.
fn index_evidence<E>(
    graph: &mut Graph<'_, E>,
    evidence: &Evidence,
    vertices: &[End],
    old: Counted<'_>,
    new: Counted<'_>,
) -> Result<(), E> {
    for (at, (vertex, _)) in vertices.iter().enumerate() {
        let describes = |(_, authority): (&Evidence, &Authority)| authority.describes(at);
        let (was, is) = (old.map(describes), new.map(describes));
        if was == is {
            continue;
        }
        let key = graph.index_key(evidence, *vertex);
        match is {
            Some(true) => graph.put(key, RowValue::Mark)?,
            Some(false) => graph.put(key, RowValue::Claimed)?,
            None => graph.delete(key)?,
        }
    }
    Ok(())
}

fn replace_traits<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    kind: TraitKind,
    old: Option<&BTreeMap<String, BTreeSet<Day>>>,
    new: Option<&BTreeMap<String, BTreeSet<Day>>>,
    work: &mut Worklist,
) -> Result<(), E> {
    let none = BTreeMap::new();
    let (old, new) = (old.unwrap_or(&none), new.unwrap_or(&none));
    let mut values: Vec<&String> = old.keys().chain(new.keys()).collect();
    values.sort_unstable();
    values.dedup();
    for value in values {
        let days = (old.get(value), new.get(value));
        replace_trait(graph, vertex, (kind, value), days, work)?;
    }
    Ok(())
}

/// Replaces the days of one value in its count.
fn replace_trait<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    (kind, value): (TraitKind, &str),
    (old, new): (Option<&BTreeSet<Day>>, Option<&BTreeSet<Day>>),
    work: &mut Worklist,
) -> Result<(), E> {
    let days = DayChanges::between(old, new);
    if days.is_empty() {
        return Ok(());
    }
    let value_id = ValueId::of(value);
    let key = RowKey::Trait { vertex, kind, value: value_id };
    let held = graph.trait_row(vertex, kind, value_id)?.map(Arc::unwrap_or_clone);
    let had = held.is_some();
    let mut row =
        held.unwrap_or_else(|| TraitRow { value: value.to_owned(), days: SortedMap::new() });
    let other_days = days.count(&mut row.days);
    let has = !row.days.is_empty();
    if had != has
        && let Some(vertex) = graph.vertex_mut(vertex)?
    {
        vertex.traits = vertex.traits.saturating_add_signed(i32::from(has) - i32::from(had));
    }
    if has {
        graph.put(key, row)?;
    } else {
        graph.delete(key)?;
    }
    if other_days {
        invalidate::traits_changed(graph, vertex, had != has, work)?;
    }
    Ok(())
}

/// Counts evidence of a vertex again whose authority over it has changed. Returns the key from
/// which to continue, if there is more.
pub(crate) fn review<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    sessions::decide(graph, vertex, work)?;
    let state = |row: &VertexRow| (row.trust(), row.rank, row.guessed);
    let Some((trust, rank, guessed)) = graph.vertex(vertex)?.map(state) else {
        return Ok(None);
    };
    let rows = graph.scan(&RowPrefix::VertexEvidence(vertex), after.as_ref(), REVIEWED_MAX)?;
    let mut last = (rows.len() == REVIEWED_MAX).then(|| rows.last().map(|(key, _)| *key)).flatten();
    for (key, value) in rows {
        let RowKey::VertexEvidence { trust: of_evidence, .. } = key else {
            continue;
        };
        // Evidence of servers comes last, and has authority over all but the guesses of an alias.
        if of_evidence == Trust::Server && !graph.rules.is_browser(rank) && guessed.aliases == 0 {
            last = None;
            break;
        }
        let is_claim = matches!(value, RowValue::Claimed);
        let lacks_authority = match of_evidence {
            Trust::Server => trust < Trust::Server || guessed.is_session,
            _ => of_evidence < trust,
        };
        if is_claim != lacks_authority
            && let Some(evidence) = graph.indexed_evidence(&key)?
        {
            recount(graph, &evidence, work)?;
        }
    }
    Ok(last)
}
