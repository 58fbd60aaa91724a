//! The feed's summary of the interactions that a command adds to one anchor, strand and day.

use acquaint_profile::Rollup;
use acquaint_profile::rollup::Effect;
use acquaint_storage::row::{Causes, FactSections, ValueEffects};

/// The content of some added interactions.
#[derive(Default)]
pub(super) struct Content {
    sections: FactSections,
    /// Whether one is notable, or has a note or a text.
    pub(super) has_words: bool,
    pub(super) causes: Causes,
    effects: ValueEffects,
    /// Whether one removes its customer from a group.
    has_removal: bool,
}

impl Content {
    /// Adds the rollup of an interaction. `before` is the sum of its anchor without it.
    pub(super) fn add(&mut self, own: &Rollup, before: &Rollup) {
        let stated = sections(own);
        if stated.contains(FactSections::TRAITS) {
            self.effects.traits.get_or_insert(Effect::NONE).add(&own.traits, &before.traits);
        }
        if stated.contains(FactSections::GROUPS) {
            self.effects.groups.get_or_insert(Effect::NONE).add(&own.groups, &before.groups);
        }
        self.has_removal |= !own.removals.entries.is_empty();
        self.sections = self.sections.with(stated);
    }

    /// Adds a stored placement that can have moved its order, with all messages about it.
    pub(super) fn add_move(&mut self, causes: Causes) {
        self.sections = self.sections.with(FactSections::ORDERS).with(FactSections::EVENTS);
        self.has_words = true;
        self.causes.add(causes);
    }

    pub(super) fn effects(&self) -> ValueEffects {
        // A removal changes the groups, although it states no value.
        ValueEffects { groups: self.effects.groups.filter(|_| !self.has_removal), ..self.effects }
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
        (!rollup.surveys.is_empty(), FactSections::SURVEYS),
        (rollup.sentiment.count > 0, FactSections::SENTIMENT),
    ];
    let stated = stated.into_iter().filter(|(is_stated, _)| *is_stated);
    stated.fold(FactSections::default(), |all, (_, section)| all.with(section))
}
