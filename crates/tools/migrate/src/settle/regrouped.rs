//! The profiles that an earlier release has formed differently.
//!
//! ```text
//! old profile:  login A ── mailbox with an opt-out ── login B
//! today:        login A ── mailbox                    login B, which gets a copy
//! ```
//!
//! - An opt-out that held for an old profile stays with each customer who was a part of it.
//! - A grant that was another profile's does not lift it. The copy then follows that grant.

use std::collections::BTreeMap;

use acquaint_api::ProfileKey;
use acquaint_customer_view::ReadContext;
use acquaint_identity::{Day, ProfileView, Scope};
use acquaint_ingest::StoredOptOut;
use acquaint_profile::rollup::Consent;
use acquaint_profile::{IdentifierId, Interaction, ProfileId, Trust, strand_id};
use acquaint_storage::row::InteractionRow;

use super::Settling;
use super::changes::{Change, ChangesFile, Kind};
use super::survey::{PAGE_PROFILES, consents_of, customer_of, id_of};
use crate::Error;
use crate::old::graph::{OldPart, OldProfile};

/// An old profile that differs from today's.
struct Regrouped {
    old: OldProfile,
    /// The customers who have its identifiers now.
    parts: Vec<ProfileView>,
}

impl Settling<'_> {
    /// Keeps the opt-outs of such profiles in force for all their parts.
    pub(super) async fn copy_to_regrouped(&self, changes: &mut ChangesFile) -> Result<(), Error> {
        let Some(graph) = &self.old_graph else { return Ok(()) };
        let mut profiles = graph.profiles()?;
        while let Some(page) = self.next_regrouped(&mut profiles).await? {
            let mut copies = Vec::new();
            for one in page {
                copies.extend(self.read(|context| one.copies(context)).await?);
            }
            self.store_copies(copies, changes).await?;
        }
        Ok(())
    }

    pub(super) async fn survey_regrouped(&self, changes: &mut ChangesFile) -> Result<(), Error> {
        let Some(graph) = &self.old_graph else { return Ok(()) };
        let mut profiles = graph.profiles()?;
        while let Some(page) = self.next_regrouped(&mut profiles).await? {
            let found = page.iter().map(|one| Change::of(Kind::Regrouped, one.old.id));
            changes.add(&self.workspace.name, Vec::from_iter(found))?;
        }
        Ok(())
    }

    /// Those among the next old profiles. None after the last.
    async fn next_regrouped(
        &self,
        profiles: &mut impl Iterator<Item = Result<OldProfile, Error>>,
    ) -> Result<Option<Vec<Regrouped>>, Error> {
        let page = profiles.take(PAGE_PROFILES).collect::<Result<Vec<_>, _>>()?;
        if page.is_empty() {
            return Ok(None);
        }
        let read = self.read(|context| {
            page.into_iter().filter_map(|old| Regrouped::of(context, old).transpose()).collect()
        });
        read.await.map(Some)
    }
}

impl Regrouped {
    /// None if one customer has the id of the old profile, all its parts, and no other.
    fn of(context: &ReadContext<'_>, old: OldProfile) -> Result<Option<Self>, Error> {
        let mut parts = BTreeMap::new();
        // An identifier that others had on some days can be theirs today.
        let is_own = |one: &&OldPart| {
            one.strand.is_none() && matches!(one.days, Scope::All | Scope::Strands)
        };
        for own in old.parts.iter().filter(is_own) {
            if !parts.values().any(|known| has(known, own)) {
                let part = customer_of(context, own.identifier)?;
                parts.extend(part.map(|part| (part.canonical, part)));
            }
        }
        let parts = Vec::from_iter(parts.into_values());
        let is_same = match &parts[..] {
            // An erasure among the last log entries has removed it, or it was no customer.
            [] => true,
            [only] => {
                let identifiers = only.members.iter().map(|member| member.identifiers.len());
                id_of(only) == old.id
                    && identifiers.sum::<usize>() + only.strands.len() == old.parts.len()
                    && old.parts.iter().all(|one| has(only, one))
            }
            _ => false,
        };
        Ok((!is_same).then_some(Self { old, parts }))
    }

    /// The copies that its parts lack of the opt-outs that held for it.
    fn copies(&self, context: &ReadContext<'_>) -> Result<Vec<Interaction>, Error> {
        let opt_outs = self.opt_outs(context)?;
        if opt_outs.is_empty() {
            return Ok(Vec::new());
        }
        let profiles = self.parts.iter().map(|part| consents_of(context, part));
        let profiles = profiles.collect::<Result<Vec<_>, _>>()?;
        let mut copies = Vec::new();
        for stored in &opt_outs {
            for (part, profile) in self.parts.iter().zip(&profiles) {
                let in_force = profile.consent(&stored.purpose);
                if in_force.is_some_and(|held| held.entry.value == Consent::Refused) {
                    continue;
                }
                let key = ProfileKey::Profile(ProfileId(id_of(part)).to_string());
                let customer = context.addressee(&key)?;
                let place = customer.lasting.first().unwrap_or(&customer.identifiers);
                match stored.lifting(&profile.rollup.consents).map(|grant| grant.time).max() {
                    Some(grant) => copies.push(stored.copy_after(grant, place)),
                    None => copies.extend(stored.copy_for(context, place)?),
                }
            }
        }
        Ok(copies)
    }

    /// The opt-outs that were in force for the old profile.
    fn opt_outs(&self, context: &ReadContext<'_>) -> Result<Vec<StoredOptOut>, Error> {
        let mut opt_outs = Vec::new();
        for part in &self.old.parts {
            for stored in StoredOptOut::under(context, part.identifier)? {
                if is_in(context, &stored.row, part) && !self.has_lifted(context, &stored)? {
                    opt_outs.push(stored);
                }
            }
        }
        Ok(opt_outs)
    }

    /// Whether the old profile had a grant that lifted an opt-out.
    fn has_lifted(&self, context: &ReadContext<'_>, stored: &StoredOptOut) -> Result<bool, Error> {
        for part in &self.old.parts {
            let grants = stored.lifting_under(context, part.identifier)?;
            if grants.iter().any(|grant| is_in(context, grant, part)) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Whether a message under the identifier of an old part belonged to that part.
fn is_in(context: &ReadContext<'_>, row: &InteractionRow, part: &OldPart) -> bool {
    // Every strand of the first release had the id that one of a server has now.
    let ids = row.interaction.identifiers.ids(&context.workspace.secret);
    let strands = [row.strand, strand_id(&ids, Trust::Server, false)];
    part.days.contains(Day(row.interaction.time.day().0))
        && part.strand.is_none_or(|strand| strands.contains(&strand))
}

/// Whether a customer has a part of an old profile, with the same days.
fn has(customer: &ProfileView, part: &OldPart) -> bool {
    let is_its = |id: acquaint_identity::IdentifierId| IdentifierId(id.0) == part.identifier;
    match part.strand {
        Some(strand) => customer
            .strands
            .iter()
            .any(|one| is_its(one.anchor) && one.strand.0 == strand.0 && one.scope == part.days),
        None => customer.members.iter().any(|member| {
            member.scope == part.days && member.identifiers.iter().any(|one| is_its(one.id))
        }),
    }
}
