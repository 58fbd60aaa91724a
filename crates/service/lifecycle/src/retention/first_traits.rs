//! The first statements of an anchor on the traits whose rule keeps the oldest value.
//!
//! A sweep goes from new to old, and removes a statement that a later one repeats. Of the values
//! `a`, `b`, `a` it would leave `b` as the oldest, so it finds the first ones before it decides.

use std::collections::BTreeMap;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::rollup::{Keep, TraitRule};
use acquaint_profile::{Flags, MessageId, Rollup, Sequence, Timestamp};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, NameHash, Order, Read};

use super::anchor::{KNOWN_MAX, has_login};
use crate::rows::PAGE_ROWS;

/// The search for the first statements, and its result.
#[derive(Default)]
pub(super) struct FirstTraits {
    /// The first message on each of the [`subjects`].
    first: BTreeMap<NameHash, (Timestamp, Sequence, MessageId)>,
    after: Option<Key>,
    is_complete: bool,
}

impl FirstTraits {
    /// Reads the next interactions of a range. Returns whether none is left to read.
    pub(super) fn advance(
        &mut self,
        context: &ReadContext<'_>,
        range: &KeyRange,
    ) -> Result<bool, Error> {
        if self.is_complete || !keeps_oldest(context) {
            return Ok(true);
        }
        let range = self.after.iter().fold(range.clone(), KeyRange::after);
        let page = context.view.scan::<InteractionRow>(&range, Order::Ascending, PAGE_ROWS)?;
        for (_, row) in &page {
            for subject in subjects(context, row)? {
                if self.first.len() < KNOWN_MAX && self.can_be_first(&subject, row) {
                    self.first.insert(
                        subject,
                        (
                            row.interaction.time,
                            row.interaction.sequence,
                            row.interaction.message_id.clone(),
                        ),
                    );
                }
            }
        }
        self.after = page.get(PAGE_ROWS - 1).map(|(key, _)| key.clone());
        self.is_complete = self.after.is_none();
        Ok(self.is_complete)
    }

    /// Whether an interaction has a statement that no known one precedes.
    pub(super) fn need(
        &self,
        context: &ReadContext<'_>,
        row: &InteractionRow,
    ) -> Result<bool, Error> {
        Ok(keeps_oldest(context)
            && subjects(context, row)?.iter().any(|subject| self.can_be_first(subject, row)))
    }

    fn can_be_first(&self, subject: &NameHash, row: &InteractionRow) -> bool {
        let own = (&row.interaction.time, &row.interaction.sequence, &row.interaction.message_id);
        self.first.get(subject).is_none_or(|(time, sequence, id)| own <= (time, sequence, id))
    }
}

fn keeps_oldest(context: &ReadContext<'_>) -> bool {
    context.workspace.trait_rules.values().any(|rule| rule.keep == Keep::Oldest)
}

/// A hash for each such trait of an interaction. Statements with the same hash belong to the same
/// customer, have the same rank, and are revoked together.
fn subjects(context: &ReadContext<'_>, row: &InteractionRow) -> Result<Vec<NameHash>, Error> {
    let (rules, mut interaction) = (&context.workspace.trait_rules, row.interaction.clone());
    // A revocation can be undone.
    interaction.flags.set(Flags::REVOKED, false);
    let mut rollup = Rollup::of(&interaction);
    rollup.apply_trait_rules(rules);
    let day = (!has_login(context, &interaction)).then(|| interaction.time.day());
    let origin = (row.strand, &interaction.source, &row.revoked_by, day);
    let subjects = rollup.traits.entries.iter().filter_map(|(key, entry)| {
        let rule = TraitRule::of(rules, &key.subject).filter(|rule| rule.keep == Keep::Oldest)?;
        Some(NameHash::of(&format!("{:?}", (origin, key, entry.precedence, rule.ignore_empty))))
    });
    Ok(subjects.collect())
}
