//! Finds the profile of a vertex in the stored partition.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::{
    Class, ExtentRow, HubSide, IDENTIFIERS_SHOWN_MAX, IdentifierId, KeyId, LAYER_MAX, Lookup,
    Member, MemberIdentifier, Placement, ProfileRow, ProfileView, Rank, RowKey, RowPrefix,
    RowValue, Rules, SHARERS_SHOWN_MAX, SortedMap, StrandPart, VertexRow,
};
use crate::ownership::membership::ALL_STRANDS;
use crate::ownership::refused_owners;
use crate::store::graph::Graph;

pub(crate) fn lookup<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Lookup, E> {
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(Lookup::Unknown);
    };
    let root = root_now(graph, vertex)?;
    let view = view(graph, root.unwrap_or(vertex))?;
    let Some(view) = view else {
        return Ok(Lookup::Unknown);
    };
    if row.is_blocked() {
        return Ok(Lookup::Blocked { profile: view });
    }
    if root.is_some() && !is_crowd_alone(graph, &row, root)? {
        return Ok(Lookup::Profile(view));
    }
    let sides = hub_sides(&row, graph.rules);
    let (sharers, more) = sharers(graph, &row, vertex)?;
    Ok(Lookup::Shared { profile: view, sides, sharers, more })
}

/// The root of the profile of an owner. While tasks are pending, the owner of an asset can be an
/// asset that has an owner itself by now, or several of them.
fn owner_root<E>(graph: &mut Graph<'_, E>, owner: KeyId) -> Result<KeyId, E> {
    let mut current = owner;
    for _ in 0..=LAYER_MAX {
        match graph.vertex(current)?.map(|row| &row.placement) {
            Some(Placement::Profile { root }) => return Ok(*root),
            Some(Placement::Owned { owner, .. }) => current = *owner,
            _ => break,
        }
    }
    Ok(current)
}

/// The present owner of an asset. A vertex that forms a profile has none.
pub(crate) fn owner_now<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Option<KeyId>, E> {
    Ok(match graph.vertex(vertex)?.map(|row| &row.placement) {
        Some(Placement::Owned { owner, .. }) => Some(*owner),
        Some(Placement::ByDay { periods, handed_on }) if *handed_on => {
            periods.last().map(|period| period.owner)
        }
        _ => None,
    })
}

/// The root of the profile that a vertex belongs to now, directly or through its present owner.
pub(crate) fn root_now<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Option<KeyId>, E> {
    let is_owned =
        matches!(graph.vertex(vertex)?.map(|row| &row.placement), Some(Placement::Owned { .. }));
    match owner_now(graph, vertex)? {
        Some(owner) if is_owned => owner_root(graph, owner).map(Some),
        Some(owner) => person_root(graph, owner),
        None => person_root(graph, vertex),
    }
}

fn person_root<E>(graph: &mut Graph<'_, E>, holder: KeyId) -> Result<Option<KeyId>, E> {
    Ok(match graph.vertex(holder)?.map(|row| &row.placement) {
        Some(Placement::Profile { root }) => Some(*root),
        _ => None,
    })
}

/// Whether the vertex is a mailbox of several people, and no operator fact linked it to one of
/// them.
fn is_crowd_alone<E>(
    graph: &Graph<'_, E>,
    row: &VertexRow,
    root: Option<KeyId>,
) -> Result<bool, E> {
    if row.class != Class::Shared && !graph.rules.is_crowd(row) {
        return Ok(false);
    }
    let profile = match root {
        Some(root) => graph.profile(root)?,
        None => None,
    };
    Ok(profile.is_none_or(|profile| profile.vertices.len() == 1))
}

/// The namespaces of people whose caps the vertex exceeds. A customer with a million browsers
/// exceeds none.
pub(crate) fn hub_sides(row: &VertexRow, rules: &Rules) -> Vec<HubSide> {
    let people =
        |rank: Rank| rules.namespace(rank).describes && rules.hub_side(row, rank) == Some(rank);
    let sides = row.neighbours.iter().filter(|(rank, _)| people(**rank));
    sides
        .map(|(rank, count)| HubSide {
            rank: *rank,
            neighbours: *count,
            cap: rules.cap(row.rank, *rank),
        })
        .collect()
}

/// The profiles that share a vertex, in order of id, and whether there are more. They are those of
/// its owners, or else of the people whose accounts, addresses, numbers or cards were seen with it.
fn sharers<E>(
    graph: &mut Graph<'_, E>,
    row: &VertexRow,
    vertex: KeyId,
) -> Result<(Vec<IdentifierId>, bool), E> {
    let mut holders: BTreeSet<KeyId> = match &row.placement {
        Placement::ByDay { periods, .. } => periods.iter().map(|period| period.owner).collect(),
        Placement::Unowned { sharers } => sharers.clone(),
        _ => BTreeSet::new(),
    };
    let mut more = false;
    if holders.is_empty() {
        let ranks = row.neighbours.keys().copied();
        let describing: Vec<Rank> =
            ranks.filter(|rank| graph.rules.namespace(*rank).describes).collect();
        for rank in describing {
            let prefix = RowPrefix::LinksTowards(vertex, rank);
            let rows = graph.scan(&prefix, None, SHARERS_SHOWN_MAX + 1)?;
            more |= rows.len() > SHARERS_SHOWN_MAX;
            for (key, _) in rows.into_iter().take(SHARERS_SHOWN_MAX) {
                let RowKey::Link { neighbour, .. } = key else {
                    continue;
                };
                let placement = graph.vertex(neighbour)?.map(|row| &row.placement);
                holders.extend(placement.and_then(|placement| placement.holder(neighbour)));
            }
        }
    }
    if graph.rules.is_mailbox(row.rank) {
        // People who gave the mailbox with their name, and have nothing but a browser.
        let refused = refused_owners::stored(graph, vertex, SHARERS_SHOWN_MAX + 1)?;
        more |= usize::try_from(row.candidates).is_ok_and(|all| all > SHARERS_SHOWN_MAX + 1);
        holders.extend(refused.into_keys());
    }
    let mut ids = BTreeSet::new();
    for holder in holders {
        if let Some(root) = person_root(graph, holder)?
            && let Some(profile) = graph.profile(root)?
        {
            ids.insert(profile.canonical);
        }
    }
    more |= ids.len() > SHARERS_SHOWN_MAX;
    Ok((ids.into_iter().take(SHARERS_SHOWN_MAX).collect(), more))
}

/// The profile of a root, with its members.
pub(crate) fn view<E>(graph: &mut Graph<'_, E>, root: KeyId) -> Result<Option<ProfileView>, E> {
    let mut known = SortedMap::new();
    let (canonical, gathered) = match graph.extent(root)? {
        Some(extent) => {
            let ExtentRow { canonical, members, strands, standings } = Arc::unwrap_or_clone(extent);
            let standings = members.iter().zip(standings);
            known = standings.filter_map(|(one, own)| Some((one.vertex, own?))).collect();
            let gathered = Gathered { members, strands, truncated: false, capped: false };
            (canonical, gathered)
        }
        None => {
            let Some(profile) = graph.profile(root)? else {
                return Ok(None);
            };
            let gathered = gather(graph, &profile, IDENTIFIERS_SHOWN_MAX)?;
            (profile.canonical, gathered)
        }
    };
    let pending = is_pending(graph, &gathered.members)?;
    Ok(Some(ProfileView {
        root,
        canonical,
        members: gathered.members,
        strands: gathered.strands,
        standings: known,
        pending,
        truncated: gathered.truncated,
        capped: gathered.capped,
    }))
}

/// The members of a profile, as read from its rows.
pub(crate) struct Gathered {
    /// The vertices, the strongest first.
    pub(crate) members: Vec<Member>,
    /// The strands that are stored under unowned identifiers.
    pub(crate) strands: Vec<StrandPart>,
    /// Whether the limit left member rows out.
    pub(crate) truncated: bool,
    /// Whether a vertex exceeds a cap of devices or browsers.
    pub(crate) capped: bool,
}

/// Reads at most `rows_max` member rows of a profile.
pub(crate) fn gather<E>(
    graph: &mut Graph<'_, E>,
    profile: &ProfileRow,
    rows_max: usize,
) -> Result<Gathered, E> {
    let mut members: Vec<Member> = Vec::with_capacity(profile.vertices.len());
    let mut strands = Vec::new();
    let mut left = rows_max;
    let (mut truncated, mut capped) = (false, false);
    let rules = graph.rules;
    for holder in &profile.vertices {
        let row = graph.vertex(*holder)?;
        capped |= row.is_some_and(|row| rules.is_capped(row));
        let own_scope = row.and_then(|row| row.holders.get(holder).cloned());
        let mut rows = graph.scan(&RowPrefix::Members(*holder), None, left + 1)?;
        truncated = rows.len() > left;
        rows.truncate(left);
        left -= rows.len();
        for (key, value) in rows {
            let (RowKey::Member { vertex, id, strand, .. }, RowValue::Member(row)) = (key, value)
            else {
                continue;
            };
            if strand != ALL_STRANDS {
                strands.push(StrandPart {
                    anchor: id,
                    rank: row.rank,
                    strand,
                    scope: row.scope.clone(),
                });
                continue;
            }
            // The rows of one vertex follow each other.
            if members.last().is_none_or(|member| member.vertex != vertex) {
                let key = row.key.clone().unwrap_or_else(|| row.canonical.clone());
                let own = own_scope.clone().filter(|_| vertex == *holder);
                members.push(Member {
                    vertex,
                    rank: row.rank,
                    key,
                    scope: own.unwrap_or_else(|| row.scope.clone()),
                    // Most vertices have one identifier.
                    identifiers: Vec::with_capacity(1),
                });
            }
            if let Some(member) = members.last_mut() {
                member.identifiers.push(MemberIdentifier {
                    id,
                    canonical: row.canonical.clone(),
                    is_anchor: row.is_anchor,
                });
            }
        }
        if truncated {
            break;
        }
    }
    members.sort_by_key(|member| (member.rank, smallest(member), member.vertex));
    strands.sort_by_key(|part| (part.rank, part.anchor, part.strand));
    Ok(Gathered { members, strands, truncated, capped })
}

/// Whether a task on a member is pending. Usually none is pending at all, which costs one read.
fn is_pending<E>(graph: &Graph<'_, E>, members: &[Member]) -> Result<bool, E> {
    if graph.pending_before()? == 0 {
        return Ok(false);
    }
    for member in members {
        let prefix = RowPrefix::PendingOf(member.vertex.0);
        if !graph.scan(&prefix, None, 1)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn smallest(member: &Member) -> Option<IdentifierId> {
    member.identifiers.first().map(|identifier| identifier.id)
}
