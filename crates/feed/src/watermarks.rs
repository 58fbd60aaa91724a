//! The watermarks of an identity group: for each anchors group, the last outbox row up to which it
//! has applied all rows.
//!
//! - The rows of a workspace can overtake those of others. Their position is then ahead of the
//!   watermark, and is kept in memory only: after a restart, its waiters wait for the watermark.
//! - A watermark in memory is never ahead of the stored one: it is set after the batch with the row
//!   is written.
//! - Positions only increase, so a released waiter never has to wait again.
//! - A waiter is woken once, when its position is reached. There is no timeout here: the caller
//!   sets one with the clock of its runtime.

use std::collections::BTreeMap;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::FeedPosition;
use parking_lot::Mutex;
use tokio::sync::oneshot;

/// The watermarks, one for each anchors group.
#[derive(Debug)]
pub struct Watermarks {
    cells: Vec<Mutex<Cell>>,
}

#[derive(Debug, Default)]
struct Cell {
    position: FeedPosition,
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

impl Watermarks {
    /// Watermarks for `anchors_groups` groups, all at the start of the outbox.
    pub fn new(anchors_groups: u16) -> Self {
        Self { cells: (0..anchors_groups).map(|_| Mutex::default()).collect() }
    }

    /// Raises the watermark of anchors group `number` to at least `position`.
    pub fn raise(&self, number: u16, position: FeedPosition) {
        let Some(cell) = self.cells.get(usize::from(number)) else {
            return;
        };
        let reached = {
            let mut cell = cell.lock();
            if position <= cell.position {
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
    pub fn raise_workspace(&self, number: u16, workspace: WorkspaceId, position: FeedPosition) {
        let Some(cell) = self.cells.get(usize::from(number)) else {
            return;
        };
        let reached = {
            let mut cell = cell.lock();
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

    /// The last row of anchors group `number` that is applied for any workspace.
    pub fn highest(&self, number: u16) -> FeedPosition {
        let Some(cell) = self.cells.get(usize::from(number)) else {
            return FeedPosition::default();
        };
        let cell = cell.lock();
        cell.ahead.values().copied().fold(cell.position, Ord::max)
    }

    /// The watermark of anchors group `number`. For an unknown group it is the start of the outbox.
    pub fn at(&self, number: u16) -> FeedPosition {
        let cell = self.cells.get(usize::from(number));
        cell.map_or_else(FeedPosition::default, |cell| cell.lock().position)
    }

    /// The last row of a workspace up to which all its rows are applied.
    pub fn at_workspace(&self, number: u16, workspace: WorkspaceId) -> FeedPosition {
        let cell = self.cells.get(usize::from(number));
        cell.map_or_else(FeedPosition::default, |cell| cell.lock().of(Some(workspace)))
    }

    /// Waits until the watermark of anchors group `number` reaches `position`.
    ///
    /// For an unknown group this never returns.
    pub async fn wait(&self, number: u16, position: FeedPosition) {
        self.wait_for(number, None, position).await;
    }

    /// Waits until all rows of one workspace up to `position` are applied.
    ///
    /// For an unknown group this never returns.
    pub async fn wait_workspace(
        &self,
        number: u16,
        workspace: WorkspaceId,
        position: FeedPosition,
    ) {
        self.wait_for(number, Some(workspace), position).await;
    }

    async fn wait_for(&self, number: u16, workspace: Option<WorkspaceId>, position: FeedPosition) {
        let Some(cell) = self.cells.get(usize::from(number)) else {
            return std::future::pending().await;
        };
        let (sender, reached) = oneshot::channel();
        let key = {
            let mut cell = cell.lock();
            if position <= cell.of(workspace) {
                return;
            }
            cell.last += 1;
            let key = (position, cell.last);
            cell.waiters.insert(key, Waiting { workspace, reached: sender });
            key
        };
        let _waiter = Waiter { cell, key };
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
    use std::sync::Arc;

    use super::*;

    #[test]
    fn a_cell_never_goes_back() {
        let watermarks = Watermarks::new(2);
        watermarks.raise(1, FeedPosition { index: 5, seq: 1 });
        watermarks.raise(1, FeedPosition { index: 4, seq: 9 });
        assert_eq!(watermarks.at(1), FeedPosition { index: 5, seq: 1 });
        assert_eq!(watermarks.at(0), FeedPosition::default());
    }

    #[tokio::test]
    async fn a_waiter_is_woken_when_its_position_is_reached() {
        let watermarks = Arc::new(Watermarks::new(1));
        let waiter = tokio::spawn({
            let watermarks = Arc::clone(&watermarks);
            async move { watermarks.wait(0, FeedPosition { index: 3, seq: 2 }).await }
        });
        watermarks.raise(0, FeedPosition { index: 3, seq: 1 });
        tokio::task::yield_now().await;
        assert!(!waiter.is_finished());
        watermarks.raise(0, FeedPosition { index: 4, seq: 0 });
        assert!(waiter.await.is_ok());
    }

    #[tokio::test]
    async fn a_workspace_can_be_ahead_of_the_others() {
        let watermarks = Arc::new(Watermarks::new(1));
        let (quiet, loud) = (WorkspaceId(1), WorkspaceId(2));
        let position = |index| FeedPosition { index, seq: 0 };
        let wait = |workspace| {
            let watermarks = Arc::clone(&watermarks);
            tokio::spawn(async move { watermarks.wait_for(0, workspace, position(7)).await })
        };
        let (of_quiet, of_loud, of_all) = (wait(Some(quiet)), wait(Some(loud)), wait(None));
        tokio::task::yield_now().await;
        watermarks.raise_workspace(0, quiet, position(7));
        assert!(of_quiet.await.is_ok());
        tokio::task::yield_now().await;
        assert!(!of_loud.is_finished() && !of_all.is_finished());
        assert_eq!(watermarks.at(0), position(0), "the rows of others are missing");
        assert_eq!(watermarks.at_workspace(0, quiet), position(7));
        assert_eq!(watermarks.at_workspace(0, loud), position(0));
        watermarks.raise(0, position(8));
        assert!(of_loud.await.is_ok() && of_all.await.is_ok());
        assert_eq!(watermarks.at_workspace(0, quiet), position(8));
        assert!(watermarks.cells[0].lock().ahead.is_empty());
    }

    #[tokio::test]
    async fn a_waiter_that_gives_up_leaves_nothing() {
        let watermarks = Watermarks::new(1);
        let wait = watermarks.wait(0, FeedPosition { index: 3, seq: 2 });
        let waited = tokio::time::timeout(std::time::Duration::ZERO, wait).await;
        assert!(waited.is_err());
        assert!(watermarks.cells[0].lock().waiters.is_empty());
    }
}
