//! The evidence that connects a key with its customer.
//!
//! ```text
//! browser ──(server, or identity hash)──► login or address ──(its own trust)──► profile
//! ```
//!
//! - A link is as strong as its weakest step. Only point reads decide it, so a response stays in
//!   the cache.
//! - Identifiers that an operator has merged share their best link.

use std::collections::BTreeSet;

use acquaint_api::profiles::KeyLink;
use acquaint_error::Error;
use acquaint_identity::{
    KeyId, Member, ProfileView, Rank, Reader, RowKey, RowValue, Statement, Trust, VertexRow,
};

use crate::ReadContext;

/// The pairs of identifiers that are examined for one key. A proof beyond them is not found.
pub(super) const PAIRS_MAX: usize = 256;

impl ReadContext<'_> {
    /// The link of a vertex with the whole profile that it leads to.
    pub fn link(&self, vertex: KeyId, view: &ProfileView) -> Result<KeyLink, Error> {
        let row = self.vertex_row(vertex)?;
        let mut best = self.link_by_messages(vertex, &row, view)?;
        if best == KeyLink::Server || row.facts.is_empty() {
            return Ok(best);
        }
        for other in self.with_merged([vertex], view)? {
            best = best.max(self.link_by_messages(other, &*self.vertex_row(other)?, view)?);
        }
        Ok(best)
    }

    /// These vertices, and the members of the profile that a `must-link` joins with them.
    pub(super) fn with_merged(
        &self,
        vertices: impl IntoIterator<Item = KeyId>,
        view: &ProfileView,
    ) -> Result<BTreeSet<KeyId>, Error> {
        let mut open = Vec::from_iter(vertices);
        let mut found = BTreeSet::from_iter(open.iter().copied());
        while let Some(vertex) = open.pop() {
            if !self.standing(vertex, view)?.has_facts() {
                continue;
            }
            for &fact in &self.vertex_row(vertex)?.facts {
                let Some(RowValue::Fact(row)) = self.rows().get(&RowKey::Fact { fact })? else {
                    continue;
                };
                let Statement::MustLink(a, b) = &row.fact.statement else { continue };
                let is_end = |member: &&Member| {
                    member.identifiers.iter().any(|one| one.id == a.id || one.id == b.id)
                };
                let ends = view.members.iter().filter(is_end).map(|member| member.vertex);
                open.extend(ends.filter(|end| found.insert(*end)));
            }
        }
        Ok(found)
    }

    /// The logins, addresses, numbers and cards of a profile.
    pub(super) fn persons<'v>(&self, view: &'v ProfileView) -> impl Iterator<Item = &'v Member> {
        view.members.iter().filter(|member| !self.is_device(member.rank))
    }

    fn link_by_messages(
        &self,
        vertex: KeyId,
        row: &VertexRow,
        view: &ProfileView,
    ) -> Result<KeyLink, Error> {
        match row.trust() {
            Trust::Public => Ok(KeyLink::Claimed),
            _ if !self.is_device(row.rank) => self.link_of_person(vertex, row.rank, view),
            Trust::Server if self.persons(view).next().is_none() => Ok(KeyLink::Server),
            // The links of a vertex whose trust has just risen can still count claims.
            _ if view.pending => Ok(KeyLink::Claimed),
            _ => self.link_of_device(vertex, view),
        }
    }

    /// The link of a login, an address, a number or a card.
    pub(super) fn link_of_person(
        &self,
        vertex: KeyId,
        rank: Rank,
        view: &ProfileView,
    ) -> Result<KeyLink, Error> {
        match self.standing(vertex, view)?.trust {
            // Only servers join two identifiers that servers have sent.
            Trust::Server => Ok(KeyLink::Server),
            // The hash proves a login, and not an address that was typed beside it.
            Trust::Verified if self.is_login(rank) => {
                for member in self.persons(view) {
                    if self.standing(member.vertex, view)?.trust == Trust::Server {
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
            for other in view.members.iter().filter(|one| is_near(&row, one)).take(pairs_left) {
                pairs_left -= 1;
                let Some(step) = self.step(device, &row, other)? else { continue };
                if self.is_device(other.rank) {
                    let leads_on = step == KeyLink::Server && seen.insert(other.vertex);
                    open.extend(leads_on.then_some(other.vertex));
                } else if step > best {
                    let person = self.link_of_person(other.vertex, other.rank, view)?;
                    best = best.max(step.min(person));
                }
                if best == KeyLink::Server {
                    return Ok(best);
                }
            }
        }
        Ok(best)
    }

    /// The best evidence that has both a vertex and another identifier. None if no message has.
    pub(super) fn step(
        &self,
        vertex: KeyId,
        row: &VertexRow,
        other: &Member,
    ) -> Result<Option<KeyLink>, Error> {
        let (rank, neighbour) = (other.rank, other.vertex);
        let link = self.rows().get(&RowKey::Link { vertex, rank, neighbour })?;
        // A link needs authority over both ends, and only a server has it over such a vertex.
        if link.is_some() && row.trust() == Trust::Server {
            return Ok(Some(KeyLink::Server));
        }
        let claim = self.rows().get(&RowKey::Claim { vertex, rank, neighbour })?;
        let is_vouched =
            |one: &Option<RowValue>| matches!(one, Some(RowValue::Link(bond)) if bond.vouched > 0);
        if is_vouched(&link) || is_vouched(&claim) {
            return Ok(Some(KeyLink::Verified));
        }
        let mail = RowKey::Mail { vertex, rank, neighbour };
        let is_seen = link.is_some()
            || claim.is_some()
            || !row.mails.is_empty() && self.rows().get(&mail)?.is_some();
        Ok(is_seen.then_some(KeyLink::Claimed))
    }
}

/// Whether a vertex was seen with any identifier of the namespace of a member.
pub(super) fn is_near(row: &VertexRow, other: &Member) -> bool {
    [&row.neighbours, &row.claims, &row.mails].iter().any(|seen| seen.get(&other.rank).is_some())
}
