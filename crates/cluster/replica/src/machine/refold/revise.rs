//! Removes and replaces interactions, for erasure, retention and the undo of imports.
//!
//! ```text
//! interaction, its index rows and its dedup mark ─► queue ─┬─► evidence of its strand ─► outbox
//!                                                          └─► rollups of its anchor
//! ```
//!
//! An anchor or a strand without interactions keeps an empty row until identity has applied the
//! retraction, because a listed anchor without rows makes reads fail.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_consensus::At;
use acquaint_profile::{Day, Flags, IdentifierId, Interaction, Timestamp, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, Edit, Revise, Revision, StrandPlace};
use acquaint_storage::row::{InteractionRow, SeenRow, StoredBytesRow};
use acquaint_storage::{
    Anchor, Batch, Error, InteractionId, Key, KeyRange, MessageHash, Order, Read, RollupId, Slot,
    codec,
};

use super::page::Page;
use super::{annotations, hold, refolds, revised};
use crate::machine::notable;
use crate::machine::outbox::Output;
use crate::machine::seen::MessageAt;

/// Applies the command.
pub(crate) fn revise(
    at: At,
    Revise { workspace, revisions, retracted }: Revise,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let mut refolds = refolds(batch)?;
    let mut page = Page::default();
    let mut strands = BTreeSet::new();
    // The first and the last revised key of each day.
    let mut days = BTreeMap::new();
    for revision in revisions {
        let Revision { anchor, time, row, .. } = revision;
        if let Some(old) = edit(workspace, revision, &mut page, batch)? {
            page.note(anchor, old.strand, time.day());
            strands.insert((anchor, old.strand));
            days.entry((anchor, time.day())).or_insert([(time, row); 2])[1] = (time, row);
        }
    }
    for ((anchor, day), keys) in days {
        if is_empty_day(workspace, anchor, keys, batch)? {
            RollupId { workspace, anchor, day: Some(day) }.delete(batch)?;
        }
    }
    for (anchor, strand) in strands {
        hold::note_revision(&mut refolds, (workspace, anchor), strand, batch);
    }
    for place in retracted {
        delete_empty_rows(workspace, place, batch)?;
    }
    revised::advance(workspace, &mut refolds, &mut page, output, batch)?;
    output.report(workspace, page.change());
    batch.put(&Key::Refolds { group: at.group }, &refolds);
    Ok(AnchorsOutcome::Refolded)
}

/// Whether no interaction is left on the day of these revised keys.
fn is_empty_day(
    workspace: WorkspaceId,
    anchor: IdentifierId,
    [first, last @ (time, row)]: [(Timestamp, InteractionId); 2],
    batch: &Batch<'_>,
) -> Result<bool, Error> {
    let (from, to) = (time.day().start(), Day(time.day().0 + 1).start());
    let day = || KeyRange::interactions_between(workspace, &anchor, Some(from), Some(to));
    let key = Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row };
    // The rows ahead of the revisions come first. Behind them, each command would have to skip the
    // tombstones of all earlier ones.
    let ahead = match last < first {
        true => batch.scan_bytes(&day().before(&key), Order::Descending, 1)?,
        false => batch.scan_bytes(&day().after(&key), Order::Ascending, 1)?,
    };
    Ok(ahead.is_empty() && is_empty(&day(), batch)?)
}

/// Changes one interaction. Returns its earlier row, if rollups and evidence have to follow.
fn edit(
    workspace: WorkspaceId,
    Revision { anchor, time, row, edit }: Revision,
    page: &mut Page,
    batch: &mut Batch<'_>,
) -> Result<Option<InteractionRow>, Error> {
    let anchor = Anchor::new(workspace, anchor);
    let key = anchor.interaction_key((time, row));
    if let Edit::Unmark(run) = edit {
        change_mark(workspace, &key, |stored| stored.remove_import_run(run), batch)?;
        return Ok(None);
    }
    let Some((old, old_bytes)) = sized_row(&key, batch)? else { return Ok(None) };
    let mut new_bytes = 0;
    if let Edit::Replace(mut new) = edit {
        // A revocation can have come after the sender has read the row.
        for flag in [Flags::REVOKED, Flags::OPT_OUT_REVOKED] {
            new.interaction.flags.set(flag, old.interaction.flags.contains(flag));
        }
        annotations::carry_over(&old.interaction, &mut new.interaction);
        new.revoked_by.extend(&old.revoked_by);
        new_bytes = batch.put_measured(&key, &*new);
    } else {
        batch.delete(&key);
        anchor.remove_from_strand(old.strand, (time, row), batch)?;
        page.note_things(notable::replace((anchor, row), &old.interaction, None, batch)?);
        let message = MessageHash::of(old.interaction.message_id.as_str());
        let at = MessageAt { anchor, message };
        match edit {
            Edit::Withdraw => at.forget(old.strand, batch)?,
            _ => revise_seen(at, &old, edit == Edit::Erase, batch)?,
        }
    }
    count_bytes(workspace, old_bytes, new_bytes, batch)?;
    Ok(Some(old))
}

/// Changes a mark of an interaction on which no rollup and no index depends: its runs, or the
/// version of its record. `change` returns whether it has changed the mark, and so does this.
pub(crate) fn change_mark(
    workspace: WorkspaceId,
    key: &Key,
    change: impl FnOnce(&mut Interaction) -> bool,
    batch: &mut Batch<'_>,
) -> Result<bool, Error> {
    let Some((mut row, old_bytes)) = sized_row(key, batch)? else { return Ok(false) };
    if !change(&mut row.interaction) {
        return Ok(false);
    }
    let new_bytes = batch.put_measured(key, &row);
    count_bytes(workspace, old_bytes, new_bytes, batch)?;
    Ok(true)
}

/// An interaction, with the size of its key and its row.
pub(super) fn sized_row(
    key: &Key,
    batch: &Batch<'_>,
) -> Result<Option<(InteractionRow, usize)>, Error> {
    batch.get_bytes(key, |bytes| Ok((codec::decode(bytes)?, key.encode().len() + bytes.len())))
}

/// Notes the new size of an interaction in that of its workspace.
pub(super) fn count_bytes(
    workspace: WorkspaceId,
    old_bytes: usize,
    new_bytes: usize,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let size = Key::StoredBytes { group: batch.group(), workspace };
    let bytes = batch.get::<StoredBytesRow>(&size)?.unwrap_or_default().bytes + new_bytes as u64;
    let bytes = bytes.saturating_sub(old_bytes as u64);
    batch.put(&size, &StoredBytesRow { bytes });
    Ok(())
}

/// Removes the dedup mark of an interaction, or only its time.
fn revise_seen(
    at: MessageAt,
    old: &InteractionRow,
    is_kept: bool,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    for strand in [None, Some(old.strand)] {
        match at.get(strand, batch)?.filter(|seen| seen.strand == old.strand) {
            // The first mark of a reused id leads to the others.
            Some(seen) if is_kept || seen.reused => {
                at.put(strand, SeenRow { time: Timestamp::MIN, ..seen }, batch)?;
            }
            Some(_) => at.delete(strand, batch)?,
            None => {}
        }
    }
    Ok(())
}

fn delete_empty_rows(
    workspace: WorkspaceId,
    StrandPlace { anchor, strand }: StrandPlace,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let anchor = Anchor::new(workspace, anchor);
    if anchor.strand(strand, batch)?.is_some_and(|row| row.sources.is_empty()) {
        anchor.delete_strand(strand, batch)?;
        if anchor.strands(None, 1, batch)?.is_empty() {
            RollupId::of(anchor, None).delete(batch)?;
            anchor.unspill_empty_tables(batch)?;
        }
    }
    Ok(())
}

fn is_empty(range: &KeyRange, batch: &Batch<'_>) -> Result<bool, Error> {
    Ok(batch.scan_bytes(range, Order::Ascending, 1)?.is_empty())
}
