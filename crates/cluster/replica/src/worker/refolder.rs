//! Proposes the pages of refolds, in the anchors groups that this node leads.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::TokioRuntime;
use acquaint_error::Error;

use super::{Progress, Worker};
use crate::replica::Replica;

/// The pause between two searches for work.
const INTERVAL: Duration = Duration::from_millis(500);
/// The longest wait for one page.
const PAGE_TIMEOUT: Duration = Duration::from_secs(10);

/// The worker that proposes the pages.
pub struct Refolder(Weak<Replica<TokioRuntime>>);

impl Refolder {
    /// Creates the worker.
    pub fn new(replica: &Arc<Replica<TokioRuntime>>) -> Self {
        Self(Arc::downgrade(replica))
    }
}

impl Worker for Refolder {
    fn name(&self) -> String {
        "refolder".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(replica) = self.0.upgrade() else {
            return Ok(Progress::Finished);
        };
        let mut progress = Progress::Idle;
        for group in replica.anchors_groups() {
            if !replica.group(group)?.is_leader() {
                continue;
            }
            replica.release_expired_holds(group).await?;
            if replica.has_refolds(group)? {
                replica.refold(group, None, PAGE_TIMEOUT).await?;
                progress = Progress::More;
            }
        }
        Ok(progress)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}
