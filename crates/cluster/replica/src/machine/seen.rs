//! The ids of the messages that an anchor has, for deduplication.
//!
//! - The key of a message is (message id, strand). The smallest strand of an id is stored under the
//!   id alone, so a single read shows that a message is new. Further strands of an id are rare, and
//!   have keys of their own. The rows do not depend on the order of arrival.
//! - Only retention and the undo of an import delete rows, so deduplication lasts at least as long
//!   as the interaction.

use acquaint_profile::{Flags, StrandId};
use acquaint_storage::row::{InteractionRow, SeenRow};
use acquaint_storage::{Anchor, Batch, Error, MessageHash, Read};

/// A message id at an anchor.
#[derive(Clone, Copy)]
pub(super) struct MessageAt {
    pub(super) anchor: Anchor,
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
    /// The mark of the smallest strand of the id, or that of the given one.
    pub(super) fn get(
        &self,
        strand: Option<StrandId>,
        rows: &impl Read,
    ) -> Result<Option<SeenRow>, Error> {
        self.anchor.mark((self.message, strand), rows)
    }

    pub(super) fn put(
        &self,
        strand: Option<StrandId>,
        row: SeenRow,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        self.anchor.put_mark((self.message, strand), row, batch)
    }

    pub(super) fn delete(
        &self,
        strand: Option<StrandId>,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        self.anchor.delete_mark((self.message, strand), batch)
    }

    /// Whether the anchor has the message with these identifiers.
    pub(super) fn seen(&self, strand: StrandId, rows: &impl Read) -> Result<Seen, Error> {
        let Some(first) = self.get(None, rows)? else {
            return Ok(Seen::No);
        };
        if first.strand == strand {
            return Ok(Seen::Duplicate(first));
        }
        Ok(match self.get(Some(strand), rows)? {
            Some(row) => Seen::Duplicate(row),
            None => Seen::IdReused(first),
        })
    }

    /// Deletes the mark of one strand. The others of its id become as they would be without it.
    pub(super) fn forget(&self, strand: StrandId, batch: &mut Batch<'_>) -> Result<(), Error> {
        let Some(first) = self.get(None, batch)? else { return Ok(()) };
        self.delete((first.strand != strand).then_some(strand), batch)?;
        if !first.reused {
            return Ok(());
        }
        let mut rest = self.anchor.marks(self.message, 2, batch)?.into_iter();
        let Some(smallest) = rest.next() else { return Ok(()) };
        let reused = rest.next().is_some();
        if first.strand == strand {
            self.delete(Some(smallest.strand), batch)?;
        }
        self.put(None, SeenRow { reused, ..smallest }, batch)?;
        if reused { Ok(()) } else { self.clear_flag(smallest, batch) }
    }

    /// Notes in an interaction that no other one has its id.
    fn clear_flag(&self, mark: SeenRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        let key = self.anchor.interaction_key((mark.time, mark.row));
        if let Some(mut row) = batch.get::<InteractionRow>(&key)? {
            row.interaction.flags.set(Flags::ID_REUSED, false);
            batch.put(&key, &row);
        }
        Ok(())
    }
}
