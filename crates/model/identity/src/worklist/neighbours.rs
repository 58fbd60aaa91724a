//! The neighbours of a vertex that may depend on it.

use crate::model::{KeyId, Rank, Reach, RowKey, RowPrefix, RowValue, Rules, VertexRow};
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;

/// The neighbours of a vertex in the selected namespaces, except those towards which it is a hub:
/// their links have stopped, and there may be any number of them.
pub(crate) fn neighbours<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    selected: impl Fn(&Rules, Rank) -> bool,
) -> Result<Vec<End>, E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(Vec::new());
    };
    let linked = |rank: &Rank| selected(rules, *rank) && !rules.is_hub(row, *rank);
    let ranks: Vec<Rank> = row.neighbours.keys().copied().filter(linked).collect();
    let mut found = Vec::new();
    for rank in ranks {
        let Some(row) = graph.vertex(vertex)? else { break };
        let reach = rules.reach(row, rank);
        let limit = dependents_max(rules, row, Bonds::Links, rank);
        let rows = graph.scan(&Bonds::Links.towards(vertex, rank), None, limit)?;
        let counts = |value: &RowValue| reach != Reach::Recurring || value.recurs();
        let linked = rows.iter().filter(|(_, value)| counts(value));
        found.extend(linked.filter_map(|(key, _)| Some((Bonds::neighbour(key)?, rank))));
    }
    Ok(found)
}

/// The assets of weaker layers that are claimed to belong to a vertex. If there are too many in a
/// namespace, none of them follows.
pub(crate) fn followers<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Vec<End>, E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(Vec::new());
    };
    let layer = |rank: Rank| rules.namespace(rank).layer;
    let follows =
        |rank: &Rank| layer(*rank) > layer(row.rank) && !rules.claims_too_many(row, *rank);
    let ranks: Vec<Rank> = row.claims.keys().copied().filter(follows).collect();
    let mut found = Vec::new();
    let mailed = |rank: &Rank| layer(*rank) > layer(row.rank) && !rules.mails_too_many(row, *rank);
    let mails: Vec<Rank> = row.mails.keys().copied().filter(mailed).collect();
    for rank in ranks {
        found.extend(kept(graph, Bonds::Claims, vertex, rank)?);
    }
    for rank in mails {
        found.extend(kept(graph, Bonds::Mails, vertex, rank)?);
    }
    Ok(found)
}

/// All neighbours of a vertex in one namespace.
pub(crate) fn towards<E>(
    graph: &Graph<'_, E>,
    bonds: Bonds,
    vertex: KeyId,
    rank: Rank,
) -> Result<Vec<End>, E> {
    let rows = graph.scan(&bonds.towards(vertex, rank), None, usize::MAX)?;
    Ok(rows.iter().filter_map(|(key, _)| Some((Bonds::neighbour(key)?, rank))).collect())
}

/// The same, without the browsers that the cap of a person surely leaves out.
pub(crate) fn kept<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    vertex: KeyId,
    rank: Rank,
) -> Result<Vec<End>, E> {
    let rules = graph.rules;
    let limit = graph.vertex(vertex)?.map_or(0, |row| dependents_max(rules, row, bonds, rank));
    let rows = graph.scan(&bonds.towards(vertex, rank), None, limit)?;
    Ok(rows.iter().filter_map(|(key, _)| Some((Bonds::neighbour(key)?, rank))).collect())
}

/// Whether a mailbox was seen with the same assets as another one.
pub(crate) fn has_rival<E>(graph: &mut Graph<'_, E>, mailbox: End) -> Result<bool, E> {
    for (key, _) in graph.scan(&RowPrefix::CoOccurrences(mailbox.0), None, usize::MAX)? {
        if let RowKey::CoOccurrence { other, .. } = key
            && graph.vertex(other)?.is_some_and(|row| row.rank == mailbox.1)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The number of browsers in the sample of a person. Other neighbours have no limit.
pub(crate) fn sample_size(rules: &Rules, person: Rank, browser: Rank) -> usize {
    rules.kept_max(person, browser).map_or(usize::MAX, |kept| kept as usize)
}

/// The number of neighbours, in order of id, after which none depends on a vertex.
fn dependents_max(rules: &Rules, row: &VertexRow, bonds: Bonds, rank: Rank) -> usize {
    if row.used_browsers[bonds as usize] != [0; 2] && rules.kept_max(row.rank, rank).is_some() {
        // A vertex that has just become a hub has one neighbour more than it may have.
        return rules.cap(row.rank, rank) as usize + 1;
    }
    sample_size(rules, row.rank, rank)
}
