//! Writes the local feed of a group, in the batch of the entry that it describes.
//!
//! The rows name those before them. A reader thus notices what was deleted, and never skips it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{CauseList, FeedChange, FeedChangeRow, FeedEntryRow};
use acquaint_storage::{Batch, Error, GroupId, Key, KeyRange, Order, Read};
use parking_lot::Mutex;

use crate::FeedNews;

/// The writer of one group's feed.
#[derive(Debug)]
pub struct FeedWriter {
    group: GroupId,
    news: Arc<FeedNews>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// The index of the last entry, once it was read.
    last: Option<u64>,
    /// The last row of each workspace that has changed since the start.
    last_of: BTreeMap<WorkspaceId, LastChange>,
    /// The workspaces that have changed since the last news.
    changed: BTreeSet<WorkspaceId>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LastChange {
    pub(crate) number: u64,
    index: u64,
}

impl FeedWriter {
    /// A writer that wakes readers through `news`.
    pub fn new(group: GroupId, news: Arc<FeedNews>) -> Self {
        Self { group, news, state: Mutex::default() }
    }

    /// Writes the changes of the entry at `index`, if there are any. Call it once for an entry.
    pub fn put(
        &self,
        index: u64,
        changes: impl IntoIterator<Item = (WorkspaceId, FeedChange)>,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        let unnamed = |(workspace, change)| (workspace, change, CauseList::default());
        self.put_caused(index, changes.into_iter().map(unnamed), batch)
    }

    /// The same for changes with their causes.
    pub fn put_caused(
        &self,
        index: u64,
        changes: impl IntoIterator<Item = (WorkspaceId, FeedChange, CauseList)>,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        let group = self.group;
        let mut state = self.state.lock();
        let mut workspaces = Vec::new();
        let mut changes = changes.into_iter().peekable();
        if changes.peek().is_none() {
            return Ok(());
        }
        let previous = match state.last {
            Some(last) => last,
            None => last_entry(group, index, batch)?,
        };
        if state.last.is_none() {
            self.news.revisions.begin(group, previous);
        }
        for (workspace, change, causes) in changes {
            self.news.revisions.note(group, index, &change);
            let last = match state.last_of.get(&workspace) {
                Some(last) => *last,
                None => last_change(workspace, group, index, batch)?,
            };
            let number = last.number + 1;
            let row = FeedChangeRow { number, previous: last.index, change, causes };
            batch.put(&Key::FeedChange { workspace, group, index }, &row);
            state.last_of.insert(workspace, LastChange { number, index });
            state.changed.insert(workspace);
            workspaces.push(workspace);
        }
        batch.put(&Key::FeedEntry { group, index }, &FeedEntryRow { previous, workspaces });
        state.last = Some(index);
        Ok(())
    }

    /// Wakes the readers of a workspace with the next news, also without a change.
    pub fn wake(&self, workspace: WorkspaceId) {
        self.state.lock().changed.insert(workspace);
    }

    /// Hands over what was written since the last call. Call it when the rows are readable, and
    /// before the applied index covers them.
    pub fn publish(&self) {
        let changed = std::mem::take(&mut self.state.lock().changed);
        if !changed.is_empty() {
            self.news.publish(&changed);
        }
    }

    /// Reads the last rows again: a snapshot has replaced the state of the group.
    pub fn restored(&self) {
        *self.state.lock() = State::default();
        self.news.revisions.forget(self.group);
        self.news.wake_all();
    }
}

/// The last entry before an index. There can be later ones, which were copied from another node.
fn last_entry(group: GroupId, index: u64, rows: &impl Read) -> Result<u64, Error> {
    let range = KeyRange::feed_entries(group).before(&Key::FeedEntry { group, index });
    let last = rows.scan_bytes(&range, Order::Descending, 1)?.pop();
    if let Some(Key::FeedEntry { index, .. }) =
        last.map(|(key, _)| Key::decode(&key)).transpose()?
    {
        return Ok(index);
    }
    let range = KeyRange::feed_entries(group);
    let copied = rows.scan::<FeedEntryRow>(&range, Order::Ascending, 1)?.pop();
    Ok(copied.map_or(0, |(_, first)| deleted_before(index, first.previous)))
}

/// The last deleted row before an index, if only copied rows from this index on are left. The first
/// of them names `previous`. Without it, a reader would not notice the deleted rows.
fn deleted_before(index: u64, previous: u64) -> u64 {
    previous.min(index.saturating_sub(1))
}

/// The last change of a workspace before an index.
pub(crate) fn last_change(
    workspace: WorkspaceId,
    group: GroupId,
    index: u64,
    rows: &impl Read,
) -> Result<LastChange, Error> {
    let range = KeyRange::feed_changes(workspace, group).before(&Key::FeedChange {
        workspace,
        group,
        index,
    });
    let last = rows.scan::<FeedChangeRow>(&range, Order::Descending, 1)?.pop();
    if let Some((Key::FeedChange { index, .. }, row)) = last {
        return Ok(LastChange { number: row.number, index });
    }
    let range = KeyRange::feed_changes(workspace, group);
    let copied = rows.scan::<FeedChangeRow>(&range, Order::Ascending, 1)?.pop();
    Ok(copied.map_or_else(LastChange::default, |(_, first)| LastChange {
        number: first.number.saturating_sub(1),
        index: deleted_before(index, first.previous),
    }))
}
