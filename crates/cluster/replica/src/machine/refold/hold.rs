//! Holds the refolds of an anchor back, and releases them.
//!
//! ```text
//! begin ──┬─► revisions join the hold ─► release ─► one refold of each strand, and of the anchor
//! vacate ─┘
//! ```
//!
//! A vacated anchor has no evidence and an empty total while it still has interactions. Its profile
//! thus goes in one command, whatever the length of its history.

use acquaint_consensus::At;
use acquaint_profile::{IdentifierId, Monoid, Rollup, StrandId, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, ChangeHold, HoldChange};
use acquaint_storage::row::{Hold, RefoldsRow, RollupRow, Selection, Sweep};
use acquaint_storage::{Batch, Error, Key, RollupId, RollupUpdate};

use super::page::Page;
use super::revised::{self, Strand};
use super::{new_sweep, refolds};
use crate::machine::outbox::Output;

/// An anchor of a workspace.
type Anchor = (WorkspaceId, IdentifierId);

/// Applies the command.
pub(crate) fn change_hold(
    at: At,
    ChangeHold { workspace, anchor, change }: ChangeHold,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let mut refolds = refolds(batch)?;
    let own = (workspace, anchor);
    match change {
        HoldChange::Begin(time) => {
            let mut hold = take_work(&mut refolds, own, batch);
            let is_vacated = refolds.hold(workspace, anchor).is_some_and(Hold::is_vacated);
            hold.renewed = (!is_vacated).then_some(time);
            put(&mut refolds, own, hold);
        }
        HoldChange::Vacate => {
            let mut hold = take_work(&mut refolds, own, batch);
            hold.renewed = None;
            hold.strands.extend(vacate(own, output, batch)?);
            put(&mut refolds, own, hold);
        }
        HoldChange::Release | HoldChange::ReleaseVacated => {
            let may_end = |hold: &Hold| change == HoldChange::ReleaseVacated || !hold.is_vacated();
            if refolds.hold(workspace, anchor).is_some_and(may_end) {
                release(&mut refolds, own, output, batch)?;
            }
        }
    }
    batch.put(&Key::Refolds { group: at.group }, &refolds);
    Ok(AnchorsOutcome::Refolded)
}

/// Notes that a strand was revised: in the hold of its anchor, or else in the queue.
pub(super) fn note_revision(
    refolds: &mut RefoldsRow,
    own: Anchor,
    strand: StrandId,
    batch: &mut Batch<'_>,
) {
    restart_sums(refolds, own, batch);
    let hold = refolds.sweeps.iter_mut().filter(|sweep| is_of(sweep, own)).find_map(|sweep| {
        if let Selection::Held(hold) = &mut sweep.selection { Some(hold) } else { None }
    });
    match hold {
        Some(hold) if hold.strands.len() < Hold::STRANDS_MAX || hold.strands.contains(&strand) => {
            hold.strands.insert(strand);
        }
        Some(_) => enqueue(refolds, own, Selection::RevisedStrand(strand, Default::default())),
        None => {
            enqueue(refolds, own, Selection::RevisedAnchor);
            enqueue(refolds, own, Selection::RevisedStrand(strand, Default::default()));
        }
    }
}

/// The present hold of an anchor, with the work for it that it takes out of the queue.
fn take_work(refolds: &mut RefoldsRow, own: Anchor, batch: &mut Batch<'_>) -> Hold {
    restart_sums(refolds, own, batch);
    let mut hold = refolds.hold(own.0, own.1).cloned().unwrap_or_default();
    refolds.sweeps.retain(|sweep| match sweep.selection {
        _ if !is_of(sweep, own) => true,
        Selection::RevisedAnchor => false,
        Selection::RevisedStrand(strand, _) if hold.strands.len() < Hold::STRANDS_MAX => {
            hold.strands.insert(strand);
            false
        }
        _ => true,
    });
    hold
}

fn put(refolds: &mut RefoldsRow, own: Anchor, hold: Hold) {
    remove(refolds, own);
    enqueue(refolds, own, Selection::Held(hold));
}

fn remove(refolds: &mut RefoldsRow, own: Anchor) {
    refolds.sweeps.retain(|sweep| !(sweep.is_held() && is_of(sweep, own)));
}

/// Retracts the evidence of an anchor, and empties its total. Returns its strands.
fn vacate(
    (workspace, anchor): Anchor,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<Vec<StrandId>, Error> {
    let stored = acquaint_storage::Anchor::new(workspace, anchor);
    let mut strands = Vec::new();
    for (strand, _) in stored.strands(None, Hold::STRANDS_MAX, batch)? {
        Strand { workspace, anchor, strand }.suspend(output, batch)?;
        strands.push(strand);
    }
    if !strands.is_empty() {
        let total = RollupId { workspace, anchor, day: None };
        let empty = RollupRow::new(Rollup::empty(), false);
        RollupUpdate::replace(total, empty, batch)?;
    }
    Ok(strands)
}

fn release(
    refolds: &mut RefoldsRow,
    own @ (workspace, anchor): Anchor,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let hold = refolds.hold(workspace, anchor).cloned().unwrap_or_default();
    remove(refolds, own);
    restart_sums(refolds, own, batch);
    enqueue(refolds, own, Selection::RevisedAnchor);
    for strand in hold.strands {
        enqueue(refolds, own, Selection::RevisedStrand(strand, Default::default()));
    }
    let mut page = Page::default();
    revised::advance(workspace, refolds, &mut page, output, batch)?;
    output.report(workspace, page.change());
    Ok(())
}

/// Begins the sums of an anchor again, because they can include a removed interaction.
fn restart_sums(refolds: &RefoldsRow, own: Anchor, batch: &mut Batch<'_>) {
    if refolds.sweeps.front().is_some_and(|sweep| is_of(sweep, own)) {
        batch.delete(&Key::RefoldSums { group: batch.group() });
    }
}

/// Adds work, in the place of earlier work on the same rows.
fn enqueue(refolds: &mut RefoldsRow, own @ (workspace, anchor): Anchor, new: Selection) {
    refolds.sweeps.retain(|old| match (&old.selection, &new) {
        _ if !is_of(old, own) => true,
        (Selection::RevisedStrand(one, _), Selection::RevisedStrand(other, _)) => one != other,
        (one, other) => one != other,
    });
    refolds.sweeps.push_back(Sweep { anchor: Some(anchor), ..new_sweep(workspace, new) });
}

fn is_of(sweep: &Sweep, (workspace, anchor): Anchor) -> bool {
    (sweep.workspace, sweep.anchor) == (workspace, Some(anchor))
}
