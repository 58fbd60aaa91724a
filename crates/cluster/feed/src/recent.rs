//! The newest rows of an outbox, in memory.
//!
//! - These are copies of rows in the table. They save a reader that follows closely from reading
//!   the table.
//! - All rows after a certain position are present. Reads from an earlier position use the table.
//! - Rows and bytes are bounded. The oldest rows are dropped first.

use std::collections::VecDeque;

use acquaint_storage::row::{FeedPosition, OutboxRow};
use parking_lot::Mutex;

use crate::{OutboxPage, PageLimits};

/// The maximum number of rows in memory.
const ROWS_MAX: usize = 8_192;
/// The approximate maximum size of the rows in memory.
const BYTES_MAX: usize = 4 << 20;
/// The size of a row without its texts and days.
const ROW_BYTES: usize = 256;
/// The size of an identifier without its texts.
const IDENTIFIER_BYTES: usize = 96;
/// The size of a day.
const DAY_BYTES: usize = 8;

/// The newest rows of one outbox.
#[derive(Default)]
pub struct Recent {
    held: Mutex<Held>,
}

#[derive(Default)]
struct Held {
    rows: VecDeque<(FeedPosition, OutboxRow)>,
    bytes: usize,
    /// All rows after this position are present. `None` before the first rows are published.
    after: Option<FeedPosition>,
    /// The last row, even if it was dropped since, or is not published yet.
    last: Option<FeedPosition>,
}

impl Recent {
    /// Sets the position of the last row, before the index of its command counts as applied.
    pub fn announce(&self, last: FeedPosition) {
        self.held.lock().last = Some(last);
    }

    /// Adds rows in order. They were written by commands from index `first` on, and can already be
    /// read from the table.
    pub fn publish(&self, first: u64, rows: Vec<(FeedPosition, OutboxRow)>) {
        let mut held = self.held.lock();
        held.after.get_or_insert(FeedPosition { index: first.saturating_sub(1), seq: u32::MAX });
        for row in rows {
            held.bytes += row_bytes(&row.1);
            held.rows.push_back(row);
        }
        while held.rows.len() > ROWS_MAX || held.bytes > BYTES_MAX {
            held.pop();
        }
    }

    /// Drops the rows up to and including `through`.
    pub fn drop_through(&self, through: FeedPosition) {
        let mut held = self.held.lock();
        while held.rows.front().is_some_and(|(position, _)| *position <= through) {
            held.pop();
        }
    }

    /// Drops all rows, because the table may have changed.
    pub fn forget(&self) {
        *self.held.lock() = Held::default();
    }

    /// The position of the last row, if any was announced.
    pub(crate) fn last(&self) -> Option<FeedPosition> {
        self.held.lock().last
    }

    /// The next rows after `after`, if all of them are in memory.
    pub(crate) fn page(&self, after: FeedPosition, limits: PageLimits) -> Option<OutboxPage> {
        let held = self.held.lock();
        let mut bytes = 0_usize;
        let rows = held.rows_after(after)?.take(limits.rows_max);
        let fitting = rows.take_while(|(_, row)| {
            let is_first = bytes == 0;
            bytes = bytes.saturating_add(row_bytes(row));
            is_first || bytes <= limits.bytes_max
        });
        Some(OutboxPage { rows: fitting.cloned().collect() })
    }

    /// The positions of the next rows after `after`, if all of them are in memory.
    pub(crate) fn positions(
        &self,
        after: FeedPosition,
        rows_max: usize,
    ) -> Option<Vec<FeedPosition>> {
        let held = self.held.lock();
        let rows = held.rows_after(after)?.take(rows_max);
        Some(rows.map(|(position, _)| *position).collect())
    }
}

impl Held {
    fn pop(&mut self) {
        if let Some((position, row)) = self.rows.pop_front() {
            self.bytes -= row_bytes(&row);
            self.after = Some(position);
        }
    }

    fn rows_after(
        &self,
        after: FeedPosition,
    ) -> Option<impl Iterator<Item = &(FeedPosition, OutboxRow)>> {
        let is_whole = self.after.is_some_and(|whole_after| whole_after <= after);
        let first = self.rows.partition_point(|(position, _)| *position <= after);
        is_whole.then(|| self.rows.range(first..))
    }
}

/// The approximate size of a row in bytes.
pub fn row_bytes(row: &OutboxRow) -> usize {
    let evidence = &row.evidence;
    let texts = evidence.identifiers.iter();
    let texts = texts.map(|one| IDENTIFIER_BYTES + one.canonical.len());
    let traits = evidence.first_names.iter().chain(&evidence.birth_dates);
    let traits = traits.map(|(value, days)| value.len() + days.len() * DAY_BYTES);
    ROW_BYTES + texts.sum::<usize>() + traits.sum::<usize>() + evidence.days.len() * DAY_BYTES
}

#[cfg(test)]
mod tests {
    use acquaint_identity::{Day, Evidence, IdentifierId, Source, StrandId};
    use acquaint_profile::WorkspaceId;

    use super::*;

    const ALL: PageLimits = PageLimits { rows_max: usize::MAX, bytes_max: usize::MAX };

    fn position(index: u64, seq: u32) -> FeedPosition {
        FeedPosition { index, seq }
    }

    fn row(days: u32) -> OutboxRow {
        let (strand, anchor) = (StrandId([1; 16]), IdentifierId([2; 16]));
        let mut evidence = Evidence::new(strand, Source("web".to_owned()), anchor, Vec::new());
        evidence.days = (0..days).map(Day).collect();
        OutboxRow { workspace: WorkspaceId(1), evidence, causes: Default::default() }
    }

    fn rows(positions: &[FeedPosition]) -> Vec<(FeedPosition, OutboxRow)> {
        positions.iter().map(|position| (*position, row(1))).collect()
    }

    fn check(recent: &Recent, after: FeedPosition, expected: Option<&[FeedPosition]>) {
        let page = recent.page(after, ALL);
        let positions = page.map(|page| page.rows.iter().map(|row| row.0).collect::<Vec<_>>());
        assert_eq!(positions.as_deref(), expected);
        assert_eq!(recent.positions(after, usize::MAX).as_deref(), expected);
    }

    #[test]
    fn it_answers_only_where_it_has_everything() {
        let recent = Recent::default();
        check(&recent, position(9, 0), None);
        let (first, second, third) = (position(5, 0), position(5, 1), position(8, 0));
        recent.publish(4, rows(&[first, second]));
        check(&recent, position(2, 0), None);
        check(&recent, position(4, 0), Some(&[first, second]));
        recent.announce(third);
        recent.publish(6, rows(&[third]));
        check(&recent, first, Some(&[second, third]));
        check(&recent, third, Some(&[]));
        recent.drop_through(first);
        check(&recent, position(4, 0), None);
        check(&recent, first, Some(&[second, third]));
        recent.drop_through(third);
        assert_eq!(recent.last(), Some(third), "dropped rows count too");
        recent.forget();
        check(&recent, third, None);
        assert_eq!(recent.last(), None);
    }

    #[test]
    fn rows_and_bytes_are_bounded() {
        let recent = Recent::default();
        for index in 1..ROWS_MAX as u64 + 11 {
            recent.publish(index, rows(&[position(index, 0)]));
        }
        check(&recent, position(9, 0), None);
        let left = recent.positions(position(10, 0), usize::MAX).unwrap_or_default();
        assert_eq!(left.len(), ROWS_MAX);
        for index in 10_000..10_200 {
            recent.publish(index, vec![(position(index, 0), row(4_096))]);
        }
        let held = recent.held.lock();
        assert!(held.bytes <= BYTES_MAX && held.rows.len() < 200);
    }
}
