//! Event counters of the consensus layer, for metrics.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// A monotonic counter.
#[derive(Debug, Default)]
pub struct Count(AtomicU64);

impl Count {
    pub(crate) fn add(&self) {
        self.add_many(1);
    }

    pub(crate) fn add_many(&self, count: u64) {
        self.0.fetch_add(count, Ordering::Relaxed);
    }

    pub(crate) fn add_micros(&self, time: Duration) {
        self.add_many(u64::try_from(time.as_micros()).unwrap_or(u64::MAX));
    }

    /// The current value.
    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// Event counters since the start.
#[derive(Debug, Default)]
pub struct Counters {
    /// Requests forwarded to a leader on another node.
    pub forwarded: Count,
    /// Forwarded requests that failed or were refused.
    pub forwards_failed: Count,
    /// Forwarded requests received from other nodes.
    pub forwards_received: Count,
    /// Proposals that were retried.
    pub proposals_repeated: Count,
    /// Commands proposed at this node as the leader, and applied.
    pub proposals: Count,
    /// The total time from proposal to apply of these commands, in microseconds.
    pub proposals_micros: Count,
    /// Log entries applied.
    pub applied_entries: Count,
    /// The total time spent applying after the commit, in microseconds.
    pub apply_micros: Count,
    /// Successful rounds of read barriers with at least one reader.
    pub barrier_rounds: Count,
    /// Failed rounds of read barriers.
    pub barriers_failed: Count,
    /// Readers that waited for a barrier.
    pub barrier_readers: Count,
    /// Snapshots sent to peers.
    pub snapshots_sent: Count,
    /// Failed attempts to send a snapshot.
    pub snapshots_failed: Count,
    /// Snapshots installed from peers.
    pub snapshots_installed: Count,
    /// Comparisons of replica digests.
    pub digests_compared: Count,
    /// Comparisons that found differing replicas.
    pub digests_differed: Count,
    /// Requests of peers that came from the wrong node.
    pub requests_refused: Count,
}
