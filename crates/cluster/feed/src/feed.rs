//! Reads the local feed: what each log entry of any group changed, on this node.
//!
//! ```text
//! group      entries            changes, by workspace
//! anchors-0  5 ◄─ 7 ◄─ 12       shop 5 ◄─── 12    club 7
//! identity-0 3 ◄─ 4             shop 3            club 3 ◄─ 4
//! ```
//!
//! - A cursor has a log index for each group. Everything up to it has been read.
//! - Each row names the one before it. If the reader has not seen that one, rows were deleted, and
//!   its cursor is lost. So it is when a snapshot has replaced the state of a group since.
//! - Log indexes are the same on every node, and so are the changes of an entry. A cursor of one
//!   node therefore continues on another one.
//! - The last row of a group and of a workspace is never deleted, so that the next one can be
//!   compared with it.

use std::collections::VecDeque;
use std::ops::ControlFlow;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{CauseList, FeedChange, FeedChangeRow, FeedCursor, FeedEntryRow};
use acquaint_storage::{Error, GroupId, Key, KeyRange, Order, Read, View, codec};

/// The maximum number of log entries in a page.
const ENTRIES_MAX: usize = 256;
/// The approximate size of the rows of one group that are read together.
const BYTES_MAX: usize = 256 << 10;

/// The entries of a page for a group with this lag. All groups thus pass a backlog at one pace, and
/// the changes of one customer stay close together, however long the backlog is.
fn share_of_page(lag: u64, all_lags: u64) -> usize {
    let share = lag.saturating_mul(ENTRIES_MAX as u64).div_ceil(all_lags.max(1));
    usize::try_from(share).unwrap_or(ENTRIES_MAX).max(1)
}

/// The feeds of the groups of a node.
#[derive(Clone, Debug)]
pub struct Feed {
    groups: Vec<GroupId>,
}

/// A page of the changes of all workspaces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FeedPage {
    /// The changes: those of one group in the order of its log.
    pub changes: Vec<(WorkspaceId, FeedChange)>,
    /// The end of the page.
    pub cursor: FeedCursor,
    /// Whether there are more changes.
    pub more: bool,
}

impl Feed {
    /// The feeds of these groups.
    pub fn new(groups: Vec<GroupId>) -> Self {
        Self { groups }
    }

    /// The groups.
    pub fn groups(&self) -> &[GroupId] {
        &self.groups
    }

    /// The end of all feeds in this view.
    pub fn end(&self, view: &View<'_>) -> Result<FeedCursor, Error> {
        self.groups.iter().map(|group| Ok((*group, view.feed_span(*group)?.through))).collect()
    }

    /// The index after which this node has all changes of a workspace in a group.
    pub fn start(workspace: WorkspaceId, group: GroupId, view: &View<'_>) -> Result<u64, Error> {
        let range = KeyRange::feed_changes(workspace, group);
        let first = view.scan::<FeedChangeRow>(&range, Order::Ascending, 1)?.pop();
        let deleted = first.map_or(0, |(_, row)| row.previous);
        Ok(deleted.max(view.feed_span(group)?.after))
    }

    /// The next changes of all workspaces. `None` if the cursor is lost.
    pub fn after(&self, cursor: &FeedCursor, view: &View<'_>) -> Result<Option<FeedPage>, Error> {
        self.between(cursor, None, view)
    }

    /// The same for a feed that ends at `until`, if that is given.
    pub fn between(
        &self,
        cursor: &FeedCursor,
        until: Option<&FeedCursor>,
        view: &View<'_>,
    ) -> Result<Option<FeedPage>, Error> {
        let Some(mut ends) = self.ends(cursor, view)? else {
            return Ok(None);
        };
        if let Some(until) = until {
            let mut until = until.clone();
            until.advance(cursor);
            ends.limit(&until);
        }
        let lag = |(group, end): (GroupId, u64)| end.saturating_sub(cursor.at(group));
        let all_lags = ends.groups().map(lag).sum();
        let mut page = FeedPage::default();
        let mut places = Vec::new();
        for (group, end) in ends.groups() {
            let entries_max = share_of_page(lag((group, end)), all_lags);
            let mut last = cursor.at(group);
            let range = entries(group, last, end);
            let entries = view.scan::<FeedEntryRow>(&range, Order::Ascending, entries_max)?;
            let is_full = entries.len() == entries_max;
            for (key, entry) in entries {
                let Key::FeedEntry { index, .. } = key else { continue };
                if entry.previous > last {
                    return Ok(None);
                }
                last = index;
                let of_entry = entry.workspaces.into_iter();
                places.extend(of_entry.map(|workspace| Key::FeedChange {
                    workspace,
                    group,
                    index,
                }));
            }
            page.more |= is_full;
            page.cursor.set(group, if is_full { last } else { end });
        }
        let rows = view.multi_get::<FeedChangeRow>(&places)?;
        for (place, row) in places.into_iter().zip(rows) {
            let (Key::FeedChange { workspace, .. }, Some(row)) = (place, row) else {
                return Ok(None);
            };
            page.changes.push((workspace, row.change));
        }
        Ok(Some(page))
    }

    /// The changes of one workspace. `None` if the cursor is lost.
    pub fn of_workspace<'v>(
        &self,
        workspace: WorkspaceId,
        cursor: &FeedCursor,
        view: &'v View<'v>,
    ) -> Result<Option<WorkspaceFeed<'v>>, Error> {
        let Some(ends) = self.ends(cursor, view)? else {
            return Ok(None);
        };
        let groups = ends.groups().map(|(group, end)| GroupFeed {
            group,
            end,
            last: cursor.at(group),
            rows: VecDeque::new(),
            is_read: false,
        });
        Ok(Some(WorkspaceFeed {
            workspace,
            view,
            groups: groups.collect(),
            causes: CauseList::default(),
        }))
    }

    /// The last change of a workspace in a group before a log index, with its own index.
    pub fn last_before(
        workspace: WorkspaceId,
        group: GroupId,
        index: u64,
        view: &View<'_>,
    ) -> Result<Option<(u64, FeedChange)>, Error> {
        let end = Key::FeedChange { workspace, group, index };
        let range = KeyRange::feed_changes(workspace, group).before(&end);
        Ok(match view.scan::<FeedChangeRow>(&range, Order::Descending, 1)?.pop() {
            Some((Key::FeedChange { index, .. }, row)) => Some((index, row.change)),
            _ => None,
        })
    }

    /// The end of each feed. `None` if the cursor is from before the last snapshot of a group.
    fn ends(&self, cursor: &FeedCursor, view: &View<'_>) -> Result<Option<FeedCursor>, Error> {
        let mut ends = FeedCursor::default();
        for group in &self.groups {
            let (from, span) = (cursor.at(*group), view.feed_span(*group)?);
            if from < span.after {
                return Ok(None);
            }
            // After a power failure, a node applies entries again that its readers have seen.
            ends.set(*group, span.through.max(from));
        }
        Ok(Some(ends))
    }
}

/// The changes of one workspace in a view, one after the other.
pub struct WorkspaceFeed<'v> {
    workspace: WorkspaceId,
    view: &'v View<'v>,
    /// The groups in turn.
    groups: VecDeque<GroupFeed>,
    causes: CauseList,
}

/// The changes of a workspace in the feed of one group.
struct GroupFeed {
    group: GroupId,
    end: u64,
    /// The index of the last row that was returned.
    last: u64,
    rows: VecDeque<(u64, FeedChangeRow)>,
    /// Whether there are no further rows.
    is_read: bool,
}

/// The next change of a workspace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NextChange {
    /// The changes of an entry.
    Change(FeedChange),
    /// There are none.
    End,
    /// Rows after the cursor were deleted.
    Lost,
}

impl WorkspaceFeed<'_> {
    /// The changes of the next entry: of each group in turn, so that a busy one holds up no other.
    pub fn next_change(&mut self) -> Result<NextChange, Error> {
        for _ in 0..self.groups.len() {
            let Some(mut feed) = self.groups.pop_front() else { break };
            let next = feed.next_row(self.workspace, self.view)?;
            let last = feed.last;
            if let Some((index, _)) = &next {
                feed.last = *index;
            }
            self.groups.push_back(feed);
            match next {
                Some((_, row)) if row.previous > last => return Ok(NextChange::Lost),
                Some((_, row)) => {
                    self.causes = row.causes;
                    return Ok(NextChange::Change(row.change));
                }
                None => {}
            }
        }
        Ok(NextChange::End)
    }

    /// The causes of the last returned change.
    pub fn causes(&self) -> &CauseList {
        &self.causes
    }

    /// The position after the returned changes, and whether there may be more.
    pub fn cursor(&self) -> (FeedCursor, bool) {
        let is_done = |feed: &GroupFeed| feed.is_read && feed.rows.is_empty();
        let groups = self.groups.iter();
        let cursor =
            groups.map(|feed| (feed.group, if is_done(feed) { feed.end } else { feed.last }));
        (cursor.collect(), !self.groups.iter().all(is_done))
    }
}

impl GroupFeed {
    fn next_row(
        &mut self,
        workspace: WorkspaceId,
        view: &View<'_>,
    ) -> Result<Option<(u64, FeedChangeRow)>, Error> {
        if self.rows.is_empty() && !self.is_read {
            self.read(workspace, view)?;
        }
        Ok(self.rows.pop_front())
    }

    /// Reads rows up to a size, and at least one.
    fn read(&mut self, workspace: WorkspaceId, view: &View<'_>) -> Result<(), Error> {
        let group = self.group;
        let after = Key::FeedChange { workspace, group, index: self.last };
        let end = Key::FeedChange { workspace, group, index: self.end.saturating_add(1) };
        let range = KeyRange::feed_changes(workspace, group).after(&after).before(&end);
        let (mut rows, mut bytes) = (Vec::new(), 0);
        self.is_read = true;
        view.for_each(&range, Order::Ascending, |key, value| {
            if bytes > BYTES_MAX {
                self.is_read = false;
                return ControlFlow::Break(());
            }
            bytes += value.len();
            rows.push((key.to_vec(), value.to_vec()));
            ControlFlow::Continue(())
        })?;
        for (key, value) in rows {
            if let Key::FeedChange { index, .. } = Key::decode(&key)? {
                self.rows.push_back((index, codec::decode(&value)?));
            }
        }
        Ok(())
    }
}

/// The entries of a group after one index and up to another.
pub(crate) fn entries(group: GroupId, after: u64, through: u64) -> KeyRange {
    let key = |index| Key::FeedEntry { group, index };
    KeyRange::feed_entries(group).after(&key(after)).before(&key(through.saturating_add(1)))
}
