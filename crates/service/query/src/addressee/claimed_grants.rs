//! A page can claim that any browser belongs to a login. A grant that a server has stored under
//! such a browser must not lift the refusal of that customer.

use std::collections::BTreeSet;

use acquaint_api::profiles::KeyLink;
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::rollup::{Consent, Parts};
use acquaint_profile::{Monoid, Profile, Rollup};

use crate::ReadContext;

impl ReadContext<'_> {
    /// Gives the sum of a profile the refusals back that only a claimed browser has lifted.
    /// `refused` has the purposes that a server has refused in any of its parts.
    pub(crate) fn restore_refusals(
        &self,
        view: &ProfileView,
        refused: &BTreeSet<String>,
        sum: &mut Rollup,
    ) -> Result<(), Error> {
        let mut stated = sum.consents.entries.iter().filter(|(key, _)| !key.public);
        let purposes = &self.workspace.consent_purposes;
        let is_refused = |purpose: &str| refused.iter().any(|one| purposes.covers(one, purpose));
        // Most profiles end here: no part of theirs has lifted the refusal of another.
        if !stated.any(|(key, one)| one.value != Consent::Refused && is_refused(&key.subject))
            || view.members.iter().all(|member| self.is_device(member.rank))
        {
            return Ok(());
        }
        let mut proved = ProfileView { members: Vec::new(), ..view.clone() };
        proved.strands.retain(|strand| !self.is_device(strand.rank));
        for member in &view.members {
            if !self.is_device(member.rank) || self.link(member.vertex, view)? > KeyLink::Claimed {
                proved.members.push(member.clone());
            }
        }
        if proved == *view {
            return Ok(());
        }
        let rollup = self.add_up(&proved, Parts::default())?.rollup;
        let proved = Profile { rollup, purposes: purposes.clone() };
        sum.consents.entries.retain(|key, entry| {
            let held = proved.consent(&key.subject);
            let is_refused = held.is_some_and(|held| held.entry.value == Consent::Refused);
            key.public || entry.value == Consent::Refused || !is_refused
        });
        sum.consents.absorb(proved.rollup.consents);
        Ok(())
    }
}
