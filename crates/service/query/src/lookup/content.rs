//! The content of a lookup: what the caller may see of a folded customer, and until when it holds.

use acquaint_access::{Disclosed, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{KeyLink, WithheldBody};
use acquaint_customer_view::{
    CLAIMANTS_MAX, Claimants, Dependencies, Folded, ReadContext, Told, timeline,
};
use acquaint_error::Error;
use acquaint_identity::{Member, ProfileView};
use acquaint_profile::Timestamp;
use serde_json::value::RawValue;

use crate::options::LookupOptions;
use crate::render::time_zone::zone;
use crate::render::{self, Assurance, ExperienceJson, ProfileJson};

/// The JSON of interactions.
type Interactions = Vec<Box<RawValue>>;

/// The customer of a key, folded from one view.
pub(super) struct FoldedCustomer<'a> {
    pub(super) context: &'a ReadContext<'a>,
    pub(super) key: &'a ProfileKey,
    pub(super) link: KeyLink,
    pub(super) view: &'a ProfileView,
    pub(super) folded: &'a Folded,
    /// The parts of this customer that the caller may see.
    pub(super) disclosed: &'a Disclosed<'a>,
    pub(super) options: &'a LookupOptions,
}

/// The inputs of a response, apart from the rows of its customer.
pub(super) struct Validity {
    /// The first instant at which time alone changes it.
    pub(super) until: Option<Timestamp>,
    /// The accounts that were read for it.
    pub(super) accounts: Option<Dependencies>,
}

impl<'a> FoldedCustomer<'a> {
    /// Reads and evaluates the requested parts of the profile.
    pub(super) fn evaluate(&self) -> Result<(ProfileJson<'a>, Validity), Error> {
        let Self { context, view, folded, disclosed, options, .. } = *self;
        let at = now();
        // First, because it reads the most interactions. The fold keeps them for the others.
        let (mut experience, whole) =
            ExperienceJson::of(context, disclosed, view, folded, options, at)?;
        let (interactions, interactions_truncated) = self.latest_interactions()?;
        let told = options.story.then(|| context.recent_story(whole, view, folded, disclosed));
        let told = told.transpose()?;
        let validity = self.validity(&experience, told.as_ref(), at);
        let profile = ProfileJson {
            context,
            disclosed,
            view,
            folded,
            options,
            at,
            story: told.map(|told| render::story::recent(told, disclosed, at, zone(context))),
            interactions,
            interactions_truncated,
            claimants: self.claimants()?,
            assurance: self.assurance(&validity, &experience, at),
            withheld: self.withheld(&mut experience),
            experience,
        };
        Ok((profile, validity))
    }

    /// The latest interactions, if they were requested and are visible, and whether the budget has
    /// left some out.
    fn latest_interactions(&self) -> Result<(Option<Interactions>, bool), Error> {
        let Self { context, folded, disclosed, options, .. } = *self;
        if options.interactions == 0 || !disclosed.shows_interactions() {
            return Ok((None, false));
        }
        let mut written = Vec::new();
        let next = timeline::latest(context, disclosed, folded, options.interactions, |one| {
            let json = render::interaction(disclosed, one)?;
            let bytes = json.get().len();
            written.push(json);
            Ok(bytes)
        })?;
        let is_truncated = next.is_some() && written.len() < options.interactions;
        Ok((Some(written), is_truncated))
    }

    /// Ends the recording of accounts, so it must follow all reads of them.
    fn validity(
        &self,
        experience: &ExperienceJson,
        told: Option<&Told>,
        at: Timestamp,
    ) -> Validity {
        let accounts = self.context.dependencies.take().filter(|read| !read.stamps.is_empty());
        let ends = [
            self.folded.profile.valid_until(at),
            told.and_then(|told| told.next_due(at, zone(self.context))),
            experience.valid_until,
            accounts.as_ref().and_then(|read| read.valid_until),
        ];
        Validity { until: ends.into_iter().flatten().min(), accounts }
    }

    /// The link of the key, what its view leaves out, and the validity that the caller is told.
    fn assurance(
        &self,
        validity: &Validity,
        experience: &ExperienceJson,
        at: Timestamp,
    ) -> Assurance {
        let until = if !self.options.states_validity() {
            None
        } else if self.context.disclosure.restriction().is_some() {
            // The timers of hidden data would reveal it, so only those of visible data count.
            let expiry = self.disclosed.next_expiry(&self.folded.profile, at);
            expiry.into_iter().chain(experience.derived_until).min()
        } else {
            validity.until
        };
        Assurance {
            valid_until: until.map(|until| until.max(at).to_string()),
            link: Some(self.link),
            own_messages_only: self.context.is_own_only(self.view),
            claims: self.context.claim_ids(self.view),
        }
    }

    /// The requested fields that the caller may not see. It takes those of the evaluation.
    fn withheld(&self, experience: &mut ExperienceJson) -> Vec<WithheldBody> {
        let is_requested = |section| self.options.has(section);
        let mut withheld = self.disclosed.withheld(is_requested, self.options.has_interactions());
        withheld.append(&mut experience.withheld);
        withheld
    }

    /// The other profiles that claim the address in the key, if the caller may see links.
    fn claimants(&self) -> Result<Claimants, Error> {
        let Self { context, key, view, .. } = *self;
        match key {
            // The claimants of a claimed address are the customers whom it claims.
            _ if context.is_own_only(view) => Ok(Claimants::default()),
            ProfileKey::Identifier { namespace, .. } if context.disclosure.shows_links() => {
                // Finding the very member would take the matching key again.
                let is_asked = |one: &Member| context.namespace(one.rank.0) == namespace;
                let mut found = context.claimants(view, is_asked, CLAIMANTS_MAX)?;
                let named = context.claims_of(view);
                found.ids.retain(|id| !named.ids.contains(id));
                Ok(found)
            }
            _ => Ok(Claimants::default()),
        }
    }
}
