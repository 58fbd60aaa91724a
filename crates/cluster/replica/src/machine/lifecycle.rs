//! The rows of erasure, scrub and retention in the registry.
//!
//! A new row names its revision, so the late command of an earlier leader changes nothing.

use acquaint_consensus::At;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::command::{LifecycleCommand, RegistryOutcome, Trace};
use acquaint_storage::row::{
    DeadLetterRow, DeliveryRow, ErasureRow, RetentionRow, ScrubRow, SettingRow, SourceRow, UndoRow,
};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read};

use super::{audit, segments};

/// An erasure before and after a command.
pub(super) type Saved = (Option<ErasureRow>, ErasureRow);

fn outdated() -> RegistryOutcome {
    RegistryOutcome::Refused { reason: "another change came first".to_owned() }
}

/// Applies a command. The erasures that it changes are added to `saved`.
pub(super) fn apply(
    at: At,
    command: LifecycleCommand,
    saved: &mut Vec<Saved>,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let mut outcome = RegistryOutcome::Done;
    match command {
        LifecycleCommand::SaveErasures(rows) => {
            for row in rows {
                let known = batch.get::<ErasureRow>(&row.key())?;
                if known.as_ref().map_or(0, |known| known.revision) + 1 == row.revision {
                    batch.put(&row.key(), &row);
                    saved.push((known, row));
                } else {
                    outcome = outdated();
                }
            }
        }
        LifecycleCommand::Blank(workspace, traces) => {
            traces.into_iter().try_for_each(|trace| blank(workspace, trace, batch))?;
        }
        LifecycleCommand::BeginScrub(time) => {
            let row = ScrubRow { round: Some((at.index, time)), ..scrubs(batch)? };
            batch.put(&scrub_key(), &SettingRow::Scrub(row));
        }
        LifecycleCommand::ReportScrub { node, round, time } => {
            let mut row = scrubs(batch)?;
            if row.nodes.get(&node).is_none_or(|(known, _)| *known < round) {
                row.nodes.insert(node, (round, time));
                batch.put(&scrub_key(), &SettingRow::Scrub(row));
            }
        }
        LifecycleCommand::AnnounceUndo(workspace, row) => {
            batch.put(&Key::Setting { name: UndoRow::setting(workspace) }, &SettingRow::Undo(row));
        }
        LifecycleCommand::SaveRetention(workspace, row) => {
            let key = Key::Setting { name: RetentionRow::setting(workspace) };
            let revision = match batch.get(&key)? {
                Some(SettingRow::Retention(known)) => known.revision,
                _ => 0,
            };
            match revision + 1 == row.revision {
                true => batch.put(&key, &SettingRow::Retention(row)),
                false => outcome = outdated(),
            }
        }
    }
    Ok(outcome)
}

fn scrub_key() -> Key {
    Key::Setting { name: ScrubRow::SETTING.to_owned() }
}

/// The scrubs of the cluster.
pub fn scrubs(rows: &impl Read) -> Result<ScrubRow, Error> {
    Ok(match rows.get(&scrub_key())? {
        Some(SettingRow::Scrub(row)) => row,
        _ => ScrubRow::default(),
    })
}

fn samples_key(workspace: WorkspaceId) -> Key {
    Key::Setting { name: format!("blank-samples-{workspace}") }
}

/// The time up to which the samples of a workspace must be blank.
pub(super) fn blank_samples_through(
    workspace: WorkspaceId,
    rows: &impl Read,
) -> Result<Option<Timestamp>, Error> {
    Ok(match rows.get(&samples_key(workspace))? {
        Some(SettingRow::BlankSamples(time)) => Some(time),
        _ => None,
    })
}

fn blank(workspace: WorkspaceId, trace: Trace, batch: &mut Batch<'_>) -> Result<(), Error> {
    match trace {
        Trace::Samples(time) => {
            let time =
                blank_samples_through(workspace, batch)?.map_or(time, |known| known.max(time));
            batch.put(&samples_key(workspace), &SettingRow::BlankSamples(time));
            let range = KeyRange::sources(workspace);
            for (key, mut row) in batch.scan::<SourceRow>(&range, Order::Ascending, usize::MAX)? {
                if row.totals.blank_samples(time) {
                    batch.put(&key, &row);
                }
            }
        }
        Trace::AuditReason(class, time, id) => {
            audit::blank_reason(workspace, class, time, id, batch)?
        }
        Trace::Standings(profile) => {
            segments::blank_standings(&Key::Standings { workspace, profile }, batch)?
        }
        Trace::Transitions(number, profiles) => {
            segments::blank_transitions(&Key::Transitions { workspace, number }, &profiles, batch)?
        }
        Trace::WebhookMessage { webhook, number: Some(number), body, .. } => {
            let key = Key::DeadLetter { workspace, webhook, number };
            if let Some(row) = batch.get(&key)? {
                batch.put(&key, &DeadLetterRow { body, ..row });
            }
        }
        Trace::WebhookMessage { webhook, number: None, id, body } => {
            let key = Key::Delivery { workspace, webhook };
            let mut row: DeliveryRow = batch.get(&key)?.unwrap_or_default();
            if let Some(pending) = row.pending.as_mut().filter(|pending| pending.id == id) {
                pending.body = body;
                batch.put(&key, &row);
            }
        }
    }
    Ok(())
}
