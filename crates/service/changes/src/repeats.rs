//! Leaves the sections out of a change whose values its messages have only repeated.
//!
//! Otherwise two systems that write each change to each other would never stop.

use std::collections::btree_map::Entry;

use acquaint_customer_view::Displaced;
use acquaint_error::Error;
use acquaint_identity::IdentifierId;
use acquaint_storage::row::{AddedInteractions, FactSections};

use crate::Listed;
use crate::budget::apart;

impl Listed<'_, '_> {
    /// The facts of some interactions, without those that leave their profile as it was.
    pub(super) fn new_facts(
        &mut self,
        profile: IdentifierId,
        added: &AddedInteractions,
    ) -> Result<FactSections, Error> {
        let mut facts = added.facts;
        for (section, since) in [
            (FactSections::TRAITS, added.repeated.traits_since),
            (FactSections::GROUPS, added.repeated.groups_since),
        ] {
            if let Some(since) = since
                && self.displaced(profile)?.is_unchanged(added.anchor, since)
            {
                facts = facts.without(section);
            }
        }
        Ok(facts)
    }

    fn displaced(&mut self, profile: IdentifierId) -> Result<&Displaced, Error> {
        let unknown = match self.displaced.entry(profile) {
            Entry::Occupied(known) => return Ok(known.into_mut()),
            Entry::Vacant(unknown) => unknown,
        };
        let context = self.context;
        let found = apart(context, &mut self.profiles_bytes, || {
            context.customer(profile)?.map(|view| context.displaced(&view)).transpose()
        })?;
        Ok(unknown.insert(found.flatten().unwrap_or_default()))
    }
}
