//! The members of a profile in one row, so that a lookup reads no range.
//!
//! ```text
//! profile row ─► vertices ─┬─► vertex row: scope of its own interactions ─┬─► extent row
//!                          └─► member rows: identifiers, assets, strands ─┤
//!                              their vertex rows: standings ──────────────┘
//! ```
//!
//! - An extent is a function of these rows. [`refresh`] derives it again at the end of every
//!   command that changes one of them, so the copy is never outdated.
//! - A profile with more than [`EXTENT_ROWS_MAX`] member rows has no extent and is read from its
//!   ranges. Otherwise a customer with a million browsers would cost a million rows with each
//!   further one.

use crate::model::{
    EXTENT_ROWS_MAX, ExtentRow, IdentifierId, KeyId, Placement, RowKey, Standing, Table,
};
use crate::query::lookup::{Gathered, gather};
use crate::store::graph::Graph;

/// Updates the extents of all profiles that the command has changed. Returns the ids of the
/// profiles that have other members than before, or too many to compare them.
pub(crate) fn refresh<E>(graph: &mut Graph<'_, E>) -> Result<Vec<IdentifierId>, E> {
    let mut holders: Vec<KeyId> = graph.rescoped().iter().copied().collect();
    holders.extend(graph.written_under(Table::Members));
    holders.extend(graph.holders_of_changed_standings());
    holders.sort_unstable();
    holders.dedup();
    let mut roots = graph.written_under(Table::Profile);
    for holder in holders {
        roots.push(match graph.vertex(holder)?.map(|row| &row.placement) {
            Some(Placement::Profile { root }) => *root,
            // An asset without a single owner is a profile of its own.
            _ => holder,
        });
    }
    roots.sort_unstable();
    roots.dedup();
    let mut changed = Vec::new();
    for root in roots {
        let known = graph.extent(root)?;
        let extent = extent(graph, root, known.as_deref())?;
        let both = known.as_deref().zip(extent.as_ref());
        if both.is_none_or(|(known, extent)| !has_same_members(known, extent)) {
            changed.extend(graph.profile(root)?.map(|profile| profile.canonical));
        }
        if known.as_deref() != extent.as_ref() {
            match extent {
                Some(extent) => graph.put(RowKey::Extent { root }, extent)?,
                None => graph.delete(RowKey::Extent { root })?,
            }
        }
    }
    Ok(changed)
}

fn has_same_members(a: &ExtentRow, b: &ExtentRow) -> bool {
    (a.canonical, &a.members, &a.strands) == (b.canonical, &b.members, &b.strands)
}

/// Derives the extent of a profile. Returns `None` if there is none, or it is too large or capped.
pub(crate) fn extent<E>(
    graph: &mut Graph<'_, E>,
    root: KeyId,
    known: Option<&ExtentRow>,
) -> Result<Option<ExtentRow>, E> {
    let Some(profile) = graph.profile(root)? else {
        return Ok(None);
    };
    let Gathered { members, strands, truncated, capped } =
        gather(graph, &profile, EXTENT_ROWS_MAX)?;
    if truncated || capped {
        return Ok(None);
    }
    let standings = members.iter().map(|member| standing(graph, member.vertex, known));
    let standings = standings.collect::<Result<_, E>>()?;
    Ok(Some(ExtentRow { canonical: profile.canonical, members, strands, standings }))
}

fn standing<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    known: Option<&ExtentRow>,
) -> Result<Option<Standing>, E> {
    // A further browser must not cost a read for each earlier one, which the command left alone.
    if let Some(known) = known.filter(|_| !graph.holds(vertex))
        && let Some(at) = known.members.iter().position(|member| member.vertex == vertex)
    {
        return Ok(known.standings[at]);
    }
    let rules = graph.rules;
    Ok(graph.vertex(vertex)?.map(|row| rules.standing(row)))
}
