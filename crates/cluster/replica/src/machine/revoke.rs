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
use acquaint_storage::row::{InteractionRow, StrandRow};
use acquaint_storage::{Anchor, Batch, Error, Key, Order, Read, Span};

use super::outbox::Output;

/// Applies the command.
pub(super) fn revoke(
    command: &RevokeMessage,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let anchor = Anchor::new(command.workspace, command.anchor);
    let Some((key, mut row)) = find(anchor, command, batch)? else {
        return Ok(AnchorsOutcome::NotRevoked(NotRevoked::Unknown));
    };
    let mut strand = anchor.strand(command.strand, batch)?.unwrap_or_default();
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
        let limit = REVOKE_INTERACTIONS_MAX + 1;
        let all =
            anchor.positions(Some(command.strand), Span::ALL, Order::Ascending, limit, batch)?;
        if all.len() > REVOKE_INTERACTIONS_MAX {
            return Ok(AnchorsOutcome::NotRevoked(NotRevoked::TooManyInteractions));
        }
        let interaction_keys = Vec::from_iter(all.into_iter().map(|at| anchor.interaction_key(at)));
        batch.put(&key, &row);
        derive(&mut strand, &row.interaction.source, &interaction_keys, batch)?;
        if let Some(evidence) = strand.sources.get(&row.interaction.source) {
            let position = output.emit(command.workspace, evidence.clone());
            strand.last_outbox = strand.last_outbox.max(Some(position));
        }
        anchor.put_strand(command.strand, strand.clone(), batch)?;
    } else if changed {
        batch.put(&key, &row);
    }
    Ok(AnchorsOutcome::Revoked { outbox: strand.last_outbox })
}

/// The interaction of the message, with its key.
fn find(
    anchor: Anchor,
    command: &RevokeMessage,
    batch: &Batch<'_>,
) -> Result<Option<(Key, InteractionRow)>, Error> {
    let Some(mark) = anchor.mark_in(command.message, command.strand, batch)? else {
        return Ok(None);
    };
    let key = anchor.interaction_key((mark.time, mark.row));
    Ok(batch.get(&key)?.map(|row| (key, row)))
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
