//! The search for the anchors of a workspace that need a refold, in the order of their keys.

use acquaint_profile::reading::Aliases;
use acquaint_profile::{Day, StrandId};
use acquaint_storage::row::{RollupRow, Selection, StrandRow, Sweep};
use acquaint_storage::{Batch, Error, Key, KeyRange, RollupId, Slot, codec};

use super::page::Page;

/// The group's state for the workspace of a sweep.
pub(super) struct Known<'a> {
    pub(super) aliases: &'a Aliases,
    /// Whether the statements of a source are revoked.
    pub(super) has_revoked: bool,
}

impl Known<'_> {
    /// Whether the interactions of a rollup may include an opt-out. A rollup has no event of a
    /// revoked interaction, whose refusal still counts.
    fn may_have_opt_out(&self, row: &RollupRow) -> bool {
        let events = &row.rollup.events;
        let is_opt_out = |name: &String| self.aliases.is_opt_out(name);
        self.has_revoked || events.truncated || events.entries.keys().any(is_opt_out)
    }
}

/// Examines the next rows of a slot. The sweep then has an anchor to refold, or has advanced.
pub(super) fn search(
    sweep: &mut Sweep,
    slot: Slot,
    known: &Known<'_>,
    page: &mut Page,
    batch: &Batch<'_>,
) -> Result<(), Error> {
    let workspace = sweep.workspace;
    let mut range = match sweep.selection {
        Selection::Source(_) => KeyRange::workspace_strands(slot, workspace),
        _ => KeyRange::workspace_rollups(slot, workspace),
    };
    if let Some(after) = sweep.after.take() {
        range = range.after(&Key::decode(&after)?);
    }
    let rows = page.scan(&range, batch)?;
    if rows.is_empty() {
        sweep.slot += 1;
    }
    for (key, row) in rows {
        // A selected anchor has the last key that it can have, so it is refolded once.
        let selected = match (&key, &sweep.selection) {
            (&Key::Strand { anchor, .. }, Selection::Source(scope)) => {
                let last = Key::Strand { slot, workspace, anchor, strand: StrandId([u8::MAX; 16]) };
                let row: StrandRow = codec::decode(&row)?;
                row.sources.contains_key(scope.source()).then_some((anchor, last))
            }
            (&Key::Rollup { anchor, .. }, selection) => {
                let last = RollupId { workspace, anchor, day: Some(Day(u32::MAX - 1)) }.key();
                let is_selected = match selection {
                    Selection::OptOuts => known.may_have_opt_out(&codec::decode(&row)?),
                    _ => true,
                };
                is_selected.then_some((anchor, last))
            }
            _ => None,
        };
        sweep.anchor = selected.as_ref().map(|(anchor, _)| *anchor);
        sweep.after = Some(selected.map_or(key, |(_, last)| last).encode());
        if sweep.anchor.is_some() || page.is_full() {
            break;
        }
    }
    Ok(())
}
