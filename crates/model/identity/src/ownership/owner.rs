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
//! - If only names of others were typed on an asset, it does not belong to the person of a mailbox
//!   that was typed there: somebody gave the address of another.
//! - The owner is a function of the links of the asset and of the owners of its neighbours.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{
    Class, Day, KeyId, LinkRow, Placement, Rank, Reason, RowValue, Rules, SafeguardsRow, Stage,
    Trust, VertexRow,
};
use crate::ownership::kept_browsers::is_left_out;
use crate::ownership::membership::{
    detach, has_no_owner, profile_root, set_placement, sync_member_rows, write_profile,
};
use crate::ownership::periods::{CandidateOwner, choose_placement, shared_by, sort_owners};
use crate::ownership::refused_owners::{self, Refusals};
use crate::ownership::{exclusion, kept_owners};
use crate::people::candidates::remove_candidates;
use crate::people::traits::{first_names, people_despite_slips};
use crate::store::bonds::Bonds;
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
        return Ok(());
    }
    if row.is_isolated() {
        return make_own_profile(graph, asset, work);
    }
    let safeguards = graph.safeguards(asset)?;
    if graph.rules.is_public(&row) || safeguards.is_hub() {
        let unowned = Placement::Unowned { sharers: BTreeSet::new() };
        return set_placement(graph, asset, unowned, work);
    }
    let Surroundings { near, same_layer, refused, has_several_names, .. } =
        owner_candidates(graph, asset, &row)?;
    if let Some(placement) = by_neighbours(graph, (asset, &row), near, &safeguards)? {
        // A row that is still shared would be copied to be changed.
        drop(row);
        return set_placement(graph, asset, placement, work);
    }
    let stays_shared =
        safeguards.is_shared() || safeguards.owners().is_some_and(|kept| kept.is_shared);
    if has_several_names || stays_shared {
        // It would join the people whom their mailbox keeps apart, as the id of an import does.
        return set_placement(graph, asset, Placement::Unowned { sharers: BTreeSet::new() }, work);
    }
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
) -> Result<Option<Placement>, E> {
    let sharing = graph.rules.namespace(row.rank).sharing;
    for ((credibility, source), neighbours) in near {
        let owners = owners(graph, (asset, row), &neighbours)?;
        if owners.is_empty() {
            continue;
        }
        // Other assets of the layer follow this one only if its owner depends on none of them.
        let direct = source < Source::SameLayer && credibility == Credibility::Stated;
        if safeguards.is_shared() {
            return Ok(Some(shared_by(&owners, direct)));
        }
        let Some(kept) = safeguards.owners() else {
            return Ok(Some(choose_placement(&owners, direct, sharing, graph.rules)));
        };
        let linked = neighbours.iter().filter_map(|(vertex, row, _)| row.placement.holder(*vertex));
        return kept_owners::placement(graph, kept, (owners, &linked.collect()), (direct, sharing));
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

/// Neighbours of an asset that can determine its owner, by precedence.
type Neighbours = BTreeMap<(Credibility, Source), Vec<(KeyId, Arc<VertexRow>, Arc<LinkRow>)>>;

/// The credibility of evidence about the owner of an asset, in order of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Credibility {
    /// The most trusted sources saw the two together.
    Stated,
    /// They saw a mail to the person opened on the asset. It may have been forwarded.
    Mailed,
    /// Less trusted sources saw the two together.
    Claimed,
}

/// The kinds of neighbours that determine an owner, in order of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    People,
    /// Assets of a stronger layer.
    Layer(u8),
    SameLayer,
}

/// The neighbours of an asset.
#[derive(Default)]
pub(crate) struct Surroundings {
    /// Those that can determine its owner.
    near: Neighbours,
    /// Whether any is of its own layer.
    same_layer: bool,
    /// The linked mailboxes that it does not follow.
    pub(crate) refused: Refusals,
    /// The same of claims and mails. Anyone can add them, so they are not stored.
    pub(crate) refused_claims: Refusals,
    /// Whether several people gave a shared mailbox with it.
    has_several_names: bool,
}

/// Reads the neighbours of an asset.
pub(crate) fn owner_candidates<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    row: &VertexRow,
) -> Result<Surroundings, E> {
    let mut found = Surroundings::default();
    let own_layer = graph.rules.namespace(row.rank).layer;
    let names = first_names(graph, asset, row)?;
    for (bonds, rank) in bonds(row, graph.rules) {
        let layer = graph.rules.namespace(rank).layer;
        // Claims within a layer could make two assets follow each other.
        let is_weaker = layer > own_layer || layer == own_layer && bonds != Bonds::Links;
        if is_weaker || graph.rules.is_hub(row, rank) {
            continue;
        }
        found.same_layer |= layer == own_layer;
        for (key, value) in graph.scan(&bonds.towards(asset, rank), None, usize::MAX)? {
            let Some(neighbour) = Bonds::neighbour(&key) else {
                continue;
            };
            let rules = graph.rules;
            let Some(other) = graph.shared_vertex(neighbour)? else {
                continue;
            };
            let recurs = value.recurs();
            let has_stopped = bonds == Bonds::Links
                && (rules.stops(row, rank, recurs) || rules.stops(&other, row.rank, recurs));
            if has_stopped || is_left_out(graph, bonds, (neighbour, rank), (asset, row.rank))? {
                continue;
            }
            if let Some(reason) = refused_owners::reason(graph, &names, neighbour, &other)? {
                let refused = if bonds == Bonds::Links {
                    &mut found.refused
                } else {
                    &mut found.refused_claims
                };
                refused.insert(neighbour, reason);
                continue;
            }
            if !can_determine_owner(&other, asset, row, rules) {
                continue;
            }
            let link = match value {
                RowValue::Link(link) => link,
                _ => {
                    let key = bonds.keys((asset, row.rank), (neighbour, rank)).0;
                    graph.link_at(&key)?.unwrap_or_default()
                }
            };
            let is_admitted = match bonds {
                Bonds::Links => true,
                Bonds::Mails => !rules.mails_too_many(&other, row.rank),
                Bonds::Claims => rules.admits_claim(row, &other, &link),
            };
            if !is_admitted {
                continue;
            }
            let source = if rules.is_person(&other) {
                Source::People
            } else if layer < own_layer {
                Source::Layer(layer)
            } else if matches!(other.placement, Placement::Owned { direct: true, .. }) {
                Source::SameLayer
            } else {
                continue;
            };
            let credibility = match bonds {
                Bonds::Links => Credibility::Stated,
                Bonds::Mails => Credibility::Mailed,
                // No trusted evidence mentions the asset, so this is as credible as a link.
                Bonds::Claims if row.trust() == Trust::Public => Credibility::Stated,
                Bonds::Claims => Credibility::Claimed,
            };
            found.near.entry((credibility, source)).or_default().push((neighbour, other, link));
        }
    }
    found.has_several_names = found.refused.values().any(|reason| *reason == Reason::SharedMailbox)
        && people_despite_slips(&names, graph.rules).len() > 1;
    Ok(found)
}

/// The namespaces of the neighbours of an asset that can determine its owner.
fn bonds(row: &VertexRow, rules: &Rules) -> Vec<(Bonds, Rank)> {
    let links = row.neighbours.keys().map(|rank| (Bonds::Links, *rank));
    let claims = row.claims.keys().map(|rank| (Bonds::Claims, *rank));
    let claims = claims.filter(|(_, rank)| !rules.claims_too_many(row, *rank));
    let mails = row.mails.keys().map(|rank| (Bonds::Mails, *rank));
    let mails = mails.filter(|(_, rank)| !rules.mails_too_many(row, *rank));
    links.chain(mails).chain(claims).collect()
}

/// Whether the neighbour can determine the owner of the asset.
fn can_determine_owner(other: &VertexRow, asset: KeyId, row: &VertexRow, rules: &Rules) -> bool {
    match &other.class {
        // A phone or card that staff typed belongs to a customer; a device that they carry is
        // theirs.
        Class::Staff { own } => {
            !other.is_blocked() && (rules.namespace(row.rank).layer > 1 || own.contains(&asset))
        }
        Class::Proxy { foreign, .. } if foreign.contains(&asset) => false,
        _ if rules.is_busy(other) => !other.is_blocked() && rules.namespace(row.rank).layer > 1,
        _ => !has_no_owner(other, rules),
    }
}

/// The strongest vertex of a person, and the days on which the asset was seen with any of their
/// vertices.
type Claim = (Option<(Rank, KeyId)>, BTreeSet<Day>);

/// The people to whom the neighbours belong, those with most days first.
fn owners<E>(
    graph: &mut Graph<'_, E>,
    (asset, asset_row): (KeyId, &VertexRow),
    neighbours: &[(KeyId, Arc<VertexRow>, Arc<LinkRow>)],
) -> Result<Vec<CandidateOwner>, E> {
    let mut by_root: BTreeMap<KeyId, Claim> = BTreeMap::new();
    // A customer who books for another stays the owner of their own device.
    let is_booked = |contact: &KeyId, days: &LinkRow| {
        neighbours.iter().any(|(_, login, link)| {
            matches!(&login.class, Class::Proxy { foreign, .. } if foreign.contains(contact))
                && days.days.keys().all(|day| link.days.contains_key(day))
        })
    };
    let is_device = graph.rules.is_device(asset_row.rank);
    for (vertex, row, link) in neighbours {
        if is_device && is_booked(vertex, link) {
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
        let theirs = neighbours
            .into_iter()
            .filter(|(vertex, row, _)| row.placement.holder(*vertex) == Some(owner));
        let best = theirs.max_by_key(|(vertex, _, link)| (link.days.len(), Reverse(*vertex)));
        if let Some((vertex, _, _)) = best {
            return Ok(Some(vertex));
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
