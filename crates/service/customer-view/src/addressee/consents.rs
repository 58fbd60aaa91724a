//! The consents of a profile. A page can claim that any browser or address is a customer's, so a
//! decision counts by the link of the identifier under which it is stored.

use std::collections::BTreeSet;

use acquaint_api::profiles::KeyLink;
use acquaint_error::Error;
use acquaint_identity::{Member, MemberIdentifier, ProfileView, Trust};
use acquaint_profile::rollup::Consents;
use acquaint_profile::{Browser, ConsentSum, IdentifierId, Place};

use crate::ReadContext;
use crate::fold::anchor_consents::AnchorConsents;

impl ReadContext<'_> {
    /// Replaces the plain sum of the consents of a profile with those that count.
    pub fn settle_consents(
        &self,
        view: &ProfileView,
        stated: &AnchorConsents,
        sum: &mut Consents,
    ) -> Result<(), Error> {
        if stated.0.is_empty() {
            return Ok(());
        }
        let mut settled = ConsentSum::new(self.workspace.trusts_pages);
        // The rows of one anchor follow each other, so its link is mostly read once.
        for rows in stated.0.chunk_by(|one, next| one.0 == next.0) {
            let place = self.place(view, rows[0].0)?;
            for (_, consents, decisions) in rows {
                settled.add(place, consents, decisions);
            }
        }
        let own_browsers = self.own_browsers(view, &settled.granting_browsers())?;
        let consents = settled.finish(&own_browsers, &self.workspace.consent_purposes);
        sum.entries = consents.entries;
        sum.truncated |= consents.truncated;
        Ok(())
    }

    /// Whether a statement under a member is one about the customer of its profile.
    pub(super) fn speaks_for_customer(
        &self,
        member: &Member,
        view: &ProfileView,
    ) -> Result<bool, Error> {
        let others = || self.persons(view).filter(|person| person.vertex != member.vertex);
        if self.workspace.trusts_pages
            || others().next().is_none()
            || self.link(member.vertex, view)? > KeyLink::Claimed
        {
            return Ok(true);
        }
        // If only pages know the customer, that is her login or her strongest address. A read by it
        // can lack what a page has added, but no page can void its grants in this way.
        let has_id = member.identifiers.iter().any(|one| one.id == view.canonical);
        if self.is_device(member.rank) || !has_id && !self.is_login(member.rank) {
            return Ok(false);
        }
        for other in others() {
            if self.standing(other.vertex, view)?.trust == Trust::Server {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn place(&self, view: &ProfileView, anchor: IdentifierId) -> Result<Place, Error> {
        if let Some((member, identifier)) = identifiers(view).find(|(_, one)| one.id.0 == anchor.0)
        {
            return Ok(Place {
                id: self.browser(member, identifier),
                is_browser: self.is_device(member.rank),
                is_claimed: !self.speaks_for_customer(member, view)?,
            });
        }
        // It is shared, and only some of its strands are the customer's.
        let strand = view.strands.iter().find(|strand| strand.anchor.0 == anchor.0);
        let is_browser = strand.is_none_or(|strand| self.is_device(strand.rank));
        let has_person = self.persons(view).next().is_some();
        let id = Browser::named("shared", &anchor.to_string());
        Ok(Place { id, is_browser, is_claimed: is_browser && has_person })
    }

    /// Those of some browsers that are the customer's by more than a claim.
    fn own_browsers(
        &self,
        view: &ProfileView,
        wanted: &BTreeSet<Browser>,
    ) -> Result<BTreeSet<Browser>, Error> {
        let mut own = BTreeSet::new();
        for (member, identifier) in identifiers(view).take_while(|_| !wanted.is_empty()) {
            let browser = self.browser(member, identifier);
            if wanted.contains(&browser) && self.speaks_for_customer(member, view)? {
                own.insert(browser);
            }
        }
        Ok(own)
    }

    pub(super) fn browser(&self, member: &Member, identifier: &MemberIdentifier) -> Browser {
        Browser::named(self.namespace(member.rank.0), &identifier.canonical)
    }
}

fn identifiers(view: &ProfileView) -> impl Iterator<Item = (&Member, &MemberIdentifier)> {
    view.members.iter().flat_map(|member| member.identifiers.iter().map(move |one| (member, one)))
}
