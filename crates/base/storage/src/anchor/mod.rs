//! The rows of an anchor other than its interactions.
//!
//! ```text
//! head ─┬─ the total                       ─► an overflow row for its large parts
//!       ├─ the rollup of the latest day    ─► a row for each earlier day
//!       ├─ strands                         ─► a row each, once they spill
//!       ├─ marks of messages               ─► the same, and an index of each strand
//!       └─ index of notable interactions   ─► the same
//! ```
//!
//! - A message reads one [`Head`], changes it in place, and writes it with its interaction.
//! - A table that outgrows its limit *spills*: its rows are *loose* from then on, with a record
//!   each. So the head of a kiosk stays small, and a click writes no list of earlier messages.
//! - The methods of [`Anchor`] find a row in either place.
//! - The limits are a part of the stored format, because replicas must spill alike.

mod marks;
mod notable;
mod rollup;
mod span;
mod strands;
mod table;

pub use notable::NotableRange;
pub use rollup::{RollupId, RollupUpdate};
pub use span::Span;

use crate::row::{Head, RollupRow, StrandInteractionRow};
use crate::{Anchor, Batch, Error, Key, KeyRange, Order, Read, codec};

impl Anchor {
    /// The range of its interactions in a span.
    pub fn interactions(self, span: Span) -> KeyRange {
        let period = KeyRange::interactions_between(self.workspace, &self.id, span.from, span.to);
        span.narrow(period, |position| self.interaction_key(position))
    }

    /// The first heads of a range of them, such as [`KeyRange::heads`].
    pub fn heads_in(
        range: &KeyRange,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<(Self, Head)>, Error> {
        let with_anchor = |(key, head)| match key {
            Key::Head { workspace, anchor, .. } => Some((Self::new(workspace, anchor), head)),
            _ => None,
        };
        Ok(rows.scan_records(range, limit)?.into_iter().filter_map(with_anchor).collect())
    }

    /// Takes back the tables that have no loose row left, so that the head ends with its last row.
    pub fn unspill_empty_tables(self, batch: &mut Batch<'_>) -> Result<(), Error> {
        let Self { workspace, id } = self;
        let mut spilled = batch.head(self)?.spilled;
        for (has_spilled, range) in [
            (&mut spilled.strands, KeyRange::strands(workspace, &id)),
            // Each entry in the index of a strand has a mark.
            (&mut spilled.marks, KeyRange::all_seen(workspace, &id)),
            (&mut spilled.notable, KeyRange::notable(workspace, &id)),
        ] {
            *has_spilled =
                *has_spilled && !batch.scan_keys(&range, Order::Ascending, 1)?.is_empty();
        }
        batch.head_mut(self)?.spilled = spilled;
        Ok(())
    }

    /// The parts of its head, each with the key and the value that it would have as a loose row.
    pub(crate) fn parts(self, head: &Head) -> Vec<(Key, Vec<u8>)> {
        let rollup = |day, row| (RollupId::of(self, day).key(), codec::encode::<RollupRow>(row));
        let mut rows = Vec::from_iter(head.total.iter().map(|row| rollup(None, row)));
        rows.extend(head.last_day.iter().map(|(day, row)| rollup(Some(*day), row)));
        for (strand, row) in &head.strands {
            rows.push((self.strand_key(*strand), codec::encode(row)));
        }
        for (id, mark) in &head.marks {
            rows.push((self.mark_key(*id), codec::encode(&mark.row(*id))));
            if let Some(position) = mark.position(*id) {
                let key = self.index_key(mark.strand, position);
                rows.push((key, codec::encode(&StrandInteractionRow)));
            }
        }
        for (place, row) in &head.notable {
            rows.push((self.notable_key(*place), codec::encode(row)));
        }
        rows
    }
}

/// The first entries in an order, of some that ascend.
fn first_in<T>(
    order: Order,
    limit: usize,
    ascending: impl DoubleEndedIterator<Item = T>,
) -> Vec<T> {
    match order {
        Order::Ascending => ascending.take(limit).collect(),
        Order::Descending => ascending.rev().take(limit).collect(),
    }
}
