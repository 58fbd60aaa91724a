//! The evidence that connects a key with its customer, and what a key gives without any.
//!
//! ```text
//! browser ──(server, or identity hash)──► login or address ──(its own trust)──► profile
//! ```
//!
//! - A link is as strong as its weakest step. Only point reads decide it, so a response stays in
//!   the cache.
//! - Under a demand for proof, a claimed or shared browser stands for itself alone. A profile
//!   without a second login, address or number is shown whole: it has nobody else's data.

use std::collections::BTreeSet;

use acquaint_api::ProfileKey;
use acquaint_api::profiles::KeyLink;
use acquaint_error::Error;
use acquaint_identity::{
    KeyId, Lookup, Member, ProfileView, Reader, RowKey, RowValue, Scope, Trust, VertexRow,
};
use acquaint_profile::rollup::Consent;
use acquaint_profile::{Rollup, purpose_key};

use super::linked::{Linked, VoidGrants};
use crate::{ReadContext, is_complete};

/// The pairs of identifiers that are examined for one key. A proof beyond them is not found.
const PAIRS_MAX: usize = 256;

impl ReadContext<'_> {
    /// The link of a vertex with the profile that it leads to.
    pub(crate) fn link(&self, vertex: KeyId, view: &ProfileView) -> Result<KeyLink, Error> {
        let row = self.vertex_row(vertex)?;
        match row.trust() {
            Trust::Public => Ok(KeyLink::Claimed),
            _ if !self.is_device(row.rank) => self.link_of_person(&row, view),
            Trust::Server if !self.has_other_person(vertex, view) => Ok(KeyLink::Server),
            // The links of a vertex whose trust has just risen can still count claims.
            _ if view.pending => Ok(KeyLink::Claimed),
            _ => self.link_of_device(vertex, view),
        }
    }

    /// Whether a demand for proof keeps a key from its customer.
    pub fn is_unproved(&self, key: &ProfileKey) -> Result<bool, Error> {
        let vertex = self.vertex(key)?;
        match self.resolve(|resolver| resolver.lookup(vertex))? {
            Lookup::Profile(view) => Ok(self.is_claim(vertex, &view, self.link(vertex, &view)?)),
            _ => Ok(false),
        }
    }

    /// The part of a profile that the caller may reach through a vertex.
    pub(crate) fn reached(
        &self,
        vertex: KeyId,
        view: ProfileView,
    ) -> Result<(ProfileView, Linked), Error> {
        let link = self.link(vertex, &view)?;
        let is_own_only = self.disclosure.demands_proof() && self.is_claim(vertex, &view, link);
        if !is_own_only {
            return Ok((view, Linked { link, is_own_only }));
        }
        let whole = self.fold_consents(&view)?;
        let refused = whole.profile.consents().filter(|one| one.entry.value == Consent::Refused);
        let void = match is_complete(&view, &whole) {
            true => VoidGrants::Of(refused.map(|one| purpose_key(one.subject)).collect()),
            false => VoidGrants::All,
        };
        self.alone(vertex, view, void)
    }

    /// A shared browser alone. None without a demand for proof, and for any other identifier.
    pub(crate) fn shared_alone(
        &self,
        vertex: KeyId,
        view: ProfileView,
    ) -> Result<Option<(ProfileView, Linked)>, Error> {
        if !self.disclosure.demands_proof() || !self.is_device(self.vertex_row(vertex)?.rank) {
            return Ok(None);
        }
        // The grant of one person is none of the next.
        self.alone(vertex, view, VoidGrants::All).map(Some)
    }

    /// Whether a view has only the messages under the key of its read.
    pub(crate) fn is_own_only(&self, view: &ProfileView) -> bool {
        // In a batch, the whole profile of another key can have the same root.
        view.members.len() <= 1 && self.void_grants.borrow().contains_key(&view.root)
    }

    /// Removes the grants that do not count from the sum of such a view.
    pub(crate) fn remove_void_grants(&self, view: &ProfileView, sum: &mut Rollup) {
        let all = self.void_grants.borrow();
        let Some(void) = all.get(&view.root).filter(|_| self.is_own_only(view)) else { return };
        sum.consents.entries.retain(|key, entry| match void {
            _ if entry.value == Consent::Refused => true,
            VoidGrants::Of(purposes) => !purposes.contains(&purpose_key(&key.subject)),
            VoidGrants::All => false,
        });
    }

    fn alone(
        &self,
        vertex: KeyId,
        view: ProfileView,
        void: VoidGrants,
    ) -> Result<(ProfileView, Linked), Error> {
        let row = self.vertex_row(vertex)?;
        let mut own = view.members.into_iter().find(|member| member.vertex == vertex);
        // The days of a browser depend on who has claimed it. Those of a number keep out the
        // messages of its former owner.
        if let Some(own) = own.as_mut().filter(|_| self.is_device(row.rank)) {
            own.scope = Scope::All;
        }
        self.void_grants.borrow_mut().insert(vertex, void);
        let view = ProfileView {
            root: vertex,
            canonical: row.canonical,
            members: Vec::from_iter(own),
            strands: Vec::new(),
            pending: view.pending,
            truncated: false,
            capped: false,
        };
        Ok((view, Linked { link: KeyLink::Claimed, is_own_only: true }))
    }

    fn persons<'v>(&self, view: &'v ProfileView) -> impl Iterator<Item = &'v Member> {
        view.members.iter().filter(|member| !self.is_device(member.rank))
    }

    /// Whether a key only claims a profile that has another person's identifier.
    fn is_claim(&self, vertex: KeyId, view: &ProfileView, link: KeyLink) -> bool {
        link == KeyLink::Claimed && self.has_other_person(vertex, view)
    }

    fn has_other_person(&self, vertex: KeyId, view: &ProfileView) -> bool {
        self.persons(view).any(|member| member.vertex != vertex)
    }

    /// The link of a login, an address, a number or a card.
    fn link_of_person(&self, row: &VertexRow, view: &ProfileView) -> Result<KeyLink, Error> {
        match row.trust() {
            // Only servers join two identifiers that servers have sent.
            Trust::Server => Ok(KeyLink::Server),
            // The hash proves a login, and not an address that was typed beside it.
            Trust::Verified if self.is_login(row.rank) => {
                for member in self.persons(view) {
                    if self.vertex_row(member.vertex)?.trust() == Trust::Server {
                        return Ok(KeyLink::Claimed);
                    }
                }
                Ok(KeyLink::Verified)
            }
            Trust::Verified | Trust::Public => Ok(KeyLink::Claimed),
        }
    }

    /// The best way from a device to a person of its profile. Only a server's word leads over a
    /// further device.
    fn link_of_device(&self, vertex: KeyId, view: &ProfileView) -> Result<KeyLink, Error> {
        let (mut open, mut seen) = (vec![vertex], BTreeSet::from([vertex]));
        let (mut best, mut pairs_left) = (KeyLink::Claimed, PAIRS_MAX);
        while let Some(device) = open.pop() {
            let row = self.vertex_row(device)?;
            let is_near = |one: &&Member| {
                row.neighbours.get(&one.rank).or(row.claims.get(&one.rank)).is_some()
            };
            for other in view.members.iter().filter(is_near).take(pairs_left) {
                pairs_left -= 1;
                let step = self.step(device, &row, other)?;
                if self.is_device(other.rank) {
                    let leads_on = step == KeyLink::Server && seen.insert(other.vertex);
                    open.extend(leads_on.then_some(other.vertex));
                } else if step > best {
                    let person = self.link_of_person(&*self.vertex_row(other.vertex)?, view)?;
                    best = best.max(step.min(person));
                }
                if best == KeyLink::Server {
                    return Ok(best);
                }
            }
        }
        Ok(best)
    }

    /// The best evidence that has both a device and another identifier.
    fn step(&self, vertex: KeyId, row: &VertexRow, other: &Member) -> Result<KeyLink, Error> {
        let (rank, neighbour) = (other.rank, other.vertex);
        let link = self.rows().get(&RowKey::Link { vertex, rank, neighbour })?;
        // A link needs authority over both ends, and only a server has it over such a device.
        if link.is_some() && row.trust() == Trust::Server {
            return Ok(KeyLink::Server);
        }
        let claim = self.rows().get(&RowKey::Claim { vertex, rank, neighbour })?;
        let is_vouched = |one| matches!(one, Some(RowValue::Link(bond)) if bond.vouched > 0);
        Ok(if is_vouched(link) || is_vouched(claim) { KeyLink::Verified } else { KeyLink::Claimed })
    }
}
