//! Delivers the evidence in an anchors group's outbox to the identity group.
//!
//! ```text
//! hint ─► rows after the watermark ─► workspaces in turn ─► Observe or Overtake ─► … ─► TrimOutbox
//!                                                                            (at times)
//! ```
//!
//! - Rows are read ahead and sent by workspace in turn. The rows of a quiet workspace therefore
//!   overtake the backlog of a busy one.
//! - The latest rows come from memory. The table is read after a start, and when memory is behind.
//! - Delivery is at least once. It begins at the watermark that the identity group has written, and
//!   a repeated delivery changes nothing.
//! - Rows accumulate for the next command while one is applied. If the cluster has several
//!   workspaces, a command has fewer rows: those of others wait until it is applied.
//! - It works on the node that leads the anchors group. The rows stay in the outbox after an error.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::Group;
use acquaint_consensus::runtime::Runtime;
use acquaint_feed::{Outbox, PageLimits, Watermarks};
use acquaint_storage::Store;
use acquaint_storage::command::{AnchorsCommand, IdentityOutcome};
use acquaint_storage::row::FeedPosition;
use tokio::sync::{Notify, watch};

use super::upcoming_rows::{UpcomingRows, command_bytes_max};
use crate::Error;
use crate::metrics::Metrics;
use crate::proposals::propose_repeatable;
use crate::worker::{Progress, Worker};
use crate::workspaces::Workspaces;

/// The rows that are read together.
const PAGE: PageLimits = PageLimits { rows_max: 1_000, bytes_max: 1 << 20 };
/// Rows delivered before the outbox is trimmed.
const TRIM_ROWS: usize = 8_192;
/// The longest wait for a hint. After it the table is read, and a quiet outbox is trimmed.
const IDLE: Duration = Duration::from_secs(5);

/// The resources of the delivery.
pub struct Parts<R: Runtime> {
    /// The store.
    pub store: Store,
    /// The outbox of the anchors group.
    pub outbox: Outbox,
    /// The number of the anchors group.
    pub number: u16,
    /// The count of all anchors groups.
    pub anchors_groups: u16,
    /// The anchors group.
    pub anchors: Group<R>,
    /// The identity group.
    pub identity: Group<R>,
    /// The evidence that identity has applied.
    pub watermarks: Arc<Watermarks>,
    /// The workspaces with their access keys.
    pub workspaces: Arc<Workspaces>,
    /// Changes when there may be new rows.
    pub hints: watch::Receiver<u64>,
    /// Notified when the identity group has deferred work.
    pub steps: Arc<Notify>,
    /// The metrics.
    pub metrics: Arc<Metrics>,
}

/// The worker that delivers the evidence of one anchors group.
pub struct EvidenceDelivery<R: Runtime> {
    parts: Parts<R>,
    /// Rows that were read and not delivered.
    upcoming: UpcomingRows,
    /// Rows delivered since the last trim.
    delivered: usize,
    /// Whether the last wait ended without a hint.
    is_quiet: bool,
    /// Whether the last attempt to trim failed.
    is_untrimmed: bool,
}

impl<R: Runtime> EvidenceDelivery<R> {
    /// Creates the worker.
    pub fn new(parts: Parts<R>) -> Self {
        Self {
            parts,
            upcoming: UpcomingRows::default(),
            delivered: 0,
            is_quiet: false,
            is_untrimmed: false,
        }
    }
}

impl<R: Runtime> Worker for EvidenceDelivery<R> {
    fn name(&self) -> String {
        format!("evidence-delivery/{}", self.parts.outbox.group())
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.parts.anchors.is_leader() {
            // The next leader delivers rows that this node does not know of.
            self.upcoming = UpcomingRows::default();
            self.delivered = 0;
            return Ok(Progress::Standby);
        }
        if let Some(delay) = *crate::test_delays::EVIDENCE {
            R::sleep(delay).await;
        }
        // Before the table is read: a later hint ends the next wait.
        self.parts.hints.mark_unchanged();
        let is_delivered = self.deliver().await?;
        // A failed trim does not hold up the delivery.
        let trimmed = self.trim().await;
        if let Err(error) = &trimmed
            && !self.is_untrimmed
        {
            let group = self.parts.outbox.group();
            tracing::warn!(%group, %error, "cannot trim old rows; trying again");
        }
        self.is_untrimmed = trimmed.is_err();
        self.is_quiet = false;
        Ok(if is_delivered { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        if self.parts.anchors.is_leader() {
            let hint = pin!(self.parts.hints.changed());
            self.is_quiet = R::timeout(IDLE, hint).await.is_err();
        } else {
            self.parts.anchors.wait_for_leadership().await;
        }
    }
}

impl<R: Runtime> EvidenceDelivery<R> {
    /// Reads new rows, in order.
    fn read(&mut self) -> Result<(), Error> {
        let watermark = self.parts.watermarks.at(self.parts.number);
        self.parts.outbox.drop_through(watermark);
        self.upcoming.skip_through(watermark);
        while self.upcoming.has_room() {
            let page = self.parts.outbox.after(self.upcoming.read_through(), PAGE)?;
            if page.rows.is_empty() {
                return Ok(());
            }
            self.upcoming.push(page);
        }
        Ok(())
    }

    /// Delivers the rows of one command. False when there were none.
    async fn deliver(&mut self) -> Result<bool, Error> {
        self.read()?;
        let Parts { workspaces, anchors_groups, .. } = &self.parts;
        let bytes_max = command_bytes_max(workspaces.are_several(), *anchors_groups);
        let Some((count, command)) = self.upcoming.next(self.parts.outbox.group(), bytes_max)
        else {
            return Ok(false);
        };
        let committed = propose_repeatable(&self.parts.store, &self.parts.identity, &command).await;
        let outcome = match committed {
            Ok(committed) => committed.outcome,
            Err(error) => {
                self.upcoming = UpcomingRows::default();
                return Err(error);
            }
        };
        match outcome {
            // The watermark of this node follows when it has applied the same entry.
            IdentityOutcome::Observed { pending, .. } => {
                if pending {
                    self.parts.steps.notify_one();
                }
            }
            other => {
                self.upcoming = UpcomingRows::default();
                let group = self.parts.outbox.group();
                return Err(Error::Inconsistent(format!(
                    "unexpected outcome for outbox rows of {group}: {other:?}"
                )));
            }
        }
        self.parts.metrics.outbox_rows.inc_by(count as u64);
        self.delivered += count;
        Ok(true)
    }

    /// Deletes delivered rows, if there are many or the outbox is quiet.
    async fn trim(&mut self) -> Result<(), Error> {
        if self.delivered < TRIM_ROWS && !(self.is_quiet && self.delivered > 0) {
            return Ok(());
        }
        let applied = self.parts.watermarks.at(self.parts.number);
        if applied > FeedPosition::default() {
            let command = AnchorsCommand::TrimOutbox { applied };
            propose_repeatable(&self.parts.store, &self.parts.anchors, &command).await?;
        }
        self.delivered = 0;
        Ok(())
    }
}
