//! Repairs the partition around a vertex, in a region that grows until nothing changes at its edge.
//!
//! ```text
//! core = profile ─► region ─► partition ─┬► the ring changed: add it to the core, repeat
//!                                        └► else: write the core and its candidates
//! ```

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Class, Description, KeyId, Placement, RowKey, Rules, Stage};
use crate::ownership::membership::{sync_member_rows, write_profile};
use crate::ownership::{exclusion, namesakes};
use crate::people::candidates::write_candidates;
use crate::people::partition::{Partition, partition};
use crate::people::region::{Region, Universe, Vertex};
use crate::people::region_reader::RegionReader;
use crate::people::traits::{TRAITS_READ_MAX, WeightedValue};
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The limit of doublings of the rules' region size. No graph has a million times this size, so
/// every region fits in the end, and no task stays pending.
const ATTEMPTS_MAX: u8 = 20;

/// Repairs the partition around a vertex. Returns false if the region is too large for this
/// attempt.
pub(crate) fn repair<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    attempts: u8,
    work: &mut Worklist,
) -> Result<bool, E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(true);
    };
    let Placement::Profile { root } = row.placement else {
        return Ok(true);
    };
    let universe = Universe::of(row, rules);
    let mut core = BTreeSet::from([root]);
    let limit = usize::try_from(graph.rules.region_vertices_max).unwrap_or(usize::MAX);
    let mut regions =
        RegionReader::new(universe, limit.saturating_mul(1 << attempts.min(ATTEMPTS_MAX)));
    loop {
        let Some(region) = regions.around(graph, &core)? else {
            return Ok(false);
        };
        let partition = partition(&region, graph.rules);
        let changed = changed_ring(&region, &partition);
        if changed.is_empty() {
            commit(graph, &region, &partition, universe, work)?;
            return Ok(true);
        }
        core.extend(changed);
    }
}

/// The roots of the ring profiles that the partition changes.
fn changed_ring(region: &Region, partition: &Partition) -> BTreeSet<KeyId> {
    let mut changed = BTreeSet::new();
    let mut group_of: BTreeMap<KeyId, usize> = BTreeMap::new();
    let root = |index: &usize| region.vertices[*index].root;
    for (number, members) in partition.groups.iter().enumerate() {
        let is_joined = members.iter().any(|index| root(index) != root(&members[0]));
        for root in members.iter().map(root).filter(|root| !region.core.contains(root)) {
            let is_split = group_of.insert(root, number).is_some_and(|other| other != number);
            if is_joined || is_split {
                changed.insert(root);
            }
        }
    }
    changed
}

/// Writes the profiles and candidates of the core.
fn commit<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    universe: Universe,
    work: &mut Worklist,
) -> Result<(), E> {
    write_candidates(graph, region, partition)?;
    enqueue_assets(graph, region, partition, work)?;
    let mut roots = BTreeSet::new();
    for (number, members) in partition.groups.iter().enumerate() {
        if !region.is_core(members[0]) {
            continue;
        }
        for index in members {
            exclusion::profile_changed(graph, &region.vertices[*index].row, work)?;
        }
        let vertices = members.iter().map(|index| region.vertices[*index].id);
        // Only profiles of people skip the repair after a further day.
        let stable = universe != Universe::People || partition.stable[number];
        roots.extend(write_profile(graph, &vertices.clone().collect(), stable, work)?);
        let person = description(members.iter().map(|index| &region.vertices[*index]), graph.rules);
        for vertex in vertices {
            if universe == Universe::People {
                namesakes::describe(graph, vertex, &person, work)?;
            }
            sync_member_rows(graph, vertex, work)?;
            let stage = match universe {
                Universe::People => Stage::PEOPLE,
                Universe::Assets(layer) => Stage::grouping(layer),
            };
            work.remove(stage, vertex);
        }
    }
    for root in region.core.difference(&roots) {
        graph.delete(RowKey::Profile { root: *root })?;
    }
    Ok(())
}

/// The person of a profile. Less trusted vertices have no say, or a page could move the messages of
/// a server. Neither has a vertex with the names of many people.
fn description<'a>(
    members: impl Iterator<Item = &'a Vertex> + Clone,
    rules: &Rules,
) -> Description {
    let trust = members.clone().map(|vertex| vertex.row.trust()).max();
    let speakers = members.filter(|vertex| {
        Some(vertex.row.trust()) == trust
            && rules.names_people(vertex.row.rank)
            && !matches!(vertex.row.class, Class::Shared | Class::Staff { .. })
    });
    let most_frequent = |values: fn(&Vertex) -> &[WeightedValue]| {
        let mut all: Vec<&WeightedValue> = speakers.clone().flat_map(values).collect();
        all.sort_by_key(|(value, days)| (Reverse(*days), value));
        let mut kept = BTreeSet::new();
        for (value, _) in all {
            if u32::try_from(kept.len()).is_ok_and(|count| count < TRAITS_READ_MAX) {
                kept.insert(value.clone());
            }
        }
        kept
    };
    Description {
        names: most_frequent(|vertex| &vertex.first_names),
        birth_dates: most_frequent(|vertex| &vertex.birth_dates),
    }
}

/// Enqueues the assets whose owners may have become one person, or several.
///
/// Each profile that was merged or split consists of parts. An asset can only be affected if it was
/// seen with two of them, so the assets of the largest part need no task of their own.
fn enqueue_assets<E>(
    graph: &mut Graph<'_, E>,
    region: &Region,
    partition: &Partition,
    work: &mut Worklist,
) -> Result<(), E> {
    let root = |index: &usize| region.vertices[*index].root;
    let is_one = |members: &Vec<usize>| members.iter().all(|at| root(at) == root(&members[0]));
    let mut roots: Vec<KeyId> = partition.groups.iter().map(|members| root(&members[0])).collect();
    roots.sort_unstable();
    roots.dedup();
    if roots.len() == partition.groups.len() && partition.groups.iter().all(is_one) {
        // No profile was merged or split.
        return Ok(());
    }
    let mut parts: BTreeMap<(KeyId, usize), (u32, Vec<KeyId>)> = BTreeMap::new();
    for (index, vertex) in region.vertices.iter().enumerate() {
        let part = parts.entry((vertex.root, partition.group_of[index])).or_default();
        let assets = vertex.row.neighbours.values().sum::<u32>();
        part.0 = part.0.saturating_add(assets);
        part.1.push(vertex.id);
    }
    let mut by_old: BTreeMap<KeyId, Vec<&(u32, Vec<KeyId>)>> = BTreeMap::new();
    let mut by_new: BTreeMap<usize, Vec<&(u32, Vec<KeyId>)>> = BTreeMap::new();
    for ((root, group), part) in &parts {
        by_old.entry(*root).or_default().push(part);
        by_new.entry(*group).or_default().push(part);
    }
    for mut group in by_old.into_values().chain(by_new.into_values()) {
        group.sort();
        group.pop();
        for vertex in group.into_iter().flat_map(|(_, vertices)| vertices) {
            if graph.vertex(*vertex)?.is_some() {
                work.add(Stage::SHARED_ASSETS, *vertex);
            }
        }
    }
    Ok(())
}
