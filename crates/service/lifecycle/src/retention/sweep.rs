//! One pass through the anchors of a workspace. It only reads, so a preview uses it too.

use acquaint_api::retention::RetentionCounts;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::command::StrandPlace;
use acquaint_storage::row::RetentionRow;
use acquaint_storage::{Anchor, KeyRange, Slot};

use super::anchor::AnchorSweep;
use crate::reviser::Revisions;
use crate::rows::PAGE_ROWS;
use crate::safeguards::Expired;

/// The reads of one view.
const VIEW_READS: usize = 512;

/// The progress of a pass.
pub(super) struct Sweep {
    row: RetentionRow,
    counts: RetentionCounts,
    /// The last strand that was read in the slot, with its anchor.
    after: Option<(Anchor, StrandId)>,
    anchor: Option<AnchorSweep>,
    /// The days that earlier steps have emptied in that anchor.
    gone: Expired,
}

impl Sweep {
    /// Continues at the slot of a row.
    pub(super) fn new(row: RetentionRow) -> Self {
        Self {
            row,
            counts: super::counts(row.counts),
            after: None,
            anchor: None,
            gone: Expired::default(),
        }
    }

    /// The row with the progress.
    pub(super) fn row(&self) -> RetentionRow {
        let RetentionCounts { removed, reduced, anonymous, links } = self.counts;
        RetentionRow { counts: [removed, reduced, anonymous, links], ..self.row }
    }

    /// The same as its next revision.
    pub(super) fn next_row(&mut self) -> RetentionRow {
        self.row.revision += 1;
        self.row()
    }

    pub(super) fn is_done(&self) -> bool {
        self.row.slot >= Slot::COUNT
    }

    /// Keeps the days that a step has emptied, as long as their anchor is not finished.
    pub(super) fn remember(&mut self, mut gone: Expired) {
        gone.retain(self.unfinished());
        self.gone = gone;
    }

    fn unfinished(&self) -> Option<IdentifierId> {
        self.anchor.as_ref().and(self.after.as_ref()).map(|(anchor, _)| anchor.id)
    }

    /// Finds the next changes, and the evidence that goes with them.
    pub(super) fn advance(
        &mut self,
        context: &ReadContext<'_>,
    ) -> Result<(Revisions, Expired), Error> {
        let (mut found, mut expired) = (Revisions::default(), std::mem::take(&mut self.gone));
        let resumed = self.unfinished();
        // The next strands of the slot. Each read of a remote group takes a network round.
        let mut strands = Vec::new().into_iter();
        for _ in 0..VIEW_READS {
            let Some(slot) = Slot::new(self.row.slot).filter(|_| !found.is_full()) else { break };
            if let Some(anchor) = &mut self.anchor {
                if anchor.advance(context, (&mut found, &mut expired), &mut self.counts)? {
                    self.anchor = None;
                }
                continue;
            }
            let after = self.after.take();
            if strands.as_slice().is_empty() {
                let heads = KeyRange::heads(slot, context.workspace.id);
                strands = Anchor::strands_in(heads, after, PAGE_ROWS, &context.view)?.into_iter();
            }
            let Some((anchor, strand, row)) = strands.next() else {
                self.row.slot += 1;
                continue;
            };
            // An interrupted sweep can have left it.
            let place = StrandPlace { anchor: anchor.id, strand };
            found.strands.extend(row.sources.is_empty().then_some(place));
            if after.is_none_or(|(last, _)| last != anchor) {
                self.anchor = Some(AnchorSweep::new(context, self.row, anchor.id)?);
            }
            self.after = Some((anchor, strand));
        }
        found.moved_between(resumed, self.unfinished());
        Ok((found, expired))
    }
}
