//! The outbox of an anchors group: evidence to be delivered to the identity group.

use std::ops::ControlFlow;
use std::sync::Arc;

use acquaint_storage::row::{FeedPosition, OutboxRecord, OutboxRow};
use acquaint_storage::{Error, GroupId, Key, KeyRange, Order, Read, Store, codec};

use crate::Recent;
use crate::recent::row_bytes;

/// The maximum size of a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PageLimits {
    /// The maximum number of rows.
    pub rows_max: usize,
    /// The maximum number of bytes. A page contains at least one row, even if that row is larger.
    pub bytes_max: usize,
}

/// A page of an outbox.
#[derive(Clone, Debug, Default)]
pub struct OutboxPage {
    /// The rows with their positions, in order.
    pub rows: Vec<(FeedPosition, OutboxRow)>,
}

impl OutboxPage {
    /// The position of the last row.
    pub fn last(&self) -> Option<FeedPosition> {
        self.rows.last().map(|(position, _)| *position)
    }
}

/// Reads the outbox of one anchors group.
#[derive(Clone)]
pub struct Outbox {
    store: Store,
    group: GroupId,
    recent: Arc<Recent>,
}

impl Outbox {
    /// The outbox of `group` in this node's store.
    pub fn new(store: Store, group: GroupId) -> Self {
        Self::with_recent(store, group, Arc::default())
    }

    /// An outbox whose newest rows are also in memory.
    pub fn with_recent(store: Store, group: GroupId, recent: Arc<Recent>) -> Self {
        Self { store, group, recent }
    }

    /// Frees the memory of rows up to and including `through`, which no reader needs any more.
    pub fn drop_through(&self, through: FeedPosition) {
        self.recent.drop_through(through);
    }

    /// The anchors group.
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// The next rows after `after`, within the limits.
    pub fn after(&self, after: FeedPosition, limits: PageLimits) -> Result<OutboxPage, Error> {
        if let Some(page) = self.recent.page(after, limits) {
            return Ok(page);
        }
        self.stored_after(after, limits)
    }

    /// The positions of the next rows after `after`, if all of them are in memory.
    pub(crate) fn recent_positions_after(
        &self,
        after: FeedPosition,
        rows_max: usize,
    ) -> Option<Vec<FeedPosition>> {
        self.recent.positions(after, rows_max)
    }

    /// The positions of the next rows after `after`.
    pub(crate) fn positions_after(
        &self,
        after: FeedPosition,
        rows_max: usize,
    ) -> Result<Vec<FeedPosition>, Error> {
        if let Some(positions) = self.recent.positions(after, rows_max) {
            return Ok(positions);
        }
        let page = self.stored_after(after, PageLimits { rows_max, bytes_max: usize::MAX })?;
        Ok(page.rows.into_iter().map(|(position, _)| position).collect())
    }

    fn stored_after(&self, after: FeedPosition, limits: PageLimits) -> Result<OutboxPage, Error> {
        let first = Key::Outbox { group: self.group, index: after.index, seq: after.seq };
        let range = KeyRange::outbox(self.group).after(&first);
        let mut page = OutboxPage::default();
        let mut bytes = 0_usize;
        let mut decoded = Ok(());
        self.store.own_view().for_each(&range, Order::Ascending, |_, record| {
            let rows = match codec::decode(record) {
                Ok(OutboxRecord(rows)) => rows,
                Err(error) => {
                    decoded = Err(error);
                    return ControlFlow::Break(());
                }
            };
            for row in rows.into_iter().filter(|(position, _)| *position > after) {
                bytes = bytes.saturating_add(row_bytes(&row.1));
                let is_too_large = bytes > limits.bytes_max && !page.rows.is_empty();
                if is_too_large || page.rows.len() == limits.rows_max {
                    return ControlFlow::Break(());
                }
                page.rows.push(row);
            }
            ControlFlow::Continue(())
        })?;
        decoded.map(|()| page)
    }

    /// The position of the last row. `None` if there has never been a row: a trim keeps the last.
    pub fn last(&self) -> Result<Option<FeedPosition>, Error> {
        match self.recent.last() {
            Some(last) => Ok(Some(last)),
            None => self.last_until(u64::MAX),
        }
    }

    /// The position of the last row at or before `index`, unless it was trimmed.
    pub fn last_until(&self, index: u64) -> Result<Option<FeedPosition>, Error> {
        let end = Key::Outbox { group: self.group, index: index.saturating_add(1), seq: 0 };
        let range = KeyRange::outbox(self.group).before(&end);
        let view = self.store.own_view();
        let Some((key, _)) = view.scan_bytes(&range, Order::Descending, 1)?.pop() else {
            return Ok(None);
        };
        position_of(&key)
    }
}

fn position_of(key: &[u8]) -> Result<Option<FeedPosition>, Error> {
    match Key::decode(key)? {
        Key::Outbox { index, seq, .. } => Ok(Some(FeedPosition { index, seq })),
        _ => Ok(None),
    }
}
