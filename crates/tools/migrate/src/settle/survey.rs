//! Finds the profiles and the grants that the new defaults change.
//!
//! Earlier releases showed a whole profile at each of its keys. Of the decisions on a purpose, they
//! took the latest of a trusted sender, or else the latest of a page.

use acquaint_access::now;
use acquaint_customer_view::ReadContext;
use acquaint_identity::{Lookup, ProfileView};
use acquaint_profile::rollup::{Consent, Consents, Parts, StatementKey};
use acquaint_profile::{IdentifierId, Interaction, Profile};

use super::Settling;
use super::changes::{Change, ChangesFile, Kind};
use crate::Error;

/// The profiles of one read.
pub(super) const PAGE_PROFILES: usize = 256;

impl Settling<'_> {
    pub(super) async fn survey_profiles(&self, changes: &mut ChangesFile) -> Result<(), Error> {
        let mut after = None;
        loop {
            let read = self.read(|context| {
                let page = context.resolve(|resolver| resolver.profiles(after, PAGE_PROFILES))?;
                let mut found = Vec::new();
                for view in &page {
                    add_changes(context, view, &mut found)?;
                }
                Ok((page.last().map(|last| last.root), found))
            });
            let (last, found) = read.await?;
            changes.add(&self.workspace.name, found)?;
            if last.is_none() {
                return Ok(());
            }
            after = last;
        }
    }
}

fn add_changes(
    context: &ReadContext<'_>,
    view: &ProfileView,
    found: &mut Vec<Change>,
) -> Result<(), Error> {
    if !context.is_customer(view)? {
        return Ok(());
    }
    let id = id_of(view);
    // A single identifier has no link that could be a claim.
    if view.members.len() > 1 && context.subject_at(view.root, view.clone())?.view != *view {
        found.push(Change::of(Kind::Claims, id));
    }
    let decisions = context.latest_decisions(view)?;
    let granted = granted_before(&decisions);
    if granted.is_empty() {
        return Ok(());
    }
    let profile = consents_of(context, view)?;
    for purpose in granted.into_iter().filter(|one| !profile.has_granted(one, now())) {
        let kind = match profile.consent(purpose) {
            Some(held) if held.entry.value == Consent::Refused => Kind::GrantEnded,
            _ => Kind::GrantOfBrowser,
        };
        found.push(Change::of(kind, id).on(purpose));
    }
    Ok(())
}

/// The purposes that earlier releases showed as granted.
fn granted_before(decisions: &Consents) -> Vec<&str> {
    let has_trusted = |subject: &String| {
        decisions.entries.contains_key(&StatementKey { subject: subject.clone(), public: false })
    };
    let in_force =
        decisions.entries.iter().filter(|(key, _)| !key.public || !has_trusted(&key.subject));
    let granted = in_force.filter(|(_, entry)| entry.value.is_granted(now()));
    granted.map(|(key, _)| key.subject.as_str()).collect()
}

/// The changes that some copies of opt-outs are about to make.
pub(super) fn effects_of(
    context: &ReadContext<'_>,
    copies: &[Interaction],
) -> Result<Vec<Change>, Error> {
    let mut found = Vec::new();
    for copy in copies {
        let anchor = copy.identifiers.anchor().id(&context.workspace.secret);
        // A copy under a shared number waits there for its customers.
        let Some(view) = customer_of(context, anchor)? else { continue };
        let purpose = copy.properties.get("purpose").and_then(|purpose| purpose.as_str());
        let purpose = purpose.unwrap_or_default();
        found.push(Change::of(Kind::OptOutCopied, id_of(&view)).on(purpose));
        for held in consents_of(context, &view)?.consents() {
            if context.workspace.consent_purposes.covers(purpose, held.subject)
                && held.entry.value.is_granted(now())
                && held.entry.time <= copy.time
            {
                found.push(Change::of(Kind::GrantEnded, id_of(&view)).on(held.subject));
            }
        }
    }
    Ok(found)
}

/// The customer of an identifier. None if it is unknown, shared or blocked.
pub(super) fn customer_of(
    context: &ReadContext<'_>,
    id: IdentifierId,
) -> Result<Option<ProfileView>, Error> {
    let id = acquaint_identity::IdentifierId(id.0);
    let Some(vertex) = context.resolve(|resolver| resolver.resolve(id))? else { return Ok(None) };
    Ok(match context.resolve(|resolver| resolver.lookup(vertex))? {
        Lookup::Profile(view) => Some(view),
        _ => None,
    })
}

/// A profile with its consents, and without its large parts.
pub(super) fn consents_of(context: &ReadContext<'_>, view: &ProfileView) -> Result<Profile, Error> {
    Ok(context.fold_parts(view, Parts::default())?.profile)
}

pub(super) fn id_of(view: &ProfileView) -> IdentifierId {
    IdentifierId(view.canonical.0)
}
