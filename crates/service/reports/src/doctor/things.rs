//! Finds the ids of orders, tickets and the like whose steps reach nobody.
//!
//! The index is in the order of hashes, so the part of a large one that is read is a random sample.

use std::collections::BTreeSet;

use acquaint_api::WarningBody;
use acquaint_customer_view::{Attribution, HOLDERS_MAX, ReadContext, Thing};
use acquaint_error::Error;
use acquaint_profile::IdentifierId;
use acquaint_profile::reading::Reading;
use acquaint_storage::{GroupId, Key, KeyRange, Order};

use super::SAMPLES_MAX;

/// The rows of the index that are read in all groups together.
const ROWS_MAX: usize = 200_000;
/// The things that are examined.
const THINGS_MAX: usize = 10_000;
/// The rows that are read for one of them.
const THING_ROWS_MAX: usize = 4_096;

/// The warning about ambiguous ids, if there are any.
pub(super) fn warnings(context: &ReadContext<'_>) -> Result<Vec<WarningBody>, Error> {
    let mut names = Vec::new();
    for id in context.apart(|| candidates(context))? {
        names.extend(context.apart(|| name_if_ambiguous(context, id))?);
    }
    if names.is_empty() {
        return Ok(Vec::new());
    }
    names.sort_unstable();
    let count = names.len();
    names.truncate(SAMPLES_MAX);
    let ids = if count == 1 { "1 id belongs".to_owned() } else { format!("{count} ids belong") };
    let examples = if context.disclosure.restriction().is_none() {
        format!(": {}", names.join(", "))
    } else {
        String::new()
    };
    let message = format!(
        "{ids} to more customers than an order or a conversation can have, so the steps that name \
         only such an id reach nobody{examples}"
    );
    let advice = "send a different id for each order, ticket and conversation, or name the system \
                  of an id in `id_system`; then undo the import or revoke the source that has \
                  sent the wrong ones";
    Ok(vec![WarningBody::new("ambiguous_id", message, advice)])
}

/// The things that have several holders in one group, and then those that have steps.
fn candidates(context: &ReadContext<'_>) -> Result<Vec<IdentifierId>, Error> {
    let (mut shared, mut with_steps) = (BTreeSet::new(), BTreeSet::new());
    let rows_max = ROWS_MAX / usize::from(context.anchors_groups);
    for group in (0..context.anchors_groups).map(GroupId::Anchors) {
        let range = KeyRange::things(group, context.workspace.id);
        let mut previous: Option<(IdentifierId, IdentifierId)> = None;
        for key in context.view.scan_keys(&range, Order::Ascending, rows_max)? {
            let Key::OfThing { thing, tie, anchor, .. } = Key::decode(&key)? else { continue };
            if tie.is_step() {
                with_steps.insert(thing);
            } else if previous.is_some_and(|(own, holder)| own == thing && holder != anchor) {
                shared.insert(thing);
            }
            previous = Some((thing, anchor));
        }
    }
    Ok(shared.iter().chain(with_steps.difference(&shared)).take(THINGS_MAX).copied().collect())
}

/// The name of a thing that has many holders, or that has steps and two owners.
fn name_if_ambiguous(context: &ReadContext<'_>, id: IdentifierId) -> Result<Option<String>, Error> {
    let (mut anchors, mut rows_left) = (BTreeSet::new(), THING_ROWS_MAX);
    let thing = Thing::read(context, id, &mut rows_left, |one| {
        anchors.insert(one.anchor);
        anchors.len() > 2 * HOLDERS_MAX
    })?;
    let mut deciding = match thing.has_many_holders() {
        true => Vec::from_iter(&thing.holders),
        false if thing.steps.is_empty() => return Ok(None),
        false => Vec::from_iter(thing.owners()),
    };
    deciding.dedup_by_key(|one| one.anchor);
    if deciding.len() < 2 {
        return Ok(None);
    }
    // One customer can have several anchors.
    let (mut attribution, mut customers) = (Attribution::default(), BTreeSet::new());
    for message in deciding {
        let row = message.row(context)?;
        let day = row.interaction.time.day();
        customers.extend(attribution.of(context, message.anchor, row.strand, day)?);
        if customers.len() > 1 {
            let entries = Reading::of(&row.interaction, &context.workspace.story.aliases).things();
            return Ok(entries.into_iter().find(|one| one.thing() == id).map(|one| one.name));
        }
    }
    Ok(None)
}
