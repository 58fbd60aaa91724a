//! The watermark of one identity group in one outbox: the position up to which the group has
//! applied all its rows.
//!
//! - The rows of a workspace can overtake those of others. Their position is then ahead of the
//!   watermark, and is kept in memory only: after a restart, its waiters wait for the watermark.
//! - The watermark in memory is raised after the batch with the stored one is written. It is ahead
//!   of the stored one only by a [`Gap`].
//! - Positions only increase, so a released waiter never has to wait again.
//! - A waiter is woken once, when its position is reached. There is no timeout here: the caller
//!   sets one with the clock of its runtime.

use std::collections::BTreeMap;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::FeedPosition;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;

/// A range of an outbox without rows for one identity group.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Gap {
    pub(crate) after: FeedPosition,
    pub(crate) through: FeedPosition,
}

/// The progress of one identity group in one outbox.
#[derive(Debug, Default)]
pub struct Watermark(Mutex<Cell>);

#[derive(Debug, Default)]
struct Cell {
    position: FeedPosition,
    stored: FeedPosition,
    /// The latest gap. The position passes it as soon as it reaches its start.
    gap: Gap,
    /// The workspaces whose rows are applied beyond the watermark.
    ahead: BTreeMap<WorkspaceId, FeedPosition>,
    /// The waiters by their position and number.
    waiters: BTreeMap<(FeedPosition, u64), Waiting>,
    /// The number of the last waiter.
    last: u64,
}

#[derive(Debug)]
struct Waiting {
    /// The workspace with the awaited row. `None` waits for the rows of all workspaces.
    workspace: Option<WorkspaceId>,
    reached: oneshot::Sender<()>,
}

/// Removes its waiter when it is dropped before the position is reached.
struct Waiter<'a> {
    cell: &'a Mutex<Cell>,
    key: (FeedPosition, u64),
}

impl Drop for Waiter<'_> {
    fn drop(&mut self) {
        self.cell.lock().waiters.remove(&self.key);
    }
}

impl Cell {
    /// The last row of a workspace up to which all its rows are applied.
    fn of(&self, workspace: Option<WorkspaceId>) -> FeedPosition {
        let ahead = workspace.and_then(|workspace| self.ahead.get(&workspace));
        ahead.copied().unwrap_or_default().max(self.position)
    }
}

impl Watermark {
    /// Records that the group has stored this watermark.
    pub fn raise(&self, position: FeedPosition) {
        self.update(|cell| cell.stored = position.max(cell.stored));
    }

    pub(crate) fn skip(&self, gap: Gap) {
        self.update(|cell| {
            if gap.through >= cell.gap.through {
                cell.gap = gap;
            }
        });
    }

    fn update(&self, change: impl FnOnce(&mut Cell)) {
        let reached = {
            let mut cell = self.0.lock();
            change(&mut cell);
            let mut position = cell.position.max(cell.stored);
            if position >= cell.gap.after {
                position = position.max(cell.gap.through);
            }
            if position == cell.position {
                return;
            }
            cell.position = position;
            cell.ahead.retain(|_, ahead| *ahead > position);
            let waiting = cell.waiters.split_off(&(position, u64::MAX));
            std::mem::replace(&mut cell.waiters, waiting)
        };
        wake(reached.into_values());
    }

    /// Records that all rows of one workspace up to `position` are applied.
    pub fn raise_workspace(&self, workspace: WorkspaceId, position: FeedPosition) {
        let reached = {
            let mut cell = self.0.lock();
            if position <= cell.of(Some(workspace)) {
                return;
            }
            cell.ahead.insert(workspace, position);
            let awaited = cell.waiters.range(..=(position, u64::MAX));
            let awaited = awaited.filter(|(_, waiting)| waiting.workspace == Some(workspace));
            let keys: Vec<_> = awaited.map(|(key, _)| *key).collect();
            keys.iter().filter_map(|key| cell.waiters.remove(key)).collect::<Vec<_>>()
        };
        wake(reached);
    }

    /// The position up to which all rows are applied: those of one workspace, or of all.
    pub fn at(&self, workspace: Option<WorkspaceId>) -> FeedPosition {
        self.0.lock().of(workspace)
    }

    /// The watermark in the rows of the group.
    pub fn stored(&self) -> FeedPosition {
        self.0.lock().stored
    }

    pub(crate) fn highest(&self) -> FeedPosition {
        let cell = self.0.lock();
        cell.ahead.values().copied().fold(cell.stored, Ord::max)
    }

    pub(crate) async fn wait(&self, workspace: Option<WorkspaceId>, position: FeedPosition) {
        let (sender, reached) = oneshot::channel();
        let key = {
            let mut cell = self.0.lock();
            if position <= cell.of(workspace) {
                return;
            }
            cell.last += 1;
            let key = (position, cell.last);
            cell.waiters.insert(key, Waiting { workspace, reached: sender });
            key
        };
        let _waiter = Waiter { cell: &self.0, key };
        // The sender is kept until the position is reached.
        let _ = reached.await;
    }
}

fn wake(waiters: impl IntoIterator<Item = Waiting>) {
    for waiting in waiters {
        // The receiver is gone if the waiter was dropped.
        let _ = waiting.reached.send(());
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    fn at(index: u64) -> FeedPosition {
        FeedPosition { index, seq: 0 }
    }

    fn is_done(wait: &mut (impl Future + Unpin)) -> bool {
        wait.now_or_never().is_some()
    }

    #[test]
    fn a_watermark_never_goes_back() {
        let watermark = Watermark::default();
        watermark.raise(at(5));
        watermark.raise(FeedPosition { index: 4, seq: 9 });
        assert_eq!((watermark.at(None), watermark.stored()), (at(5), at(5)));
    }

    #[test]
    fn a_waiter_is_woken_when_its_position_is_reached() {
        let watermark = Watermark::default();
        let mut wait = Box::pin(watermark.wait(None, FeedPosition { index: 3, seq: 2 }));
        watermark.raise(FeedPosition { index: 3, seq: 1 });
        assert!(!is_done(&mut wait));
        watermark.raise(at(4));
        assert!(is_done(&mut wait));
    }

    #[test]
    fn a_workspace_can_be_ahead_of_the_others() {
        let watermark = Watermark::default();
        let (quiet, loud) = (WorkspaceId(1), WorkspaceId(2));
        let mut waits =
            [Some(quiet), Some(loud), None].map(|one| Box::pin(watermark.wait(one, at(7))));
        assert!(!waits.iter_mut().any(is_done));
        watermark.raise_workspace(quiet, at(7));
        assert_eq!(waits.each_mut().map(is_done), [true, false, false]);
        assert_eq!(watermark.at(None), at(0), "the rows of others are missing");
        assert_eq!((watermark.at(Some(quiet)), watermark.at(Some(loud))), (at(7), at(0)));
        watermark.raise(at(8));
        assert!(waits[1..].iter_mut().all(is_done));
        assert_eq!(watermark.at(Some(quiet)), at(8));
        assert!(watermark.0.lock().ahead.is_empty());
    }

    #[test]
    fn a_waiter_that_gives_up_leaves_nothing() {
        let watermark = Watermark::default();
        assert!(watermark.wait(None, at(3)).now_or_never().is_none());
        assert!(watermark.0.lock().waiters.is_empty());
    }
}
