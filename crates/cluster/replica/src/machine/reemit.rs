//! Writes the evidence of all strands of a workspace to the outbox again.
//!
//! Evidence is a state: repeating it changes nothing where it is known, and restores it where it
//! was lost. A page is bounded, and returns the position of the next one. New evidence is delivered
//! as usual.

use acquaint_profile::StrandId;
use acquaint_storage::command::{AnchorsOutcome, REEMIT_STRANDS_MAX, ReemitStrands, StrandPlace};
use acquaint_storage::row::StrandRow;
use acquaint_storage::{Anchor, Batch, Error, KeyRange, Slot};

use super::outbox::Output;

/// Applies the command.
pub(super) fn reemit(
    command: ReemitStrands,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let (mut strands, mut outbox, mut last) = (0_usize, None, None);
    for (anchor, strand, row) in page(&command, batch)? {
        for evidence in row.sources.into_values() {
            outbox = Some(output.emit(command.workspace, evidence));
        }
        strands += 1;
        last = Some(StrandPlace { anchor: anchor.id, strand });
    }
    Ok(AnchorsOutcome::Reemitted {
        strands: u32::try_from(strands).unwrap_or(u32::MAX),
        outbox,
        next: last.filter(|_| strands == REEMIT_STRANDS_MAX),
    })
}

/// The strands of the page.
fn page(
    command: &ReemitStrands,
    batch: &Batch<'_>,
) -> Result<Vec<(Anchor, StrandId, StrandRow)>, Error> {
    let mut after =
        command.after.map(|place| (Anchor::new(command.workspace, place.anchor), place.strand));
    let first = after.map_or(command.first, |(anchor, _)| anchor.slot());
    let mut strands = Vec::new();
    for slot in (first.number()..=command.last.number()).filter_map(Slot::new) {
        let heads = KeyRange::heads(slot, command.workspace);
        let left = REEMIT_STRANDS_MAX - strands.len();
        strands.extend(Anchor::strands_in(heads, after.take(), left, batch)?);
        if strands.len() == REEMIT_STRANDS_MAX {
            break;
        }
    }
    Ok(strands)
}
