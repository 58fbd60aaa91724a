//! The identifiers in a person's messages that stay: those of shared mailboxes and devices, of
//! other customers, and of operator facts.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{KeyId, Reader, RowKey, RowPrefix, RowValue, Scope, StrandId};
use acquaint_profile::Identifier;
use acquaint_storage::row::{ErasedPart, ErasurePlan, KeptIdentifier, StrandRow};

use super::extent::Extent;
use super::facts::Subjects;
use super::revoked::{Named, Revoked, named, strand_row};
use crate::rows;

/// The identifiers that stay. `doubtful` are known to.
pub(super) fn find(
    context: &ReadContext<'_>,
    plan: &ErasurePlan,
    revoked: &Revoked,
    doubtful: Named,
) -> Result<Vec<(Identifier, KeptIdentifier)>, Error> {
    let (mut seen, removed) = of_messages(context, plan)?;
    let certain: BTreeSet<_> = doubtful.keys().chain(&revoked.elsewhere).copied().collect();
    seen.extend(doubtful);
    let (tombstones, mut own, mut kept) =
        (Extent::of(plan).tombstones, BTreeSet::new(), Vec::new());
    for id in plan.own.keys() {
        own.extend(rows::vertex_of(context, *id)?);
    }
    for (id, identifier) in seen.into_iter().filter(|(id, _)| !tombstones.contains(id)) {
        let place = context.place_in_graph(&identifier);
        let Some((rank, vertex)) = place.filter(|(_, vertex)| !own.contains(vertex)) else {
            continue;
        };
        let has_fact = has_fact(context, plan, vertex)?;
        if has_fact || certain.contains(&id) || has_other_strand(context, vertex, &removed)? {
            kept.push((identifier, KeptIdentifier { rank: rank.0, has_fact }));
        }
    }
    Ok(kept)
}

/// The identifiers in the messages of a plan, and the strands of which no message stays.
fn of_messages(
    context: &ReadContext<'_>,
    plan: &ErasurePlan,
) -> Result<(Named, BTreeSet<StrandId>), Error> {
    let (mut seen, mut removed) = (Named::new(), BTreeSet::new());
    for ErasedPart { anchor, strand, scope, .. } in &plan.parts {
        let mut add = |row: StrandRow| {
            for evidence in row.sources.values() {
                let is_whole = *scope == Scope::All;
                let has_days = is_whole || evidence.days.iter().any(|day| scope.contains(*day));
                if has_days && seen.len() < ERASURE_MEMBERS_MAX {
                    seen.extend(named(context, evidence));
                    removed.extend(is_whole.then_some(evidence.strand));
                }
            }
        };
        match strand {
            Some(strand) => add(strand_row(context, (*anchor, *strand))?),
            None => rows::each_strand(&context.view, context.anchor(*anchor), |_, row| add(row))?,
        }
    }
    Ok((seen, removed))
}

/// Whether a fact names the vertex, and not the person.
fn has_fact(context: &ReadContext<'_>, plan: &ErasurePlan, vertex: KeyId) -> Result<bool, Error> {
    let Some(row) = rows::vertex_row(context, vertex)? else { return Ok(false) };
    for &fact in &row.facts {
        if let Some(RowValue::Fact(known)) = context.rows().get(&RowKey::Fact { fact })?
            && !Subjects::of(context.workspace, &known.fact).meet(plan)
        {
            return Ok(true);
        }
    }
    Ok(row.blocks > 0 || row.splits > 0)
}

fn has_other_strand(
    context: &ReadContext<'_>,
    vertex: KeyId,
    removed: &BTreeSet<StrandId>,
) -> Result<bool, Error> {
    rows::until_of_graph(context, RowPrefix::VertexEvidence(vertex), |key, _| {
        Ok(match key {
            RowKey::VertexEvidence { strand, .. } if !removed.contains(&strand) => {
                ControlFlow::Break(())
            }
            _ => ControlFlow::Continue(()),
        })
    })
}
