//! Claims of public keys that link nothing, because servers described the vertices.
//!
//! - They are candidates like refused links, with the reason
//!   [`PublicSource`](Reason::PublicSource). They are stored apart from those, because anyone can
//!   add any number of them.

use crate::model::{Candidate, CandidateRow, KeyId, Reason, Refused, RowPrefix};
use crate::people::sighting::sighting;
use crate::query::lookup::root_now;
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;

/// The limit of claims that are searched per vertex.
const SEARCHED_MAX: usize = 256;

/// The claims of a vertex to people, phones and cards outside its profile, at most `limit`.
pub(crate) fn outside<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    limit: usize,
) -> Result<Vec<Candidate>, E> {
    let mut found = Vec::new();
    let describes = |graph: &mut Graph<'_, E>, vertex| -> Result<bool, E> {
        let rules = graph.rules;
        Ok(graph.vertex(vertex)?.is_some_and(|row| rules.namespace(row.rank).describes))
    };
    if graph.vertex(vertex)?.is_none_or(|row| row.claims.is_empty()) || !describes(graph, vertex)? {
        return Ok(found);
    }
    let root = root_now(graph, vertex)?;
    for (key, _) in graph.scan(&RowPrefix::Claims(vertex), None, SEARCHED_MAX)? {
        let Some(other) = Bonds::neighbour(&key) else {
            continue;
        };
        if found.len() == limit {
            break;
        }
        if describes(graph, other)? && (root.is_none() || root_now(graph, other)? != root) {
            let refused = CandidateRow { reason: Reason::PublicSource };
            found.push(Candidate { vertex, other, refused });
        }
    }
    Ok(found)
}

/// A claim that a vertex of one profile belongs to the other profile.
pub(crate) fn between<E>(
    graph: &mut Graph<'_, E>,
    from: KeyId,
    to: KeyId,
) -> Result<Option<Refused>, E> {
    let vertices = graph.profile(from)?.map(|profile| profile.vertices.clone());
    for vertex in vertices.into_iter().flatten() {
        for claim in outside(graph, vertex, SEARCHED_MAX)? {
            if root_now(graph, claim.other)? == Some(to) {
                return refused(graph, &claim).map(Some);
            }
        }
    }
    Ok(None)
}

/// A claim as a refused link.
pub(crate) fn refused<E>(graph: &mut Graph<'_, E>, claim: &Candidate) -> Result<Refused, E> {
    Ok(Refused {
        from: claim.vertex,
        to: claim.other,
        reason: claim.refused.reason.clone(),
        contradiction: None,
        seen: sighting(graph, claim.vertex, claim.other)?,
    })
}
