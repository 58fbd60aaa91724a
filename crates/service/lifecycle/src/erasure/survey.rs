//! Completes plans with what the graph does not attribute to their people.
//!
//! ```text
//! revoked strands ─► things ─► identifiers that stay ─► hashes of messages
//! ```
//!
//! A preview reads a bounded part of the revoked evidence. The final plans of a batch share one
//! pass through all of it.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::ControlFlow;

use acquaint_api::limits::ERASURE_MESSAGES_MAX;
use acquaint_customer_view::{Part, ReadContext};
use acquaint_error::Error;
use acquaint_identity::{Day, DayRange, Rank, RowPrefix, Scope};
use acquaint_profile::{Identifier, IdentifierId, StrandId, Timestamp};
use acquaint_storage::row::{
    ErasedPart, ErasurePlan, ErasureRow, InteractionRow, KeptIdentifier, MessagePrefix,
};
use acquaint_storage::{Order, Read};

use super::extent::{Extent, Strand};
use super::holders::days_of_other_holders;
use super::kept;
use super::plan::{FUTURE_MS, Person};
use super::removal::known_since;
use super::revoked::Revoked;
use crate::rows;

/// The facts and revoked strands that a preview reads.
const PREVIEW_ROWS_MAX: usize = 4_096;

/// Surveys the plan of a request.
pub(super) fn of_request(context: &ReadContext<'_>, person: &mut Person) -> Result<(), Error> {
    let revoked = Revoked::read(context, &Extent::of(&person.plan).tombstones, PREVIEW_ROWS_MAX)?;
    person.lacks_revoked = revoked.is_cut;
    for (rank, identifier) in revoked.add_vendor_ids(context, &mut person.plan)? {
        person.names.insert(identifier.id(&context.workspace.secret), (rank, identifier));
    }
    for (identifier, kept) in survey(context, &mut person.plan, person.time, &revoked)? {
        person.names.insert(identifier.id(&context.workspace.secret), (kept.rank, identifier));
    }
    Ok(())
}

/// Surveys final plans.
pub(super) fn complete(
    context: &ReadContext<'_>,
    rows: &mut [&mut ErasureRow],
) -> Result<(), Error> {
    let tombstones = rows.iter().flat_map(|row| Extent::of(&row.plan).tombstones).collect();
    let revoked = Revoked::read(context, &tombstones, usize::MAX)?;
    for row in rows.iter_mut() {
        revoked.add_vendor_ids(context, &mut row.plan)?;
        survey(context, &mut row.plan, row.time, &revoked)?;
    }
    Ok(())
}

/// Returns the identifiers that stay.
fn survey(
    context: &ReadContext<'_>,
    plan: &mut ErasurePlan,
    time: Timestamp,
    revoked: &Revoked,
) -> Result<Vec<(Identifier, KeptIdentifier)>, Error> {
    let foreign = revoked.add_to(context, plan)?;
    add_things(context, plan)?;
    let kept = kept::find(context, plan, revoked, foreign.doubtful)?;
    let mut messages = Messages { context, time, latest: BinaryHeap::new() };
    let (mut interactions, mut mentions) = (0, 0);
    for part in &plan.parts {
        interactions += messages.add(part.anchor, part.strand, &part.scope)?;
    }
    for (anchor, strand) in mentioning(context, plan, foreign.strands)? {
        mentions += messages.add(anchor, Some(strand), &Scope::All)?;
    }
    plan.interactions = interactions;
    let survey = &mut plan.survey;
    let ids = kept.iter().map(|(one, kept)| (context.workspace.common_id(one), *kept));
    survey.kept.extend(ids);
    plan.shared = survey.kept.len() as u64;
    survey.mentions = mentions;
    survey.lacks_messages = interactions + mentions > messages.latest.len() as u64;
    survey.messages.clear();
    for Reverse((_, anchor, message)) in messages.latest {
        survey.messages.entry(anchor).or_default().insert(message);
    }
    Ok(kept)
}

/// Adds the messages under the ids of the person's orders, tickets and the like. The days on which
/// they are another customer's too stay: without the replies, that customer would wait again.
fn add_things(context: &ReadContext<'_>, plan: &mut ErasurePlan) -> Result<(), Error> {
    let namespaces = &context.workspace.namespaces;
    let rank = namespaces.vendor_ids().and_then(|spec| namespaces.get(spec.name.as_str()));
    let Some((rank, _)) = rank.filter(|_| context.workspace.has_things()) else { return Ok(()) };
    let parts = plan.parts.iter().filter_map(|part| {
        let anchor = (acquaint_identity::IdentifierId(part.anchor.0), Rank(part.rank));
        Part::new(namespaces, anchor, part.strand, &part.scope)
    });
    let mut rows_left = usize::MAX;
    for held in context.held_in(&Vec::from_iter(parts), &mut rows_left)? {
        let Some(anchor) = held.steps else { continue };
        let kept = days_of_other_holders(context, &held, plan)?.into_iter();
        let kept = Vec::from_iter(kept.map(|day| DayRange { first: Day(day.0), last: Day(day.0) }));
        let scope = if kept.is_empty() { Scope::All } else { Scope::Except(kept) };
        // The final plan replaces the part of the request.
        plan.parts.retain(|part| part.anchor != anchor);
        plan.parts.insert(ErasedPart { rank, anchor, strand: None, scope });
    }
    Ok(())
}

/// The strands of others that have an identifier of the person.
fn mentioning(
    context: &ReadContext<'_>,
    plan: &ErasurePlan,
    revoked: Vec<Strand>,
) -> Result<BTreeSet<Strand>, Error> {
    let (extent, mut strands) = (Extent::of(plan), BTreeSet::from_iter(revoked));
    for id in plan.own.keys() {
        let Some(vertex) = rows::vertex_of(context, *id)? else { continue };
        rows::each_evidence(context, RowPrefix::VertexEvidence(vertex), |place, _| {
            let strand = (place.anchor, place.strand);
            strands.extend((!extent.touches(strand)).then_some(strand));
        })?;
    }
    Ok(strands)
}

/// The latest messages from before an erasure. A restore loses those first.
struct Messages<'a> {
    context: &'a ReadContext<'a>,
    time: Timestamp,
    latest: BinaryHeap<Reverse<(Timestamp, IdentifierId, MessagePrefix)>>,
}

impl Messages<'_> {
    /// Adds those of a part, and returns their number.
    fn add(
        &mut self,
        anchor: IdentifierId,
        strand: Option<StrandId>,
        scope: &Scope,
    ) -> Result<u64, Error> {
        let (view, stored) = (&self.context.view, self.context.anchor(anchor));
        let (mut count, mut ahead) = (0, Vec::new());
        rows::until_position(view, (stored, strand), Order::Ascending, |(time, row)| {
            if scope.contains(Day(time.day().0)) {
                if time.0 > self.time.0 + FUTURE_MS {
                    return ControlFlow::Break(());
                } else if time > self.time {
                    ahead.push((time, row, stored.interaction_key((time, row))));
                } else {
                    count += 1;
                    self.push(time, anchor, row.into());
                }
            }
            ControlFlow::Continue(())
        })?;
        for (time, id, key) in ahead {
            let row = view.get::<InteractionRow>(&key)?;
            if row.is_some_and(|row| known_since(&row.interaction) <= self.time) {
                count += 1;
                self.push(time, anchor, id.into());
            }
        }
        Ok(count)
    }

    fn push(&mut self, time: Timestamp, anchor: IdentifierId, message: MessagePrefix) {
        self.latest.push(Reverse((time, anchor, message)));
        if self.latest.len() > ERASURE_MESSAGES_MAX {
            self.latest.pop();
        }
    }
}
