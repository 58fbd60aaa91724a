//! The holders of a vertex's interactions, as member rows and profile rows.
//!
//! - [`holders`] computes from the row of a vertex who holds it. [`sync_member_rows`] writes the
//!   result.
//! - A vertex that forms a profile holds its own identifiers. A merge of profiles therefore writes
//!   profile and vertex rows, and moves no member row.
//! - The scope of a vertex's own interactions is stored in its row alone, since a mailbox can have
//!   any number of identifiers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{
    Class, Day, DayRange, IdentifierId, IdentifierRow, KeyId, MemberRow, OwnershipPeriod,
    Placement, ProfileRow, Rank, RowKey, RowPrefix, RowValue, Rules, Scope, SortedMap, Stage,
    StrandId, VertexRow,
};
use crate::people::candidates::remove_candidates;
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The strand in the key of a member row that stands for a whole identifier.
pub(crate) const ALL_STRANDS: StrandId = StrandId([0; 16]);

/// Whether the strands stored under a vertex are attributed separately: it does not name one owner,
/// or some strands name another person.
pub(crate) fn attributes_per_strand(row: &VertexRow, rules: &Rules) -> bool {
    !row.foreign.is_empty() || matches!(row.class, Class::Proxy { .. }) || has_no_owner(row, rules)
}

/// Whether a vertex does not name one owner.
pub(crate) fn has_no_owner(row: &VertexRow, rules: &Rules) -> bool {
    row.is_blocked()
        || matches!(row.class, Class::Shared | Class::Staff { .. })
        || matches!(row.placement, Placement::Unowned { .. })
        || rules.is_crowd(row)
        || rules.is_busy(row)
}

/// The vertices that hold a vertex, each with the interactions that belong to it.
pub(crate) fn holders(vertex: KeyId, row: &VertexRow, rules: &Rules) -> SortedMap<KeyId, Scope> {
    if attributes_per_strand(row, rules) {
        let mut holders = SortedMap::from([(vertex, Scope::Strands)]);
        // A lent asset stays an identifier of its owners, although they hold no whole day of it.
        match &row.placement {
            Placement::Owned { owner, .. } => holders.insert(*owner, Scope::Strands),
            Placement::ByDay { periods, .. } => {
                periods.iter().for_each(|one| holders.insert(one.owner, Scope::Days(Vec::new())));
            }
            Placement::Profile { .. } | Placement::Unowned { .. } => {}
        }
        return holders;
    }
    match &row.placement {
        Placement::Profile { .. } | Placement::Unowned { .. } => {
            SortedMap::from([(vertex, Scope::All)])
        }
        Placement::Owned { owner, .. } => SortedMap::from([(*owner, Scope::All)]),
        Placement::ByDay { periods, .. } => {
            let mut holders = scopes_by_owner(periods);
            let all = periods.iter().map(|period| period.days).collect();
            holders.insert(vertex, Scope::Except(all));
            holders
        }
    }
}

/// The scope of each owner.
pub(crate) fn scopes_by_owner(periods: &[OwnershipPeriod]) -> SortedMap<KeyId, Scope> {
    let mut days: BTreeMap<KeyId, Vec<DayRange>> = BTreeMap::new();
    for period in periods {
        days.entry(period.owner).or_default().push(period.days);
    }
    days.into_iter().map(|(owner, days)| (owner, Scope::Days(days))).collect()
}

/// Changes the owner of a vertex, and enqueues everything that depends on it.
pub(crate) fn set_placement<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    placement: Placement,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(());
    };
    if row.placement == placement {
        return sync_member_rows(graph, vertex, work);
    }
    let is_unowned = |placement: &Placement| matches!(placement, Placement::Unowned { .. });
    let was_unowned = is_unowned(&row.placement);
    if matches!(row.placement, Placement::Profile { .. }) {
        remove_candidates(graph, vertex)?;
        detach(graph, vertex, work)?;
    }
    let is_alone = matches!(placement, Placement::Profile { .. });
    if is_unowned(&placement) || was_unowned {
        work.add(Stage::STRANDS, vertex);
    }
    if let Some(row) = graph.vertex_mut(vertex)? {
        row.placement = placement;
    }
    if is_alone {
        write_profile(graph, &BTreeSet::from([vertex]), true, work)?;
    }
    work.add(Stage::ALL_ASSETS, vertex);
    sync_member_rows(graph, vertex, work)
}

/// Removes a vertex from its profile. The others stay together until their task runs.
pub(crate) fn detach<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.vertex(vertex)? else {
        return Ok(());
    };
    let Placement::Profile { root } = row.placement else {
        return Ok(());
    };
    let Some(profile) = graph.profile(root)? else {
        return Ok(());
    };
    let mut rest = profile.vertices.clone();
    rest.remove(&vertex);
    graph.delete(RowKey::Profile { root })?;
    if let Some(row) = graph.vertex_mut(vertex)? {
        row.placement = Placement::Profile { root: vertex };
    }
    work.touch(vertex);
    if rest.is_empty() {
        return Ok(());
    }
    write_profile(graph, &rest, false, work)?;
    let rules = graph.rules;
    for other in rest {
        if let Some(row) = graph.vertex(other)? {
            let stage = if rules.is_person(row) {
                Stage::PEOPLE
            } else {
                Stage::grouping(rules.namespace(row.rank).layer)
            };
            work.add(stage, other);
        }
    }
    Ok(())
}

/// Gives the assets of a vertex that disappears profiles of their own, until their tasks run. Tasks
/// that run earlier must not find an owner that no longer exists.
pub(crate) fn release_owned<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let held = graph.scan(&RowPrefix::Members(vertex), None, usize::MAX)?;
    let assets: BTreeSet<KeyId> = held
        .into_iter()
        .filter_map(|(key, _)| match key {
            RowKey::Member { vertex: asset, strand, .. }
                if asset != vertex && strand == ALL_STRANDS =>
            {
                Some(asset)
            }
            _ => None,
        })
        .collect();
    for asset in assets {
        set_placement(graph, asset, Placement::Profile { root: asset }, work)?;
        invalidate::vertex_changed(graph, asset, work)?;
    }
    Ok(())
}

/// Writes the profile that these vertices form, and returns its root: the vertex of the smallest
/// identifier of the strongest namespace. The root therefore depends on the vertices alone.
pub(crate) fn write_profile<E>(
    graph: &mut Graph<'_, E>,
    vertices: &BTreeSet<KeyId>,
    stable: bool,
    work: &mut Worklist,
) -> Result<Option<KeyId>, E> {
    let mut best: Option<(Rank, IdentifierId, KeyId)> = None;
    let mut contested = 0;
    for vertex in vertices {
        if let Some(row) = graph.vertex(*vertex)? {
            let candidate = (row.rank, row.canonical, *vertex);
            best = Some(best.map_or(candidate, |best| best.min(candidate)));
            contested += row.candidates;
        }
    }
    let Some((_, canonical, root)) = best else {
        return Ok(None);
    };
    for vertex in vertices {
        let Some(row) = graph.vertex(*vertex)? else {
            continue;
        };
        if row.placement != (Placement::Profile { root }) {
            if let Some(row) = graph.vertex_mut(*vertex)? {
                row.placement = Placement::Profile { root };
            }
            work.touch(*vertex);
        }
    }
    let profile = ProfileRow { canonical, vertices: vertices.clone(), stable, contested };
    let old = graph.profile(root)?;
    if old.as_deref() != Some(&profile) {
        if old.is_none_or(|old| old.canonical != canonical) {
            work.touch(root);
        }
        graph.put(RowKey::Profile { root }, profile)?;
    }
    Ok(Some(root))
}

/// Writes the member rows of a vertex according to its row, and the profile of an asset without an
/// owner.
pub(crate) fn sync_member_rows<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(());
    };
    keep_own_profile(graph, vertex, &row)?;
    let new = holders(vertex, &row, graph.rules);
    if new == row.holders {
        return Ok(());
    }
    let was_per_strand = row.holders.values().any(|scope| *scope == Scope::Strands);
    let is_per_strand = new.values().any(|scope| *scope == Scope::Strands);
    let left: Vec<&KeyId> = row.holders.keys().filter(|h| !new.contains_key(h)).collect();
    let other = |(holder, scope): &(&KeyId, &Scope)| match row.holders.get(holder) {
        Some(known) => known != *scope && **holder != vertex,
        None => true,
    };
    let entered: Vec<(&KeyId, &Scope)> = new.iter().filter(other).collect();
    if !left.is_empty() || !entered.is_empty() {
        for (id, identifier) in identifiers(graph, vertex)? {
            for holder in &left {
                graph.delete(member_key(**holder, vertex, id, ALL_STRANDS))?;
            }
            for (holder, scope) in &entered {
                put_full_member(graph, **holder, (vertex, row.rank), (id, &identifier), scope)?;
            }
        }
    }
    let has_strands = row.attributed_strands > 0;
    // A row that is still shared would be copied to be changed.
    drop(row);
    if let Some(row) = graph.vertex_mut(vertex)? {
        row.holders = new;
    }
    graph.rescope(vertex);
    work.touch(vertex);
    if was_per_strand != is_per_strand || has_strands {
        work.add(Stage::STRANDS, vertex);
    }
    Ok(())
}

/// Writes the profile of an asset that is lent, or unowned on some days or always, so that its
/// interactions are found.
fn keep_own_profile<E>(graph: &mut Graph<'_, E>, vertex: KeyId, row: &VertexRow) -> Result<(), E> {
    let alone = match row.placement {
        Placement::Profile { .. } => return Ok(()),
        Placement::Owned { .. } if !row.is_lent() => None,
        _ => Some(ProfileRow {
            canonical: row.canonical,
            vertices: BTreeSet::from([vertex]),
            stable: true,
            contested: row.candidates,
        }),
    };
    if graph.profile(vertex)?.as_deref() != alone.as_ref() {
        match alone {
            Some(profile) => graph.put(RowKey::Profile { root: vertex }, profile)?,
            None => graph.delete(RowKey::Profile { root: vertex })?,
        }
    }
    Ok(())
}

/// The identifiers of a vertex, in order of id.
pub(crate) fn identifiers<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
) -> Result<Vec<(IdentifierId, Arc<IdentifierRow>)>, E> {
    let rows = graph.scan(&RowPrefix::Identifiers(vertex), None, usize::MAX)?;
    let typed = rows.into_iter().filter_map(|row| match row {
        (RowKey::Identifier { id, .. }, RowValue::Identifier(row)) => Some((id, row)),
        _ => None,
    });
    Ok(typed.collect())
}

/// Writes the member row of a whole identifier. The scope of a holder's own identifiers is in its
/// vertex row instead.
pub(crate) fn put_full_member<E>(
    graph: &mut Graph<'_, E>,
    holder: KeyId,
    (vertex, rank): End,
    (id, identifier): (IdentifierId, &IdentifierRow),
    scope: &Scope,
) -> Result<(), E> {
    let scope = if holder == vertex { Scope::All } else { scope.clone() };
    let key = member_key(holder, vertex, id, ALL_STRANDS);
    graph.put(key, member_row(identifier, rank, scope))
}

pub(crate) fn member_key(
    holder: KeyId,
    vertex: KeyId,
    id: IdentifierId,
    strand: StrandId,
) -> RowKey {
    RowKey::Member { holder, vertex, id, strand }
}

pub(crate) fn member_row(identifier: &IdentifierRow, rank: Rank, scope: Scope) -> MemberRow {
    MemberRow {
        rank,
        canonical: identifier.canonical.clone(),
        key: identifier.key.clone(),
        is_anchor: identifier.anchors > 0,
        scope,
    }
}

/// Joins successive days into ranges.
pub(crate) fn day_ranges(days: impl IntoIterator<Item = Day>) -> Vec<DayRange> {
    let mut ranges: Vec<DayRange> = Vec::new();
    for day in days {
        match ranges.last_mut() {
            Some(range) if range.last.0 + 1 == day.0 => range.last = day,
            _ => ranges.push(DayRange { first: day, last: day }),
        }
    }
    ranges
}

/// The root of the one profile that a vertex forms or belongs to.
pub(crate) fn profile_root<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Option<KeyId>, E> {
    let Some(holder) = graph.vertex(vertex)?.and_then(|row| row.placement.holder(vertex)) else {
        return Ok(None);
    };
    Ok(match graph.vertex(holder)?.map(|row| &row.placement) {
        Some(Placement::Profile { root }) => Some(*root),
        _ => None,
    })
}
