//! The other customers of a thing, such as an order, whose messages an erasure must keep.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::{Held, ReadContext, Thing, ThingMessage};
use acquaint_error::Error;
use acquaint_profile::{Day, IdentifierId};
use acquaint_storage::row::ErasurePlan;

/// The days on which a thing has steps of customers who are neither in this plan nor being erased.
/// It includes those of an id that reaches nobody, since the erasure cannot tell whose they are.
pub(super) fn days_of_other_holders(
    context: &ReadContext<'_>,
    held: &Held,
    plan: &ErasurePlan,
) -> Result<BTreeSet<Day>, Error> {
    let thing = Thing::read_whole(context, held.thing)?;
    let mut others: BTreeMap<IdentifierId, Vec<&ThingMessage>> = BTreeMap::new();
    for message in thing.holders.iter().filter(|one| !held.own.contains(&one.position)) {
        others.entry(message.anchor).or_default().push(message);
    }
    let mut days = BTreeSet::new();
    for (anchor, messages) in others {
        if plan.own.contains_key(&anchor) || is_being_erased(context, anchor) {
            continue;
        }
        let steps = thing.steps_after(&messages);
        days.extend(steps.iter().map(|step| step.position.0.day()));
        if steps.len() == thing.steps.len() {
            break;
        }
    }
    Ok(days)
}

fn is_being_erased(context: &ReadContext<'_>, anchor: IdentifierId) -> bool {
    let Some(local) = context.local else { return false };
    let is_pending = local.workspaces().erasures().read(context.workspace.id, |own| {
        own.tombstones.get(&anchor).is_some_and(|tombstone| own.is_pending(tombstone))
    });
    is_pending == Some(true)
}
