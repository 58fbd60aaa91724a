//! The refold of one anchor: its rollups are computed again from its interactions, in pages.
//!
//! ```text
//! interactions, oldest first ─► revised ─┬─► sum of the day ─► replaces its rollup at the day's end
//!                                        └─► total ──────────► replaces the total at the end
//! ```
//!
//! - Readers see an old rollup or a new one, never a part of a sum.
//! - An interaction that arrives between two pages counts once: a later page reads it, or
//!   [`add_late`] adds it.
//! - Each interaction ends on its shelf of the index, and on no other.
//! - A repeated refold gives the same rows.

use std::mem;

use acquaint_profile::reading::Shelf;
use acquaint_profile::{Day, IdentifierId, Interaction, Monoid, Rollup, WorkspaceId};
use acquaint_storage::row::{InteractionRow, NotableRow, ReadingRow, RefoldSumsRow, RollupRow};
use acquaint_storage::{
    Anchor, Batch, Error, InteractionId, Key, KeyRange, Read, RollupId, RollupUpdate, Slot, codec,
};

use super::page::Page;
use crate::machine::notable;
use crate::rollups::indexed;

/// Begins or continues the refold of an anchor. Returns whether it is complete.
///
/// `revise` can change each interaction before it is added, and returns whether it did.
pub(super) fn refold(
    workspace: WorkspaceId,
    anchor: IdentifierId,
    page: &mut Page,
    batch: &mut Batch<'_>,
    mut revise: impl FnMut(&mut Interaction) -> bool,
) -> Result<bool, Error> {
    let sums_key = Key::RefoldSums { group: batch.group() };
    let rules = super::reading(workspace, batch)?;
    let stored = batch.get(&sums_key)?;
    let mut sums = stored.unwrap_or(RefoldSumsRow { last: None, total: empty(), day: empty() });
    let replace = |day: Option<Day>, (rollup, has_texts), batch: &mut Batch<'_>| {
        let id = RollupId { workspace, anchor, day };
        RollupUpdate::replace(id, RollupRow::new(rollup, has_texts), batch)
    };
    while !page.is_full() {
        let mut range = KeyRange::interactions(workspace, &anchor);
        if let Some((time, row, strand)) = sums.last {
            let slot = Slot::of(&anchor);
            range = range.after(&Key::Interaction { slot, workspace, anchor, time, row });
            // The rollup of this day is not replaced yet.
            page.note(anchor, strand, time.day());
        }
        let rows = page.scan(&range, batch)?;
        if rows.is_empty() {
            if let Some((time, ..)) = sums.last {
                replace(Some(time.day()), sums.day, batch)?;
            }
            replace(None, sums.total, batch)?;
            batch.delete(&sums_key);
            return Ok(true);
        }
        for (key, bytes) in rows {
            let Key::Interaction { time, row: id, .. } = key else { continue };
            let mut row: InteractionRow = codec::decode(&bytes)?;
            if revise(&mut row.interaction) {
                batch.put(&key, &row);
            }
            if let Some((last, ..)) = sums.last.filter(|(last, ..)| last.day() != time.day()) {
                replace(Some(last.day()), mem::replace(&mut sums.day, empty()), batch)?;
            }
            sums.last = Some((time, id, row.strand));
            let own = add(&mut sums, &row.interaction, &rules);
            let at = (Anchor::new(workspace, anchor), id);
            let things = notable::replace(at, &row.interaction, own.as_ref(), batch)?;
            page.note_things(things);
            page.note(anchor, row.strand, time.day());
        }
    }
    batch.put(&sums_key, &sums);
    Ok(false)
}

/// Adds a new interaction of the anchor that is being refolded, if the refold has passed its key.
pub(crate) fn add_late(
    interaction: &Interaction,
    id: InteractionId,
    rules: &ReadingRow,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let key = Key::RefoldSums { group: batch.group() };
    if let Some(mut sums) = batch.get::<RefoldSumsRow>(&key)?
        && sums.last.is_some_and(|(time, last, _)| (interaction.time, id) < (time, last))
    {
        add(&mut sums, interaction, rules);
        batch.put(&key, &sums);
    }
    Ok(())
}

/// Adds an interaction to the sums, and returns its shelf with the row there.
fn add(
    sums: &mut RefoldSumsRow,
    interaction: &Interaction,
    rules: &ReadingRow,
) -> Option<(Shelf, NotableRow)> {
    let (own, shelf) = indexed(interaction, rules);
    let is_of_day = sums.last.is_some_and(|(time, ..)| time.day() == interaction.time.day());
    for (sum, has_texts) in [&mut sums.total].into_iter().chain(is_of_day.then_some(&mut sums.day))
    {
        sum.merge(&own);
        *has_texts |= interaction.has_texts();
    }
    shelf
}

fn empty() -> (Rollup, bool) {
    (Rollup::empty(), false)
}
