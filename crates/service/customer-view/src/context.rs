//! The context of a read: one consistent view of a workspace.
//!
//! ```text
//! key ─► vertex (matching key) ─► profile (members, strands) ─► extent ─► rollups ─► fold
//! ```
//!
//! - All data of a response comes from one view of the store, so it never mixes two states.
//! - It uses point reads and short ranges, and never a search index. Single interactions are added
//!   up only where a rollup includes those of others: strands of shared identifiers, and days of a
//!   strong anchor that changed hands.
//! - A context is short-lived, and is never held across an await: the store cannot free the space
//!   of the rows that it can read.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use acquaint_access::{Disclosure, Trail, Workspace};
use acquaint_api::{ErrorCode, ProfileKey, Successors};
use acquaint_consensus::Runtime;
use acquaint_error::Error;
use acquaint_identity::{HubSide, IdentifierId, KeyId, Lookup, ProfileView, Rank, Resolver};
use acquaint_profile::rollup::{Consents, PartReader, Parts};
use acquaint_profile::{Identifier, ProfileId};
use acquaint_replica::{DerivedRows, LocalReplica, Replica, ServingRules, ServingState};
use acquaint_storage::{Anchor, Error as StorageError, Graph, ReadBudget, View};
use acquaint_telemetry::Trace;
use serde::Serialize;

use crate::addressee::linked::{Linked, Narrowed};
use crate::dependencies::Dependencies;
use crate::fold::extent::{Part, extent};
use crate::fold::{Fold, Folded, lags, rollups_at_once};
use crate::identity_rows::{IdentityRows, RecentRows};
use crate::profile_id;

/// Rows that one fold reads, at most. A customer whose devices changed hands daily for decades
/// stays below it.
pub(crate) const FOLD_ROWS_MAX: usize = 20_000;

/// The share of a read's budget for the rows of one fold, and for the interactions of one page. The
/// rest is for identity and the response.
pub(crate) const PART_OF_BUDGET: u64 = 4;

/// The budget of a read on a thread of a runtime. Such a read takes less than a millisecond.
const INLINE_BYTES_MAX: u64 = 128 << 10;

/// A writer that only counts.
struct ByteCount(usize);

impl io::Write for ByteCount {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0 += bytes.len();
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A view of a workspace.
pub struct ReadContext<'a> {
    /// The view of the store.
    pub view: View<'a>,
    /// The workspace.
    pub workspace: &'a Workspace,
    /// What the caller may see.
    pub disclosure: Disclosure,
    /// The vertices that have the same mask in this response.
    pub(crate) masks: RefCell<BTreeMap<String, Vec<KeyId>>>,
    /// The parts of profiles that the keys of this read have reached, by their roots.
    pub(crate) narrowed: RefCell<BTreeMap<KeyId, Narrowed>>,
    /// The rows of accounts.
    pub derived: Option<&'a DerivedRows>,
    /// The node, unless the context is that of a bare replica.
    pub local: Option<&'a LocalReplica>,
    /// The accounts that were read for an answer, while one is computed for the cache.
    pub dependencies: RefCell<Option<Dependencies>>,
    /// The serving rules, and the number of pending rows.
    serving: Arc<ServingState>,
    /// The number of anchors groups, each of which has a part of the index of things.
    pub anchors_groups: u16,
    /// The last identity rows.
    recent: RecentRows,
    /// Whether errors may name the profiles that share an identifier.
    names_sharers: bool,
    /// The customers in the audit record of the read, if there is one.
    pub(crate) trail: Option<Trail>,
    /// The maximum size of the rows of one fold, or of one page of a timeline. What exceeds it is
    /// left out and marked. It does not depend on the budget, so equal data gives equal responses.
    pub part_bytes_max: usize,
}

impl<'a> ReadContext<'a> {
    /// A context whose reads have this budget. Without one, the caller reads in bounded pages.
    pub fn new(
        local: &'a LocalReplica,
        workspace: &'a Workspace,
        disclosure: Disclosure,
        budget: Option<ReadBudget>,
    ) -> Result<Self, Error> {
        let part_bytes_max = local.config().read.bytes_max / PART_OF_BUDGET;
        let part_bytes_max = usize::try_from(part_bytes_max).unwrap_or(usize::MAX);
        let context =
            Self::of_replica(local.replica(), workspace, disclosure, budget, part_bytes_max)?;
        Ok(Self { derived: Some(local.derived()), local: Some(local), ..context })
    }

    /// A context for a thread of a runtime. Its reads fail if they are large.
    pub(crate) fn inline(
        local: &'a LocalReplica,
        workspace: &'a Workspace,
        disclosure: Disclosure,
        memory_only: bool,
    ) -> Result<Self, Error> {
        let budget = ReadBudget { bytes_max: INLINE_BYTES_MAX, memory_only, cancelled: None };
        Self::new(local, workspace, disclosure, Some(budget))
    }

    /// A context for the derived data of many profiles: it shows everything, and has no budget.
    pub fn for_derived_data(
        local: &'a LocalReplica,
        workspace: &'a Workspace,
    ) -> Result<Self, Error> {
        Self::new(local, workspace, Disclosure::everything(), None)
    }

    /// A view of the workspace on a replica.
    pub fn of_replica<R: Runtime>(
        replica: &'a Replica<R>,
        workspace: &'a Workspace,
        disclosure: Disclosure,
        budget: Option<ReadBudget>,
        part_bytes_max: usize,
    ) -> Result<Self, Error> {
        let (view, serving) = replica.serving(workspace, budget)?;
        Ok(Self {
            view,
            workspace,
            disclosure,
            masks: RefCell::default(),
            narrowed: RefCell::default(),
            derived: None,
            local: None,
            dependencies: RefCell::default(),
            serving,
            anchors_groups: replica.slot_map.anchors_groups,
            recent: RecentRows::default(),
            names_sharers: false,
            trail: None,
            part_bytes_max,
        })
    }

    /// Includes the sharing profiles in errors, if the caller has `facts:read` and sees links.
    pub fn naming_sharers(mut self, names: bool) -> Self {
        self.names_sharers = names && self.disclosure.shows_links();
        self
    }

    /// Begins the footprint of a response with the rows of the serving rules, which every response
    /// depends on.
    pub fn begin_footprint(&self) {
        // A kept row is not read again, so it would be missing in the new footprint.
        self.recent.clear();
        self.dependencies.replace(Some(Dependencies::default()));
        if let Some(footprint) = self.serving.footprint() {
            self.view.begin_footprint(footprint);
        }
    }

    /// Whether half of the budget is spent. Optional details, such as samples, are then left out.
    pub fn is_half_spent(&self) -> bool {
        let part_bytes = u64::try_from(self.part_bytes_max).unwrap_or(u64::MAX);
        self.view.spent() >= part_bytes.saturating_mul(PART_OF_BUDGET / 2)
    }

    /// Runs a part of a read with a budget of its own. Its caller limits the number of parts.
    pub fn apart<T>(&self, read: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
        let spent = self.view.spent();
        self.view.refund(spent);
        let result = read();
        self.view.refund(self.view.spent());
        self.view.spend(usize::try_from(spent).unwrap_or(usize::MAX))?;
        result
    }

    /// Counts the JSON of a response against the budget. That of a small read is not larger than
    /// the budget, so it is not written twice.
    pub fn count_json<T: Serialize>(&self, body: T) -> Result<T, Error> {
        if self.view.spent() < self.part_bytes_max as u64 / PART_OF_BUDGET {
            return Ok(body);
        }
        let mut bytes = ByteCount(0);
        serde_json::to_writer(&mut bytes, &body).map_err(unwritten)?;
        self.view.spend(bytes.0)?;
        Ok(body)
    }

    /// The identity rows of the workspace in this view.
    pub fn rows(&self) -> IdentityRows<'_, 'a> {
        IdentityRows {
            graph: Graph::new(&self.view, self.serving_rules().partition),
            pending_rows: self.serving.pending_rows,
            recent: &self.recent,
        }
    }

    /// What the caller may see.
    pub fn disclosure(&self) -> &Disclosure {
        &self.disclosure
    }

    /// The serving rules.
    pub fn serving_rules(&self) -> &ServingRules {
        &self.serving.rules
    }

    /// Runs a query of the resolver.
    pub fn resolve<T>(
        &self,
        question: impl FnOnce(&Resolver<'_, IdentityRows<'_, 'a>>) -> Result<T, StorageError>,
    ) -> Result<T, Error> {
        Ok(question(&Resolver::new(&self.rows(), &self.serving_rules().rules))?)
    }

    /// An anchor of the workspace.
    pub fn anchor(&self, id: acquaint_profile::IdentifierId) -> Anchor {
        Anchor::new(self.workspace.id, id)
    }

    /// The vertex of a key. It need not exist.
    pub fn vertex(&self, key: &ProfileKey) -> Result<KeyId, Error> {
        if let Some(trail) = &self.trail {
            trail.note_key(self.workspace, key);
        }
        match key {
            ProfileKey::Identifier { namespace, value } => {
                self.vertex_of_identifier(namespace, value)
            }
            ProfileKey::Profile(id) => {
                let unknown =
                    || Error::refused(ErrorCode::ProfileNotFound, format!("unknown profile {id}"));
                let id: ProfileId = id.parse().map_err(|_| {
                    Error::refused(
                        ErrorCode::InvalidKey,
                        "invalid profile id: expected `pf_` and 26 characters",
                    )
                })?;
                let vertex = self.resolve(|resolver| resolver.resolve(IdentifierId(id.0.0)))?;
                vertex.ok_or_else(unknown)
            }
        }
    }

    fn vertex_of_identifier(&self, namespace: &str, value: &str) -> Result<KeyId, Error> {
        let found = self.workspace.namespaces.require(namespace);
        let (rank, spec) =
            found.map_err(|error| Error::refused(ErrorCode::InvalidKey, error.to_string()))?;
        let identifier = Identifier::parse(spec, value).map_err(|error| match error {
            acquaint_profile::Error::Placeholder { .. } => Error::refused(
                ErrorCode::IdentifierBlocked,
                format!("{error}: it identifies no customer"),
            ),
            error => Error::refused(ErrorCode::InvalidKey, error.to_string()),
        })?;
        let matching = &self.serving_rules().rules.matching;
        Ok(matching.key_of(Rank(rank), &identifier.value).vertex)
    }

    /// The customer of a key, as far as the caller may reach it through this key.
    pub fn profile(&self, key: &ProfileKey) -> Result<ProfileView, Error> {
        if !self.disclosure.follows_claims() {
            return Ok(self.profile_of(key)?.0);
        }
        self.profile_with_claims(key).inspect(|view| self.note_shown(view))
    }

    /// The whole profile of a key, whatever the caller may reach through it. The audit record
    /// names it, but does not count it as shown.
    pub fn profile_with_claims(&self, key: &ProfileKey) -> Result<ProfileView, Error> {
        let (vertex, found) = self.look_up(key)?;
        self.whole_profile(key, vertex, found)
    }

    /// The same, with the link of the key.
    pub fn profile_of(&self, key: &ProfileKey) -> Result<(ProfileView, Linked), Error> {
        let (vertex, found) = self.look_up(key)?;
        let reached = match found {
            Lookup::Shared { profile, .. } if self.shows_shared(vertex)? => {
                self.shared_alone(vertex, profile)
            }
            found => self.reached(vertex, self.whole_profile(key, vertex, found)?),
        };
        reached.inspect(|(view, _)| self.note_shown(view))
    }

    /// The vertex for which a key stands, and its profile. The previous id of an alias stands for
    /// the new login, if it has no messages as a login itself.
    fn look_up(&self, key: &ProfileKey) -> Result<(KeyId, Lookup), Error> {
        let vertex = self.vertex(key)?;
        self.resolve(|resolver| {
            let found = resolver.lookup(vertex)?;
            if matches!(found, Lookup::Blocked { .. })
                && let Some(login) = resolver.aliased_login(vertex)?
            {
                return Ok((login, resolver.lookup(login)?));
            }
            Ok((vertex, found))
        })
    }

    /// The profile that the resolver has found for a key, with all claims.
    fn whole_profile(
        &self,
        key: &ProfileKey,
        vertex: KeyId,
        found: Lookup,
    ) -> Result<ProfileView, Error> {
        match found {
            // Its identifier still finds it, so that an operator can merge or erase it.
            Lookup::Profile(profile)
                if matches!(key, ProfileKey::Profile(_)) && self.is_left_behind(&profile) =>
            {
                Err(Error::refused(ErrorCode::ProfileNotFound, format!("{key} is unknown")))
            }
            Lookup::Profile(profile) => {
                if self.disclosure.is_confined() {
                    self.check_proof(vertex, &profile)?;
                }
                let id = self.named(profile.canonical);
                Trace::current().count_profile(|| profile_id(id));
                Ok(profile)
            }
            Lookup::Unknown => {
                Err(Error::refused(ErrorCode::ProfileNotFound, format!("{key} is unknown")))
            }
            Lookup::Shared { sides, sharers, more, .. } => {
                // A profile id once belonged to a customer, so it always leads to its successors.
                // An identifier does not.
                let is_ours = matches!(key, ProfileKey::Profile(_));
                let successors = (is_ours || self.names_sharers).then(|| Successors {
                    profiles: sharers.into_iter().map(profile_id).collect(),
                    more,
                });
                Err(Error::Shared { message: self.shared(key, sides.first()), successors })
            }
            Lookup::Blocked { .. } => Err(Error::refused(
                ErrorCode::IdentifierBlocked,
                format!("{key} is blocked: it identifies no customer"),
            )),
        }
    }

    /// The customer with this profile id. None if the id leads to another profile, to a shared or
    /// blocked identifier, or nowhere.
    pub fn customer(&self, id: IdentifierId) -> Result<Option<ProfileView>, Error> {
        let Some(vertex) = self.resolve(|resolver| resolver.resolve(id))? else {
            return Ok(None);
        };
        Ok(match self.resolve(|resolver| resolver.lookup(vertex))? {
            Lookup::Profile(profile) if self.is_left_behind(&profile) => None,
            Lookup::Profile(profile) if profile.canonical == id => Some(profile),
            _ => None,
        })
    }

    /// The reason why a shared identifier names no customer.
    fn shared(&self, key: &ProfileKey, side: Option<&HubSide>) -> String {
        match side {
            Some(side) => format!(
                "{key} is shared by too many customers ({}+ values of {}, the limit is {})",
                side.neighbours,
                self.namespace(side.rank.0),
                side.cap
            ),
            None => format!("{key} is shared by several customers, and identifies none of them"),
        }
    }

    /// Folds all interactions of a profile.
    pub fn fold(&self, profile: &ProfileView) -> Result<Folded, Error> {
        self.fold_parts(profile, Parts::ALL)
    }

    /// The same for a reader of only some parts. The others lack entries.
    pub fn fold_parts(&self, profile: &ProfileView, wanted: Parts) -> Result<Folded, Error> {
        let spent_before = self.view.spent();
        let (parts, lacks_things) = self.parts(profile)?;
        let mut sum = self.sum_of(profile, parts, wanted)?;
        sum.lacks_things = lacks_things;
        // A response names all truncated sections, also those that it does not have.
        if sum.reader.may_hide_truncation(&sum.rollup) {
            self.view.refund(self.view.spent() - spent_before);
            return self.fold(profile);
        }
        Ok(sum.into())
    }

    /// The same for a check of consents, which does not ask whether other parts are truncated. It
    /// lacks the steps of things, which state no consent.
    pub fn fold_consents(&self, profile: &ProfileView) -> Result<Folded, Error> {
        let parts = extent(&self.workspace.namespaces, profile);
        Ok(self.sum_of(profile, parts, Parts::default())?.into())
    }

    /// The latest decision of a trusted sender and of a page on each purpose, whether it is in
    /// force or not.
    pub fn latest_decisions(&self, profile: &ProfileView) -> Result<Consents, Error> {
        let parts = extent(&self.workspace.namespaces, profile);
        Ok(self.add_up(parts, Parts::default())?.rollup.consents)
    }

    fn sum_of(
        &self,
        profile: &ProfileView,
        parts: Vec<Part>,
        wanted: Parts,
    ) -> Result<Fold<'_>, Error> {
        let mut sum = self.add_up(parts, wanted)?;
        self.settle_traits(profile, &mut sum.rollup.traits)?;
        self.settle_consents(profile, &sum.consents, &mut sum.rollup.consents)?;
        self.narrow_consents(profile, &mut sum.rollup.consents, None);
        Ok(sum)
    }

    /// The plain sum of the parts of a profile.
    pub(crate) fn add_up(&self, parts: Vec<Part>, wanted: Parts) -> Result<Fold<'_>, Error> {
        let mut sum = self.empty_fold();
        sum.reader = PartReader::new(wanted);
        let whole: Vec<_> =
            (parts.iter().filter(|part| part.is_whole())).map(|part| part.anchor).collect();
        let found = sum.add_whole(&whole)?;
        sum.check_found(found, &whole)?;
        let others = || parts.iter().filter(|part| !part.is_whole());
        self.check_presence(others())?;
        for part in others() {
            if sum.is_full() {
                break;
            }
            sum.add_part(part)?;
        }
        sum.parts = parts;
        Ok(sum)
    }

    /// A sum without rows, with the limits of a fold.
    pub(crate) fn empty_fold(&self) -> Fold<'_> {
        Fold::new(&self.view, self.workspace, FOLD_ROWS_MAX, self.part_bytes_max)
    }

    /// The parts of a profile and of its things, which this node has at least in part.
    pub fn extent(&self, profile: &ProfileView) -> Result<Vec<Part>, Error> {
        let (parts, _) = self.parts(profile)?;
        self.check_presence(&parts)?;
        Ok(parts)
    }

    /// Fails if an anchor or a strand has no interactions on this node.
    ///
    /// Identity knows both only through their interactions. If these are missing, the anchors group
    /// lags behind the identity group on this node, and the customer must not appear to be empty.
    /// Of a very large profile, only as many parts are examined as the budget of a fold allows.
    fn check_presence<'p>(&self, parts: impl IntoIterator<Item = &'p Part>) -> Result<(), Error> {
        let (mut anchors, mut strands) = (Vec::new(), Vec::new());
        for part in parts {
            match part.strand {
                Some(strand) => strands.push((self.anchor(part.anchor), strand)),
                None => anchors.push(self.anchor(part.anchor)),
            }
        }
        let at_once = rollups_at_once(self.part_bytes_max);
        let spent_max = self.view.spent().saturating_add(self.part_bytes_max as u64);
        let has_budget = || self.view.spent() < spent_max;
        for anchors in anchors.chunks(at_once).take_while(|_| has_budget()) {
            if Anchor::have_totals(anchors, &self.view)?.contains(&false) {
                return Err(lags());
            }
        }
        for strands in strands.chunks(at_once).take_while(|_| has_budget()) {
            if Anchor::read_strands(strands, &self.view, |_| ())?.contains(&None) {
                return Err(lags());
            }
        }
        Ok(())
    }
}

/// The error for a response that cannot be serialized.
pub fn unwritten(error: serde_json::Error) -> Error {
    Error::Inconsistent(format!("cannot write a response: {error}"))
}
