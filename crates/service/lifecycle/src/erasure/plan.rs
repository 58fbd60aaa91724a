//! Finds the data of a person: their own identifiers, and the anchors, strands and days of their
//! interactions.
//!
//! - An identifier that has other owners on other days is shared. So is a device on which another
//!   customer was seen, unless the request names it.
//! - No claim is followed. The profiles that it would add are named.
//! - Only a server or the request can cause a suppression, so a page cannot block a stranger.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use acquaint_access::{Workspace, now};
use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{Reach, ReadContext};
use acquaint_error::Error;
use acquaint_identity::{
    Day, KeyId, Lookup, ProfileView, Rank, Reader, RowKey, RowPrefix, RowValue, Scope, Trust,
};
use acquaint_profile::{Identifier, IdentifierId, StrandId, Timestamp};
use acquaint_storage::row::{
    Claimants, ErasedPart, ErasurePlan, ErasureRow, InteractionRow, KeptIdentifier, OwnIdentifier,
};
use acquaint_storage::{Order, Read};

use crate::rows;

/// The distance in the future up to which ingest keeps an event time.
pub(super) const FUTURE_MS: i64 = 5 * 60_000;

/// The claims of one address that are read.
const CLAIMS_MAX: usize = 2_048;

/// The data of a person.
pub(crate) struct Person {
    pub(crate) plan: ErasurePlan,
    /// The identifiers of the profiles and of their messages with their ranks, shared ones
    /// included.
    pub(crate) names: BTreeMap<IdentifierId, (u8, Identifier)>,
    /// The keys without a profile.
    pub(crate) unknown: Vec<String>,
    /// The present, or the latest receipt if the clock of another node is ahead.
    pub(crate) time: Timestamp,
    /// Whether the plan can lack revoked messages, which only the final one has all of.
    pub(super) lacks_revoked: bool,
    /// The other profiles that only a page connects with the person.
    pub(super) claimants: Claimants,
    /// The vertices that the profiles hold on all days, with their identifiers.
    held: BTreeMap<KeyId, Vec<IdentifierId>>,
}

impl Person {
    /// The person with these keys. A shared, blocked or invalid key is an error.
    pub(crate) fn of(context: &ReadContext<'_>, keys: &[ProfileKey]) -> Result<Self, Error> {
        let (mut person, mut requested) = (Self::new(), BTreeSet::new());
        for key in keys {
            requested.insert(context.vertex(key)?);
            match (context.subject(key), key) {
                (Err(error), ProfileKey::Identifier { namespace, value })
                    if error.code() == ErrorCode::ProfileNotFound =>
                {
                    person.add_unknown(context, namespace, value)?;
                    person.unknown.push(key.to_string());
                }
                (reach, _) => person.add(context, &reach?)?,
            }
        }
        let Person { claimants, plan, .. } = &mut person;
        claimants.open.retain(|id| !plan.profiles.contains(id));
        person.find_own(context, &requested)?;
        person.raise_time(context)?;
        Ok(person)
    }

    /// Adds what was linked to the person between the request and the fence. A merge into another
    /// profile is left out, since no preview has shown that one.
    pub(super) fn complete(context: &ReadContext<'_>, row: &mut ErasureRow) -> Result<(), Error> {
        let (mut person, plan) = (Self::new(), &mut row.plan);
        for id in plan.profiles.union(&row.keys).filter(|id| plan.own.contains_key(id)) {
            if let Some(vertex) = rows::vertex_of(context, *id)?
                && let Lookup::Profile(profile) =
                    context.resolve(|resolver| resolver.lookup(vertex))?
                && let reach = context.subject_at(vertex, profile)?
                && reach.view.canonical.0 == id.0
            {
                person.add(context, &reach)?;
            }
        }
        person.find_own(context, &BTreeSet::new())?;
        plan.parts.extend(person.plan.parts);
        plan.survey.opt_outs.extend(person.plan.survey.opt_outs);
        plan.survey.lacks_opt_outs |= person.plan.survey.lacks_opt_outs;
        for (id, own) in person.plan.own {
            plan.own.entry(id).or_insert(own);
        }
        Ok(())
    }

    fn new() -> Self {
        let (names, held) = (BTreeMap::new(), BTreeMap::new());
        let plan = ErasurePlan::default();
        let (unknown, claimants) = (Vec::new(), Claimants::default());
        Self { plan, names, unknown, time: now(), lacks_revoked: false, claimants, held }
    }

    /// An unknown identifier can still have messages of a revoked source, or late ones.
    fn add_unknown(
        &mut self,
        context: &ReadContext<'_>,
        namespace: &str,
        value: &str,
    ) -> Result<(), Error> {
        let invalid = |error: acquaint_profile::Error| {
            Error::refused(ErrorCode::InvalidKey, error.to_string())
        };
        let (rank, spec) = context.workspace.namespaces.require(namespace).map_err(invalid)?;
        let identifier = Identifier::parse(spec, value).map_err(invalid)?;
        context.check_unblocked(&identifier)?;
        let anchor = identifier.id(&context.workspace.secret);
        let own = OwnIdentifier {
            matching_key: context.workspace.matching_id(&identifier),
            is_suppressible: true,
            is_device: is_device(context, Rank(rank)),
            anchors_others: false,
        };
        self.plan.own.insert(anchor, own);
        self.plan.parts.insert(ErasedPart { rank, anchor, strand: None, scope: Scope::All });
        Ok(())
    }

    /// Adds the member rows that a key reaches. Its view can be truncated.
    fn add(&mut self, context: &ReadContext<'_>, reach: &Reach) -> Result<(), Error> {
        let profile = &reach.view;
        let row = context.rows().get(&RowKey::Profile { root: reach.stored_root() })?;
        let (Some(RowValue::Profile(row)), false) = (row, profile.pending) else {
            let message = "identity is still resolving the profile: repeat the request".to_owned();
            return Err(Error::Unavailable { message });
        };
        if !self.plan.profiles.insert(IdentifierId(profile.canonical.0)) {
            return Ok(());
        }
        self.add_opt_outs(context, profile)?;
        let claimants = context.claimants(profile, |_| true, CLAIMS_MAX)?;
        for named in [&claimants, &reach.claims] {
            self.claimants.open.extend(named.ids.iter().map(|id| IdentifierId(id.0)));
            self.claimants.has_more |= named.has_more;
        }
        for holder in &row.vertices {
            let of_holder = rows::vertex_row(context, *holder)?
                .and_then(|row| row.holders.get(holder).cloned());
            rows::each_of_graph(context, RowPrefix::Members(*holder), |key, row| {
                let (RowKey::Member { vertex, id, strand, .. }, RowValue::Member(row)) = (key, row)
                else {
                    return Ok(());
                };
                let (anchor, rank) = (IdentifierId(id.0), row.rank.0);
                let strand = (strand.0 != [0; 16]).then_some(strand);
                if !reach.has(vertex, strand) {
                    return Ok(());
                }
                let strand = strand.map(|strand| StrandId(strand.0));
                let own_scope =
                    of_holder.as_ref().filter(|_| vertex == *holder && strand.is_none());
                let scope = own_scope.unwrap_or(&row.scope).clone();
                let name = identifier(context.workspace, row.rank, &row.canonical);
                self.names.extend(name.map(|name| (anchor, (rank, name))));
                if strand.is_none() && matches!(scope, Scope::All | Scope::Strands) {
                    self.held.entry(vertex).or_default().push(anchor);
                }
                if scope != Scope::Strands {
                    self.plan.parts.insert(ErasedPart { rank, anchor, strand, scope });
                }
                self.check_size()
            })?;
        }
        Ok(())
    }

    fn add_opt_outs(
        &mut self,
        context: &ReadContext<'_>,
        profile: &ProfileView,
    ) -> Result<(), Error> {
        let consents = context.fold(profile)?.profile.rollup.consents;
        let refused = consents.entries.iter().filter(|(_, one)| !one.value.is_granted(self.time));
        let keys = refused.map(|(key, _)| acquaint_profile::purpose_key(&key.subject));
        let purposes = keys.map(|key| context.workspace.secret.pseudonym(&key));
        self.plan.survey.opt_outs.extend(purposes);
        self.plan.survey.lacks_opt_outs |= consents.truncated;
        Ok(())
    }

    fn check_size(&self) -> Result<(), Error> {
        if self.plan.parts.len().max(self.names.len()) <= ERASURE_MEMBERS_MAX {
            return Ok(());
        }
        let message = format!(
            "the profile exceeds limit {ERASURE_MEMBERS_MAX} of identifiers and strands: split it, or \
             revoke the source that has inflated it"
        );
        Err(Error::refused(ErrorCode::TooLarge, message))
    }

    fn find_own(
        &mut self,
        context: &ReadContext<'_>,
        requested: &BTreeSet<KeyId>,
    ) -> Result<(), Error> {
        let places: BTreeSet<_> =
            self.plan.parts.iter().map(|part| (part.anchor, part.strand)).collect();
        for (vertex, ids) in &self.held {
            let Some(row) = rows::vertex_row(context, *vertex)? else { continue };
            // The highest trust of the messages of others that name it.
            let mut of_others = None;
            rows::each_evidence(context, RowPrefix::VertexEvidence(*vertex), |place, evidence| {
                if ![None, Some(place.strand)]
                    .iter()
                    .any(|strand| places.contains(&(place.anchor, *strand)))
                {
                    of_others = of_others.max(Some(evidence.trust));
                }
            })?;
            let (is_device, is_requested) =
                (is_device(context, row.rank), requested.contains(vertex));
            if is_device && of_others.is_some() && !is_requested {
                continue;
            }
            let is_login = context.serving_rules().rules.namespace(row.rank).exclusive;
            let is_proven = row.trust() >= if is_login { Trust::Verified } else { Trust::Server };
            for (id, (_, name)) in ids.iter().filter_map(|id| self.names.get_key_value(id)) {
                let own = OwnIdentifier {
                    matching_key: context.workspace.matching_id(name),
                    is_suppressible: is_requested || is_proven && of_others < Some(Trust::Server),
                    is_device,
                    anchors_others: !places.contains(&(*id, None)),
                };
                self.plan.own.insert(*id, own);
            }
        }
        let shared = self.names.iter().filter(|(id, _)| !self.plan.own.contains_key(id));
        self.plan.survey.kept.extend(shared.map(|(_, (rank, name))| {
            (context.workspace.common_id(name), KeptIdentifier { rank: *rank, has_fact: false })
        }));
        Ok(())
    }

    /// Raises the time to the latest receipt of an interaction.
    fn raise_time(&mut self, context: &ReadContext<'_>) -> Result<(), Error> {
        let mut ahead = Vec::new();
        for ErasedPart { anchor, strand, scope, .. } in &self.plan.parts {
            let anchor = context.anchor(*anchor);
            rows::until_position(
                &context.view,
                (anchor, *strand),
                Order::Descending,
                |(time, row)| {
                    if time <= self.time {
                        return ControlFlow::Break(());
                    } else if scope.contains(Day(time.day().0)) {
                        ahead.push(anchor.interaction_key((time, row)));
                    }
                    ControlFlow::Continue(())
                },
            )?;
        }
        for key in ahead {
            if let Some(InteractionRow { interaction, .. }) = context.view.get(&key)? {
                self.time = self
                    .time
                    .max(interaction.received)
                    .max(Timestamp(interaction.time.0 - FUTURE_MS));
            }
        }
        Ok(())
    }
}

/// Whether a namespace is that of devices or browsers.
pub(crate) fn is_device(context: &ReadContext<'_>, rank: Rank) -> bool {
    context.is_device(rank)
}

/// The identifier with a canonical value of the graph.
pub(super) fn identifier(workspace: &Workspace, rank: Rank, canonical: &str) -> Option<Identifier> {
    let spec = workspace.namespaces.iter().nth(rank.0.into())?;
    Some(Identifier { namespace: spec.name.clone(), value: canonical.to_owned() })
}
