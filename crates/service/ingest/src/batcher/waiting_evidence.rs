//! The evidence of a workspace in one outbox that identity has not applied.
//!
//! - It is counted by command, for the commands that this node has proposed.
//! - The outbox rows of a command are numbered from 0, so its last position gives their number.

use std::collections::VecDeque;
use std::time::Instant;

use acquaint_storage::row::FeedPosition;

/// The commands with waiting rows, in the order of the outbox.
#[derive(Debug, Default)]
pub(crate) struct WaitingEvidence {
    commands: VecDeque<Command>,
    /// The rows of all commands that were added, waiting or not.
    rows_added: u64,
}

#[derive(Debug)]
struct Command {
    last: FeedPosition,
    /// The rows of this command and of all earlier ones.
    rows_through: u64,
    applied: Instant,
}

impl WaitingEvidence {
    /// Adds a command by its last row and their number. Messages without new evidence name an
    /// earlier row, which is not counted again.
    pub(crate) fn add(&mut self, last: FeedPosition, rows: u64, applied: Instant) {
        if self.commands.back().is_none_or(|newest| newest.last < last) {
            self.rows_added += rows;
            self.commands.push_back(Command { last, rows_through: self.rows_added, applied });
        }
    }

    /// Removes the commands whose rows identity has applied.
    pub(crate) fn remove_through(&mut self, watermark: FeedPosition) {
        let removed = self.commands.partition_point(|command| command.last <= watermark);
        self.commands.drain(..removed);
    }

    /// The time since which the oldest row waits. `None` if no row waits.
    pub(crate) fn since(&self) -> Option<Instant> {
        self.commands.front().map(|command| command.applied)
    }

    /// The last row of the newest command that at least `rows_max` rows follow. A single
    /// command is therefore no excess, whatever its size.
    pub(crate) fn excess(&self, rows_max: u64) -> Option<FeedPosition> {
        let through = self.rows_added.checked_sub(rows_max)?;
        let count = self.commands.partition_point(|command| command.rows_through <= through);
        self.commands.get(count.checked_sub(1)?).map(|command| command.last)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// The last row of a command with a hundred rows.
    fn last(index: u64) -> FeedPosition {
        FeedPosition { index, seq: 99 }
    }

    #[test]
    fn the_excess_leaves_the_newest_rows() {
        let mut waiting = WaitingEvidence::default();
        assert_eq!(waiting.excess(1), None);
        (1..=5).for_each(|index| waiting.add(last(index), 100, Instant::now()));
        let excess = [1, 100, 101, 400, 401, 501].map(|rows_max| waiting.excess(rows_max));
        assert_eq!(excess, [Some(4), Some(4), Some(3), Some(1), None, None].map(|at| at.map(last)));
        waiting.remove_through(last(3));
        assert_eq!((waiting.excess(100), waiting.excess(101)), (Some(last(4)), None));
    }

    #[test]
    fn a_row_that_is_named_again_keeps_its_age_and_counts_once() {
        let (first, mut waiting) = (Instant::now(), WaitingEvidence::default());
        let second = first + Duration::from_secs(1);
        waiting.add(last(1), 100, first);
        [2, 1, 2].into_iter().for_each(|index| waiting.add(last(index), 100, second));
        assert_eq!((waiting.since(), waiting.excess(101)), (Some(first), None));
        waiting.remove_through(FeedPosition { index: 2, seq: 98 });
        assert_eq!(waiting.since(), Some(second));
        waiting.remove_through(last(2));
        assert_eq!(waiting.since(), None);
    }
}
