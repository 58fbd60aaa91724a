//! The subgraph of a profile: the links that formed it, the links to its assets, and the refused
//! links.
//!
//! - It is bounded. Each namespace has a limit of vertices, and the rest are counted.
//! - The links of people are computed from the region around the profile, as for an explanation.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{
    KeyId, LinkRule, Placement, ProfileView, SUBGRAPH_REFUSED_MAX, SUBGRAPH_VERTICES_MAX,
    SUBGRAPH_VERTICES_PER_RANK_MAX, Step, Subgraph, SubgraphVertex,
};
use crate::ownership::owner;
use crate::people::partition::Partition;
use crate::people::refusal::refusal;
use crate::people::region::{Region, Vertex};
use crate::query::claims;
use crate::query::explain::{around, step, weakest};
use crate::query::lookup::root_now;
use crate::store::graph::Graph;

pub(crate) fn subgraph<E>(graph: &mut Graph<'_, E>, view: &ProfileView) -> Result<Subgraph, E> {
    let mut subgraph = Subgraph::default();
    let mut included = add_members(&mut subgraph, view);
    match around(graph, &BTreeSet::from([view.root]))? {
        Some((region, partition)) => {
            add_links(graph, &region, &partition, &mut subgraph, &mut included)?;
            add_refused(graph, &region, &partition, &mut subgraph, &mut included)?;
        }
        None => subgraph.unlinked = true,
    }
    add_claims(graph, view, &mut subgraph, &mut included)?;
    // The weakest link is one that holds the person together, not one to an asset.
    subgraph.weakest = weakest(&subgraph.links, |_| true);
    add_assets(graph, view, &mut subgraph, &included)?;
    if subgraph.weakest.is_none() {
        subgraph.weakest = weakest(&subgraph.links, |_| true);
    }
    Ok(subgraph)
}

/// Adds the members within the limits. Returns the vertices that were added.
fn add_members(subgraph: &mut Subgraph, view: &ProfileView) -> BTreeSet<KeyId> {
    let mut included = BTreeSet::new();
    let mut of_rank: BTreeMap<_, usize> = BTreeMap::new();
    for member in &view.members {
        let count = of_rank.entry(member.rank).or_default();
        // An asset is a member once for each of its owners in turn.
        if included.contains(&member.vertex) {
            continue;
        }
        if *count == SUBGRAPH_VERTICES_PER_RANK_MAX || included.len() == SUBGRAPH_VERTICES_MAX {
            *subgraph.omitted.entry(member.rank).or_default() += 1;
            continue;
        }
        *count += 1;
        included.insert(member.vertex);
        subgraph.vertices.push(SubgraphVertex {
            vertex: member.vertex,
            rank: member.rank,
            key: member.key.clone(),
            scope: Some(member.scope.clone()),
        });
    }
    included
}

/// Adds the accepted links between the vertices that form the profile.
fn add_links<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    subgraph: &mut Subgraph,
    included: &mut BTreeSet<KeyId>,
) -> Result<(), E> {
    for link in &partition.accepted {
        if !region.is_core(link.from) && !region.is_core(link.to) {
            continue;
        }
        let ends = [&region.vertices[link.from], &region.vertices[link.to]];
        if ends.iter().all(|end| included.contains(&end.id)) {
            let step = step(graph, ends[0].id, ends[1].id, link.rule)?;
            subgraph.links.push(step);
        }
    }
    Ok(())
}

/// Adds the refused links of the members, one per pair, with the vertices at their other ends.
fn add_refused<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    subgraph: &mut Subgraph,
    included: &mut BTreeSet<KeyId>,
) -> Result<(), E> {
    let mut reported = BTreeSet::new();
    for edge in &partition.refused {
        let (ours, theirs) = match (region.is_core(edge.from), region.is_core(edge.to)) {
            (true, false) => (edge.from, edge.to),
            (false, true) => (edge.to, edge.from),
            _ => continue,
        };
        if !reported.insert((ours, theirs)) {
            continue;
        }
        let (member, other) = (&region.vertices[ours], &region.vertices[theirs]);
        let has_room = included.len() < SUBGRAPH_VERTICES_MAX || included.contains(&other.id);
        if subgraph.refused.len() == SUBGRAPH_REFUSED_MAX
            || !has_room
            || !included.contains(&member.id)
        {
            subgraph.refused_omitted += 1;
            continue;
        }
        if included.insert(other.id) {
            subgraph.vertices.push(outsider(other));
        }
        let refused = refusal(graph, region, partition, (edge, ours == edge.from))?;
        subgraph.refused.push(refused);
    }
    Ok(())
}

/// Adds the claims of public keys about the members, with the vertices at their other ends.
fn add_claims<E>(
    graph: &mut Graph<'_, E>,
    view: &ProfileView,
    subgraph: &mut Subgraph,
    included: &mut BTreeSet<KeyId>,
) -> Result<(), E> {
    for member in &view.members {
        let left = SUBGRAPH_REFUSED_MAX.saturating_sub(subgraph.refused.len());
        for claim in claims::outside(graph, member.vertex, left)? {
            if included.len() == SUBGRAPH_VERTICES_MAX && !included.contains(&claim.other) {
                subgraph.refused_omitted += 1;
                continue;
            }
            let Some(row) = graph.shared_vertex(claim.other)? else {
                continue;
            };
            if included.insert(claim.other) {
                let identifier = graph.identifier(claim.other, row.canonical)?;
                let key = identifier.map(|one| one.key_value().to_owned());
                let key = key.unwrap_or_default();
                let outsider =
                    SubgraphVertex { vertex: claim.other, rank: row.rank, key, scope: None };
                subgraph.vertices.push(outsider);
            }
            let refused = claims::refused(graph, &claim)?;
            subgraph.refused.push(refused);
        }
    }
    Ok(())
}

fn outsider(vertex: &Vertex) -> SubgraphVertex {
    SubgraphVertex {
        vertex: vertex.id,
        rank: vertex.row.rank,
        key: vertex.key.clone(),
        scope: None,
    }
}

/// Adds the links between the profile and its assets.
fn add_assets<E>(
    graph: &mut Graph<'_, E>,
    view: &ProfileView,
    subgraph: &mut Subgraph,
    included: &BTreeSet<KeyId>,
) -> Result<(), E> {
    let mut links: Vec<Step> = Vec::new();
    for shown in subgraph.vertices.iter().filter(|vertex| vertex.scope.is_some()) {
        let Some(owner) = owner_within(graph, view.root, shown.vertex)? else {
            continue;
        };
        if let Some(next) = owner::linking_neighbour(graph, shown.vertex, owner)?
            && included.contains(&next)
        {
            links.push(step(graph, shown.vertex, next, LinkRule::Owned)?);
        }
    }
    subgraph.links.append(&mut links);
    Ok(())
}

/// The vertex of the profile that owns an asset, if only on some days.
pub(super) fn owner_within<E>(
    graph: &mut Graph<'_, E>,
    root: KeyId,
    asset: KeyId,
) -> Result<Option<KeyId>, E> {
    let owners: Vec<KeyId> = match graph.vertex(asset)?.map(|row| &row.placement) {
        Some(Placement::Owned { owner, .. }) => vec![*owner],
        Some(Placement::ByDay { periods, .. }) => {
            periods.iter().map(|period| period.owner).collect()
        }
        _ => Vec::new(),
    };
    for owner in owners {
        if root_now(graph, owner)? == Some(root) {
            return Ok(Some(owner));
        }
    }
    Ok(None)
}
