//! The members of a profile in one row, so that a lookup reads no range.
//!
//! ```text
//! profile row ─► vertices ─┬─► vertex row: scope of its own interactions ─┬─► extent row
//!                          └─► member rows: identifiers, assets, strands ─┘
//! ```
//!
//! - An extent is a function of these rows. [`refresh`] derives it again at the end of every
//!   command that changes one of them, so the copy is never outdated.
//! - A profile with more than [`EXTENT_ROWS_MAX`] member rows has no extent and is read from its
//!   ranges. Otherwise a customer with a million browsers would cost a million rows with each
//!   further one.

use crate::model::{EXTENT_ROWS_MAX, ExtentRow, IdentifierId, KeyId, Placement, RowKey, Table};
use crate::query::lookup::gather;
use crate::store::graph::Graph;

/// Updates the extents of all profiles that the command has changed. Returns the ids of the
/// profiles that have other members than before, or too many to compare them.
pub(crate) fn refresh<E>(graph: &mut Graph<'_, E>) -> Result<Vec<IdentifierId>, E> {
    let mut holders: Vec<KeyId> = graph.rescoped().iter().copied().collect();
    holders.extend(graph.written_under(Table::Members));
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
        let extent = extent(graph, root)?;
        let known = graph.extent(root)?;
        let is_same = known.as_deref() == extent.as_ref();
        if !is_same || extent.is_none() {
            changed.extend(graph.profile(root)?.map(|profile| profile.canonical));
        }
        if !is_same {
            match extent {
                Some(extent) => graph.put(RowKey::Extent { root }, extent)?,
                None => graph.delete(RowKey::Extent { root })?,
            }
        }
    }
    Ok(changed)
}

/// Derives the extent of a profile. Returns `None` if there is none, or it is too large or capped.
fn extent<E>(graph: &mut Graph<'_, E>, root: KeyId) -> Result<Option<ExtentRow>, E> {
    let Some(profile) = graph.profile(root)? else {
        return Ok(None);
    };
    let gathered = gather(graph, &profile, EXTENT_ROWS_MAX)?;
    Ok((!gathered.truncated && !gathered.capped).then_some(ExtentRow {
        canonical: profile.canonical,
        members: gathered.members,
        strands: gathered.strands,
    }))
}
