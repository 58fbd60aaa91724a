//! The definitions of segments and the log of their transitions.
//!
//! Both commands name the state that they follow. A repeated command, or the late one of an earlier
//! leader, is therefore refused, and each transition exists once.

use acquaint_api::limits::TRANSITIONS_KEEP_DAYS;
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{ExperienceRow, SettingRow, StandingsRow, TransitionsRow};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read};

/// The last transitions of a workspace with their number. They are never deleted.
pub fn last_transitions(
    workspace: WorkspaceId,
    rows: &impl Read,
) -> Result<Option<(u64, TransitionsRow)>, Error> {
    Ok(match rows.scan(&KeyRange::transitions(workspace), Order::Descending, 1)?.pop() {
        Some((Key::Transitions { number, .. }, row)) => Some((number, row)),
        _ => None,
    })
}

pub(super) fn define(
    workspace: WorkspaceId,
    row: ExperienceRow,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let key = Key::Setting { name: ExperienceRow::setting(workspace) };
    let revision = match batch.get(&key)? {
        Some(SettingRow::Experience(known)) => known.revision,
        _ => 0,
    };
    if revision.checked_add(1) != Some(row.revision) {
        let reason = "another request has changed the segments: repeat this one".to_owned();
        return Ok(RegistryOutcome::Refused { reason });
    }
    batch.put(&key, &SettingRow::Experience(row));
    Ok(RegistryOutcome::Done)
}

pub(super) fn record(
    workspace: WorkspaceId,
    after: u64,
    rows: &[TransitionsRow],
    standings: &[(IdentifierId, StandingsRow)],
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if last_transitions(workspace, batch)?.map_or(0, |(number, _)| number) != after {
        let reason = "other transitions were recorded first".to_owned();
        return Ok(RegistryOutcome::Refused { reason });
    }
    if let Some(first) = rows.first() {
        let oldest = first.time.0.saturating_sub(TRANSITIONS_KEEP_DAYS * 86_400_000);
        let range = KeyRange::transitions(workspace);
        // More than it adds, so that the log shrinks again after a build.
        for (key, row) in batch.scan::<TransitionsRow>(&range, Order::Ascending, rows.len() + 8)? {
            if row.time.0 >= oldest {
                break;
            }
            batch.delete(&key);
        }
    }
    for (number, row) in (after + 1..).zip(rows) {
        batch.put(&Key::Transitions { workspace, number }, row);
    }
    for (profile, row) in standings {
        let key = Key::Standings { workspace, profile: *profile };
        match row.0.is_empty() {
            true => batch.delete(&key),
            false => batch.put(&key, row),
        }
    }
    Ok(RegistryOutcome::Done)
}
