//! The marks of an anchor's messages, for deduplication and as the index of its strands.
//!
//! - The smallest strand of a message id has the mark without a strand in its id. Further strands
//!   of an id are rare, and have marks of their own.
//! - In a head, the marks with a time are the interactions of their strands. Once they spill, each
//!   interaction has an entry in the index of its strand instead.

use acquaint_identity::SortedMap;
use acquaint_profile::{StrandId, Timestamp};

use super::table::Table;
use super::{Span, first_in};
use crate::row::{Mark, MarkId, SeenRow, StrandInteractionRow};
use crate::{Anchor, Batch, Error, Key, KeyRange, MessageHash, Order, Position, Read};

/// The marks that stay in a head. Each further message costs two records in the place of its mark.
const MARKS_MAX: usize = 8;

const MARKS: Table<MarkId, Mark> = Table {
    has_spilled: |spilled| &mut spilled.marks,
    rows: |head| &mut head.marks,
    key: Anchor::mark_key,
    is_too_large: |rows| rows.len() > MARKS_MAX,
};

impl Anchor {
    pub(super) fn mark_key(self, (message, strand): MarkId) -> Key {
        Key::Seen { slot: self.slot(), workspace: self.workspace, anchor: self.id, message, strand }
    }

    /// The key of an entry in the loose index of a strand.
    pub(super) fn index_key(self, strand: StrandId, (time, row): Position) -> Key {
        let Self { workspace, id: anchor } = self;
        Key::StrandInteraction { slot: self.slot(), workspace, anchor, strand, time, row }
    }

    /// The mark of the smallest strand of a message id, or that of a given further one.
    pub fn mark(self, id: MarkId, rows: &impl Read) -> Result<Option<SeenRow>, Error> {
        let head = rows.head(self)?;
        match head.spilled.marks {
            true => rows.get(&self.mark_key(id)),
            false => Ok(head.marks.get(&id).map(|mark| mark.row(id))),
        }
    }

    /// The mark of a message id in a strand, the smallest or not.
    pub fn mark_in(
        self,
        message: MessageHash,
        strand: StrandId,
        rows: &impl Read,
    ) -> Result<Option<SeenRow>, Error> {
        match self.mark((message, None), rows)? {
            Some(first) if first.strand != strand => self.mark((message, Some(strand)), rows),
            first => Ok(first),
        }
    }

    /// The first marks of a message id, in the order of their ids.
    pub fn marks(
        self,
        message: MessageHash,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<SeenRow>, Error> {
        let head = rows.head(self)?;
        if head.spilled.marks {
            let range = KeyRange::seen(self.workspace, &self.id, message);
            let marks = rows.scan(&range, Order::Ascending, limit)?;
            return Ok(marks.into_iter().map(|(_, row)| row).collect());
        }
        let own = head.marks.iter().filter(|(id, _)| id.0 == message);
        Ok(own.take(limit).map(|(id, mark)| mark.row(*id)).collect())
    }

    /// Writes a mark.
    pub fn put_mark(self, id: MarkId, row: SeenRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        if MARKS.is_loose(self, batch)? {
            batch.put(&self.mark_key(id), &row);
            return Ok(());
        }
        let spilled = MARKS.insert(id, Mark::of(row), batch.head_mut(self)?);
        self.put_spilled(spilled, batch);
        Ok(())
    }

    /// Deletes a mark.
    pub fn delete_mark(self, id: MarkId, batch: &mut Batch<'_>) -> Result<(), Error> {
        MARKS.delete(self, id, batch)
    }

    /// Adds an interaction that has its mark to the index of its strand.
    pub fn add_to_strand(
        self,
        strand: StrandId,
        position @ (time, _): Position,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        // In a head, the mark of the very first millisecond would be that of a removed message.
        if time == Timestamp::MIN {
            self.put_spilled(MARKS.spill(batch.head_mut(self)?), batch);
        }
        if MARKS.is_loose(self, batch)? {
            batch.put(&self.index_key(strand, position), &StrandInteractionRow);
        }
        Ok(())
    }

    /// Removes an interaction from the index of its strand. Its mark stays.
    pub fn remove_from_strand(
        self,
        strand: StrandId,
        position: Position,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        if MARKS.is_loose(self, batch)? {
            batch.delete(&self.index_key(strand, position));
            return Ok(());
        }
        let marks = &mut batch.head_mut(self)?.marks;
        let is_own = |(id, mark): &(&MarkId, &Mark)| {
            mark.time == position.0 && mark.position(**id) == Some(position)
        };
        let own = marks.iter().find(is_own).map(|(id, mark)| (*id, *mark));
        if let Some((id, mark)) = own {
            marks.insert(id, Mark { time: Timestamp::MIN, ..mark });
        }
        Ok(())
    }

    /// The first positions of its interactions in a span, or of those of one strand.
    pub fn positions(
        self,
        strand: Option<StrandId>,
        span: Span,
        order: Order,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<Position>, Error> {
        let Some(strand) = strand else {
            return positions_in(&self.interactions(span), order, limit, rows);
        };
        let head = rows.head(self)?;
        if head.spilled.marks {
            let Span { from, to, .. } = span;
            let period =
                KeyRange::strand_interactions_between(self.workspace, &self.id, &strand, from, to);
            let range = span.narrow(period, |position| self.index_key(strand, position));
            return positions_in(&range, order, limit, rows);
        }
        let own = head.marks.iter().filter(|(_, mark)| mark.strand == strand);
        let own = own.filter_map(|(id, mark)| mark.position(*id));
        let mut positions = Vec::from_iter(own.filter(|position| span.contains(*position)));
        positions.sort_unstable();
        Ok(first_in(order, limit, positions.into_iter()))
    }

    /// Writes the marks that have left the head, each with its entry in the index of its strand.
    fn put_spilled(self, marks: SortedMap<MarkId, Mark>, batch: &mut Batch<'_>) {
        for (id, mark) in marks {
            batch.put(&self.mark_key(id), &mark.row(id));
            if let Some(position) = mark.position(id) {
                batch.put(&self.index_key(mark.strand, position), &StrandInteractionRow);
            }
        }
    }
}

/// The first positions in a range of interactions, or of the index of a strand.
fn positions_in(
    range: &KeyRange,
    order: Order,
    limit: usize,
    rows: &impl Read,
) -> Result<Vec<Position>, Error> {
    let mut positions = Vec::new();
    for key in rows.scan_keys(range, order, limit)? {
        if let Key::Interaction { time, row, .. } | Key::StrandInteraction { time, row, .. } =
            Key::decode(&key)?
        {
            positions.push((time, row));
        }
    }
    Ok(positions)
}
