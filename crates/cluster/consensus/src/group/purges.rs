//! Keeps the logs of a node small.
//!
//! - A busy log keeps entries up to its limits, for members that fall behind.
//! - A node that is idle or stops purges all that every member has applied, and shrinks its store.
//!   A member that does not answer prevents this purge, so that it needs no snapshot later.

use std::time::Duration;

use acquaint_transport::NodeId;
use futures::future::{BoxFuture, join_all};

use super::Group;
use crate::error::Error;
use crate::rpc::protocol::{Answer, Request};
use crate::runtime::{Runtime, Select2, WatchReceiver, WatchReceiverOf};
use crate::state::worker::blocking;

/// The applied entries that a log always keeps, whatever their size, so that a purge does not
/// interfere with applying.
const LOG_KEEP_ENTRIES_MIN: u64 = 16;
/// A node is idle if it writes less between two purges.
const IDLE_BYTES_MAX: u64 = 64 << 10;
/// The sizes of a log and of the write-ahead log from which on shrinking them is worth a flush.
const LOG_BYTES_MIN: u64 = 256 << 10;
const WAL_BYTES_MIN: u64 = 1 << 20;
/// The longest wait for the progress of a member, and for a purge.
const WAIT_MAX: Duration = Duration::from_secs(1);

/// Purges the logs and the abandoned snapshots of all groups at intervals until the node stops.
pub(crate) async fn run<R: Runtime>(
    groups: Vec<Group<R>>,
    interval: Duration,
    mut stopped: WatchReceiverOf<R, bool>,
) {
    let written = || groups.first().map_or(0, |group| group.state().store.unshrunk_bytes());
    let mut before = written();
    while let Select2::Second(()) = R::select2(stopped.changed(), R::sleep(interval)).await {
        for group in &groups {
            if group.state().arrival.is_receiving() {
                let state = group.inner.state.clone();
                logged(group, group.blocking(move || state.arrival.age(interval)).await);
            }
        }
        if written().saturating_sub(before) <= IDLE_BYTES_MAX {
            shrink(&groups).await;
        } else {
            for group in &groups {
                logged(group, group.purge().await);
            }
        }
        before = written();
    }
}

/// Purges what every member has applied, and frees the space on disk.
pub(crate) async fn shrink<R: Runtime>(groups: &[Group<R>]) {
    let purges = groups.iter().map(|group| async move { logged(group, group.shrink_log().await) });
    let has_purged = join_all(purges).await.contains(&true);
    let Some(group) = groups.first() else { return };
    let store = group.state().store.clone();
    if has_purged || store.unshrunk_bytes() >= WAL_BYTES_MIN {
        let shrunk = blocking::<R, _>(group.limits().threading, move || Ok(store.shrink()?));
        if let Err(error) = shrunk.await {
            tracing::warn!(%error, "cannot shrink the store");
        }
    }
}

fn logged<R: Runtime, T: Default>(group: &Group<R>, purged: Result<T, Error>) -> T {
    purged.unwrap_or_else(|error| {
        tracing::warn!(group = %group.id(), %error, "cannot purge the log");
        T::default()
    })
}

impl<R: Runtime> Group<R> {
    /// Purges old log entries beyond the limits on number and bytes. Returns the last index to be
    /// purged; the purge itself follows soon after.
    ///
    /// Only applied entries are purged. The purge follows their effects in the same write-ahead
    /// log.
    #[inline(never)]
    pub fn purge(&self) -> BoxFuture<'_, Result<Option<u64>, Error>> {
        Box::pin(self.purge_also(None))
    }

    /// The same, and at least up to an index that no member needs.
    async fn purge_also(&self, unneeded: Option<u64>) -> Result<Option<u64>, Error> {
        if self.is_empty() || self.is_closed() {
            return Ok(None);
        }
        let applied = self.own_applied();
        let keep = self.inner.limits.log_keep_entries;
        let by_count = applied.checked_sub(keep);
        let by_bytes = self.log().surplus();
        let by_bytes = by_bytes.and_then(|surplus| {
            let highest = applied.checked_sub(keep.min(LOG_KEEP_ENTRIES_MIN))?;
            Some(surplus.min(highest))
        });
        let Some(through) = by_count.max(by_bytes).max(unneeded) else {
            return Ok(None);
        };
        let Some(through) = self.before_hold(through) else {
            return Ok(None);
        };
        self.purge_to(self.before_receivers(through).await?).await
    }

    /// Begins to purge the log up to an applied entry, and returns its index unless it is gone.
    pub(super) async fn purge_to(&self, through: u64) -> Result<Option<u64>, Error> {
        if self.status().purged.is_some_and(|purged| purged >= through) {
            return Ok(None);
        }
        let raft = self.raft();
        let fatal = |fatal| self.stopped(&fatal);
        // openraft purges only entries covered by a snapshot. The state on disk counts as one: see
        // `Marker`.
        raft.trigger().snapshot().await.map_err(fatal)?;
        let after = self.inner.limits.propose_timeout;
        raft.wait(Some(after))
            .metrics(
                |metrics| metrics.snapshot.is_some_and(|id| id.index >= through),
                "a snapshot covers the purged entries",
            )
            .await
            .map_err(|_| self.timed_out(after))?;
        let trigger = raft.trigger();
        trigger.purge_log(through).await.map_err(fatal)?;
        Ok(Some(through))
    }

    /// Purges the start of the log, so that a new member gets a snapshot, whose rate is bounded.
    pub(super) async fn purge_start(&self) -> Result<(), Error> {
        if self.own_status().purged.is_none()
            && let Some(through) = self.purge_also(Some(0)).await?
        {
            self.wait_purged(through).await;
        }
        Ok(())
    }

    async fn wait_purged(&self, through: u64) {
        let wait = self.raft().wait(Some(WAIT_MAX));
        let purged = wait.metrics(|now| now.purged.is_some_and(|id| id.index >= through), "purge");
        // openraft delays a purge while it replicates the entries.
        let _ = purged.await;
    }

    fn is_log_large(&self) -> bool {
        self.log().bytes_from(0) >= LOG_BYTES_MIN
    }

    fn peers(&self) -> Vec<NodeId> {
        let members = self.members();
        let all = members.voters.union(&members.learners).copied();
        all.filter(|node| *node != self.node_id()).collect()
    }

    /// Returns whether much was purged.
    async fn shrink_log(&self) -> Result<bool, Error> {
        let before = self.log().bytes_from(0);
        let unneeded = if self.is_log_large() { self.applied_by_all().await } else { None };
        let Some(through) = self.purge_also(unneeded).await?.filter(|_| unneeded.is_some()) else {
            return Ok(false);
        };
        self.wait_purged(through).await;
        let stored = self.log().store_purge::<R>().await;
        stored.map_err(|error| self.stopped_because(error.to_string()))?;
        Ok(before.saturating_sub(self.log().bytes_from(0)) >= LOG_BYTES_MIN)
    }

    /// The last index that every member has applied. `None` if one does not answer.
    async fn applied_by_all(&self) -> Option<u64> {
        let request = Request::Progress { group: self.id() };
        let asked = self.peers().into_iter().map(|node| self.ask(node, &request, WAIT_MAX));
        join_all(asked).await.into_iter().try_fold(self.own_applied(), |least, answer| match answer
        {
            Ok(Answer::Progress { applied }) => Some(least.min(applied)),
            _ => None,
        })
    }
}
