//! Keeps log entries for a reader outside the group.
//!
//! A hold never stops writes: it has no effect while the entries exceed its limit, or while the
//! free disk space is below twice its minimum.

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

    /// The last index up to `through` that may be purged.
    pub(super) fn before_hold(&self, through: u64) -> Option<u64> {
        let Some(hold) = *self.inner.log_hold.lock() else { return Some(through) };
        let space = self.state().store.disk_space();
        let is_short = space.is_ok_and(|space| space.free_bytes / 2 < space.free_bytes_min);
        if is_short || self.log().bytes_from(hold.from) > hold.bytes_max {
            return Some(through);
        }
        Some(through.min(hold.from.checked_sub(1)?))
    }
}
