//! The evidence of a link: its days, sources and strands, and the asset that connects two vertices
//! that were not seen together.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::model::{Evidence, KeyId, LinkRow, Rank, RowKey, RowPrefix, Rules, Sighting, VertexRow};
use crate::ownership::namesakes::sharers;
use crate::store::graph::Graph;
use crate::worklist::neighbours::neighbours;

/// The limit of evidence entries that are searched for those of a link.
const EVIDENCE_SEARCHED_MAX: usize = 512;
/// The limit of evidence rows that are read for the sources and strands of one link.
const EVIDENCE_READ_MAX: usize = 8;
/// The limit of neighbours that are searched for a common one.
pub(crate) const SHARED_SEARCHED_MAX: usize = 256;

/// The evidence of two vertices: together, or else with a common asset.
pub(crate) fn sighting<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Sighting, E> {
    if let Some(link) = link_between(graph, a, b)? {
        let mut seen = of_link(&link);
        add_sources(graph, a, b, &mut seen)?;
        return Ok(seen);
    }
    if let Some(asset) = common_asset(graph, a, b)? {
        return through(graph, a, asset, b);
    }
    for (asset, person) in [(a, b), (b, a)] {
        if let Some(contact) = contact_of(graph, asset, person)? {
            return through(graph, a, contact, b);
        }
    }
    Ok(Sighting::default())
}

/// A mailbox, phone or card that was given on an asset, and that a person owns or shares.
fn contact_of<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    person: KeyId,
) -> Result<Option<KeyId>, E> {
    let rules = graph.rules;
    if graph.vertex(asset)?.is_none_or(|row| rules.names_people(row.rank)) {
        return Ok(None);
    }
    for (contact, _) in neighbours(graph, asset, Rules::is_contact)? {
        let is_theirs = |row: &VertexRow| {
            row.placement.holder(contact) == Some(person) || sharers(row).contains(&person)
        };
        if graph.vertex(contact)?.is_some_and(is_theirs) {
            return Ok(Some(contact));
        }
    }
    Ok(None)
}

/// The evidence of two vertices with a third one.
pub(crate) fn through<E>(
    graph: &mut Graph<'_, E>,
    a: KeyId,
    between: KeyId,
    b: KeyId,
) -> Result<Sighting, E> {
    let one = link_between(graph, a, between)?.unwrap_or_default();
    let other = link_between(graph, between, b)?.unwrap_or_default();
    let (one, other) = (of_link(&one), of_link(&other));
    let mut seen = Sighting {
        days: one.days.min(other.days),
        first: one.first.into_iter().chain(other.first).min(),
        last: one.last.max(other.last),
        through: Some(between),
        ..Sighting::default()
    };
    add_sources(graph, a, between, &mut seen)?;
    add_sources(graph, between, b, &mut seen)?;
    Ok(seen)
}

fn of_link(link: &LinkRow) -> Sighting {
    Sighting {
        days: u32::try_from(link.days.len()).unwrap_or(u32::MAX),
        first: link.days.keys().next().copied(),
        last: link.days.keys().next_back().copied(),
        ..Sighting::default()
    }
}

/// Adds the sources and strands of the link between two neighbours.
fn add_sources<E>(
    graph: &mut Graph<'_, E>,
    a: KeyId,
    b: KeyId,
    seen: &mut Sighting,
) -> Result<(), E> {
    let (Some(a_row), Some(b_row)) = (graph.shared_vertex(a)?, graph.shared_vertex(b)?) else {
        return Ok(());
    };
    for evidence in evidence_of(graph, (a, &a_row), (b, &b_row))? {
        seen.sources.insert(evidence.source.clone());
        seen.strands.insert((evidence.anchor, evidence.strand));
    }
    Ok(())
}

/// Evidence that contains both ends; a bounded number of rows.
fn evidence_of<E>(
    graph: &Graph<'_, E>,
    a: (KeyId, &VertexRow),
    b: (KeyId, &VertexRow),
) -> Result<Vec<Arc<Evidence>>, E> {
    // Search the end with less evidence.
    let (few, many) = if a.1.references <= b.1.references { (a.0, b.0) } else { (b.0, a.0) };
    let mut found = Vec::new();
    for (key, _) in graph.scan(&RowPrefix::VertexEvidence(few), None, EVIDENCE_SEARCHED_MAX)? {
        let Some(other) = key.indexed_under(many) else { continue };
        if !graph.has(&other)? {
            continue;
        }
        found.extend(graph.indexed_evidence(&key)?);
        if found.len() == EVIDENCE_READ_MAX {
            break;
        }
    }
    Ok(found)
}

/// The asset with which two people were seen: in the strongest layer, the one with most days with
/// both.
fn common_asset<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Option<KeyId>, E> {
    let Some(row) = graph.shared_vertex(a)? else {
        return Ok(None);
    };
    let mut best = None;
    let assets = row.neighbours.keys().copied();
    let assets: Vec<Rank> = assets.filter(|rank| !graph.rules.names_people(*rank)).collect();
    for rank in assets {
        let prefix = RowPrefix::LinksTowards(a, rank);
        for (key, _) in graph.scan(&prefix, None, SHARED_SEARCHED_MAX)? {
            let RowKey::Link { neighbour, .. } = key else {
                continue;
            };
            let is_common = graph.vertex(neighbour)?.is_some_and(|asset| {
                asset.co_occurring.contains(&a) && asset.co_occurring.contains(&b)
            });
            if !is_common {
                continue;
            }
            let days = |link: Option<Arc<LinkRow>>| link.map_or(0, |link| link.days.len());
            let both = days(link_between(graph, a, neighbour)?)
                .min(days(link_between(graph, neighbour, b)?));
            let layer = graph.rules.pair_layer(rank);
            best = best.max(Some((Reverse(layer), both, Reverse(neighbour))));
        }
    }
    Ok(best.map(|(_, _, Reverse(asset))| asset))
}

/// The link between two vertices, or else the claim that they belong together.
pub(crate) fn link_between<E>(
    graph: &mut Graph<'_, E>,
    a: KeyId,
    b: KeyId,
) -> Result<Option<Arc<LinkRow>>, E> {
    let ranks = (graph.vertex(a)?.map(|row| row.rank), graph.vertex(b)?.map(|row| row.rank));
    match ranks {
        (Some(a_rank), Some(b_rank)) => graph.bond((a, a_rank), (b, b_rank)),
        _ => Ok(None),
    }
}
