//! Deletes the old rows of the local feed.
//!
//! ```text
//! entries   deleted when every reader has passed them, or at the bounds
//! changes   kept for clients, who have cursors of their own, until the bounds
//! marks     the end of the feed, every few minutes: the age of a row is that of the next mark
//! ```
//!
//! - The bounds are an age, and a number of rows of each workspace and group. A reader that is
//!   further behind has lost its cursor.
//! - The changes of a workspace are deleted because of their own number only, never because of
//!   those of others.

use acquaint_profile::Timestamp;
use acquaint_storage::row::{FeedChangeRow, FeedCursor};
use acquaint_storage::{Error, GroupId, Key, KeyRange, Order, Read, Store, View};

use crate::Feed;

/// The time between two marks.
const MARK_INTERVAL_MS: i64 = 5 * 60_000;
/// The maximum number of rows that one call deletes in one range.
const ROWS_MAX: usize = 10_000;

/// The rows that may be deleted.
#[derive(Clone, Debug)]
pub struct FeedBounds {
    /// The position that every reader on this node has passed.
    pub passed: FeedCursor,
    /// The maximum age of a row, in milliseconds.
    pub age_ms_max: i64,
    /// The maximum number of rows of a workspace in the feed of one group.
    pub rows_max: u64,
}

impl Feed {
    /// Deletes rows outside the bounds. Returns whether there may be more of them.
    pub fn trim(&self, store: &Store, bounds: &FeedBounds, now: Timestamp) -> Result<bool, Error> {
        let view = store.view();
        self.mark(store, &view, now)?;
        let expired = Timestamp(now.0.saturating_sub(bounds.age_ms_max));
        let old = end_at(expired, store, &view)?;
        let ends = self.end(&view)?;
        let mut is_more = false;
        for (group, end) in ends.groups() {
            let through = bounds.passed.at(group).max(old.at(group));
            let through = through.max(end.saturating_sub(bounds.rows_max));
            let range = KeyRange::feed_entries(group);
            let next = Key::FeedEntry { group, index: through.saturating_add(1) };
            is_more |= delete(store, &view, group, &range, &next, ROWS_MAX)?;
        }
        // Every workspace with changes, also one that this node's registry does not have yet.
        let mut rest = KeyRange::all_feed_changes();
        while let Some(first) = view.scan_keys(&rest, Order::Ascending, 1)?.pop() {
            let Key::FeedChange { workspace, group, index } = Key::decode(&first)? else { break };
            let range = KeyRange::feed_changes(workspace, group);
            let last = Key::FeedChange { workspace, group, index: u64::MAX };
            if index <= old.at(group) {
                let next = old.at(group).saturating_add(1);
                let next = Key::FeedChange { workspace, group, index: next };
                is_more |= delete(store, &view, group, &range, &next, ROWS_MAX)?;
            } else if ends.at(group).saturating_sub(index) >= bounds.rows_max {
                // There may be too many rows: an entry has at most one.
                let excess = excess(&view, &range, bounds.rows_max)?.min(ROWS_MAX);
                is_more |= delete(store, &view, group, &range, &last, excess)?;
            }
            rest = KeyRange::all_feed_changes().after(&last);
        }
        Ok(is_more)
    }

    /// Records the end of the feed, unless there is a recent mark.
    fn mark(&self, store: &Store, view: &View<'_>, now: Timestamp) -> Result<(), Error> {
        let last = view.scan_keys(&KeyRange::feed_marks(), Order::Descending, 1)?.pop();
        let last = last.map(|key| Key::decode(&key)).transpose()?;
        let is_recent = match last {
            // A mark of the future is from before a correction of the clock.
            Some(Key::FeedMark { time }) => {
                (time.0..time.0.saturating_add(MARK_INTERVAL_MS)).contains(&now.0)
            }
            _ => false,
        };
        if !is_recent {
            put_mark(store, now, &self.end(view)?)?;
        }
        Ok(())
    }
}

fn put_mark(store: &Store, time: Timestamp, end: &FeedCursor) -> Result<(), Error> {
    let mut batch = store.batch(GroupId::Registry);
    batch.put(&Key::FeedMark { time }, end);
    batch.commit()
}

/// The end of the feed at a time, as the last mark before it says. Deletes earlier marks.
fn end_at(time: Timestamp, store: &Store, view: &View<'_>) -> Result<FeedCursor, Error> {
    let range = KeyRange::feed_marks().before(&Key::FeedMark { time });
    let mut marks = view.scan::<FeedCursor>(&range, Order::Ascending, ROWS_MAX)?;
    let Some((_, newest)) = marks.pop() else {
        return Ok(FeedCursor::default());
    };
    if !marks.is_empty() {
        let mut batch = store.batch(GroupId::Registry);
        marks.iter().for_each(|(key, _)| batch.delete(key));
        batch.commit()?;
    }
    Ok(newest)
}

/// The number of rows of a range beyond the limit.
fn excess(view: &View<'_>, range: &KeyRange, rows_max: u64) -> Result<usize, Error> {
    let number = |order| -> Result<u64, Error> {
        let row = view.scan::<FeedChangeRow>(range, order, 1)?.pop();
        Ok(row.map_or(0, |(_, row)| row.number))
    };
    let rows = number(Order::Descending)?.saturating_sub(number(Order::Ascending)?) + 1;
    Ok(usize::try_from(rows.saturating_sub(rows_max)).unwrap_or(usize::MAX))
}

/// Deletes the first rows of a range, before the key `next` and never the last of all. Returns
/// whether there may be more.
fn delete(
    store: &Store,
    view: &View<'_>,
    group: GroupId,
    range: &KeyRange,
    next: &Key,
    rows_max: usize,
) -> Result<bool, Error> {
    let mut old = view.scan_keys(&range.clone().before(next), Order::Ascending, rows_max)?;
    let is_more = old.len() == rows_max;
    if old.last() == view.scan_keys(range, Order::Descending, 1)?.last() {
        old.pop();
    }
    if old.is_empty() {
        return Ok(false);
    }
    let mut batch = store.batch(group);
    for key in &old {
        batch.delete(&Key::decode(key)?);
    }
    batch.commit()?;
    Ok(is_more)
}
