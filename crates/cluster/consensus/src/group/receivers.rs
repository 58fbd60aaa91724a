//! Bounds the log that a leader keeps for members that are behind its usual limits.
//!
//! The receiver of a snapshot needs the log after it, and openraft purges no entry that it still
//! streams to a member. Beyond the bound such a member loses its claim, and gets a new snapshot.

use acquaint_transport::NodeId;

use super::Group;
use crate::error::Error;
use crate::runtime::Runtime;

impl<R: Runtime> Group<R> {
    /// The last index up to `through` that no snapshot needs.
    pub(super) async fn before_receivers(&self, through: u64) -> Result<u64, Error> {
        let transfers = &self.state().transfers;
        let is_sending = transfers.purge_limit().is_some_and(|index| index < through);
        let streamed = self.streamed_before(through);
        if (is_sending || !streamed.is_empty()) && self.is_log_unaffordable().await? {
            tracing::warn!(
                group = %self.id(),
                log_bytes = self.log().bytes_from(0),
                "cannot keep more log for a member that is behind: it gets a new snapshot"
            );
            transfers.end_before(through);
            streamed.into_iter().for_each(|node| self.inner.starter.network.interrupt(node));
        }
        Ok(transfers.purge_limit().map_or(through, |index| through.min(index)))
    }

    /// The members that receive entries from before an index.
    fn streamed_before(&self, index: u64) -> Vec<NodeId> {
        let status = self.own_status();
        let needed = status.purged.unwrap_or(0)..index;
        let alive = status.followers.iter().filter(|one| one.is_alive());
        let behind = alive.filter(|one| one.matched.is_some_and(|last| needed.contains(&last)));
        behind.map(|one| one.node).collect()
    }

    /// A log that is smaller than the group is cheaper than another snapshot.
    async fn is_log_unaffordable(&self) -> Result<bool, Error> {
        if self.is_disk_short() {
            return Ok(true);
        }
        let (state, bytes) = (self.state().clone(), self.log().bytes_from(0));
        if bytes <= self.limits().receiver_log_bytes_max {
            return Ok(false);
        }
        let size = self.blocking(move || state.store.group_bytes(state.group, &state.slot_map));
        Ok(bytes > size.await??)
    }
}
