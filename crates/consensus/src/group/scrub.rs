//! Removes old entries from the log and the snapshots of a replica, whatever the log would keep.

use crate::error::Error;
use crate::group::Group;
use crate::runtime::Runtime;
use crate::state::worker::blocking;

impl<R: Runtime> Group<R> {
    /// Whether a hold needs entries up to `through`. Its reader already has the first held entry.
    #[must_use]
    pub fn holds_log(&self, through: u64) -> bool {
        through.checked_sub(1).is_some_and(|before| self.before_hold(before) != Some(before))
    }

    /// Purges the log up to an applied entry, and deletes the snapshots from before it. A transfer
    /// of such a snapshot begins again. Returns whether both are durable; until then, repeat it.
    pub async fn scrub_log(&self, through: u64) -> Result<bool, Error> {
        let state = self.inner.state.clone();
        let discarded = blocking::<R, _>(self.inner.limits.threading, move || {
            let Some(_no_export) = state.exports.making.try_lock() else { return Ok(false) };
            state.exports.forget_before(through);
            state.store.remove_snapshots_before(state.group, through)?;
            Ok(true)
        });
        if !discarded.await? {
            return Ok(false);
        }
        self.purge_to(through).await?;
        let purged = self.log().store_purge::<R>().await;
        Ok(purged.map_err(|error| self.stopped_because(error.to_string()))? >= Some(through))
    }
}
