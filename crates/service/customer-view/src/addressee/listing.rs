//! The contact data of a customer in a list or a file.
//!
//! Anybody can make a page send their own address with another's login. A list must not hand it out
//! as that customer's, unless the workspace trusts its pages.

use acquaint_error::Error;
use acquaint_identity::{KeyId, Member, ProfileView, Rank, Trust};
use acquaint_profile::{Identifier, Profile, Value};

use crate::ReadContext;
use crate::contact::ADDRESS_TRAITS;

impl ReadContext<'_> {
    /// The logins, addresses, numbers and cards that only a page connects with a customer.
    pub fn claimed_members<'v>(&self, whole: &'v ProfileView) -> Result<Vec<&'v Member>, Error> {
        let mut claimed = Vec::new();
        if self.workspace.trusts_pages || self.persons(whole).nth(1).is_none() {
            return Ok(claimed);
        }
        for member in self.persons(whole) {
            let row = self.vertex_row(member.vertex)?;
            let needs_proof =
                row.trust() < Trust::Server && !self.is_like_browser(row.rank, row.trust());
            if needs_proof && self.is_claimed(member.vertex, whole)? {
                claimed.push(member);
            }
        }
        Ok(claimed)
    }

    /// A profile without them. It is for the identifiers of an entry, and not for a fold.
    pub fn without_claims(&self, whole: &ProfileView) -> Result<ProfileView, Error> {
        let claimed = Vec::from_iter(self.claimed_members(whole)?.iter().map(|one| one.vertex));
        let mut listed = whole.clone();
        listed.members.retain(|member| !claimed.contains(&member.vertex));
        Ok(listed)
    }

    /// The same, and removes the traits that have a claimed address from the fold of the profile.
    pub fn listed(&self, whole: &ProfileView, profile: &mut Profile) -> Result<ProfileView, Error> {
        let listed = self.without_claims(whole)?;
        if self.workspace.trusts_pages {
            return Ok(listed);
        }
        let has = |view: &ProfileView, vertex| view.members.iter().any(|one| one.vertex == vertex);
        profile.rollup.traits.entries.retain(|key, entry| {
            if !ADDRESS_TRAITS.contains(&key.subject.as_str()) {
                return true;
            }
            let is_of_server =
                !key.public && !self.workspace.public_sources.contains(&entry.source);
            match self.vertex_of_trait(&key.subject, &entry.value) {
                Some(vertex) if has(whole, vertex) => has(&listed, vertex),
                // It is shared, another customer's, or no address. Only a server can vouch for it.
                _ => is_of_server,
            }
        });
        Ok(listed)
    }

    fn vertex_of_trait(&self, namespace: &str, value: &Value) -> Option<KeyId> {
        let (rank, spec) = self.workspace.namespaces.get(namespace)?;
        let identifier = Identifier::parse(spec, value.as_str()?).ok()?;
        let matching = &self.serving_rules().rules.matching;
        Some(matching.key_of(Rank(rank), &identifier.value).vertex)
    }
}
