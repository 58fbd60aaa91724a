//! The changes that the plans of erasures will make to the inputs of identity.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Day, Evidence, KeyId, Removal, RowPrefix, Scope, SourceId};
use acquaint_profile::{IdentifierId, StrandId, Timestamp, strand_id};
use acquaint_storage::row::ErasurePlan;

use super::{Times, without};
use crate::rows;

/// An anchor, or one of its strands.
type Place = (IdentifierId, Option<StrandId>);

/// The plans by what they name. Each entry has the time of its erasure.
#[derive(Default)]
struct Erased<'a> {
    parts: BTreeMap<Place, Vec<(&'a Scope, Timestamp)>>,
    own: BTreeMap<KeyId, Timestamp>,
}

/// The removal by some plans, each with the time of its erasure, and the times of its safeguards.
pub(super) fn removal(
    context: &ReadContext<'_>,
    plans: &[(ErasurePlan, Timestamp)],
) -> Result<(Removal, Times), Error> {
    let (mut erased, mut removal) =
        (Erased::default(), Removal { is_erasure: true, ..Removal::default() });
    for (plan, time) in plans {
        for part in &plan.parts {
            erased.parts.entry((part.anchor, part.strand)).or_default().push((&part.scope, *time));
        }
        for id in plan.own.keys() {
            erased.own.extend(rows::vertex_of(context, *id)?.map(|vertex| (vertex, *time)));
        }
    }
    for vertex in erased.own.keys() {
        removal.facts.extend(rows::vertex_row(context, *vertex)?.iter().flat_map(|row| &row.facts));
    }
    let latest = plans.iter().map(|(_, time)| *time).max().unwrap_or(Timestamp::MIN);
    let (mut times, matching) = (Times::all(latest), &context.serving_rules().rules.matching);
    for evidence in erased.evidence(context)?.values() {
        let Some(time) = erased.remove(context, evidence, &mut removal) else { continue };
        for one in &evidence.identifiers {
            let vertex = matching.key_of(one.rank, &one.canonical).vertex;
            let known = times.of_vertex.entry(vertex).or_insert(time);
            *known = time.max(*known);
        }
    }
    Ok((removal, times))
}

/// The last day that an erasure covers. An event time can be a little ahead of the clock.
fn last_day(erased: Timestamp) -> Day {
    Day(erased.day().0 + 1)
}

impl Erased<'_> {
    /// The evidence of the parts, and all other evidence with an identifier of the people.
    fn evidence(
        &self,
        context: &ReadContext<'_>,
    ) -> Result<BTreeMap<(StrandId, SourceId), Evidence>, Error> {
        let mut found = BTreeMap::new();
        let mut add = |one: &Evidence| {
            found.entry((StrandId(one.strand.0), one.source.id())).or_insert_with(|| one.clone());
        };
        let mut vertices: BTreeSet<KeyId> = self.own.keys().copied().collect();
        for (anchor, strand) in self.parts.keys() {
            let Some(strand) = strand else {
                vertices.extend(rows::vertex_of(context, *anchor)?);
                continue;
            };
            context.evidence_of(*anchor, *strand, usize::MAX)?.iter().for_each(|one| add(one));
        }
        for vertex in vertices {
            rows::each_evidence(context, RowPrefix::VertexEvidence(vertex), |_, one| add(one))?;
        }
        Ok(found)
    }

    /// Removes the days of the people. The other days lose their identifiers. Returns the time of
    /// the latest erasure that concerns the evidence.
    fn remove(
        &self,
        context: &ReadContext<'_>,
        evidence: &Evidence,
        removal: &mut Removal,
    ) -> Option<Timestamp> {
        let anchor = IdentifierId(evidence.anchor.0);
        let places = [None, Some(StrandId(evidence.strand.0))].map(|strand| (anchor, strand));
        let parts = || places.iter().filter_map(|place| self.parts.get(place)).flatten();
        let rest = without(evidence, |day| {
            parts().any(|(scope, time)| day <= last_day(*time) && scope.contains(day))
        });
        let (matching, mut erased) = (&context.serving_rules().rules.matching, None);
        let mut others = evidence.identifiers.clone();
        others.retain(|one| {
            let time = self.own.get(&matching.key_of(one.rank, &one.canonical).vertex).copied();
            erased = erased.max(time);
            time.is_none()
        });
        let until = erased.map(last_day);
        let (stays, moves) =
            (without(&rest, |day| Some(day) <= until), without(&rest, |day| Some(day) > until));
        removal.remaining.extend((stays != *evidence).then_some(stays));
        if let Some(anchor) = others.iter().min_by_key(|one| one.rank).map(|one| one.id)
            && !moves.is_empty()
        {
            let ids = Vec::from_iter(others.iter().map(|one| IdentifierId(one.id.0)));
            let strand = strand_id(&ids, trust_of_messages(evidence), evidence.from_mail);
            let strand = acquaint_identity::StrandId(strand.0);
            removal.moved.push(Evidence { strand, anchor, identifiers: others, ..moves });
        }
        parts().map(|(_, time)| *time).chain(erased).max()
    }
}

fn trust_of_messages(evidence: &Evidence) -> acquaint_profile::Trust {
    match evidence.trust {
        acquaint_identity::Trust::Public => acquaint_profile::Trust::Public,
        acquaint_identity::Trust::Verified => acquaint_profile::Trust::Verified,
        acquaint_identity::Trust::Server => acquaint_profile::Trust::Server,
    }
}
