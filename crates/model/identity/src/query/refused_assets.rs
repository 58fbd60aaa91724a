//! Explains why an asset is not in a profile: a fact excludes it, it was used under another name,
//! or a login gave it for another person.

use crate::model::{Class, Contradiction, KeyId, Reason, Refused};
use crate::ownership::exclusion;
use crate::ownership::surroundings::owner_candidates;
use crate::people::sighting::sighting;
use crate::query::lookup::root_now;
use crate::store::graph::Graph;

/// The refusal between one of two vertices and the profile of the other, from `a` to `b`.
pub(super) fn between<E>(
    graph: &mut Graph<'_, E>,
    a: KeyId,
    b: KeyId,
) -> Result<Option<Refused>, E> {
    let (from, to, reason, forwards) = if let Some((person, reason)) = refusal(graph, a, b)? {
        (a, person, reason, true)
    } else if let Some((person, reason)) = refusal(graph, b, a)? {
        (person, b, reason, false)
    } else {
        return Ok(None);
    };
    let contradiction = match reason.clone() {
        Reason::FirstNames(typed, owner)
        | Reason::LastNames(typed, owner)
        | Reason::BirthDates(typed, owner) => Some(match forwards {
            true => Contradiction::Values(typed, owner),
            false => Contradiction::Values(owner, typed),
        }),
        _ => None,
    };
    Ok(Some(Refused { from, to, reason, contradiction, seen: sighting(graph, from, to)? }))
}

/// The vertex in the profile of `other` that the asset does not follow, and the reason.
fn refusal<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    other: KeyId,
) -> Result<Option<(KeyId, Reason)>, E> {
    let (Some(row), Some(root)) = (graph.shared_vertex(asset)?, root_now(graph, other)?) else {
        return Ok(None);
    };
    if graph.rules.is_person(&row) || row.is_isolated() || root_now(graph, asset)? == Some(root) {
        return Ok(None);
    }
    if let Some((fact, person)) = exclusion::excluding(graph, &row, root)? {
        return Ok(Some((person, Reason::NeverLink(fact))));
    }
    let class = graph.vertex(root)?.map(|login| &login.class);
    if matches!(class, Some(Class::Proxy { foreign, .. }) if foreign.contains(&asset)) {
        return Ok(Some((root, Reason::ForAnother)));
    }
    let found = owner_candidates(graph, asset, &row)?;
    for (person, reason) in found.refused.into_iter().chain(found.refused_claims) {
        if root_now(graph, person)? == Some(root) {
            return Ok(Some((person, reason)));
        }
    }
    Ok(None)
}
