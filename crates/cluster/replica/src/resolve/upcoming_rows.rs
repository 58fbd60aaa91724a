//! The outbox rows that were read and wait for their delivery.
//!
//! ```text
//! outbox, in order ─► rows by workspace ─► a turn of each ─► Observe: all earlier rows are delivered
//!                                                        └─► Overtake: some are not
//! ```
//!
//! - The rows of a workspace keep their order. Those of different workspaces need none, because the
//!   evidence of one says nothing about another.
//! - After an error or a loss of leadership the rows are read again, from the watermark on.

use acquaint_feed::{OutboxPage, row_bytes};
use acquaint_storage::GroupId;
use acquaint_storage::command::{IdentityCommand, ObserveRow};
use acquaint_storage::row::{FeedPosition, OutboxRow};

use crate::fair_queue::FairQueue;

/// The approximate size of one command, about a thousand rows: enough to amortise its cost, and
/// little enough not to delay other commands of the identity group.
const COMMAND_BYTES_MAX: usize = 512 << 10;
/// The approximate size of the commands of all anchors groups together, if the identity group has
/// several workspaces. It applies them one after the other, and a new row waits for all.
const SHARED_COMMANDS_BYTES_MAX: usize = 128 << 10;
/// The share of one workspace in a turn, about thirty rows.
const TURN_BYTES: usize = 16 << 10;
/// The approximate size of the rows that are read ahead. Rows behind them cannot overtake.
const AHEAD_BYTES_MAX: usize = 8 << 20;

/// The approximate size of a command in a cluster with so many anchors groups.
pub(crate) fn command_bytes_max(has_several_workspaces: bool, anchors_groups: u16) -> usize {
    match has_several_workspaces {
        false => COMMAND_BYTES_MAX,
        true => (SHARED_COMMANDS_BYTES_MAX / usize::from(anchors_groups)).max(TURN_BYTES),
    }
}

/// The rows between the watermark and the end of the outbox, as far as they were read.
#[derive(Default)]
pub(crate) struct UpcomingRows {
    rows: FairQueue<ObserveRow>,
    /// The last row that was read, delivered or not.
    read_through: FeedPosition,
}

impl UpcomingRows {
    /// The last row that was read.
    pub(crate) fn read_through(&self) -> FeedPosition {
        self.read_through
    }

    /// Leaves out rows that were delivered earlier, or that belong to other identity groups.
    pub(crate) fn skip_through(&mut self, watermark: FeedPosition) {
        self.read_through = self.read_through.max(watermark);
    }

    /// Whether more rows may be read.
    pub(crate) fn has_room(&self) -> bool {
        self.rows.weight() < AHEAD_BYTES_MAX
    }

    /// Adds the rows after the last one.
    pub(crate) fn push(&mut self, page: OutboxPage) {
        for (position, row) in page.rows {
            let bytes = row_bytes(&row);
            let OutboxRow { workspace, evidence, causes } = row;
            self.rows.push(workspace, ObserveRow { position, workspace, evidence, causes }, bytes);
            self.read_through = position;
        }
    }

    /// The next command of about `bytes_max`, and its number of rows. `None` if there are no rows.
    pub(crate) fn next(
        &mut self,
        from: GroupId,
        bytes_max: usize,
    ) -> Option<(usize, IdentityCommand)> {
        let waiting = self.rows.weight();
        let mut rows = Vec::new();
        let mut left = bytes_max;
        while left > 0 && !self.rows.is_empty() {
            let quantum = if self.rows.workspaces() > 1 { TURN_BYTES } else { left };
            rows.extend(self.rows.turn(quantum, |_, _| true));
            left = bytes_max.saturating_sub(waiting - self.rows.weight());
        }
        rows.sort_unstable_by_key(|row| row.position);
        let (count, last) = (rows.len(), rows.last()?.position);
        let first_left = self.rows.heads().map(|row| row.position).min();
        let command = match first_left {
            Some(left) if left < last => {
                IdentityCommand::Overtake { from, rows, through: before(left) }
            }
            // The later rows have overtaken these, or belong to other identity groups.
            None if last < self.read_through => {
                IdentityCommand::Overtake { from, rows, through: self.read_through }
            }
            _ => IdentityCommand::Observe { from, rows },
        };
        Some((count, command))
    }
}

/// The position before this one.
fn before(position: FeedPosition) -> FeedPosition {
    match position.seq.checked_sub(1) {
        Some(seq) => FeedPosition { seq, ..position },
        None => FeedPosition { index: position.index.saturating_sub(1), seq: u32::MAX },
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_identity::{Evidence, IdentifierId, Source, StrandId};
    use acquaint_profile::WorkspaceId;

    use super::*;

    const FROM: GroupId = GroupId::Anchors(0);
    const LOUD: WorkspaceId = WorkspaceId(1);
    const QUIET: WorkspaceId = WorkspaceId(2);

    fn at(index: u64) -> FeedPosition {
        FeedPosition { index, seq: 0 }
    }

    fn page(rows: impl IntoIterator<Item = (u64, WorkspaceId)>) -> OutboxPage {
        let (strand, anchor) = (StrandId([1; 16]), IdentifierId([2; 16]));
        let evidence = Evidence::new(strand, Source("web".to_owned()), anchor, Vec::new());
        let row = |workspace| OutboxRow {
            workspace,
            evidence: evidence.clone(),
            causes: Default::default(),
        };
        let rows = rows.into_iter().map(|(index, workspace)| (at(index), row(workspace)));
        OutboxPage { rows: rows.collect() }
    }

    #[test]
    fn a_quiet_workspace_overtakes_the_backlog_of_a_loud_one() {
        let mut upcoming = UpcomingRows::default();
        upcoming.push(page((1..=5_000).map(|index| (index, LOUD)).chain([(5_001, QUIET)])));
        assert_eq!(upcoming.read_through(), at(5_001));
        let (count, command) = upcoming.next(FROM, command_bytes_max(true, 1)).unwrap();
        let IdentityCommand::Overtake { rows, through, .. } = command else {
            panic!("{command:?}");
        };
        assert_eq!((rows.len(), rows.last().unwrap().workspace), (count, QUIET));
        let of_loud = count as u64 - 1;
        assert!((100..1_000).contains(&of_loud), "{of_loud}");
        assert!(through >= at(of_loud) && through < at(of_loud + 1), "{through}");
    }

    #[test]
    fn more_groups_do_not_put_more_rows_before_a_quiet_workspace() {
        let rows_in_flight = |are_several, groups| {
            let mut upcoming = UpcomingRows::default();
            upcoming.push(page((1..=5_000).map(|index| (index, LOUD))));
            let (count, _) = upcoming.next(FROM, command_bytes_max(are_several, groups)).unwrap();
            count * usize::from(groups)
        };
        let of_one = rows_in_flight(true, 1);
        for groups in [2, 4, 8] {
            let rows = rows_in_flight(true, groups);
            assert!(rows.abs_diff(of_one) <= of_one / 10, "{rows} and {of_one}");
        }
        let alone = |groups| rows_in_flight(false, groups);
        assert_eq!(alone(4), 4 * alone(1), "a single workspace delays no other");
    }

    #[test]
    fn every_row_is_delivered_once_and_the_watermark_reaches_the_last() {
        let mut upcoming = UpcomingRows::default();
        let workspace = |index: u64| if index.is_multiple_of(7) { QUIET } else { LOUD };
        // The last row overtakes others.
        upcoming.push(page((1..=3_003).map(|index| (index, workspace(index)))));
        let (mut delivered, mut watermark) = (Vec::new(), FeedPosition::default());
        while let Some((_, command)) = upcoming.next(FROM, command_bytes_max(true, 1)) {
            let (rows, through) = match command {
                IdentityCommand::Overtake { rows, through, .. } => (rows, through),
                IdentityCommand::Observe { rows, .. } => {
                    let last = rows.last().unwrap().position;
                    (rows, last)
                }
                other => panic!("{other:?}"),
            };
            delivered.extend(rows.into_iter().map(|row| row.position.index));
            assert!(through > watermark, "every command raises the watermark");
            watermark = through;
            let below = (1..).take_while(|index| at(*index) <= watermark);
            assert!(below.into_iter().all(|index| delivered.contains(&index)), "{watermark}");
        }
        delivered.sort_unstable();
        assert_eq!(delivered, (1..=3_003).collect::<Vec<_>>());
        assert_eq!(watermark, at(3_003));
    }
}
