//! The definitions of segments and the log of their transitions.
//!
//! Both commands name the state that they follow. A repeated command, or the late one of an earlier
//! leader, is therefore refused, and each transition exists once.

use std::collections::BTreeSet;

use acquaint_api::limits::TRANSITIONS_KEEP_DAYS;
use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::codec::Stored;
use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{
    Audience, ExperienceRow, FirstStandingsRow, FirstTransitionsRow, MembershipCause, SettingRow,
    StandingsRow, Transition, TransitionsRow,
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

/// Stores transitions and standings of either version. `time` is that of the first transitions.
pub(super) fn record<S: Stored + Default + PartialEq>(
    workspace: WorkspaceId,
    after: u64,
    time: Option<Timestamp>,
    rows: &[impl Stored],
    standings: &[(IdentifierId, S)],
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if last_transitions(workspace, batch)?.map_or(0, |(number, _)| number) != after {
        let reason = "other transitions were recorded first".to_owned();
        return Ok(RegistryOutcome::Refused { reason });
    }
    if let Some(time) = time {
        let oldest = time.0.saturating_sub(TRANSITIONS_KEEP_DAYS * 86_400_000);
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
        match *row == S::default() {
            true => batch.delete(&key),
            false => batch.put(&key, row),
        }
    }
    Ok(RegistryOutcome::Done)
}

/// Whether a row has version 1. It keeps that version, and its treatment of that time.
fn is_first(key: &Key, batch: &Batch<'_>) -> Result<bool, Error> {
    Ok(batch.get_bytes(key, |bytes| Ok(bytes.first() == Some(&1)))?.unwrap_or(true))
}

/// Removes the cooldowns of an erased profile id. The recorder ends its memberships and its
/// entries, so that receivers learn of it.
pub(super) fn blank_standings(key: &Key, batch: &mut Batch<'_>) -> Result<(), Error> {
    let is_first = is_first(key, batch)?;
    let mut row: StandingsRow = batch.get(key)?.unwrap_or_default();
    row.segments.retain(|_, standing| {
        standing.fired = None;
        if is_first {
            standing.audience = Audience::Outside;
        }
        standing.since.is_some() || standing.audience != Audience::Outside
    });
    if row == StandingsRow::default() {
        batch.delete(key);
    } else if is_first {
        batch.put(key, &FirstStandingsRow::from(row));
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
    let is_first = is_first(key, batch)?;
    let Some(mut row) = batch.get::<TransitionsRow>(key)? else { return Ok(()) };
    for customer in &mut row.customers {
        customer.previous.retain(|id| !profiles.contains(id));
        if !profiles.contains(&customer.profile) {
            continue;
        }
        for transition in &mut customer.transitions {
            // No segment has the id 0.
            let segment = if transition.is_member { 0 } else { transition.segment };
            let fired = transition.fired && !transition.is_member && !is_first;
            let cause = if fired { MembershipCause::Identity } else { MembershipCause::Succession };
            *transition =
                Transition { fired, is_anonymous: true, ..Transition::new(segment, false, cause) };
        }
    }
    match is_first {
        true => batch.put(key, &FirstTransitionsRow::from(row)),
        false => batch.put(key, &row),
    }
    Ok(())
}
