//! Explains a refused link by the two values that contradict each other.

use std::cmp::Reverse;

use crate::model::{Class, Contradiction, KeyId, Rank, Reason, Refused, RowKey, RowPrefix};
use crate::people::partition::{Partition, RefusedEdge};
use crate::people::region::{Region, Vertex};
use crate::people::sighting::sighting;
use crate::store::graph::Graph;

/// Explains a refused edge, from its first end to the second or in the other direction.
pub(crate) fn refusal<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    (edge, forwards): (&RefusedEdge, bool),
) -> Result<Refused, E> {
    let (from, to) = if forwards { (edge.from, edge.to) } else { (edge.to, edge.from) };
    let contradiction = contradiction(graph, region, partition, (from, to, &edge.reason))?;
    let (from, to) = (region.vertices[from].id, region.vertices[to].id);
    Ok(Refused {
        from,
        to,
        reason: edge.reason.clone(),
        contradiction,
        seen: sighting(graph, from, to)?,
    })
}

/// The two contradicting values, that of the first end first.
fn contradiction<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    (from, to, reason): (usize, usize, &Reason),
) -> Result<Option<Contradiction>, E> {
    let of_rank = |index: usize, rank: Rank| {
        let mut members = partition.groups[partition.group_of[index]].iter();
        let first = members.find(|index| region.vertices[**index].row.rank == rank);
        first.map(|index| region.vertices[*index].id)
    };
    let vertices = |a: Option<KeyId>, b| Some(Contradiction::Vertices(a?, b?));
    Ok(match reason {
        Reason::Exclusive(rank) => vertices(of_rank(from, *rank), of_rank(to, *rank)),
        Reason::Dominated(login) => {
            let [from, to] = [from, to].map(|index| &region.vertices[index]);
            match graph.rules.namespace(from.row.rank).exclusive {
                true => Some(Contradiction::Vertices(from.id, *login)),
                false => Some(Contradiction::Vertices(*login, to.id)),
            }
        }
        // The components were smaller when the edge was refused, and may have been in the other
        // order.
        Reason::FirstNames(a, b) | Reason::LastNames(a, b) | Reason::BirthDates(a, b) => {
            let known = |index: usize| {
                let members = partition.groups[partition.group_of[index]].iter();
                members
                    .flat_map(|index| {
                        let vertex = &region.vertices[*index];
                        vertex.first_names.iter().chain(&vertex.birth_dates)
                    })
                    .any(|(value, _)| value == a)
            };
            let (a, b) = if known(from) || !known(to) { (a, b) } else { (b, a) };
            Some(Contradiction::Values(a.clone(), b.clone()))
        }
        Reason::SharedMailbox => {
            let shared = |index: &&usize| region.vertices[**index].row.class == Class::Shared;
            match [from, to].iter().find(shared) {
                Some(mailbox) => sharing(graph, &region.vertices[*mailbox])?,
                None => None,
            }
        }
        _ => None,
    })
}

/// Two logins of a shared mailbox, or else two of its names.
fn sharing<E>(graph: &Graph<'_, E>, mailbox: &Vertex) -> Result<Option<Contradiction>, E> {
    let ranks = mailbox.row.neighbours.keys();
    for rank in ranks.filter(|rank| graph.rules.namespace(**rank).exclusive) {
        let prefix = RowPrefix::LinksTowards(mailbox.id, *rank);
        let logins = graph.scan(&prefix, None, 2)?;
        if let [(RowKey::Link { neighbour: a, .. }, _), (RowKey::Link { neighbour: b, .. }, _)] =
            logins[..]
        {
            return Ok(Some(Contradiction::Vertices(a, b)));
        }
    }
    let mut names = mailbox.first_names.clone();
    names.sort_by_key(|(_, days)| Reverse(*days));
    Ok(match &names[..] {
        [(a, _), (b, _), ..] => Some(Contradiction::Values(a.clone(), b.clone())),
        _ => None,
    })
}
