//! Writes the evidence of all strands of a workspace to the outbox again.
//!
//! Evidence is a state: repeating it changes nothing where it is known, and restores it where it
//! was lost. A page is bounded, and returns the position of the next one. New evidence is delivered
//! as usual.

use acquaint_storage::command::{AnchorsOutcome, REEMIT_STRANDS_MAX, ReemitStrands, StrandPlace};
use acquaint_storage::row::StrandRow;
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read, Slot};

use super::outbox::Output;

/// Applies the command.
pub(super) fn reemit(
    command: ReemitStrands,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let (mut strands, mut outbox, mut last) = (0_usize, None, None);
    for (key, strand) in page(&command, batch)? {
        for evidence in strand.sources.into_values() {
            outbox = Some(output.emit(command.workspace, evidence));
        }
        strands += 1;
        if let Key::Strand { anchor, strand, .. } = key {
            last = Some(StrandPlace { anchor, strand });
        }
    }
    Ok(AnchorsOutcome::Reemitted {
        strands: u32::try_from(strands).unwrap_or(u32::MAX),
        outbox,
        next: last.filter(|_| strands == REEMIT_STRANDS_MAX),
    })
}

/// The strands of the page.
fn page(command: &ReemitStrands, batch: &Batch<'_>) -> Result<Vec<(Key, StrandRow)>, Error> {
    let after = command.after.map(|place| Key::Strand {
        slot: Slot::of(&place.anchor),
        workspace: command.workspace,
        anchor: place.anchor,
        strand: place.strand,
    });
    let first = command.after.map_or(command.first, |place| Slot::of(&place.anchor));
    let mut strands = Vec::new();
    for slot in (first.number()..=command.last.number()).filter_map(Slot::new) {
        let mut range = KeyRange::workspace_strands(slot, command.workspace);
        if let Some(after) = &after {
            range = range.after(after);
        }
        let left = REEMIT_STRANDS_MAX - strands.len();
        strands.extend(batch.scan(&range, Order::Ascending, left)?);
        if strands.len() == REEMIT_STRANDS_MAX {
            break;
        }
    }
    Ok(strands)
}
