//! People whom an asset does not follow, although their mailbox, phone or card was given there.
//!
//! - If the asset has no other owner, a customer may have been torn apart. Each refusal is then a
//!   candidate, like a refused link between people.
//! - These are the only candidates between a person and an asset, so repairs can leave them alone.

use std::collections::BTreeMap;

use crate::model::{Description, KeyId, Reason, RowKey, RowPrefix, RowValue, ValueId, VertexRow};
use crate::ownership::membership::has_no_owner;
use crate::ownership::namesakes::{person_of, sharer_like};
use crate::people::candidates::{count_candidate, is_refused_owner};
use crate::store::graph::Graph;

/// The other ends of refusals, each with its reason.
pub(crate) type Refusals = BTreeMap<KeyId, Reason>;

/// The person to whom a neighbour leads an asset, by the names that were typed on the asset.
pub(super) enum Lead {
    /// The owner of the neighbour, if it has one.
    Owner,
    /// The sharer of the neighbour who has these names.
    Sharer(KeyId),
    /// Nobody. The vertex is that of the refused owner.
    Refused(KeyId, Reason),
}

/// The lead of a neighbour of an asset with these names.
pub(super) fn lead<E>(
    graph: &mut Graph<'_, E>,
    (typed, is_device): (&Description, bool),
    (neighbour, row): (KeyId, &VertexRow),
) -> Result<Lead, E> {
    let rules = graph.rules;
    if typed.is_empty() || !rules.is_contact(row.rank) || row.is_blocked() {
        return Ok(Lead::Owner);
    }
    let refused = match row.placement.holder(neighbour) {
        Some(holder) if !has_no_owner(row, rules) => {
            let person = person_of(graph, row, holder)?;
            // A household shares its phone or card. The owner has given it too, unless the other
            // name came with her own address, number or card.
            let is_foreign = |name: &String| row.foreign.contains(&ValueId::of(name));
            let is_of_another = is_device || typed.names.iter().any(is_foreign);
            let Some(reason) = typed.contradiction(&person, rules).filter(|_| is_of_another) else {
                return Ok(Lead::Owner);
            };
            Lead::Refused(holder, reason)
        }
        _ if rules.is_mailbox(row.rank) => Lead::Refused(neighbour, Reason::SharedMailbox),
        _ => Lead::Owner,
    };
    Ok(sharer_like(graph, row, typed)?.map_or(refused, Lead::Sharer))
}

/// Replaces the stored refusals of an asset that forms a profile.
pub(super) fn write<E>(graph: &mut Graph<'_, E>, asset: KeyId, new: &Refusals) -> Result<(), E> {
    let old = stored(graph, asset, usize::MAX)?;
    for mailbox in old.keys().chain(new.keys().filter(|mailbox| !old.contains_key(mailbox))) {
        if old.get(mailbox) != new.get(mailbox) {
            let reason = new.get(mailbox).map(|reason| (reason, !old.contains_key(mailbox)));
            count_candidate(graph, asset, *mailbox, reason)?;
            count_candidate(graph, *mailbox, asset, reason)?;
        }
    }
    Ok(())
}

/// The refusals among the first `limit` candidates of an asset or a mailbox.
pub(crate) fn stored<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    limit: usize,
) -> Result<Refusals, E> {
    let mut found = Refusals::new();
    if graph.vertex(vertex)?.is_some_and(|row| row.candidates > 0) {
        for row in graph.scan(&RowPrefix::Candidates(vertex), None, limit)? {
            if let (RowKey::Candidate { other, .. }, RowValue::Candidate(row)) = row
                && is_refused_owner(graph, vertex, other)?
            {
                found.insert(other, row.reason.clone());
            }
        }
    }
    Ok(found)
}
