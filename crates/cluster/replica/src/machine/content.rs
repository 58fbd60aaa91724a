//! What the feed says about the interactions that a command adds to one anchor, strand and day.

use acquaint_profile::{Rollup, Timestamp};
use acquaint_storage::row::{Causes, FactSections, Repeated};

/// The content of some added interactions.
#[derive(Default)]
pub(super) struct Content {
    sections: FactSections,
    /// Whether one is notable, or has a note or a text.
    pub(super) has_words: bool,
    pub(super) causes: Causes,
    pub(super) repeated: Repeated,
}

impl Content {
    /// Adds the rollup of an interaction. `before` is the sum of its anchor without it.
    pub(super) fn add(&mut self, own: &Rollup, before: &Rollup) {
        let stated = sections(own);
        let earlier = self.sections;
        let note = |section, known: &mut Option<Timestamp>, since: Option<Timestamp>| {
            // None is the least value, so one change outweighs all repetitions.
            *known = if earlier.contains(section) { (*known).min(since) } else { since };
        };
        if stated.contains(FactSections::TRAITS) {
            let since = before.traits.repeated_since(&own.traits);
            note(FactSections::TRAITS, &mut self.repeated.traits_since, since);
        }
        if stated.contains(FactSections::GROUPS) {
            let since = before.groups.repeated_since(&own.groups);
            let since = since.filter(|_| own.removals.entries.is_empty());
            note(FactSections::GROUPS, &mut self.repeated.groups_since, since);
        }
        self.sections = earlier.with(stated);
    }

    pub(super) fn facts(&self) -> FactSections {
        let is_activity = !self.has_words && FactSections::EVENTS.contains(self.sections);
        if is_activity { self.sections.with(FactSections::ONLY_ACTIVITY) } else { self.sections }
    }
}

/// The sections of a profile that the rollup of an interaction states something for.
fn sections(rollup: &Rollup) -> FactSections {
    let has_orders = !rollup.purchases.entries.is_empty()
        || !rollup.claimed_purchases.entries.is_empty()
        || !rollup.story.ledger.is_empty();
    let stated = [
        (!rollup.traits.entries.is_empty(), FactSections::TRAITS),
        (!rollup.preferences.entries.is_empty(), FactSections::PREFERENCES),
        (!rollup.consents.entries.is_empty(), FactSections::CONSENTS),
        (!rollup.events.entries.is_empty(), FactSections::EVENTS),
        (!rollup.groups.entries.is_empty(), FactSections::GROUPS),
        (!rollup.removals.entries.is_empty(), FactSections::GROUPS),
        (has_orders, FactSections::ORDERS),
        (!rollup.surveys.entries.is_empty(), FactSections::SURVEYS),
        (rollup.sentiment.count > 0, FactSections::SENTIMENT),
    ];
    let stated = stated.into_iter().filter(|(is_stated, _)| *is_stated);
    stated.fold(FactSections::default(), |all, (_, section)| all.with(section))
}
