//! Excludes a message from the evidence of its strand, and includes it again.
//!
//! ```text
//! message ─► fact added to, or removed from its row ─► excluded as before? ─ yes ─► done
//!                                                        │ no
//!                                                        └─► sum of the strand's other messages
//!                outbox row ◄─ strand, in the next revision ◄─┘
//! ```
//!
//! - The interaction stays in the timeline and in the rollup, and a second delivery is still a
//!   duplicate.
//! - Without any fact, the evidence is the original one, except for its revision.
//! - A strand with more interactions than one command may read is refused before any write.

use acquaint_storage::command::{
    AnchorsOutcome, NotRevoked, REVOKE_FACTS_MAX, REVOKE_INTERACTIONS_MAX, RevokeMessage,
};
use acquaint_storage::row::{InteractionRow, SeenRow, StrandRow};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read, Slot};

use super::outbox::Output;
use super::seen::{MessageAt, Seen};

/// Applies the command.
pub(super) fn revoke(
    command: &RevokeMessage,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let Some((key, mut row)) = find(command, batch)? else {
        return Ok(AnchorsOutcome::NotRevoked(NotRevoked::Unknown));
    };
    let strand_key = Key::Strand {
        slot: Slot::of(&command.anchor),
        workspace: command.workspace,
        anchor: command.anchor,
        strand: command.strand,
    };
    let mut strand: StrandRow = batch.get(&strand_key)?.unwrap_or_default();
    let was_revoked = !row.revoked_by.is_empty();
    let changed = match command.revoked {
        true => row.revoked_by.insert(command.fact),
        false => row.revoked_by.remove(&command.fact),
    };
    if row.revoked_by.len() > REVOKE_FACTS_MAX {
        return Ok(AnchorsOutcome::NotRevoked(NotRevoked::TooManyFacts));
    }
    let is_revoked = !row.revoked_by.is_empty();
    if changed && is_revoked != was_revoked {
        let Some(interaction_keys) = interaction_keys(command, batch)? else {
            return Ok(AnchorsOutcome::NotRevoked(NotRevoked::TooManyInteractions));
        };
        batch.put(&key, &row);
        derive(&mut strand, &row.interaction.source, &interaction_keys, batch)?;
        if let Some(evidence) = strand.sources.get(&row.interaction.source) {
            let position = output.emit(command.workspace, evidence.clone());
            strand.last_outbox = strand.last_outbox.max(Some(position));
        }
        batch.put(&strand_key, &strand);
    } else if changed {
        batch.put(&key, &row);
    }
    Ok(AnchorsOutcome::Revoked { outbox: strand.last_outbox })
}

/// The interaction of the message, with its key.
fn find(
    command: &RevokeMessage,
    batch: &Batch<'_>,
) -> Result<Option<(Key, InteractionRow)>, Error> {
    let at = MessageAt {
        workspace: command.workspace,
        anchor: command.anchor,
        message: command.message,
    };
    let Seen::Duplicate(SeenRow { time, row, .. }) = at.seen(command.strand, batch)? else {
        return Ok(None);
    };
    let key = Key::Interaction {
        slot: Slot::of(&command.anchor),
        workspace: command.workspace,
        anchor: command.anchor,
        time,
        row,
    };
    Ok(batch.get(&key)?.map(|row| (key, row)))
}

/// The keys of the strand's interactions. None if there are too many.
fn interaction_keys(command: &RevokeMessage, batch: &Batch<'_>) -> Result<Option<Vec<Key>>, Error> {
    let (workspace, anchor) = (command.workspace, command.anchor);
    let range =
        KeyRange::strand_interactions_between(workspace, &anchor, &command.strand, None, None);
    let found = batch.scan_bytes(&range, Order::Ascending, REVOKE_INTERACTIONS_MAX + 1)?;
    if found.len() > REVOKE_INTERACTIONS_MAX {
        return Ok(None);
    }
    let mut interaction_keys = Vec::with_capacity(found.len());
    for (key, _) in found {
        if let Key::StrandInteraction { slot, time, row, .. } = Key::decode(&key)? {
            interaction_keys.push(Key::Interaction { slot, workspace, anchor, time, row });
        }
    }
    Ok(Some(interaction_keys))
}

/// Sums up the contributions of the messages of one source that are not revoked.
fn derive(
    strand: &mut StrandRow,
    source: &str,
    interaction_keys: &[Key],
    batch: &Batch<'_>,
) -> Result<(), Error> {
    let Some(known) = strand.sources.get_mut(source) else {
        return Ok(());
    };
    let mut sum = known.without_contributions();
    sum.revision = known.revision.saturating_add(1);
    for key in interaction_keys {
        if let Some(row) = batch.get::<InteractionRow>(key)?
            && row.interaction.source == source
            && row.is_evidence()
        {
            sum.add(&row.contribution);
        }
    }
    *known = sum;
    Ok(())
}
