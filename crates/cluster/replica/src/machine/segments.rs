//! The definitions of segments and the log of their transitions.
//!
//! Both commands name the state that they follow. A repeated command, or the late one of an earlier
//! leader, is therefore refused, and each transition exists once.

use std::collections::BTreeSet;

use acquaint_api::limits::TRANSITIONS_KEEP_DAYS;
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{
    Audience, ExperienceRow, MembershipCause, SettingRow, StandingsRow, Transition, TransitionsRow,
};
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

/// Stores transitions and standings.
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
        match *row == StandingsRow::default() {
            true => batch.delete(&key),
            false => batch.put(&key, row),
        }
    }
    Ok(RegistryOutcome::Done)
}

/// Removes the cooldowns of an erased profile id. The recorder ends its memberships and its
/// entries, so that receivers learn of it.
pub(super) fn blank_standings(key: &Key, batch: &mut Batch<'_>) -> Result<(), Error> {
    let mut row: StandingsRow = batch.get(key)?.unwrap_or_default();
    row.segments.retain(|_, standing| {
        standing.fired = None;
        standing.since.is_some() || standing.audience != Audience::Outside
    });
    if row == StandingsRow::default() {
        batch.delete(key);
    } else {
        batch.put(key, &row);
    }
    Ok(())
}

/// Hides the entries of erased profile ids. Their exits stay without their causes, because a reader
/// who has seen the entry needs them. All transitions keep their places, which are a part of their
/// ids.
pub(super) fn blank_transitions(
    key: &Key,
    profiles: &BTreeSet<IdentifierId>,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let Some(mut row) = batch.get::<TransitionsRow>(key)? else { return Ok(()) };
    for customer in &mut row.customers {
        customer.previous.retain(|id| !profiles.contains(id));
        if !profiles.contains(&customer.profile) {
            continue;
        }
        for transition in &mut customer.transitions {
            // No segment has the id 0.
            let segment = if transition.is_member { 0 } else { transition.segment };
            let fired = transition.fired && !transition.is_member;
            let cause = if fired { MembershipCause::Identity } else { MembershipCause::Succession };
            *transition =
                Transition { fired, is_anonymous: true, ..Transition::new(segment, false, cause) };
        }
    }
    batch.put(key, &row);
    Ok(())
}
