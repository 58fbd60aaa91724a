//! Deletes old rows of the local feed: on every node, each its own.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_feed::FeedBounds;

use super::{Progress, Worker};
use crate::LocalReplica;

/// The pause between two searches for old rows.
const INTERVAL: Duration = Duration::from_secs(60);

/// The worker that deletes the rows.
pub struct FeedTrimmer {
    local: Weak<LocalReplica>,
}

impl FeedTrimmer {
    /// Start it after every reader of the feed is registered.
    pub fn new(local: &Arc<LocalReplica>) -> Self {
        Self { local: Arc::downgrade(local) }
    }
}

impl Worker for FeedTrimmer {
    fn name(&self) -> String {
        "feed-trimmer".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else {
            return Ok(Progress::Finished);
        };
        let is_more = local.run_blocking(&local, |local| trim(local)).await??;
        Ok(if is_more { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Deletes some old rows. Returns whether there may be more.
fn trim(local: &LocalReplica) -> Result<bool, Error> {
    let replica = local.replica();
    let end = replica.feed.end(&local.store().view())?;
    let config = &local.config().changes;
    // Other nodes copy the feed, and this one does not know how far they are.
    let is_copied = crate::layout(&local.store().view())?.is_some();
    let bounds = FeedBounds {
        passed: if is_copied { Default::default() } else { replica.feed_holds.passed_by_all(end) },
        age_ms_max: i64::from(config.keep_hours) * 3_600_000,
        rows_max: config.entries_max,
    };
    Ok(replica.feed.trim(local.store(), &bounds, local.clock().steady())?)
}
