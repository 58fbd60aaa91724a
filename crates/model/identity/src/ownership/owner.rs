//! The owner of an asset: a phone, a card, a device or a browser.
//!
//! ```text
//! public ───────────────────────────► unowned
//! seen with people, or with assets ─┬► one person, or one dominant ─► owned
//! of stronger layers                ├► one after the other ─────────► handed on: owned by day
//!                                   └► otherwise ───────────────────► owned by day, or unowned
//! seen with assets of its layer ────► their owner; without one, a common profile
//! ```
//!
//! - An asset never joins people. It follows its owner.
//! - If only names of others were typed on an asset, it does not belong to the person of a mailbox,
//!   phone or card that was given there: somebody used that of another.
//! - The owner is a function of the links of the asset and of the owners of its neighbours.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::model::{
    Class, Day, KeyId, LinkRow, Placement, Rank, Rules, SafeguardsRow, Stage, VertexRow,
};
use crate::ownership::membership::{
    detach, profile_root, set_placement, sync_member_rows, write_profile,
};
use crate::ownership::namesakes::{self, Usage};
use crate::ownership::periods::{CandidateOwner, choose_placement, shared_by, sort_owners};
use crate::ownership::surroundings::{
    Credibility, Leader, Neighbours, Source, Surroundings, owner_candidates,
};
use crate::ownership::{exclusion, kept_owners, refused_owners};
use crate::people::candidates::remove_candidates;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, neighbours};

/// Decides who owns an asset.
pub(crate) fn assign_owner<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(asset)? else {
        return Ok(());
    };
    if graph.rules.is_person(&row) {
        return namesakes::clear(graph, asset, work);
    }
    if row.is_isolated() {
        Usage::default().store(graph, asset, work)?;
        return make_own_profile(graph, asset, work);
    }
    let safeguards = graph.safeguards(asset)?;
    if graph.rules.is_public(&row) || safeguards.is_hub() {
        Usage::default().store(graph, asset, work)?;
        let unowned = Placement::Unowned { sharers: BTreeSet::new() };
        return set_placement(graph, asset, unowned, work);
    }
    let Surroundings { near, same_layer, refused, has_several_names, .. } =
        owner_candidates(graph, asset, &row)?;
    if let Some((placement, usage)) = by_neighbours(graph, (asset, &row), near, &safeguards)? {
        // A row that is still shared would be copied to be changed.
        drop(row);
        usage.store(graph, asset, work)?;
        return set_placement(graph, asset, placement, work);
    }
    let usage = Usage::of(graph, (asset, &row), &[], BTreeSet::new())?;
    let has_several_names = has_several_names || usage.is_shared;
    let stays_shared =
        safeguards.is_shared() || safeguards.owners().is_some_and(|kept| kept.is_shared);
    if has_several_names || stays_shared {
        Usage::default().store(graph, asset, work)?;
        // It would join the people whom their mailbox keeps apart, as the id of an import does.
        return set_placement(graph, asset, Placement::Unowned { sharers: BTreeSet::new() }, work);
    }
    usage.store(graph, asset, work)?;
    if matches!(row.placement, Placement::Profile { .. }) {
        sync_member_rows(graph, asset, work)?;
    } else {
        make_own_profile(graph, asset, work)?;
    }
    refused_owners::write(graph, asset, &refused)?;
    // It may form a profile with assets of its layer, or may have done so until now.
    let in_group = match row.placement {
        Placement::Profile { root } => {
            let profile = graph.profile(root)?;
            profile.is_none_or(|profile| profile.vertices.len() != 1)
        }
        _ => false,
    };
    if same_layer || in_group || row.candidates > 0 {
        let layer = graph.rules.namespace(row.rank).layer;
        work.add(Stage::grouping(layer), asset);
    }
    Ok(())
}

/// The placement according to the first neighbours that have owners. `None` without any owner.
fn by_neighbours<E>(
    graph: &mut Graph<'_, E>,
    (asset, row): (KeyId, &VertexRow),
    near: Neighbours,
    safeguards: &SafeguardsRow,
) -> Result<Option<(Placement, Usage)>, E> {
    let sharing = graph.rules.namespace(row.rank).sharing;
    for ((credibility, source), neighbours) in near {
        let owners = owners(graph, (asset, row), &neighbours)?;
        if owners.is_empty() {
            continue;
        }
        // Other assets of the layer follow this one only if its owner depends on none of them.
        let direct = source < Source::SameLayer
            && source != Source::Sharer
            && credibility == Credibility::Stated;
        let shared = (shared_by(&owners, direct), Usage::default());
        if safeguards.is_shared() {
            return Ok(Some(shared));
        }
        let days = owners.iter().flat_map(|owner| &owner.days).copied().collect();
        let placement = match safeguards.owners() {
            None => Some(choose_placement(&owners, direct, sharing, graph.rules)),
            Some(kept) => {
                let linked = neighbours.iter().filter_map(Leader::holder);
                kept_owners::placement(graph, kept, (owners, &linked.collect()), (direct, sharing))?
            }
        };
        let holders: Vec<KeyId> = match &placement {
            Some(Placement::Owned { owner, .. }) => vec![*owner],
            Some(Placement::ByDay { periods, .. }) => periods.iter().map(|one| one.owner).collect(),
            _ => return Ok(placement.map(|placement| (placement, Usage::default()))),
        };
        let mut usage = Usage::of(graph, (asset, row), &holders, days)?;
        for login in &neighbours {
            usage.add_others_of(&login.row, asset);
        }
        return Ok(match usage.is_shared && holders.len() == 1 {
            true => Some(shared),
            false => placement.map(|placement| (placement, usage)),
        });
    }
    Ok(None)
}

/// Gives an asset a profile of its own.
pub(crate) fn make_own_profile<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(asset)? else {
        return Ok(());
    };
    if let Placement::Profile { root } = row.placement {
        let alone = graph
            .profile(root)?
            .is_some_and(|profile| profile.vertices.len() == 1 && profile.stable);
        if !alone || row.candidates > 0 {
            remove_candidates(graph, asset)?;
            detach(graph, asset, work)?;
            write_profile(graph, &BTreeSet::from([asset]), true, work)?;
        }
        return sync_member_rows(graph, asset, work);
    }
    set_placement(graph, asset, Placement::Profile { root: asset }, work)
}

/// The strongest vertex of a person, and the days on which the asset was seen with any of their
/// vertices.
type Claim = (Option<(Rank, KeyId)>, BTreeSet<Day>);

/// The people to whom the neighbours belong, those with most days first.
fn owners<E>(
    graph: &mut Graph<'_, E>,
    (asset, asset_row): (KeyId, &VertexRow),
    neighbours: &[Leader],
) -> Result<Vec<CandidateOwner>, E> {
    let mut by_root: BTreeMap<KeyId, Claim> = BTreeMap::new();
    // A customer who books for another stays the owner of their own device. One who mistypes the
    // address stays the owner of their phone, too.
    let is_device = graph.rules.is_device(asset_row.rank);
    let is_booked = |contact: &KeyId, days: &LinkRow| {
        neighbours.iter().any(|Leader { row: login, link, .. }| {
            let is_foreign = match &login.class {
                Class::Proxy { foreign, .. } if foreign.contains(contact) => is_device,
                _ => login.replaced.contains(contact),
            };
            is_foreign && days.days.keys().all(|day| link.days.contains_key(day))
        })
    };
    for Leader { vertex, row, link, .. } in neighbours {
        if is_booked(vertex, link) {
            continue;
        }
        // A neighbour that belongs to the asset itself determines nothing.
        let Some(holder) = row.placement.holder(*vertex).filter(|holder| *holder != asset) else {
            continue;
        };
        let Some(root) = profile_root(graph, holder)? else {
            continue;
        };
        let Some(rank) = graph.vertex(holder)?.map(|row| row.rank) else {
            continue;
        };
        if exclusion::excluding(graph, asset_row, root)?.is_some() {
            continue;
        }
        let (best, days) = by_root.entry(root).or_default();
        *best = Some(best.map_or((rank, holder), |best| best.min((rank, holder))));
        days.extend(link.days.keys());
    }
    let mut owners: Vec<CandidateOwner> = by_root
        .into_values()
        .filter_map(|(best, days)| {
            let (_, holder) = best?;
            Some(CandidateOwner { holder, days })
        })
        .collect();
    sort_owners(&mut owners);
    Ok(owners)
}

/// The neighbour that links an asset to its owner: the one with most days.
pub(crate) fn linking_neighbour<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    owner: KeyId,
) -> Result<Option<KeyId>, E> {
    let Some(row) = graph.shared_vertex(asset)? else {
        return Ok(None);
    };
    let near = owner_candidates(graph, asset, &row)?.near;
    for neighbours in near.into_values() {
        let theirs = neighbours.into_iter().filter(|one| one.holder() == Some(owner));
        if let Some(best) = theirs.max_by_key(|one| (one.link.days.len(), Reverse(one.neighbour))) {
            return Ok(Some(best.neighbour));
        }
    }
    Ok(None)
}

/// Enqueues the assets whose owner may have changed together with a vertex.
///
/// With `all` these are all assets that were seen with the vertex. Otherwise they are only those
/// that were seen with others, too: for the rest the owner is the same vertex, in another profile.
pub(crate) fn enqueue_dependents<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    all: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(());
    };
    let rules = graph.rules;
    let layer = if rules.is_person(&row) { 0 } else { rules.namespace(row.rank).layer };
    let holder = row.placement.holder(vertex);
    if holder == Some(vertex) {
        namesakes::sharer_moved(graph, vertex, work)?;
    }
    // Assets follow an asset of their own layer if it was seen with a person.
    let leads = matches!(row.placement, Placement::Owned { direct: true, .. });
    let mut near = neighbours::followers(graph, vertex)?;
    let ranks: Vec<Rank> = row.neighbours.keys().copied().collect();
    for rank in ranks {
        if rules.namespace(rank).layer >= layer.max(1) && !rules.is_hub(&row, rank) {
            near.extend(neighbours::neighbours(graph, vertex, |_, other| other == rank)?);
        }
    }
    for (neighbour, rank) in near {
        let Some(asset) = graph.vertex(neighbour)? else {
            continue;
        };
        let weaker = rules.namespace(rank).layer > layer;
        if rules.is_person(asset) || !(weaker || all || leads) {
            continue;
        }
        let follows = match &asset.placement {
            Placement::Owned { owner, direct } => Some(*owner) == holder && (weaker || !direct),
            _ => false,
        };
        if all || has_several_candidates(asset, rules) {
            work.add(Stage::ownership(rules.namespace(rank).layer), neighbour);
        }
        if follows {
            work.add(Stage::SHARED_ASSETS, neighbour);
        }
    }
    Ok(())
}

/// Whether several neighbours could determine the owner of the asset.
fn has_several_candidates(asset: &VertexRow, rules: &Rules) -> bool {
    let layer = rules.namespace(asset.rank).layer;
    let near = asset.neighbours.iter().chain(&asset.mails).chain(&asset.claims);
    let near = near.filter(|(rank, _)| rules.namespace(**rank).layer <= layer);
    near.map(|(_, count)| *count).sum::<u32>() > 1
}
