//! The customers whom a refusal by an address reaches, and where it stays with each of them.
//!
//! ```text
//! address ─┬─► its profile                                  the owner
//!          ├─► other customers whose messages link it       its sharers
//!          └─► customers for whom only a page has sent it   its claimants
//! ```
//!
//! - An address can leave a profile, by a fact or by the sign-up of another person. So each
//!   customer gets the refusal under the identifiers that their messages would then follow.
//! - The sharers of a crowd come in pages. Claimants have a limit of their own, so they displace no
//!   sharer.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_identity::{
    Class, Evidence, IdentifierId, KeyId, Lookup, Member, ProfileView, Rank, Reader, RowKey,
    RowPrefix, RowValue, Scope, VertexRow,
};
use acquaint_profile::rollup::Parts;
use acquaint_profile::{Day, Identifier, StrandId};

use super::Addressee;
use super::claims::CLAIMANTS_MAX;
use crate::context::ReadContext;
use crate::fold::attribution::Attribution;
use crate::fold::extent::extent;

/// The sharers of one page, at most.
const SHARERS_MAX: usize = 32;
/// The pages that a refusal reaches, at most.
const PAGES_MAX: usize = 256;
/// The evidence rows of an address that one page searches for sharers, and as many claims.
const EVIDENCE_ROWS_MAX: usize = 2_048;
/// The identifiers of one customer under which a refusal is stored, at most.
const PLACES_MAX: usize = 8;

/// The customers of an address.
#[derive(Default)]
pub struct Holders {
    /// The profile of the address with its id, unless the address is shared or blocked.
    pub owner: Option<(IdentifierId, Addressee)>,
    /// The sharers, then the claimants.
    pub others: Vec<Addressee>,
    /// The limit that has left some out, in words.
    pub omission: Option<String>,
    /// The page with further sharers.
    pub next: Option<SharersPage>,
}

/// A further page of the sharers of an address.
#[derive(Clone, Copy, Debug)]
pub struct SharersPage {
    address: KeyId,
    /// The last evidence row of the page before.
    after: RowKey,
    /// The number of earlier pages.
    number: usize,
}

/// Customers by their ids.
type LinkedCustomers = BTreeMap<IdentifierId, Linked>;

/// A customer whose messages link an address.
struct Linked {
    view: ProfileView,
    /// Of each such message, the strongest other identifier of the customer.
    next: BTreeSet<KeyId>,
}

impl ReadContext<'_> {
    /// The customers of an address, a number or a card. Those of a crowd continue in further pages.
    pub fn holders(&self, address: KeyId) -> Result<Holders, Error> {
        let own = match self.resolve(|resolver| resolver.lookup(address))? {
            Lookup::Unknown => return Ok(Holders::default()),
            Lookup::Profile(view) => Some(view),
            Lookup::Shared { .. } | Lookup::Blocked { .. } => None,
        };
        let row = self.vertex_row(address)?;
        // A value such as `noreply@…` reaches nobody. One that an operator has blocked still does.
        if row.blocked_by_rule {
            return Ok(Holders::default());
        }
        let (mut linked, last) = self.linked(address, &row, None)?;
        let next = last.map(|after| SharersPage { address, after, number: 1 });
        let mut holders = Holders { next, ..Holders::default() };
        if let Some(view) = &own {
            let next = linked.remove(&view.canonical).map(|one| one.next).unwrap_or_default();
            let owner = self.holder(view, self.keeper_of(address)?, address, &next)?;
            holders.owner = Some((view.canonical, owner));
        }
        holders.others = self.sharers(address, &linked)?;
        let claims = self.claims(address, &row, own.as_ref(), EVIDENCE_ROWS_MAX)?;
        for (sender, view) in &claims.customers {
            if !linked.contains_key(&view.canonical) {
                let claimant = self.holder(view, *sender, address, &BTreeSet::from([*sender]))?;
                holders.others.push(claimant.without_address());
            }
        }
        holders.omission = claims.has_more.then(|| too_many("profiles that claim", CLAIMANTS_MAX));
        Ok(holders)
    }

    /// The sharers of a further page.
    pub fn further_holders(&self, page: SharersPage) -> Result<Holders, Error> {
        let SharersPage { address, after, number } = page;
        if number == PAGES_MAX {
            let omission = too_many("customers with", PAGES_MAX * SHARERS_MAX);
            return Ok(Holders { omission: Some(omission), ..Holders::default() });
        }
        let (linked, last) = self.linked(address, &*self.vertex_row(address)?, Some(&after))?;
        let next = last.map(|after| SharersPage { address, after, number: number + 1 });
        Ok(Holders { others: self.sharers(address, &linked)?, next, ..Holders::default() })
    }

    /// The customers to whom some messages have given an address, however many others have it.
    pub fn holders_by(
        &self,
        address: KeyId,
        strands: &[(acquaint_profile::IdentifierId, StrandId)],
    ) -> Result<Vec<Addressee>, Error> {
        let (mut owners, mut linked) = (Attribution::default(), LinkedCustomers::new());
        for (anchor, strand) in strands {
            for seen in self.evidence_of(*anchor, *strand, 1)? {
                self.add_linked(address, &seen, &mut owners, &mut linked)?;
            }
        }
        self.sharers(address, &linked)
    }

    /// Whether an address can have a customer other than its owner. It reads one row.
    pub fn may_have_sharers(&self, address: KeyId) -> Result<bool, Error> {
        let Some(RowValue::Vertex(row)) = self.rows().get(&RowKey::Vertex { vertex: address })?
        else {
            return Ok(false);
        };
        let logins = |(rank, count): (&Rank, &u32)| if self.is_login(*rank) { *count } else { 0 };
        let logins: u32 = row.neighbours.iter().chain(row.claims.iter()).map(logins).sum();
        let has_one_owner = row.has_one_user();
        let has_claim = row.claims.keys().any(|rank| !self.is_device(*rank));
        Ok(logins > 1 || has_claim || !has_one_owner || row.class != Class::Plain || row.blocks > 0)
    }

    /// Those of some linked customers whom a refusal by their address reaches.
    fn sharers(&self, address: KeyId, linked: &LinkedCustomers) -> Result<Vec<Addressee>, Error> {
        if linked.is_empty() {
            return Ok(Vec::new());
        }
        let has_owner =
            matches!(self.resolve(|resolver| resolver.lookup(address))?, Lookup::Profile(_));
        let (rank, mut sharers) = (self.vertex_row(address)?.rank, Vec::new());
        for Linked { view, next } in linked.values() {
            let sharer = self.holder(view, view.root, address, next)?;
            // A former owner, or one who has mistyped the address once, has nothing to do with it.
            if !has_owner || self.still_gives(view, address, rank)? {
                sharers.push(sharer.without_address());
            }
        }
        Ok(sharers)
    }

    /// A page of the customers whose messages link an address, and its last row if more can follow.
    fn linked(
        &self,
        address: KeyId,
        row: &VertexRow,
        after: Option<&RowKey>,
    ) -> Result<(LinkedCustomers, Option<RowKey>), Error> {
        // Less trusted evidence is left out: anybody could exceed the limits with it.
        let prefix = RowPrefix::VertexEvidenceOf(address, row.trust());
        let found = self.rows().scan(&prefix, after, EVIDENCE_ROWS_MAX + 1)?;
        let (mut owners, mut customers) = (Attribution::default(), LinkedCustomers::new());
        for (read, (key, _)) in (1..).zip(&found) {
            if let Some(seen) = self.rows().indexed_evidence(key)? {
                self.add_linked(address, &seen, &mut owners, &mut customers)?;
            }
            let is_full = customers.len() == SHARERS_MAX || read == EVIDENCE_ROWS_MAX;
            if is_full && read < found.len() {
                return Ok((customers, Some(*key)));
            }
        }
        Ok((customers, None))
    }

    /// Adds the customer of some evidence that has an address.
    fn add_linked(
        &self,
        address: KeyId,
        seen: &Evidence,
        owners: &mut Attribution,
        customers: &mut LinkedCustomers,
    ) -> Result<(), Error> {
        let Some(id) = self.customer_of(seen, owners)? else { return Ok(()) };
        if !customers.contains_key(&id)
            && let Some(view) = self.customer(id)?
        {
            customers.insert(id, Linked { view, next: BTreeSet::new() });
        }
        if let Some(Linked { view, next }) = customers.get_mut(&id) {
            next.extend(next_member(view, address, seen));
        }
        Ok(())
    }

    /// The profile of the latest message of some evidence.
    fn customer_of(
        &self,
        seen: &Evidence,
        owners: &mut Attribution,
    ) -> Result<Option<IdentifierId>, Error> {
        let Some(day) = seen.days.last() else { return Ok(None) };
        let anchor = acquaint_profile::IdentifierId(seen.anchor.0);
        owners.of(self, anchor, StrandId(seen.strand.0), Day(day.0))
    }

    /// A customer with the places at which the refusal of an address outlasts its link.
    fn holder(
        &self,
        view: &ProfileView,
        keeper: KeyId,
        address: KeyId,
        next: &BTreeSet<KeyId>,
    ) -> Result<Addressee, Error> {
        let is_next = |member: &&Member| next.contains(&member.vertex);
        let mut places = Vec::new();
        for login in view.members.iter().filter(|member| self.is_login(member.rank)) {
            if self.mailbox_of_logins(view, login.vertex)?.is_none() {
                places.push(login);
            }
        }
        if places.iter().any(is_next) {
            // The other logins can be those of a false merge, and never had the address.
            places.retain(is_next);
        } else if places.is_empty() {
            // An identifier that others have on some days could take the refusal to them.
            let is_own = |one: &&Member| one.scope == Scope::All && !self.is_login(one.rank);
            places.extend(view.members.iter().filter(is_next).filter(is_own));
            if places.iter().any(|member| !self.is_device(member.rank)) {
                places.retain(|member| !self.is_device(member.rank));
            }
        }
        debug_assert!(places.iter().all(|member| member.vertex != address));
        let places = places.into_iter().take(PLACES_MAX).map(|one| self.identifiers_of(one));
        let lasting = places.collect::<Result<_, _>>()?;
        Ok(Addressee { lasting, ..self.addressee_at(view, keeper)? })
    }

    /// Whether a trait of a customer has the address as it was stated. An operator's fact can hide
    /// it from the profile, but campaigns go there again after an undo.
    fn still_gives(&self, view: &ProfileView, address: KeyId, rank: Rank) -> Result<bool, Error> {
        let Some(spec) = self.spec(rank.0) else { return Ok(false) };
        let wanted = Parts { traits: true, ..Parts::default() };
        let stated = self.add_up(extent(&self.workspace.namespaces, view), wanted)?.rollup.traits;
        let matching = &self.serving_rules().rules.matching;
        let texts = stated.entries.values().filter_map(|one| one.value.as_str());
        let mut given = texts.filter_map(|text| Identifier::parse(spec, text).ok());
        Ok(given.any(|one| matching.key_of(rank, &one.value).vertex == address))
    }
}

impl Addressee {
    /// A customer to whom the address does not lead. Only the consents are kept, because the
    /// profiles of many customers can be large.
    fn without_address(self) -> Self {
        let identifiers = self.lasting.first().unwrap_or(&self.identifiers).clone();
        let mut other = Self::alone(identifiers.clone());
        other.profile.rollup.consents = self.profile.rollup.consents;
        other.profile.purposes = self.profile.purposes;
        other.lasting = if self.lasting.is_empty() { vec![identifiers] } else { self.lasting };
        other
    }
}

/// The strongest member of a profile, other than the address, that some evidence has.
fn next_member(view: &ProfileView, address: KeyId, seen: &Evidence) -> Option<KeyId> {
    let is_seen = |id: IdentifierId| seen.identifiers.iter().any(|one| one.id == id);
    let mut others = view.members.iter().filter(|member| member.vertex != address);
    let next = others.find(|member| member.identifiers.iter().any(|one| is_seen(one.id)));
    next.map(|member| member.vertex)
}

fn too_many(what: &str, limit: usize) -> String {
    format!(
        "number of {what} this identifier exceeds limit {limit}: state the refusal for each customer"
    )
}
