//! Candidates: refused links, each stored with its reason under both ends.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::{CandidateRow, KeyId, Placement, Reason, RowKey, RowPrefix, RowValue};
use crate::people::partition::Partition;
use crate::people::region::Region;
use crate::store::graph::Graph;

/// Writes the refused links of the partition as the candidates of the core.
pub(crate) fn write_candidates<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
) -> Result<(), E> {
    let mut old: BTreeMap<(KeyId, KeyId), Reason> = BTreeMap::new();
    for (index, vertex) in region.vertices.iter().enumerate() {
        let count = graph.vertex(vertex.id)?.map_or(0, |row| row.candidates);
        if !region.is_core(index) || count == 0 {
            continue;
        }
        let limit = usize::try_from(count).unwrap_or(usize::MAX);
        for (key, value) in graph.scan(&RowPrefix::Candidates(vertex.id), None, limit)? {
            if let (RowKey::Candidate { vertex, other }, RowValue::Candidate(row)) = (key, value)
                && !is_refused_owner(graph, vertex, other)?
            {
                old.insert((vertex.min(other), vertex.max(other)), row.reason.clone());
            }
        }
    }
    let mut new: BTreeMap<(KeyId, KeyId), Reason> = BTreeMap::new();
    for edge in &partition.refused {
        if region.is_core(edge.from) || region.is_core(edge.to) {
            let a = region.vertices[edge.from].id;
            let b = region.vertices[edge.to].id;
            // The first refusal is that of the strongest link, and facts come before evidence.
            new.entry((a.min(b), a.max(b))).or_insert_with(|| edge.reason.clone());
        }
    }
    for (a, b) in old.keys().filter(|pair| !new.contains_key(pair)) {
        count_candidate(graph, *a, *b, None)?;
        count_candidate(graph, *b, *a, None)?;
    }
    for ((a, b), reason) in &new {
        if old.get(&(*a, *b)) != Some(reason) {
            let is_new = !old.contains_key(&(*a, *b));
            count_candidate(graph, *a, *b, Some((reason, is_new)))?;
            count_candidate(graph, *b, *a, Some((reason, is_new)))?;
        }
    }
    Ok(())
}

/// Removes the candidates of a vertex, in both directions.
pub(crate) fn remove_candidates<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<(), E> {
    let count = graph.vertex(vertex)?.map_or(0, |row| row.candidates);
    if count == 0 {
        return Ok(());
    }
    for (key, _) in graph.scan(&RowPrefix::Candidates(vertex), None, usize::MAX)? {
        if let RowKey::Candidate { other, .. } = key {
            count_candidate(graph, vertex, other, None)?;
            count_candidate(graph, other, vertex, None)?;
        }
    }
    Ok(())
}

/// Puts or deletes a candidate row in one direction, and updates the counts of the vertex and its
/// profile.
pub(crate) fn count_candidate<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    other: KeyId,
    reason: Option<(&Reason, bool)>,
) -> Result<(), E> {
    let key = RowKey::Candidate { vertex, other };
    let by = match reason {
        Some((reason, is_new)) => {
            let reason = reason.clone();
            graph.put(key, CandidateRow { reason })?;
            i32::from(is_new)
        }
        None => {
            graph.delete(key)?;
            -1
        }
    };
    if by == 0 {
        return Ok(());
    }
    let Some(row) = graph.vertex_mut(vertex)? else {
        return Ok(());
    };
    row.candidates = row.candidates.saturating_add_signed(by);
    let root = match row.placement {
        Placement::Profile { root } => root,
        _ => vertex,
    };
    if let Some(profile) = graph.profile(root)? {
        let mut profile = Arc::unwrap_or_clone(profile);
        profile.contested = profile.contested.saturating_add_signed(by);
        graph.put(RowKey::Profile { root }, profile)?;
    }
    Ok(())
}

/// Whether the candidate between two vertices is that of an asset and a refused owner.
pub(crate) fn is_refused_owner<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<bool, E> {
    let rules = graph.rules;
    let a = graph.vertex(a)?.map(|row| rules.is_person(row));
    let b = graph.vertex(b)?.map(|row| rules.is_person(row));
    Ok(a.zip(b).is_some_and(|(a, b)| a != b))
}
