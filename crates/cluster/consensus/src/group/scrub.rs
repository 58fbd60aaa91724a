//! Removes old entries from the log and the snapshots of a replica, whatever the log would keep.

use futures::future::BoxFuture;

use crate::error::Error;
use crate::group::Group;
use crate::runtime::Runtime;

impl<R: Runtime> Group<R> {
    /// Whether a hold needs entries up to `through`. Its reader already has the first held entry.
    #[must_use]
    pub fn holds_log(&self, through: u64) -> bool {
        through.checked_sub(1).is_some_and(|before| self.before_hold(before) != Some(before))
    }

    /// Purges the log up to an entry, and deletes the snapshots from before it. A transfer
    /// of such a snapshot begins again. Returns whether both are durable; until then, repeat it.
    #[inline(never)]
    pub fn scrub_log(&self, through: u64) -> BoxFuture<'_, Result<bool, Error>> {
        Box::pin(async move {
            let state = self.inner.state.clone();
            state.arrival.refuse_before(through);
            if !self.blocking(move || state.discard_snapshots_before(through)).await?? {
                return Ok(false);
            }
            if self.is_empty() {
                return Ok(true);
            }
            if self.own_applied() < through {
                return Ok(false);
            }
            self.purge_to(through).await?;
            let purged = self.log().store_purge::<R>().await;
            Ok(purged.map_err(|error| self.stopped_because(error.to_string()))? >= Some(through))
        })
    }
}
