//! Keeps log entries for a reader outside the group.
//!
//! A hold never stops writes: it has no effect while the entries exceed its limit, or while the
//! free disk space is below twice its minimum.
//!
//! It also delays the departure of a replica: the logs of its successors begin at their snapshots.

use crate::group::Group;
use crate::runtime::Runtime;

/// The entries that a purge spares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogHold {
    /// The index of the first one.
    pub from: u64,
    /// The approximate limit of their size.
    pub bytes_max: u64,
}

impl<R: Runtime> Group<R> {
    /// Replaces the hold on the log of this replica.
    pub fn hold_log(&self, hold: Option<LogHold>) {
        *self.inner.log_hold.lock() = hold;
    }

    /// Whether a hold needs entries from before the present membership. New voters have all others.
    pub(super) fn holds_earlier_log(&self) -> bool {
        let changed = self.state().membership().ok().and_then(|stored| *stored.log_id());
        changed.is_some_and(|changed| self.holds_log(changed.index))
    }

    /// The last index up to `through` that may be purged.
    pub(super) fn before_hold(&self, through: u64) -> Option<u64> {
        let Some(hold) = *self.inner.log_hold.lock() else { return Some(through) };
        if self.is_disk_short() || self.log().bytes_from(hold.from) > hold.bytes_max {
            return Some(through);
        }
        Some(through.min(hold.from.checked_sub(1)?))
    }

    /// Whether the free disk space is below twice its minimum.
    pub(super) fn is_disk_short(&self) -> bool {
        let space = self.state().store.disk_space();
        space.is_ok_and(|space| space.free_bytes / 2 < space.free_bytes_min)
    }
}
