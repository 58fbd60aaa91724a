//! Removes the steps that name nobody together with the last message that gives them a customer.
//!
//! Without that message they are in no profile, and no erasure could find them.

use std::collections::BTreeSet;

use acquaint_customer_view::{ReadContext, Thing};
use acquaint_error::Error;
use acquaint_ingest::expiry;
use acquaint_profile::IdentifierId;
use acquaint_profile::reading::Reading;
use acquaint_storage::command::Edit;
use acquaint_storage::row::{InteractionRow, RetentionRow};

use super::anchor::KNOWN_MAX;
use crate::reviser::Revisions;

/// The things in the expired messages of one anchor that were examined.
#[derive(Default)]
pub(super) struct ExpiredThings(BTreeSet<IdentifierId>);

impl ExpiredThings {
    /// Adds the steps that go with an expired message, and returns their number. `idle` is its
    /// anchor, if all messages there expire because their anonymous profile does.
    pub(super) fn remove_steps(
        &mut self,
        context: &ReadContext<'_>,
        retention: &RetentionRow,
        (expired, idle): (&InteractionRow, Option<IdentifierId>),
        found: &mut Revisions,
    ) -> Result<u64, Error> {
        let workspace = context.workspace;
        if !workspace.has_things() || expired.interaction.is_by_id() {
            return Ok(0);
        }
        if self.0.len() >= KNOWN_MAX {
            self.0.clear();
        }
        let mut count = 0;
        for entry in Reading::of(&expired.interaction, &workspace.story.aliases).things() {
            if !self.0.insert(entry.thing()) {
                continue;
            }
            let thing = Thing::read_whole(context, entry.thing())?;
            if thing.steps.is_empty() || keeps_holder(context, retention, &thing, idle)? {
                continue;
            }
            for step in &thing.steps {
                let row = step.row(context)?;
                // An expired one goes in the turn of its own anchor.
                if !expiry::is_expired(workspace, retention, &row.interaction) {
                    found.push(&step.key(context), row.strand, Edit::Expire);
                    count += 1;
                }
            }
        }
        Ok(count)
    }
}

/// Whether a message that names a customer of a thing stays.
fn keeps_holder(
    context: &ReadContext<'_>,
    retention: &RetentionRow,
    thing: &Thing,
    idle: Option<IdentifierId>,
) -> Result<bool, Error> {
    for holder in thing.holders.iter().rev() {
        let message = holder.row(context)?.interaction;
        // An order has its own period, whoever has placed it.
        let is_idle =
            Some(holder.anchor) == idle && !expiry::is_about_order(context.workspace, &message);
        if !is_idle && !expiry::is_expired(context.workspace, retention, &message) {
            return Ok(true);
        }
    }
    Ok(false)
}
