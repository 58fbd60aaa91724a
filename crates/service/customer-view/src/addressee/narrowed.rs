//! The reads that show a part of a profile, and the consents of such a part.
//!
//! - An opt-out can be stored under an identifier that the part lacks, and must hold all the same.
//! - A browser that only claims a customer learns nothing of them, not even an opt-out. It loses
//!   its earlier grant for that purpose instead.
//! - It gets its own decisions, also those that it has sent with the customer's login.

use acquaint_error::Error;
use acquaint_identity::{KeyId, ProfileView};
use acquaint_profile::rollup::{Consent, Consents};
use acquaint_profile::{Monoid, Timestamp};

use super::linked::{Linked, Narrowed};
use super::{Claimants, Reach};
use crate::{ReadContext, certain, is_complete, profile_id};

impl ReadContext<'_> {
    /// The part of a whole profile that the caller may reach through a vertex.
    pub(crate) fn reached(
        &self,
        vertex: KeyId,
        whole: ProfileView,
    ) -> Result<(ProfileView, Linked), Error> {
        if self.disclosure.follows_claims() {
            let link = self.link(vertex, &whole)?;
            return Ok((whole, Linked { link, is_narrowed: false }));
        }
        let mut reach = self.reach(vertex, whole)?;
        // As subject access does, a token for one customer leaves out what can be a partner's.
        if self.disclosure.is_confined() {
            let own = certain(reach.view.clone());
            if own != reach.view {
                let part = std::mem::replace(&mut reach.view, own);
                reach.whole.get_or_insert(part);
            }
        }
        self.narrow(reach, false)
    }

    /// Whether the caller gets the own messages of a shared vertex, and not an error.
    pub(crate) fn shows_shared(&self, vertex: KeyId) -> Result<bool, Error> {
        Ok(self.disclosure.demands_proof() && self.is_device(self.vertex_row(vertex)?.rank))
    }

    /// A shared browser alone.
    pub(crate) fn shared_alone(
        &self,
        vertex: KeyId,
        view: ProfileView,
    ) -> Result<(ProfileView, Linked), Error> {
        self.narrow(self.alone(vertex, view)?, true)
    }

    fn narrow(&self, reach: Reach, is_shared: bool) -> Result<(ProfileView, Linked), Error> {
        let Reach { view, link, is_own_only, claims, whole } = reach;
        let Some(whole) = whole else {
            return Ok((view, Linked { link, is_narrowed: false }));
        };
        let mut narrowed = Narrowed {
            members: view.members.len(),
            is_own_only,
            is_in_feed: !is_own_only && view.canonical == whole.canonical,
            claims,
            consents: Consents::empty(),
            opt_outs: Consents::empty(),
            of_browser: Consents::empty(),
            shows_opt_outs: !is_own_only || self.persons(&view).next().is_some(),
            // The grant of one person on a shared browser is none of the next.
            voids_all_grants: is_shared,
        };
        if !is_shared {
            let folded = self.fold_consents(&whole)?;
            narrowed.voids_all_grants = is_own_only && !is_complete(&whole, &folded);
            let profile = folded.profile;
            narrowed.opt_outs = profile.rollup.consents.clone();
            narrowed.opt_outs.entries.retain(|key, entry| {
                let in_force = profile.consent(&key.subject).map(|one| &one.entry.value);
                entry.value == Consent::Refused && in_force == Some(&Consent::Refused)
            });
            if let ([member], false) = (&view.members[..], narrowed.shows_opt_outs) {
                for browser in member.identifiers.iter().map(|one| self.browser(member, one)) {
                    narrowed.of_browser.absorb(profile.rollup.decisions.of_browser(browser));
                }
            }
            narrowed.consents = profile.rollup.consents;
        }
        self.narrowed.borrow_mut().insert(view.root, narrowed);
        Ok((view, Linked { link, is_narrowed: true }))
    }

    fn if_narrowed<T>(&self, view: &ProfileView, read: impl FnOnce(&Narrowed) -> T) -> Option<T> {
        let all = self.narrowed.borrow();
        all.get(&view.root).filter(|part| view.members.len() <= part.members).map(read)
    }

    /// Whether a view is a part of its profile.
    pub fn is_narrowed(&self, view: &ProfileView) -> bool {
        self.if_narrowed(view, |_| ()).is_some()
    }

    /// Whether a view has only the messages of a key that claims a customer.
    pub fn is_own_only(&self, view: &ProfileView) -> bool {
        self.if_narrowed(view, |part| part.is_own_only).unwrap_or(false)
    }

    /// Whether the feed names the id of a view when the view changes.
    pub fn is_in_feed(&self, view: &ProfileView) -> bool {
        self.if_narrowed(view, |part| part.is_in_feed).unwrap_or(true)
    }

    /// The profiles that a view leaves out, if the caller may see links.
    pub fn claims_of(&self, view: &ProfileView) -> Claimants {
        let claims = self.if_narrowed(view, |part| part.claims.clone());
        let claims = claims.filter(|_| self.disclosure.shows_links()).unwrap_or_default();
        for id in &claims.ids {
            self.named(*id);
        }
        claims
    }

    /// Their profile ids.
    pub fn claim_ids(&self, view: &ProfileView) -> Vec<String> {
        self.claims_of(view).ids.into_iter().map(profile_id).collect()
    }

    /// Applies the opt-outs of the whole profile to the consents of a part, now or at an earlier
    /// time.
    pub fn narrow_consents(&self, view: &ProfileView, own: &mut Consents, at: Option<Timestamp>) {
        let purposes = &self.workspace.consent_purposes;
        let so_far = |consents: &Consents| {
            let mut consents = consents.clone();
            consents.entries.retain(|_, entry| at.is_none_or(|at| entry.time <= at));
            consents
        };
        self.if_narrowed(view, |part| {
            // The whole profile has no grant that a claim has brought, and knows what is lifted.
            if !part.is_own_only && at.is_none() {
                own.clone_from(&part.consents);
                return;
            }
            let opt_outs = so_far(&part.opt_outs);
            own.absorb(so_far(&part.of_browser));
            // Only a browser is bound by a grant that lifts nothing.
            let is_claimed_address = part.is_own_only && part.shows_opt_outs;
            own.entries.retain(|key, entry| {
                let is_ended = opt_outs.entries.iter().any(|(refused, opt_out)| {
                    purposes.covers(&refused.subject, &key.subject)
                        && (is_claimed_address || opt_out.outranks(entry))
                });
                entry.value == Consent::Refused || !part.voids_all_grants && !is_ended
            });
            if part.shows_opt_outs {
                own.entries.extend(opt_outs.entries);
            }
        });
    }
}
