//! Mailboxes that an asset does not follow, although a person gave them there with a name.
//!
//! - If the asset has no other owner, a customer may have been torn apart. Each refusal is then a
//!   candidate, like a refused link between people.
//! - These are the only candidates between a person and an asset, so repairs can leave them alone.

use std::collections::BTreeMap;

use crate::model::{KeyId, Reason, RowKey, RowPrefix, RowValue, VertexRow};
use crate::ownership::membership::has_no_owner;
use crate::people::candidates::{count_candidate, is_refused_owner};
use crate::people::mailbox::main_name;
use crate::people::traits::{WeightedValue, owner_name};
use crate::store::graph::Graph;

/// The other ends of refusals, each with its reason.
pub(crate) type Refusals = BTreeMap<KeyId, Reason>;

/// The reason why an asset with these names does not follow a neighbour, if that is a mailbox.
pub(super) fn reason<E>(
    graph: &Graph<'_, E>,
    names: &[WeightedValue],
    mailbox: KeyId,
    row: &VertexRow,
) -> Result<Option<Reason>, E> {
    let rules = graph.rules;
    if names.is_empty() || !rules.is_mailbox(row.rank) {
        return Ok(None);
    }
    if has_no_owner(row, rules) {
        return Ok((!row.is_blocked()).then_some(Reason::SharedMailbox));
    }
    let is_another = |owner: &String| rules.is_another(owner, names.iter().map(|(name, _)| name));
    let owner = owner_name(graph, mailbox, row)?.filter(is_another);
    Ok(owner.and_then(|owner| Some(Reason::FirstNames(main_name(names)?, owner))))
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
