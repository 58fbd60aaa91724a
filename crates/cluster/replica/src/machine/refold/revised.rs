//! Computes the evidence and the rollups of revised interactions again, in pages.
//!
//! This work goes ahead of the sweeps of whole workspaces. It only waits for the anchor that one of
//! them is refolding, because a group has one row of sums.

use std::collections::BTreeMap;

use acquaint_identity::{Contribution, Evidence, Source};
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::row::{InteractionRow, RefoldsRow, Selection, Sweep};
use acquaint_storage::{Anchor, Batch, Error, Key, Order, Read, Span};

use super::anchor;
use super::page::Page;
use crate::machine::outbox::Output;

/// The place in the queue of the next revised strand or anchor that can continue.
pub(super) fn next(refolds: &RefoldsRow, batch: &Batch<'_>) -> Result<Option<usize>, Error> {
    let sweeps = || refolds.sweeps.iter();
    let strand = sweeps().position(|sweep| matches!(sweep.selection, Selection::RevisedStrand(..)));
    let anchor = sweeps().position(|sweep| sweep.selection == Selection::RevisedAnchor);
    let must_wait =
        anchor > Some(0) && batch.contains(&Key::RefoldSums { group: batch.group() })?;
    Ok(strand.or(anchor.filter(|_| !must_wait)))
}

/// Continues the work of a workspace until the page is full.
pub(super) fn advance(
    workspace: WorkspaceId,
    refolds: &mut RefoldsRow,
    page: &mut Page,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    while !page.is_full()
        && let Some(place) = next(refolds, batch)?
        && refolds.sweeps[place].workspace == workspace
        && let Some(mut sweep) = refolds.sweeps.remove(place)
        && let Some(anchor) = sweep.anchor
    {
        if let Selection::RevisedStrand(strand, sums) = &mut sweep.selection {
            let strand = Strand { workspace, anchor, strand: *strand };
            match strand.add_page(sums, &mut sweep.after, page, batch)? {
                true => strand.replace(sums, output, batch)?,
                false => refolds.sweeps.push_back(sweep),
            }
        } else if !anchor::refold(workspace, anchor, page, batch, |_| false)? {
            refolds.sweeps.push_front(sweep);
        }
    }
    Ok(())
}

/// Adds a new message to the sums of its strand, if these are in the queue. A later page may add it
/// again, which changes nothing.
pub(crate) fn add_late_evidence(
    refolds: &mut RefoldsRow,
    (workspace, anchor, strand): (WorkspaceId, IdentifierId, StrandId),
    source: &str,
    contribution: &Contribution,
    batch: &mut Batch<'_>,
) {
    let is_own = |sweep: &&mut Sweep| (sweep.workspace, sweep.anchor) == (workspace, Some(anchor));
    let sums =
        refolds.sweeps.iter_mut().filter(is_own).find_map(|sweep| match &mut sweep.selection {
            Selection::RevisedStrand(own, sums) if *own == strand => Some(sums),
            _ => None,
        });
    if sums.is_some_and(|sums| {
        Strand { workspace, anchor, strand }.sum(sums, source).add(contribution)
    }) {
        batch.put(&Key::Refolds { group: batch.group() }, refolds);
    }
}

/// The evidence of a strand by source, without identifiers.
type Sums = BTreeMap<String, Evidence>;

/// A strand of a workspace.
#[derive(Clone, Copy)]
pub(super) struct Strand {
    pub(super) workspace: WorkspaceId,
    pub(super) anchor: IdentifierId,
    pub(super) strand: StrandId,
}

impl Strand {
    fn no_evidence(self, source: &str) -> Evidence {
        let strand = acquaint_identity::StrandId(self.strand.0);
        let anchor = acquaint_identity::IdentifierId(self.anchor.0);
        Evidence::new(strand, Source(source.to_owned()), anchor, Vec::new())
    }

    fn sum<'a>(self, sums: &'a mut Sums, source: &str) -> &'a mut Evidence {
        sums.entry(source.to_owned()).or_insert_with(|| self.no_evidence(source))
    }

    /// Adds the interactions after a key. Returns whether none is left.
    fn add_page(
        self,
        sums: &mut Sums,
        after: &mut Option<Vec<u8>>,
        page: &mut Page,
        batch: &Batch<'_>,
    ) -> Result<bool, Error> {
        let anchor = self.stored_anchor();
        while !page.is_full() {
            let rest = match after.as_deref().map(Key::decode).transpose()? {
                Some(Key::Interaction { time, row, .. }) => Span::ALL.after((time, row)),
                _ => Span::ALL,
            };
            let places = page.take(|limit| {
                anchor.positions(Some(self.strand), rest, Order::Ascending, limit, batch)
            })?;
            let Some(last) = places.last() else { return Ok(true) };
            *after = Some(anchor.interaction_key(*last).encode());
            for key in places.into_iter().map(|place| anchor.interaction_key(place)) {
                let Some(row) = page.get::<InteractionRow>(&key, batch)? else { continue };
                let sum = self.sum(sums, &row.interaction.source);
                if row.is_evidence() {
                    sum.add(&row.contribution);
                }
            }
        }
        Ok(false)
    }

    /// Retracts the evidence. The row keeps the identifiers, so a refold can give it back to the
    /// messages that stay.
    pub(super) fn suspend(self, output: &mut Output, batch: &mut Batch<'_>) -> Result<(), Error> {
        let Some(row) = self.stored_anchor().strand(self.strand, batch)? else { return Ok(()) };
        let empty = row.sources.keys().map(|source| (source.clone(), self.no_evidence(source)));
        self.replace(&mut empty.collect(), output, batch)
    }

    fn stored_anchor(self) -> Anchor {
        Anchor::new(self.workspace, self.anchor)
    }

    /// Replaces the evidence that differs with its next revision. A retraction has ids only.
    fn replace(
        self,
        sums: &mut Sums,
        output: &mut Output,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        let anchor = self.stored_anchor();
        let Some(mut row) = anchor.strand(self.strand, batch)? else { return Ok(()) };
        for (source, old) in std::mem::take(&mut row.sources) {
            let mut new = match sums.remove(&source) {
                Some(sum) => Evidence { identifiers: old.identifiers.clone(), ..sum },
                None => self.no_evidence(&source),
            };
            new.revision = old.revision;
            if new != old {
                new.revision = old.revision.saturating_add(1);
                row.last_outbox = Some(output.emit(self.workspace, new.clone()));
            }
            if !new.identifiers.is_empty() {
                row.sources.insert(source, new);
            }
        }
        anchor.put_strand(self.strand, row, batch)
    }
}
