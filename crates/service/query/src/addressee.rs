//! The customer that a statement is about, and the identifier under which it reaches no other.
//!
//! ```text
//! login, address      itself, so that the statement follows it in an un-merge
//! phone, card, device the identifier of its present owner: it can change hands, also in retrospect
//! profile id          the same, for the identifier that the id was made from
//! ```

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Caller, Disclosure};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::{
    Class, KeyId, Member, Placement, ProfileView, Rank, Reader, RowKey, RowPrefix, RowValue, Trust,
    VertexRow,
};
use acquaint_profile::{Day, Identifier, IdentifierId, Identifiers, Profile, StrandId};

use crate::Query;
use crate::context::{PART_OF_BUDGET, ReadContext};
use crate::fold::attribution::Attribution;
use crate::threads::names_sharers;

/// The maximum number of customers that a refusal by a shared address reaches.
const SHARERS_MAX: usize = 32;
/// The evidence rows of a shared address that are searched for its customers.
const EVIDENCE_ROWS_MAX: usize = 2_048;

/// A customer as the subject of a statement.
pub struct Addressee {
    /// The identifiers of the statement.
    pub identifiers: Identifiers,
    /// The login that was seen with this address. A refusal is stored there too, because an address
    /// leaves the profile when a second person begins to use it.
    pub login: Option<Identifiers>,
    /// The preferences and consents so far.
    pub profile: Profile,
}

impl Addressee {
    /// An identifier that names no customer.
    pub fn alone(identifiers: Identifiers) -> Self {
        Self { identifiers, login: None, profile: acquaint_profile::fold([]) }
    }
}

impl Query {
    /// Runs a read in the pool on behalf of a write. It sees everything, so its result is not for
    /// the caller.
    pub async fn read_for_write<T: Send + 'static>(
        &self,
        caller: &Caller,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let (replica, workspace) =
            (Arc::clone(self.local.replica()), self.local.workspace(caller.workspace)?);
        let part_bytes_max = self.local.config().read.bytes_max / PART_OF_BUDGET;
        let part_bytes_max = usize::try_from(part_bytes_max).unwrap_or(usize::MAX);
        let names = names_sharers(caller)
            && Disclosure::to(caller, &workspace).is_ok_and(|own| own.shows_links());
        let run = move |_| {
            let all = Disclosure::everything();
            let context = ReadContext::of_replica(&replica, &workspace, all, None, part_bytes_max)?;
            read(&context.naming_sharers(names))
        };
        self.reads().run(caller.workspace, run).await
    }
}

impl ReadContext<'_> {
    /// The customer of a key. The errors are those of a lookup.
    pub fn addressee(&self, key: &ProfileKey) -> Result<Addressee, Error> {
        let (view, vertex) = (self.profile(key)?, self.vertex(key)?);
        let holder = match self.vertex_row(vertex)?.placement {
            Placement::Owned { owner, .. } => owner,
            Placement::ByDay { periods, .. } => periods.last().map_or(vertex, |last| last.owner),
            Placement::Profile { .. } | Placement::Unowned { .. } => vertex,
        };
        self.addressee_at(&view, holder)
    }

    /// Whether a known key is an address, a number, a card or a vendor id.
    pub fn is_address(&self, key: &ProfileKey) -> Result<bool, Error> {
        let rank = self.vertex_row(self.vertex(key)?)?.rank;
        let is_login = self.serving_rules().rules.namespace(rank).exclusive;
        Ok(matches!(key, ProfileKey::Identifier { .. }) && !is_login && !self.is_device(rank))
    }

    /// The customers whose messages name a shared address, number or card. `None` for a device, a
    /// browser or a profile id. More than `SHARERS_MAX` are an error.
    pub fn sharers(&self, key: &ProfileKey) -> Result<Option<Vec<Addressee>>, Error> {
        if !self.is_address(key)? {
            return Ok(None);
        }
        let too_many = |what: &str, limit: usize| Error::Shared {
            message: format!(
                "number of {what} with this identifier exceeds limit {limit}: state the refusal for each customer"
            ),
            successors: None,
        };
        // Less trusted evidence is left out: anybody could exceed the limits with it.
        let vertex = self.vertex(key)?;
        let prefix = RowPrefix::VertexEvidenceOf(vertex, self.vertex_row(vertex)?.trust());
        let found = self.rows().scan(&prefix, None, EVIDENCE_ROWS_MAX + 1)?;
        if found.len() > EVIDENCE_ROWS_MAX {
            return Err(too_many("combinations of identifiers", EVIDENCE_ROWS_MAX));
        }
        let (mut owners, mut customers) = (Attribution::default(), BTreeMap::new());
        for (key, _) in found {
            if let RowKey::VertexEvidence { strand, source, .. } = key
                && let Some(RowValue::Evidence(seen)) =
                    self.rows().get(&RowKey::Evidence { strand, source })?
                && let Some(day) = seen.days.last()
                && let Some(id) =
                    owners.of(self, IdentifierId(seen.anchor.0), StrandId(strand.0), Day(day.0))?
                && !customers.contains_key(&id)
            {
                customers.extend(self.customer(id)?.map(|view| (id, view)));
            }
            if customers.len() > SHARERS_MAX {
                return Err(too_many("customers", SHARERS_MAX));
            }
        }
        let addressee = |view: &ProfileView| {
            let mut one = self.addressee_at(view, view.root)?;
            // A refusal needs none, and those of many customers can be large.
            one.profile.rollup.preferences.entries.clear();
            Ok(one)
        };
        customers.values().map(addressee).collect::<Result<_, _>>().map(Some)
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
        let rules = &self.serving_rules().rules;
        let logins: Vec<_> =
            view.members.iter().filter(|one| rules.namespace(one.rank).exclusive).collect();
        let mut login = None;
        if let [only] = logins[..] {
            let link = RowKey::Link { vertex: own.vertex, rank: only.rank, neighbour: only.vertex };
            login = self.rows().get(&link)?.map(|_| self.identifiers_of(only)).transpose()?;
        }
        if logins.len() > 1 {
            own = self.mailbox_of_logins(view, own.vertex)?.unwrap_or(own);
        }
        let whole = self.fold(view)?.profile.rollup;
        let mut addressee = Addressee { login, ..Addressee::alone(self.identifiers_of(own)?) };
        addressee.profile.rollup.preferences = whole.preferences;
        addressee.profile.rollup.consents = whole.consents;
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
            let class = self.vertex_row(member.vertex)?.class;
            if matches!(class, Class::Succession { logins } if logins.contains(&login)) {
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

    fn vertex_row(&self, vertex: KeyId) -> Result<VertexRow, Error> {
        match self.rows().get(&RowKey::Vertex { vertex })? {
            Some(RowValue::Vertex(row)) => Ok(VertexRow::clone(&row)),
            _ => Err(unsettled()),
        }
    }
}

fn unsettled() -> Error {
    Error::Unavailable { message: "identity work on the customer is pending".to_owned() }
}
