//! The customer that a statement is about, and the identifier under which it reaches no other.
//!
//! ```text
//! login, address      itself, so that the statement follows it in an un-merge
//! phone, card, device the identifier of its present owner: it can change hands, also in retrospect
//! profile id          the same, for the identifier that the id was made from
//! a claimed key       itself, except for an opt-out
//! ```

mod claimants;
mod claims;
mod confined;
mod consents;
mod holders;
mod link;
pub(crate) mod linked;
mod listing;
mod narrowed;
mod reach;

use std::sync::Arc;

use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::{
    Class, KeyId, Member, Placement, ProfileView, Rank, Reader, RowKey, RowValue, Standing, Trust,
    VertexRow,
};
use acquaint_profile::{Identifier, Identifiers, Profile};

use crate::context::ReadContext;

pub use claimants::Claimants;
pub use claims::CLAIMANTS_MAX;
pub use holders::{Holders, SharersPage};
pub use reach::Reach;

/// A customer as the subject of a statement.
pub struct Addressee {
    /// The identifiers of the statement.
    pub identifiers: Identifiers,
    /// The identifiers under which a refusal stays with the customer, usually their login. An
    /// address leaves the profile when a second person begins to use it.
    pub lasting: Vec<Identifiers>,
    /// The preferences and consents so far.
    pub profile: Profile,
    /// Whether it is a key alone, which only claims its customer.
    pub is_claimed: bool,
}

impl Addressee {
    /// An identifier that names no customer.
    pub fn alone(identifiers: Identifiers) -> Self {
        let profile = acquaint_profile::fold([]);
        Self { identifiers, lasting: Vec::new(), profile, is_claimed: false }
    }
}

impl ReadContext<'_> {
    /// The customer of a key. The errors are those of a lookup.
    pub fn addressee(&self, key: &ProfileKey) -> Result<Addressee, Error> {
        let (view, vertex) = (self.profile(key)?, self.vertex(key)?);
        self.addressee_at(&view, self.keeper_of(vertex)?)
    }

    /// A key by itself, if only a page connects it with its customer.
    pub fn claimed_key(
        &self,
        key: &ProfileKey,
        customer: &Addressee,
    ) -> Result<Option<Addressee>, Error> {
        let (mut view, vertex) = (self.profile(key)?, self.vertex(key)?);
        let member = view.members.iter().find(|member| member.vertex == vertex);
        if member.map_or(Ok(true), |member| self.speaks_for_customer(member, &view))? {
            return Ok(None);
        }
        view.members.retain(|member| member.vertex == vertex);
        view.strands.clear();
        let mut own = self.addressee_at(&view, vertex)?;
        // Its grant must be later than its opt-out, which is stored with the customer.
        own.profile.rollup.consents = customer.profile.rollup.consents.clone();
        Ok(Some(Addressee { is_claimed: true, lasting: Vec::new(), ..own }))
    }

    /// The vertex of a key that is an address, a number, a card or a vendor id.
    pub fn address(&self, key: &ProfileKey) -> Result<Option<KeyId>, Error> {
        let ProfileKey::Identifier { namespace, .. } = key else { return Ok(None) };
        let rank = self.workspace.namespaces.get(namespace).map(|(rank, _)| Rank(rank));
        rank.filter(|rank| self.is_address(*rank)).map(|_| self.vertex(key)).transpose()
    }

    /// Whether a namespace is neither that of logins nor one of devices.
    pub fn is_address(&self, rank: Rank) -> bool {
        !self.is_login(rank) && !self.is_device(rank)
    }

    /// Whether a vertex is a device, or the vendor id of a chat in which a visitor types addresses.
    fn is_like_browser(&self, rank: Rank, trust: Trust) -> bool {
        let is_vendor_id = self.serving_rules().rules.is_vendor_id(rank);
        self.is_device(rank) || is_vendor_id && trust == Trust::Public
    }

    fn is_login(&self, rank: Rank) -> bool {
        self.serving_rules().rules.namespace(rank).exclusive
    }

    /// The identifier under which a statement about a vertex stays with its present holder.
    fn keeper_of(&self, vertex: KeyId) -> Result<KeyId, Error> {
        Ok(match &self.vertex_row(vertex)?.placement {
            Placement::Owned { owner, .. } => *owner,
            Placement::ByDay { periods, .. } => periods.last().map_or(vertex, |last| last.owner),
            Placement::Profile { .. } | Placement::Unowned { .. } => vertex,
        })
    }

    /// Refuses a new identifier that the rules would block: it could not be looked up.
    pub fn check_unblocked(&self, identifier: &Identifier) -> Result<(), Error> {
        let rules = &self.serving_rules().rules;
        if let Some((rank, _)) = self.workspace.namespaces.get(identifier.namespace.as_str())
            && rules
                .is_blocked(Rank(rank), &rules.matching.key_of(Rank(rank), &identifier.value).value)
        {
            let message = format!("{identifier} is blocked: it identifies no customer");
            return Err(Error::refused(ErrorCode::IdentifierBlocked, message));
        }
        Ok(())
    }

    fn addressee_at(&self, view: &ProfileView, holder: KeyId) -> Result<Addressee, Error> {
        let member = |vertex| view.members.iter().find(|member| member.vertex == vertex);
        let mut own = member(holder).or_else(|| member(view.root)).ok_or_else(unsettled)?;
        let logins: Vec<_> = view.members.iter().filter(|one| self.is_login(one.rank)).collect();
        let lasting = match logins[..] {
            [only] => vec![self.identifiers_of(only)?],
            _ => Vec::new(),
        };
        if logins.len() > 1 {
            own = self.mailbox_of_logins(view, own.vertex)?.unwrap_or(own);
        }
        let whole = self.fold(view)?.profile.rollup;
        let mut addressee = Addressee { lasting, ..Addressee::alone(self.identifiers_of(own)?) };
        addressee.profile.rollup.preferences = whole.preferences;
        addressee.profile.rollup.consents = whole.consents;
        addressee.profile.purposes = Arc::clone(&self.workspace.consent_purposes);
        Ok(addressee)
    }

    /// The mailbox that joins a login with its successors, if only public keys know the login. A
    /// statement under such a login would count as a use of it, and end the succession.
    fn mailbox_of_logins<'v>(
        &self,
        view: &'v ProfileView,
        login: KeyId,
    ) -> Result<Option<&'v Member>, Error> {
        if self.vertex_row(login)?.trust() != Trust::Public {
            return Ok(None);
        }
        let rules = &self.serving_rules().rules;
        for member in view.members.iter().filter(|one| rules.namespace(one.rank).layer == 0) {
            let row = self.vertex_row(member.vertex)?;
            if matches!(&row.class, Class::Succession { logins } if logins.contains(&login)) {
                return Ok(Some(member));
            }
        }
        Ok(None)
    }

    /// One identifier of a member, if possible one that has interactions already.
    fn identifiers_of(&self, member: &Member) -> Result<Identifiers, Error> {
        let best = member.identifiers.iter().min_by_key(|one| !one.is_anchor);
        let (spec, best) = self.spec(member.rank.0).zip(best).ok_or_else(unsettled)?;
        let identifier = Identifier { namespace: spec.name.clone(), value: best.canonical.clone() };
        Identifiers::new(&self.workspace.namespaces, vec![identifier]).map_err(|error| {
            Error::Inconsistent(format!("cannot use a stored identifier: {error}"))
        })
    }

    /// The standing of a vertex. It needs no read if the view has it.
    fn standing(&self, vertex: KeyId, view: &ProfileView) -> Result<Standing, Error> {
        match view.standings.get(&vertex) {
            Some(standing) => Ok(*standing),
            None => Ok(self.serving_rules().rules.standing(&*self.vertex_row(vertex)?)),
        }
    }

    fn vertex_row(&self, vertex: KeyId) -> Result<Arc<VertexRow>, Error> {
        match self.rows().get(&RowKey::Vertex { vertex })? {
            Some(RowValue::Vertex(row)) => Ok(row),
            _ => Err(unsettled()),
        }
    }
}

fn unsettled() -> Error {
    Error::Unavailable { message: "identity work on the customer is pending".to_owned() }
}
