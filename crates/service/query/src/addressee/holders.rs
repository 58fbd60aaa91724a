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
//! - Claimants have a limit of their own, so they displace no sharer.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_identity::{
    Evidence, IdentifierId, KeyId, Lookup, Member, ProfileView, Rank, Reader, RowKey, RowPrefix,
    RowValue, Scope, VertexRow,
};
use acquaint_profile::{Day, Identifier, Profile, StrandId};

use super::Addressee;
use super::claims::CLAIMANTS_MAX;
use crate::context::ReadContext;
use crate::fold::attribution::Attribution;

/// The sharers that a refusal reaches, at most.
const SHARERS_MAX: usize = 32;
/// The evidence rows of an address that are searched for its sharers, and as many claims.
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
}

/// A customer whose messages link an address.
struct Linked {
    view: ProfileView,
    /// Of each such message, the strongest other identifier of the customer.
    next: BTreeSet<KeyId>,
}

impl ReadContext<'_> {
    /// The customers of an address, a number or a card. If it is shared by too many, the error is
    /// [`Error::Shared`].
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
        let (mut linked, omission) = self.linked(address, &row)?;
        let mut holders = Holders { omission, ..Holders::default() };
        if let Some(view) = &own {
            let next = linked.remove(&view.canonical).map(|one| one.next).unwrap_or_default();
            let owner = self.holder(view, self.keeper_of(address)?, address, &next)?;
            holders.owner = Some((view.canonical, owner));
        } else if let Some(message) = holders.omission {
            return Err(Error::Shared { message, successors: None });
        }
        for Linked { view, next } in linked.values() {
            let sharer = self.holder(view, view.root, address, next)?;
            // A former owner, or one who has mistyped the address once, has nothing to do with it.
            if own.is_none() || self.still_gives(&sharer.profile, address, row.rank) {
                holders.others.push(sharer.without_address());
            }
        }
        let claims = self.claims(address, &row, own.as_ref(), EVIDENCE_ROWS_MAX)?;
        for (sender, view) in &claims.customers {
            if !linked.contains_key(&view.canonical) {
                let claimant = self.holder(view, *sender, address, &BTreeSet::from([*sender]))?;
                holders.others.push(claimant.without_address());
            }
        }
        let of_claims = || too_many("profiles that claim", CLAIMANTS_MAX);
        holders.omission = holders.omission.or_else(|| claims.has_more.then(of_claims));
        Ok(holders)
    }

    /// The customers whose messages link an address, and the limit that has left some out.
    fn linked(
        &self,
        address: KeyId,
        row: &VertexRow,
    ) -> Result<(BTreeMap<IdentifierId, Linked>, Option<String>), Error> {
        // Less trusted evidence is left out: anybody could exceed the limits with it.
        let prefix = RowPrefix::VertexEvidenceOf(address, row.trust());
        let found = self.rows().scan(&prefix, None, EVIDENCE_ROWS_MAX + 1)?;
        let is_cut = found.len() > EVIDENCE_ROWS_MAX;
        let (mut owners, mut customers) = (Attribution::default(), BTreeMap::new());
        for (key, _) in found {
            let RowKey::VertexEvidence { strand, source, .. } = key else { continue };
            let Some(RowValue::Evidence(seen)) =
                self.rows().get(&RowKey::Evidence { strand, source })?
            else {
                continue;
            };
            let Some(id) = self.customer_of(&seen, &mut owners)? else { continue };
            if !customers.contains_key(&id) {
                let Some(view) = self.customer(id)? else { continue };
                if customers.len() == SHARERS_MAX {
                    return Ok((customers, Some(too_many("customers with", SHARERS_MAX))));
                }
                customers.insert(id, Linked { view, next: BTreeSet::new() });
            }
            if let Some(Linked { view, next }) = customers.get_mut(&id) {
                next.extend(next_member(view, address, &seen));
            }
        }
        let omission = || too_many("combinations of identifiers with", EVIDENCE_ROWS_MAX);
        Ok((customers, is_cut.then(omission)))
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

    /// Whether a trait of a customer has the address, so that campaigns still go there.
    fn still_gives(&self, profile: &Profile, address: KeyId, rank: Rank) -> bool {
        let Some(spec) = self.spec(rank.0) else { return false };
        let matching = &self.serving_rules().rules.matching;
        let texts = profile.rollup.traits.entries.values().filter_map(|one| one.value.as_str());
        let mut given = texts.filter_map(|text| Identifier::parse(spec, text).ok());
        given.any(|one| matching.key_of(rank, &one.value).vertex == address)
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
