//! Attribution of strands whose anchor is unowned, or belongs to another person than the one that
//! the strand names: each goes to the owner of its next identifier.
//!
//! - Under a shared phone or card, a strand with the first name of one sharer belongs to that
//!   sharer.
//! - A strand without any owner stays with the anchor, so that no interaction is lost.

use std::collections::BTreeSet;

use crate::model::{
    AttributionRow, Class, KeyId, Placement, Rank, RowKey, RowPrefix, Rules, Scope, Sharing,
    SortedMap, StrandId, VertexRow,
};
use crate::ownership::membership::{
    attributes_per_strand, has_no_owner, member_key, member_row, scopes_by_owner,
};
use crate::people::traits::first_names;
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The number of strands that one task attributes at a time.
const STRANDS_MAX: usize = 64;

/// Attributes strands of a vertex after the key `after`. Returns the key from which to continue, if
/// there are more.
pub(crate) fn attribute_all<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    let rows = graph.scan(&RowPrefix::VertexEvidence(vertex), after.as_ref(), STRANDS_MAX)?;
    let last = (rows.len() == STRANDS_MAX).then(|| rows.last().map(|(key, _)| *key)).flatten();
    let strands: BTreeSet<StrandId> = rows
        .into_iter()
        .filter_map(|(key, _)| match key {
            RowKey::VertexEvidence { strand, .. } => Some(strand),
            _ => None,
        })
        .collect();
    for strand in strands {
        attribute(graph, strand, work)?;
    }
    Ok(last)
}

/// Attributes one strand.
pub(crate) fn attribute<E>(
    graph: &mut Graph<'_, E>,
    strand: StrandId,
    work: &mut Worklist,
) -> Result<(), E> {
    let old = graph.attribution(strand)?;
    let new = find_holders(graph, strand)?;
    if old.as_deref() == new.as_ref() {
        return Ok(());
    }
    remove(graph, strand, work)?;
    let Some(new) = new else {
        return Ok(());
    };
    count_strands(graph, &new, 1)?;
    let rank = graph.vertex(new.anchor_vertex)?.map(|row| row.rank);
    if let (Some(rank), Some(identifier)) = (rank, graph.identifier(new.anchor)?) {
        for (holder, scope) in &new.holders {
            let key = member_key(*holder, new.anchor_vertex, new.anchor, strand);
            graph.put(key, member_row(&identifier, rank, scope.clone()));
            work.touch(*holder);
        }
    }
    graph.put(RowKey::Attribution { strand }, new);
    Ok(())
}

/// Removes the attribution of a strand at once. The vertices of its evidence may no longer exist
/// when the strand is attributed again.
pub(crate) fn remove<E>(
    graph: &mut Graph<'_, E>,
    strand: StrandId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(old) = graph.attribution(strand)? else {
        return Ok(());
    };
    for holder in old.holders.keys() {
        graph.delete(member_key(*holder, old.anchor_vertex, old.anchor, strand));
        work.touch(*holder);
    }
    graph.delete(RowKey::Attribution { strand });
    count_strands(graph, &old, -1)
}

/// Updates the number of separately attributed strands of each vertex.
fn count_strands<E>(graph: &mut Graph<'_, E>, row: &AttributionRow, by: i32) -> Result<(), E> {
    for vertex in &row.vertices {
        if let Some(row) = graph.vertex_mut(*vertex)? {
            row.attributed_strands = row.attributed_strands.saturating_add_signed(by);
        }
    }
    Ok(())
}

/// The holders of a strand, if its anchor is unowned.
fn find_holders<E>(
    graph: &mut Graph<'_, E>,
    strand: StrandId,
) -> Result<Option<AttributionRow>, E> {
    let evidence = graph.counted_evidence(strand)?;
    let Some(first) = evidence.first() else {
        return Ok(None);
    };
    let Some(anchor_vertex) = graph.anchor_of(first) else {
        return Ok(None);
    };
    let rules = graph.rules;
    if !graph.vertex(anchor_vertex)?.is_some_and(|row| attributes_per_strand(row, rules)) {
        return Ok(None);
    }
    let mut by_rank: Vec<(Rank, KeyId)> =
        graph.vertices_of(first).into_iter().map(|(vertex, rank)| (rank, vertex)).collect();
    by_rank.sort();
    let names: BTreeSet<&String> = evidence.iter().flat_map(|e| e.first_names.keys()).collect();
    let vertices = by_rank.iter().map(|(_, vertex)| *vertex).collect();
    let holders = match graph.safeguards(anchor_vertex)?.followed_by(&vertices) {
        Some(vertex) => {
            let owners = graph.vertex(vertex)?.and_then(|row| owners(row, vertex, anchor_vertex));
            owners.unwrap_or_else(|| SortedMap::from([(vertex, Scope::All)]))
        }
        None => first_holders(graph, &by_rank, anchor_vertex, &names)?,
    };
    Ok(Some(AttributionRow { anchor: first.anchor, anchor_vertex, vertices, holders }))
}

/// The holders of a strand according to the first of its vertices that has any.
fn first_holders<E>(
    graph: &mut Graph<'_, E>,
    strand: &[(Rank, KeyId)],
    anchor: KeyId,
    names: &BTreeSet<&String>,
) -> Result<SortedMap<KeyId, Scope>, E> {
    let mut contact = None;
    for (rank, vertex) in strand {
        if is_about_customer(graph, *vertex, strand)? {
            contact = household_contact(graph, strand)?;
            continue;
        }
        // The device is that of the person who typed.
        if contact.is_some() && graph.rules.is_device(*rank) {
            continue;
        }
        if let Some(holders) = holders_by(graph, *vertex, anchor, names)? {
            return Ok(holders);
        }
    }
    Ok(SortedMap::from([(contact.unwrap_or(anchor), Scope::All)]))
}

/// The strongest contact of a strand that several people share. A strand about one of them stays
/// with it, since the login that served them would collect strangers.
fn household_contact<E>(
    graph: &mut Graph<'_, E>,
    strand: &[(Rank, KeyId)],
) -> Result<Option<KeyId>, E> {
    let rules = graph.rules;
    for (_, vertex) in strand.iter().filter(|(rank, _)| rules.is_contact(*rank)) {
        if graph.vertex(*vertex)?.is_some_and(|row| has_no_owner(row, rules) && !row.is_blocked()) {
            return Ok(Some(*vertex));
        }
    }
    Ok(None)
}

/// Whether a login serves customers, and the strand is about one of them.
fn is_about_customer<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    strand: &[(Rank, KeyId)],
) -> Result<bool, E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(login)? else {
        return Ok(false);
    };
    Ok(strand.iter().any(|(rank, vertex)| {
        *vertex != login && rules.namespace(*rank).describes && serves(row, (*vertex, *rank), rules)
    }))
}

/// Whether a login gave a vertex for one of its customers.
pub(crate) fn serves(login: &VertexRow, (vertex, rank): End, rules: &Rules) -> bool {
    match &login.class {
        Class::Staff { own } => !own.contains(&vertex),
        Class::Proxy { foreign, .. } if foreign.contains(&vertex) => true,
        _ => rules.is_busy(login) && rules.is_hub(login, rank),
    }
}

/// The holders of a strand according to one of its vertices.
fn holders_by<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    anchor: KeyId,
    names: &BTreeSet<&String>,
) -> Result<Option<SortedMap<KeyId, Scope>>, E> {
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(None);
    };
    if let Placement::Unowned { sharers } = &row.placement {
        if graph.rules.namespace(row.rank).sharing != Sharing::ByName || row.is_blocked() {
            return Ok(None);
        }
        return sharer_by_name(graph, sharers, names);
    }
    let is_login = graph.rules.namespace(row.rank).exclusive && !row.is_blocked();
    if has_no_owner(&row, graph.rules) && !is_login {
        return Ok(None);
    }
    // Somebody typed the address of another person.
    let is_foreign = |owner: &String| graph.rules.is_another(owner, names.iter().copied());
    if row.owner_name.as_ref().is_some_and(is_foreign) {
        return Ok(None);
    }
    Ok(owners(&row, vertex, anchor))
}

/// The owners of a vertex, each with the days on which a strand with it is theirs.
fn owners(row: &VertexRow, vertex: KeyId, anchor: KeyId) -> Option<SortedMap<KeyId, Scope>> {
    if let Placement::ByDay { periods, .. } = &row.placement {
        let mut holders = scopes_by_owner(periods);
        // The anchor keeps the days without another owner.
        let others = periods.iter().filter(|period| period.owner != anchor);
        let days = others.map(|period| period.days).collect();
        holders.insert(anchor, Scope::Except(days));
        return Some(holders);
    }
    row.placement.holder(vertex).map(|holder| SortedMap::from([(holder, Scope::All)]))
}

/// The only sharer of an asset with a first name of the strand.
fn sharer_by_name<E>(
    graph: &mut Graph<'_, E>,
    sharers: &BTreeSet<KeyId>,
    names: &BTreeSet<&String>,
) -> Result<Option<SortedMap<KeyId, Scope>>, E> {
    if names.is_empty() {
        return Ok(None);
    }
    let mut found = Vec::new();
    for holder in sharers {
        let Some(row) = graph.shared_vertex(*holder)? else {
            continue;
        };
        let known = first_names(graph, *holder, &row)?;
        let rules = graph.rules;
        let same =
            |(name, _): &(String, u32)| names.iter().any(|given| rules.same_name(name, given));
        if known.iter().any(same) {
            found.push(*holder);
        }
    }
    Ok(match found[..] {
        [holder] => Some(SortedMap::from([(holder, Scope::All)])),
        _ => None,
    })
}
