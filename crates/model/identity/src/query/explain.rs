//! Explains why two vertices are one customer, or why not, by computing the partition around them
//! again.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::model::{
    DayRange, Explanation, KeyId, LinkRule, Placement, Rank, Refused, RowKey, RowPrefix, Step,
    Stopped, VertexRow,
};
use crate::ownership::kept_browsers::Kept;
use crate::ownership::membership::has_no_owner;
use crate::ownership::namesakes::sharers;
use crate::ownership::{kept_browsers, owner};
use crate::people::partition::{Partition, partition};
use crate::people::refusal::refusal;
use crate::people::region::{Region, Universe};
use crate::people::region_reader::RegionReader;
use crate::people::sighting::{SHARED_SEARCHED_MAX, link_between, sighting, through};
use crate::query::lookup::{owner_now, root_now};
use crate::query::{claims, refused_assets};
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;

/// The limit of steps between an asset and its owner. There is one per layer, and one within the
/// layer.
const OWNER_STEPS_MAX: usize = 16;

pub(crate) fn explain<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Explanation, E> {
    for vertex in [a, b] {
        if graph.vertex(vertex)?.is_none() {
            return Ok(Explanation::Unknown(vertex));
        }
    }
    if a == b {
        return Ok(Explanation::SameVertex(a));
    }
    if let Some(refused) = refused_assets::between(graph, a, b)? {
        return Ok(Explanation::Refused(vec![refused]));
    }
    let (Some(from), Some(to)) = (root_now(graph, a)?, root_now(graph, b)?) else {
        return unlinked(graph, a, b);
    };
    let Some((region, partition)) = around(graph, &BTreeSet::from([from, to]))? else {
        return Ok(Explanation::Pending);
    };
    if from == to {
        return linked(graph, &region, &partition, a, b);
    }
    let refused = refused(graph, &region, &partition, (from, to))?;
    if !refused.is_empty() {
        return Ok(Explanation::Refused(refused));
    }
    if let Some(claim) = claims::between(graph, from, to)? {
        return Ok(Explanation::Refused(vec![claim]));
    }
    unlinked(graph, a, b)
}

/// Explains why two vertices without any refused link between them are not one customer.
fn unlinked<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Explanation, E> {
    let stopped = match by_day(graph, a, b)? {
        None => by_day(graph, b, a)?,
        stopped => stopped,
    };
    let stopped = match stopped {
        None => obstacle_between(graph, a, b)?,
        stopped => stopped,
    };
    let Some(stopped) = stopped else {
        return Ok(Explanation::NoPath);
    };
    let between = stopped.vertex();
    let seen = if [a, b].contains(&between) {
        sighting(graph, a, b)?
    } else {
        through(graph, a, between, b)?
    };
    Ok(Explanation::Stopped(stopped, seen))
}

/// The region around some profiles, and its partition. Returns `None` if the region is too large.
pub(crate) fn around<E>(
    graph: &mut Graph<'_, E>,
    roots: &BTreeSet<KeyId>,
) -> Result<Option<(Region, Partition)>, E> {
    let Some(first) = roots.first() else {
        return Ok(None);
    };
    let Some(row) = graph.shared_vertex(*first)? else {
        return Ok(None);
    };
    let universe = Universe::of(&row, graph.rules);
    let mut of_universe = BTreeSet::new();
    for root in roots {
        let is_same = |row: &VertexRow| Universe::of(row, graph.rules) == universe;
        let row = graph.shared_vertex(*root)?;
        if row.is_some_and(|row| is_same(&row)) {
            of_universe.insert(*root);
        }
    }
    let limit = usize::try_from(graph.rules.region_vertices_max).unwrap_or(usize::MAX);
    let region = RegionReader::new(universe, limit).around(graph, &of_universe)?;
    Ok(region.map(|region| {
        let partition = partition(&region, graph.rules);
        (region, partition)
    }))
}

/// The path between two vertices of a profile: from an asset to its owner, along the accepted
/// links, and to the other.
fn linked<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    a: KeyId,
    b: KeyId,
) -> Result<Explanation, E> {
    let (mut path, from) = owner_path(graph, a)?;
    let (back, to) = owner_path(graph, b)?;
    path.extend(forest_path(graph, region, partition, from, to)?);
    path.extend(back.into_iter().rev().map(|step| Step { from: step.to, to: step.from, ..step }));
    let weakest = weakest(&path, |_| true).unwrap_or(0);
    Ok(Explanation::Linked { path, weakest })
}

/// The index of the weakest of the selected links: the one that was accepted last.
pub(crate) fn weakest(links: &[Step], which: impl Fn(&Step) -> bool) -> Option<usize> {
    let some = (0..links.len()).filter(|at| which(&links[*at]));
    some.max_by_key(|at| (links[*at].rule, Reverse(links[*at].seen.days)))
}

/// The steps from an asset to its owner, and the owner.
fn owner_path<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<(Vec<Step>, KeyId), E> {
    let mut steps = Vec::new();
    let mut at = vertex;
    while steps.len() < OWNER_STEPS_MAX {
        let Some(owner) = owner_now(graph, at)? else {
            break;
        };
        let Some(next) = owner::linking_neighbour(graph, at, owner)? else {
            break;
        };
        steps.push(step(graph, at, next, LinkRule::Owned)?);
        at = next;
        // The asset has the name of one who shares this mailbox, phone or card.
        if graph.vertex(next)?.is_some_and(|row| sharers(row).contains(&owner)) {
            steps.push(step(graph, next, owner, LinkRule::Owned)?);
            at = owner;
        }
    }
    Ok((steps, at))
}

/// The accepted links between two vertices. There is exactly one path, since the links are a
/// forest.
fn forest_path<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    from: KeyId,
    to: KeyId,
) -> Result<Vec<Step>, E> {
    let (Some(from), Some(to)) = (region.index_of(from), region.index_of(to)) else {
        return Ok(Vec::new());
    };
    let mut adjacent: BTreeMap<usize, Vec<(usize, usize)>> = BTreeMap::new();
    for (at, link) in partition.accepted.iter().enumerate() {
        adjacent.entry(link.from).or_default().push((link.to, at));
        adjacent.entry(link.to).or_default().push((link.from, at));
    }
    let mut path = Vec::new();
    for (index, next, at) in shortest(&adjacent, from, to) {
        let (from, to) = (region.vertices[index].id, region.vertices[next].id);
        path.push(step(graph, from, to, partition.accepted[at].rule)?);
    }
    Ok(path)
}

pub(crate) fn step<E>(
    graph: &mut Graph<'_, E>,
    from: KeyId,
    to: KeyId,
    rule: LinkRule,
) -> Result<Step, E> {
    let seen = sighting(graph, from, to)?;
    Ok(Step { from, to, rule, seen })
}

/// The refused links on the shortest path between two profiles.
fn refused<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    (from, to): (KeyId, KeyId),
) -> Result<Vec<Refused>, E> {
    let (Some(from), Some(to)) = (region.index_of(from), region.index_of(to)) else {
        return Ok(Vec::new());
    };
    let mut adjacent: BTreeMap<usize, Vec<(usize, usize)>> = BTreeMap::new();
    for (at, edge) in partition.refused.iter().enumerate() {
        let (a, b) = (partition.group_of[edge.from], partition.group_of[edge.to]);
        adjacent.entry(a).or_default().push((b, at));
        adjacent.entry(b).or_default().push((a, at));
    }
    let mut refused = Vec::new();
    for (group, _, at) in shortest(&adjacent, partition.group_of[from], partition.group_of[to]) {
        let edge = &partition.refused[at];
        let forwards = partition.group_of[edge.from] == group;
        refused.push(refusal(graph, region, partition, (edge, forwards))?);
    }
    Ok(refused)
}

/// The steps (from, to, label) of a shortest path, by breadth-first search in a fixed order.
fn shortest(
    adjacent: &BTreeMap<usize, Vec<(usize, usize)>>,
    from: usize,
    to: usize,
) -> Vec<(usize, usize, usize)> {
    let mut previous: BTreeMap<usize, (usize, usize)> = BTreeMap::new();
    let mut queue = VecDeque::from([from]);
    while let Some(index) = queue.pop_front() {
        for (next, label) in adjacent.get(&index).into_iter().flatten() {
            if *next != from && !previous.contains_key(next) {
                previous.insert(*next, (index, *label));
                queue.push_back(*next);
            }
        }
    }
    let mut steps = Vec::new();
    let mut index = to;
    while let Some((before, label)) = previous.get(&index) {
        steps.push((*before, index, *label));
        index = *before;
    }
    steps.reverse();
    steps
}

/// The obstacle of an asset that belongs to the other vertex on some days only.
fn by_day<E>(graph: &mut Graph<'_, E>, asset: KeyId, other: KeyId) -> Result<Option<Stopped>, E> {
    let Some(Placement::ByDay { periods, .. }) =
        graph.vertex(asset)?.map(|row| row.placement.clone())
    else {
        return Ok(None);
    };
    let Some(root) = root_now(graph, other)? else {
        return Ok(None);
    };
    let mut days: Vec<DayRange> = Vec::new();
    for period in periods {
        if root_now(graph, period.owner)? == Some(root) {
            days.push(period.days);
        }
    }
    let is_owner = !days.is_empty();
    Ok(is_owner.then_some(Stopped::ByDay { vertex: asset, days }))
}

/// The vertex that connects two others without linking them: one of the two, or a common neighbour.
fn obstacle_between<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Option<Stopped>, E> {
    if link_between(graph, a, b)?.is_some() {
        return obstacle(graph, a, b);
    }
    let near_a = neighbours(graph, a)?;
    let near_b: BTreeSet<KeyId> = neighbours(graph, b)?.into_iter().collect();
    for between in near_a.into_iter().filter(|vertex| near_b.contains(vertex)) {
        for end in [a, b] {
            if let Some(stopped) = obstacle(graph, end, between)? {
                return Ok(Some(stopped));
            }
        }
    }
    Ok(None)
}

fn neighbours<E>(graph: &Graph<'_, E>, vertex: KeyId) -> Result<Vec<KeyId>, E> {
    let rows = graph.scan(&RowPrefix::Links(vertex), None, SHARED_SEARCHED_MAX)?;
    let vertices = rows.into_iter().filter_map(|(key, _)| match key {
        RowKey::Link { neighbour, .. } => Some(neighbour),
        _ => None,
    });
    Ok(vertices.collect())
}

/// The obstacle to a link between two neighbours, if there is one.
fn obstacle<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Option<Stopped>, E> {
    let (Some(a_row), Some(b_row)) = (graph.shared_vertex(a)?, graph.shared_vertex(b)?) else {
        return Ok(None);
    };
    for (vertex, row, towards) in [(a, &a_row, b_row.rank), (b, &b_row, a_row.rank)] {
        if row.is_blocked() {
            return Ok(Some(Stopped::Blocked(vertex)));
        }
        let is_split = matches!(row.placement, Placement::ByDay { .. });
        if is_split
            || has_no_owner(row, graph.rules) && graph.rules.hub_side(row, towards).is_none()
        {
            return Ok(Some(Stopped::Shared(vertex)));
        }
        if let Some(rank) = graph.rules.hub_side(row, towards) {
            return Ok(Some(hub(graph, vertex, row, rank)));
        }
        let other = (if vertex == a { b } else { a }, towards);
        for bonds in [Bonds::Links, Bonds::Mails, Bonds::Claims] {
            if kept_browsers::kept(graph, bonds, (vertex, row.rank), other)? == Kept::Not {
                let neighbours = kept_browsers::count(row, bonds, towards);
                let cap = graph.rules.neighbours_max(row.rank, towards);
                return Ok(Some(Stopped::Hub { vertex, rank: towards, neighbours, cap }));
            }
        }
    }
    Ok(None)
}

fn hub<E>(graph: &Graph<'_, E>, vertex: KeyId, row: &VertexRow, rank: Rank) -> Stopped {
    let neighbours = row.neighbours.get(&rank).copied().unwrap_or(0);
    Stopped::Hub { vertex, rank, neighbours, cap: graph.rules.cap(row.rank, rank) }
}
