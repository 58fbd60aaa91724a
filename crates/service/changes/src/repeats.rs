//! Leaves the sections out of a change whose values its messages have only repeated.
//!
//! Otherwise two systems that write each change to each other would never stop.

use std::collections::btree_map::Entry;

use acquaint_error::Error;
use acquaint_identity::IdentifierId;
use acquaint_storage::row::{AddedInteractions, FactSections, ValueEffects};

use crate::Listed;
use crate::budget::apart;

impl Listed<'_, '_> {
    /// The facts of some interactions, without those that leave their profile as it was.
    pub(super) fn new_facts(
        &mut self,
        profile: IdentifierId,
        added: &AddedInteractions,
    ) -> Result<FactSections, Error> {
        if added.effects == ValueEffects::default() {
            return Ok(added.facts);
        }
        let context = self.context;
        let compared = match self.compared.entry(profile) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(unknown) => {
                let found = apart(context, &mut self.profiles_bytes, || {
                    context.customer(profile)?.map_or(Ok(None), |view| context.compared(&view))
                })?;
                unknown.insert(found.flatten())
            }
        };
        let compared = compared.as_ref();
        Ok(compared.map_or(added.facts, |one| added.facts.without(one.unchanged_by(added))))
    }
}
