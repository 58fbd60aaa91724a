//! The changes that a step of retention will make to the evidence.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Contribution, Day, Removal};
use acquaint_profile::{IdentifierId, Timestamp};
use acquaint_storage::command::StrandPlace;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{InteractionId, Key, Order, Read, Span};

use super::without;
use crate::rows;

/// The interactions of a strand that are read for the days that remain. A day of which none is
/// among them counts as removed.
const ROWS_MAX: usize = 1_024;

/// Interactions that are about to be removed, by strand.
#[derive(Default)]
pub(crate) struct Expired(BTreeMap<StrandPlace, OfStrand>);

#[derive(Default)]
struct OfStrand {
    rows: BTreeSet<(Timestamp, InteractionId)>,
    /// Their days as evidence. That of a public key is the day of the receipt.
    days: BTreeSet<Day>,
    /// The days that earlier steps have emptied. The graph has them while the anchor is held.
    gone: BTreeSet<Day>,
}

impl Expired {
    pub(crate) fn push(&mut self, key: &Key, row: &InteractionRow) {
        if let Key::Interaction { anchor, time, row: id, .. } = *key {
            let of_strand = self.0.entry(StrandPlace { anchor, strand: row.strand }).or_default();
            of_strand.rows.insert((time, id));
            of_strand.days.insert(row.contribution.day);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Keeps only the strands of this anchor.
    pub(crate) fn retain(&mut self, anchor: Option<IdentifierId>) {
        self.0.retain(|place, _| Some(place.anchor) == anchor);
    }

    /// The removal, and the days that are empty after it, with which the next step begins.
    pub(super) fn removal(&self, context: &ReadContext<'_>) -> Result<(Removal, Self), Error> {
        let mut removal = Removal::default();
        let mut next = Self::default();
        for (place, expired) in &self.0 {
            let others = expired.others(context, *place)?;
            let days = &expired.days | &expired.gone;
            let left = BTreeSet::from_iter(others.iter().map(|(_, contribution)| contribution.day));
            next.0.insert(*place, OfStrand { gone: &days - &left, ..OfStrand::default() });
            for evidence in context.evidence_of(place.anchor, place.strand, usize::MAX)? {
                let mut rest = without(&evidence, |day| days.contains(&day));
                for (_, contribution) in others.iter().filter(|(of, _)| *of == evidence.source.0) {
                    rest.add(contribution);
                }
                removal.remaining.extend((rest != *evidence).then_some(rest));
            }
        }
        Ok((removal, next))
    }
}

impl OfStrand {
    /// The sources and contributions of the interactions that remain of these days.
    fn others(
        &self,
        context: &ReadContext<'_>,
        StrandPlace { anchor, strand }: StrandPlace,
    ) -> Result<Vec<(String, Contribution)>, Error> {
        if self.rows.is_empty() {
            return Ok(Vec::new());
        }
        let from = self.rows.first().map(|(time, _)| time.day().start());
        let to = self.days.last().map(|day| acquaint_profile::Day(day.0 + 1).start());
        let (anchor, span) = (context.anchor(anchor), Span::between(from, to));
        let all =
            anchor.positions(Some(strand), span, Order::Ascending, ROWS_MAX, &context.view)?;
        let remaining = all.into_iter().filter(|position| !self.rows.contains(position));
        let keys = Vec::from_iter(remaining.map(|position| anchor.interaction_key(position)));
        let mut others = Vec::new();
        for keys in keys.chunks(rows::PAGE_ROWS) {
            let rows = context.view.multi_get::<InteractionRow>(keys)?.into_iter().flatten();
            let counted = rows.filter(|row| row.revoked_by.is_empty());
            others.extend(counted.map(|row| (row.interaction.source, row.contribution)));
        }
        Ok(others)
    }
}
