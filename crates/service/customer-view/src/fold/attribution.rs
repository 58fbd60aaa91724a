//! Finds the profile of an interaction by its anchor, strand and day.
//!
//! ```text
//! anchor ─► vertex ─► its holder on the day                         ─► the holder's profile
//!             └ none ─► its strand ─► the strand's holder on the day ──┘
//! ```
//!
//! - An interaction without a holder belongs to the profile of the anchor itself.
//! - It uses point reads only. Interactions of an anchor are adjacent, so the result is cached for
//!   the next one.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_error::Error;
use acquaint_identity::{
    IdentifierId, KeyId, Placement, Reader, RowKey, RowValue, Scope, SortedMap, StrandId, VertexRow,
};
use acquaint_profile::Day;

use crate::context::ReadContext;

/// Cached holders and strands of one anchor.
const KEPT_MAX: usize = 4_096;

type Holders = SortedMap<KeyId, Scope>;

/// The attribution under the last requested anchor.
#[derive(Default)]
pub struct Attribution {
    anchor: Option<IdentifierId>,
    /// The vertex of the anchor and its row. None if identity does not know the anchor.
    vertex: Option<(KeyId, Arc<VertexRow>)>,
    strands: BTreeMap<StrandId, Holders>,
    profiles: BTreeMap<KeyId, Option<IdentifierId>>,
}

impl Attribution {
    /// The id of the profile of an interaction. None if identity does not know its anchor.
    pub fn of(
        &mut self,
        context: &ReadContext<'_>,
        anchor: acquaint_profile::IdentifierId,
        strand: acquaint_profile::StrandId,
        day: Day,
    ) -> Result<Option<IdentifierId>, Error> {
        self.turn_to(context, IdentifierId(anchor.0))?;
        let Some((vertex, row)) = &self.vertex else {
            return Ok(None);
        };
        let (vertex, holders) = (*vertex, &row.holders);
        let by_strand = holders.values().any(|scope| *scope == Scope::Strands);
        let holders = if by_strand {
            let strand = StrandId(strand.0);
            if !self.strands.contains_key(&strand) {
                let found = holders_of_strand(context, strand)?;
                keep(&mut self.strands, strand, found);
            }
            self.strands.get(&strand)
        } else {
            Some(holders)
        };
        let day = acquaint_identity::Day(day.0);
        let holder = holders.into_iter().flatten();
        let holder = holder
            .filter(|(_, scope)| scope.contains(day))
            .map(|(holder, _)| *holder)
            .next()
            .unwrap_or(vertex);
        if let Some(found) = self.profiles.get(&holder) {
            return Ok(*found);
        }
        let of_holder = if holder == vertex { Some(row.clone()) } else { row_of(context, holder)? };
        // A lent phone or card itself holds the messages that are not its owner's.
        let placed = of_holder.filter(|row| !row.is_lent()).map(|row| row.placement.clone());
        let found = profile_of_placed(context, holder, placed)?;
        keep(&mut self.profiles, holder, found);
        Ok(found)
    }

    fn turn_to(&mut self, context: &ReadContext<'_>, anchor: IdentifierId) -> Result<(), Error> {
        if self.anchor == Some(anchor) {
            return Ok(());
        }
        *self = Self { anchor: Some(anchor), ..Self::default() };
        let rows = context.rows();
        if let Some(vertex) = rows.vertex_of(anchor)?
            && let Some(RowValue::Vertex(row)) = rows.get(&RowKey::Vertex { vertex })?
        {
            self.vertex = Some((vertex, row));
        }
        Ok(())
    }
}

fn keep<K: Ord, V>(kept: &mut BTreeMap<K, V>, key: K, value: V) {
    if kept.len() >= KEPT_MAX {
        kept.clear();
    }
    kept.insert(key, value);
}

fn holders_of_strand(context: &ReadContext<'_>, strand: StrandId) -> Result<Holders, Error> {
    let row = context.rows().get(&RowKey::Attribution { strand })?;
    Ok(match row {
        Some(RowValue::Attribution(row)) => row.holders.clone(),
        // The strand is not processed yet, or is revoked.
        _ => Holders::new(),
    })
}

/// The id of the profile that an identifier belongs to.
pub fn current_profile(
    context: &ReadContext<'_>,
    id: IdentifierId,
) -> Result<Option<IdentifierId>, Error> {
    context.rows().vertex_of(id)?.map_or(Ok(None), |vertex| profile_of(context, vertex))
}

/// The id of the profile of a vertex: its own, that of its person, or that of its owner.
fn profile_of(context: &ReadContext<'_>, vertex: KeyId) -> Result<Option<IdentifierId>, Error> {
    profile_of_placed(context, vertex, placement(context, vertex)?)
}

fn placement(context: &ReadContext<'_>, vertex: KeyId) -> Result<Option<Placement>, Error> {
    Ok(row_of(context, vertex)?.map(|row| row.placement.clone()))
}

fn row_of(context: &ReadContext<'_>, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, Error> {
    Ok(match context.rows().get(&RowKey::Vertex { vertex })? {
        Some(RowValue::Vertex(row)) => Some(row),
        _ => None,
    })
}

/// The id of the profile of a vertex with this placement.
fn profile_of_placed(
    context: &ReadContext<'_>,
    vertex: KeyId,
    placed: Option<Placement>,
) -> Result<Option<IdentifierId>, Error> {
    let (person, of_person) = match placed {
        Some(Placement::Owned { owner, .. }) => (owner, placement(context, owner)?),
        own => (vertex, own),
    };
    let root = match of_person {
        Some(Placement::Profile { root }) => root,
        _ => person,
    };
    // Lookups read the extent, so it is more often in memory. A very large profile has none.
    if let Some(RowValue::Extent(row)) = context.rows().get(&RowKey::Extent { root })? {
        return Ok(Some(row.canonical));
    }
    Ok(match context.rows().get(&RowKey::Profile { root })? {
        Some(RowValue::Profile(row)) => Some(row.canonical),
        _ => None,
    })
}
