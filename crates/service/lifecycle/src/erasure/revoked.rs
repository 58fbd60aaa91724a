//! The revoked evidence that names a person. No vertex leads to it, so all of it is read.
//!
//! Such a message is the person's, unless it also names another customer. If it has a login that
//! the graph does not know, that must be the only one: a household can have given one address.
//!
//! A vendor id in such a message is the person's too, unless anything else has it beside another
//! identifier. The tickets of a help desk name their customer in no other way.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Evidence, Lookup, RowPrefix, RowValue, Scope, Statement};
use acquaint_profile::{Identifier, IdentifierId, StrandId};
use acquaint_storage::row::{ErasedPart, ErasurePlan, OwnIdentifier, StrandRow};

use super::extent::{Extent, Strand};
use super::plan::identifier;
use crate::rows;

/// Identifiers by the ids that their spellings have in common.
pub(super) type Named = BTreeMap<IdentifierId, Identifier>;

/// The revoked strands that name some people.
#[derive(Default)]
pub(super) struct Revoked {
    strands: BTreeMap<Strand, Named>,
    /// The identifiers of these strands that further revoked strands have.
    pub(super) elsewhere: BTreeSet<IdentifierId>,
    /// Those of them that such a strand has beside another identifier.
    linked_elsewhere: BTreeSet<IdentifierId>,
    /// Whether the limit of rows has ended the search.
    pub(super) is_cut: bool,
}

/// The revoked strands that name a person, and are not the person's.
#[derive(Default)]
pub(super) struct Foreign {
    pub(super) strands: Vec<Strand>,
    /// The other identifiers of those that belong to no known customer.
    pub(super) doubtful: Named,
}

impl Revoked {
    /// Reads up to `rows_max` facts and strands.
    pub(super) fn read(
        context: &ReadContext<'_>,
        tombstones: &BTreeSet<IdentifierId>,
        rows_max: usize,
    ) -> Result<Self, Error> {
        let mut strands = BTreeMap::new();
        let is_cut = each_revoked(context, rows_max, &mut |strand, named| {
            if named.keys().any(|id| tombstones.contains(id)) && strands.len() < ERASURE_MEMBERS_MAX
            {
                strands.insert(strand, named);
            }
        })?;
        let beside: BTreeSet<_> = strands.values().flat_map(Named::keys).copied().collect();
        let (mut elsewhere, mut linked_elsewhere) = (BTreeSet::new(), BTreeSet::new());
        if !beside.is_empty() {
            each_revoked(context, rows_max, &mut |strand, named| {
                if !strands.contains_key(&strand) {
                    let common = named.keys().copied().filter(|id| beside.contains(id));
                    linked_elsewhere.extend(common.clone().filter(|_| named.len() > 1));
                    elsewhere.extend(common);
                }
            })?;
        }
        Ok(Self { strands, elsewhere, linked_elsewhere, is_cut })
    }

    /// Adds the vendor ids that only revoked strands link to the person. Returns them with ranks.
    pub(super) fn add_vendor_ids(
        &self,
        context: &ReadContext<'_>,
        plan: &mut ErasurePlan,
    ) -> Result<Vec<(u8, Identifier)>, Error> {
        let mut added = Vec::new();
        for (id, identifier) in self.undisputed_vendor_ids(context, &Extent::of(plan)) {
            let Some((rank, vertex)) = context.place_in_graph(&identifier) else { continue };
            // Valid evidence or a fact goes before a revoked link.
            let lookup = context.resolve(|resolver| resolver.lookup(vertex))?;
            let has_fact =
                rows::vertex_row(context, vertex)?.is_some_and(|row| !row.facts.is_empty());
            if has_fact || !matches!(lookup, Lookup::Unknown) {
                continue;
            }
            let (rank, anchor) = (rank.0, identifier.id(&context.workspace.secret));
            let own = OwnIdentifier {
                matching_key: context.workspace.matching_id(&identifier),
                is_suppressible: false,
                is_device: false,
                anchors_others: false,
            };
            plan.own.insert(anchor, own);
            plan.parts.insert(ErasedPart { rank, anchor, strand: None, scope: Scope::All });
            plan.survey.kept.remove(&id);
            added.push((rank, identifier));
        }
        Ok(added)
    }

    /// The vendor ids that revoked strands link to the person, and to nothing else.
    fn undisputed_vendor_ids(&self, context: &ReadContext<'_>, extent: &Extent) -> Named {
        let (mut found, mut disputed) = (Named::new(), BTreeSet::new());
        // An unread strand can link them to another customer.
        let Some(spec) = context.workspace.namespaces.vendor_ids().filter(|_| !self.is_cut) else {
            return found;
        };
        for named in self.strands.values() {
            let mut others = named.clone();
            others.retain(|id, _| !extent.tombstones.contains(id));
            let is_proven = named.keys().any(|id| extent.proven.contains(id));
            if is_proven && others.values().all(|one| one.namespace == spec.name) {
                found.extend(others);
            } else {
                disputed.extend(others.into_keys());
            }
        }
        found.retain(|id, _| !disputed.contains(id) && !self.linked_elsewhere.contains(id));
        found
    }

    /// Adds the strands of the person to a plan, and returns the others.
    pub(super) fn add_to(
        &self,
        context: &ReadContext<'_>,
        plan: &mut ErasurePlan,
    ) -> Result<Foreign, Error> {
        let (extent, mut foreign) = (Extent::of(plan), Foreign::default());
        let (mut unclaimed, mut logins) = (Vec::new(), BTreeSet::new());
        for (strand, named) in &self.strands {
            if extent.touches(*strand) || !named.keys().any(|id| extent.tombstones.contains(id)) {
                continue;
            }
            let mut others = named.clone();
            others.retain(|id, _| !extent.tombstones.contains(id));
            if has_customer(context, plan, &others)? {
                foreign.strands.push(*strand);
                continue;
            }
            let own_logins = others.iter().filter(|(_, one)| is_login(context, one));
            logins.extend(own_logins.map(|(id, _)| *id));
            unclaimed.push((*strand, named, others));
        }
        for ((anchor, strand), named, others) in unclaimed {
            let is_ambiguous = logins.len() > 1 && others.keys().any(|id| logins.contains(id));
            let rank = named.values().filter_map(|one| context.place_in_graph(one)).min();
            match rank {
                Some((rank, _))
                    if !is_ambiguous && named.keys().any(|id| extent.proven.contains(id)) =>
                {
                    let (rank, strand) = (rank.0, Some(strand));
                    plan.parts.insert(ErasedPart { rank, anchor, strand, scope: Scope::All });
                }
                _ => {
                    foreign.strands.push((anchor, strand));
                    foreign.doubtful.extend(others);
                }
            }
        }
        Ok(foreign)
    }
}

fn is_login(context: &ReadContext<'_>, identifier: &Identifier) -> bool {
    let rules = &context.serving_rules().rules;
    context.place_in_graph(identifier).is_some_and(|(rank, _)| rules.namespace(rank).exclusive)
}

/// Whether one of the identifiers belongs to another customer.
fn has_customer(
    context: &ReadContext<'_>,
    plan: &ErasurePlan,
    named: &Named,
) -> Result<bool, Error> {
    for one in named.values() {
        let Some((_, vertex)) = context.place_in_graph(one) else { continue };
        let is_other = match context.resolve(|resolver| resolver.lookup(vertex))? {
            Lookup::Unknown => false,
            Lookup::Profile(profile) => !plan.profiles.contains(&IdentifierId(profile.canonical.0)),
            Lookup::Shared { .. } | Lookup::Blocked { .. } => is_login(context, one),
        };
        if is_other {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The identifiers of some evidence.
pub(super) fn named(context: &ReadContext<'_>, evidence: &Evidence) -> Named {
    let (workspace, all) = (context.workspace, evidence.identifiers.iter());
    let all = all.filter_map(|one| identifier(workspace, one.rank, &one.canonical));
    all.map(|one| (workspace.common_id(&one), one)).collect()
}

/// The evidence of a strand by source.
pub(super) fn strand_row(
    context: &ReadContext<'_>,
    (anchor, strand): Strand,
) -> Result<StrandRow, Error> {
    Ok(context.anchor(anchor).strand(strand, &context.view)?.unwrap_or_default())
}

/// Visits the strands of revoked sources and messages. Returns whether the limit has ended it.
fn each_revoked(
    context: &ReadContext<'_>,
    mut rows_max: usize,
    visit: &mut dyn FnMut(Strand, Named),
) -> Result<bool, Error> {
    let mut spend = || {
        rows_max = rows_max.saturating_sub(1);
        Ok(if rows_max == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    };
    let mut visit = |evidence: &Evidence| {
        let strand = (IdentifierId(evidence.anchor.0), StrandId(evidence.strand.0));
        visit(strand, named(context, evidence));
    };
    let mut sources = BTreeSet::new();
    let mut is_cut = rows::until_of_graph(context, RowPrefix::Facts, |_, row| {
        let RowValue::Fact(row) = row else { return spend() };
        match (&row.fact.statement, &row.undone) {
            (Statement::Revoke(source), None) => sources.extend([source.id()]),
            (Statement::RevokeMessage(message), None) => {
                for (anchor, strand) in &message.strands {
                    let row = strand_row(context, (IdentifierId(anchor.0), StrandId(strand.0)))?;
                    row.sources.values().take(1).for_each(&mut visit);
                }
            }
            _ => {}
        }
        spend()
    })?;
    for source in sources {
        is_cut |= rows::until_of_graph(context, RowPrefix::Withheld(source), |_, row| {
            if let RowValue::Evidence(evidence) = row {
                visit(&evidence);
            }
            spend()
        })?;
    }
    Ok(is_cut)
}
