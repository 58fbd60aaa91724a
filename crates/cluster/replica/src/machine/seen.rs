//! The ids of the messages that an anchor has, for deduplication.
//!
//! - The key of a message is (message id, strand). The smallest strand of an id is stored under the
//!   id alone, so a single read shows that a message is new. Further strands of an id are rare, and
//!   have keys of their own. The rows do not depend on the order of arrival.
//! - Only retention and the undo of an import delete rows, so deduplication lasts at least as long
//!   as the interaction.

use acquaint_profile::{Flags, IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::row::{InteractionRow, SeenRow};
use acquaint_storage::{Batch, Error, Key, KeyRange, MessageHash, Order, Read, Slot};

/// A message id at an anchor.
#[derive(Clone, Copy)]
pub(super) struct MessageAt {
    pub(super) workspace: WorkspaceId,
    pub(super) anchor: IdentifierId,
    pub(super) message: MessageHash,
}

/// Whether an anchor has a message.
pub(super) enum Seen {
    /// No: its id is new.
    No,
    /// Yes.
    Duplicate(SeenRow),
    /// The anchor has its id under other identifiers. This is the row of the smallest strand.
    IdReused(SeenRow),
}

impl MessageAt {
    /// The key of the smallest strand of the id, or of the given one.
    pub(super) fn key(&self, strand: Option<StrandId>) -> Key {
        Key::Seen {
            slot: Slot::of(&self.anchor),
            workspace: self.workspace,
            anchor: self.anchor,
            message: self.message,
            strand,
        }
    }

    /// Whether the anchor has the message with these identifiers.
    pub(super) fn seen(&self, strand: StrandId, rows: &impl Read) -> Result<Seen, Error> {
        let Some(first) = rows.get::<SeenRow>(&self.key(None))? else {
            return Ok(Seen::No);
        };
        if first.strand == strand {
            return Ok(Seen::Duplicate(first));
        }
        Ok(match rows.get(&self.key(Some(strand)))? {
            Some(row) => Seen::Duplicate(row),
            None => Seen::IdReused(first),
        })
    }

    /// Deletes the mark of one strand. The others of its id become as they would be without it.
    pub(super) fn forget(&self, strand: StrandId, batch: &mut Batch<'_>) -> Result<(), Error> {
        let Some(first) = batch.get::<SeenRow>(&self.key(None))? else { return Ok(()) };
        batch.delete(&self.key((first.strand != strand).then_some(strand)));
        if !first.reused {
            return Ok(());
        }
        let all = KeyRange::seen(self.workspace, &self.anchor, self.message);
        let mut rest = batch.scan::<SeenRow>(&all, Order::Ascending, 2)?.into_iter();
        let Some((key, smallest)) = rest.next() else { return Ok(()) };
        let reused = rest.next().is_some();
        batch.delete(&key);
        batch.put(&self.key(None), &SeenRow { reused, ..smallest });
        if reused { Ok(()) } else { self.clear_flag(smallest, batch) }
    }

    /// Notes in an interaction that no other one has its id.
    fn clear_flag(&self, mark: SeenRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        let (Self { workspace, anchor, .. }, SeenRow { time, row, .. }) = (*self, mark);
        let key = Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row };
        if let Some(mut row) = batch.get::<InteractionRow>(&key)? {
            row.interaction.flags.set(Flags::ID_REUSED, false);
            batch.put(&key, &row);
        }
        Ok(())
    }
}
