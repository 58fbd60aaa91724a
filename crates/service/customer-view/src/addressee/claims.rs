//! The profiles that claim an address: a page has sent it with their login, and a server knows it
//! too, so the claim links nothing.
//!
//! - Anybody can make a claim. So a claimant gets the refusals of the address and is named, but
//!   gains none of its data.
//! - The common case, in which only the profile of the address claims it, reads no range. A lookup
//!   then stays in the cache of responses.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_error::Error;
use acquaint_identity::{
    KeyId, Lookup, Member, ProfileView, Reader, RowKey, RowPrefix, RowValue, Statement, Trust,
    VertexRow,
};

use super::claimants::Claimants;
use crate::context::ReadContext;

/// The claimants of one address that are named, or get a refusal.
pub const CLAIMANTS_MAX: usize = 32;

/// The customers who claim an address.
#[derive(Default)]
pub(super) struct Claims {
    /// Each customer with the identifier that the claim was sent under, the most trusted first.
    pub customers: Vec<(KeyId, ProfileView)>,
    /// Whether a limit has left some out.
    pub has_more: bool,
}

impl ReadContext<'_> {
    /// The other profiles that claim some addresses of a profile, from up to `rows_max` claims of
    /// each. An address that a server has given to a login has none: whoever else claims it is a
    /// stranger. So is one whom an operator has separated from it.
    pub fn claimants(
        &self,
        view: &ProfileView,
        is_wanted: impl Fn(&Member) -> bool,
        rows_max: usize,
    ) -> Result<Claimants, Error> {
        let mut found = Claimants::default();
        for address in view.members.iter().filter(|one| self.is_address(one.rank) && is_wanted(one))
        {
            let standing = self.standing(address.vertex, view)?;
            if !standing.has_claims() || standing.has_login() && standing.trust > Trust::Public {
                continue;
            }
            let row = self.vertex_row(address.vertex)?;
            let claims = self.claims(address.vertex, &row, Some(view), rows_max)?;
            found.has_more |= claims.has_more;
            for (_, customer) in claims.customers {
                if !self.is_separated(&row, &customer)? {
                    found.ids.insert(self.named(customer.canonical));
                }
            }
        }
        Ok(found)
    }

    /// The customers other than `own` who claim an address, from up to `rows_max` claims.
    pub(super) fn claims(
        &self,
        address: KeyId,
        row: &VertexRow,
        own: Option<&ProfileView>,
        rows_max: usize,
    ) -> Result<Claims, Error> {
        let (senders, has_more) = self.claiming_senders(address, row, own, rows_max)?;
        let mut claims = Claims { has_more, ..Claims::default() };
        let mut roots = BTreeSet::from_iter(own.map(|own| own.root));
        for sender in senders {
            let Lookup::Profile(view) = self.resolve(|resolver| resolver.lookup(sender))? else {
                continue;
            };
            if !roots.insert(view.root) {
                continue;
            }
            if claims.customers.len() == CLAIMANTS_MAX {
                claims.has_more = true;
                break;
            }
            claims.customers.push((sender, view));
        }
        Ok(claims)
    }

    /// The identifiers under which an address was claimed, and whether there are more.
    fn claiming_senders(
        &self,
        address: KeyId,
        row: &VertexRow,
        own: Option<&ProfileView>,
        rows_max: usize,
    ) -> Result<(Vec<KeyId>, bool), Error> {
        let (mut senders, mut has_more) = (Vec::new(), false);
        // A message is stored under its strongest identifier. Weaker ones are claimed by the
        // address, and not the other way round.
        for (&rank, &count) in row.claims.iter().filter(|(rank, _)| **rank <= row.rank) {
            let mut of_own = 0;
            for member in own.iter().flat_map(|own| &own.members).filter(|one| one.rank == rank) {
                let claim = RowKey::Claim { vertex: address, rank, neighbour: member.vertex };
                of_own += u32::from(self.rows().get(&claim)?.is_some());
            }
            if of_own == count {
                continue;
            }
            let rows =
                self.rows().scan(&RowPrefix::ClaimsTowards(address, rank), None, rows_max)?;
            has_more |= rows.len() < count as usize;
            for (key, _) in rows {
                if let RowKey::Claim { neighbour, .. } = key {
                    senders.push((Reverse(self.vertex_row(neighbour)?.trust()), neighbour));
                }
            }
        }
        // Invented logins must not take the places of customers whom a server knows.
        senders.sort_unstable();
        Ok((senders.into_iter().map(|(_, sender)| sender).collect(), has_more))
    }

    /// Whether a `never-link` stands between an address and a customer.
    fn is_separated(&self, address: &VertexRow, customer: &ProfileView) -> Result<bool, Error> {
        let ids = || customer.members.iter().flat_map(|member| &member.identifiers);
        for &fact in &address.facts {
            if let Some(RowValue::Fact(row)) = self.rows().get(&RowKey::Fact { fact })?
                && let Statement::NeverLink(a, b) = &row.fact.statement
                && ids().any(|one| one.id == a.id || one.id == b.id)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
