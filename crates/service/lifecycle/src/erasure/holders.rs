//! The other customers of a thing, such as an order, whose messages an erasure must keep.

use std::collections::BTreeSet;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::customers::Rows;
use acquaint_profile::{Day, IdentifierId};

/// The holders of a thing among which an erasure looks for other customers.
const HOLDERS_READ: usize = 64;

/// The days on which a thing has steps of customers who are neither one of these nor being
/// erased. It knows only the customers that this node has evaluated.
pub(super) fn days_of_other_holders(
    context: &ReadContext<'_>,
    thing: IdentifierId,
    known: &BTreeSet<IdentifierId>,
) -> Result<BTreeSet<Day>, Error> {
    let mut days = BTreeSet::new();
    let (Some(local), Some(store)) = (context.local, context.derived.and_then(|one| one.store()))
    else {
        return Ok(days);
    };
    let rows = Rows { view: store.view(), workspace: context.workspace.id };
    // A damaged derived store must not stop an erasure.
    let holders = rows.holders(acquaint_identity::IdentifierId(thing.0), HOLDERS_READ);
    for holder in holders.unwrap_or_default() {
        let id = IdentifierId(holder.0);
        let is_being_erased = local.workspaces().erasures().read(context.workspace.id, |own| {
            own.tombstones.get(&id).is_some_and(|tombstone| own.is_pending(tombstone))
        });
        if known.contains(&id) || is_being_erased == Some(true) {
            continue;
        }
        // The derived rows can be behind, so the stored messages decide.
        let Some(view) = context.customer(holder)? else { continue };
        // A claim can have put the person into the profile of another.
        let mut parts = context.extent(&view)?;
        parts.retain(|part| !known.contains(&part.anchor));
        let steps = context.steps_of_things(&parts)?.remove(&thing);
        days.extend(steps.into_iter().flatten().map(|(time, _)| time.day()));
    }
    Ok(days)
}
