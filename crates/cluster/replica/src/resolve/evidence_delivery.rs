//! Delivers the evidence in an anchors group's outbox to one identity group.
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
//! - Rows accumulate for the next command while one is applied. If the identity group has several
//!   workspaces, a command has fewer rows: those of others wait until it is applied.
//! - Each identity group has its own worker, so a slow group delays no other. The worker skips the
//!   rows of the others, and trims at the lowest watermark.
//! - It works on the node that leads the anchors group. The rows stay in the outbox after an error.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::Group;
use acquaint_consensus::runtime::{Instant as _, Runtime};
use acquaint_error::Error;
use acquaint_feed::{Outbox, OutboxPage, PageLimits, Watermark, Watermarks};
use acquaint_storage::command::{AnchorsCommand, IdentityCommand, IdentityOutcome};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{SlotMap, Store};
use tokio::sync::{Notify, watch};

use super::upcoming_rows::{UpcomingRows, command_bytes_max};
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
/// The shortest time between two commands without rows. They store a watermark that has passed only
/// rows of other groups, which a node needs after its start or a snapshot.
const EMPTY_INTERVAL: Duration = Duration::from_secs(2);
/// Rows of other groups that one piece of work skips.
const SKIPPED_ROWS_MAX: usize = 4_000;

/// The resources of the delivery.
pub struct Parts<R: Runtime> {
    /// The store.
    pub store: Store,
    /// The outbox of the anchors group.
    pub outbox: Outbox,
    /// The number of the anchors group.
    pub number: u16,
    /// The groups of the cluster.
    pub slot_map: SlotMap,
    /// The anchors group.
    pub anchors: Group<R>,
    /// The identity group.
    pub identity: Group<R>,
    /// Its watermark in this outbox.
    pub watermark: Arc<Watermark>,
    /// The watermarks of all identity groups.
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
    /// The watermark after the last command. This node may not have applied it yet.
    confirmed: FeedPosition,
    /// The time of the last command without rows.
    empty_at: Option<R::Instant>,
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
            confirmed: FeedPosition::default(),
            empty_at: None,
            delivered: 0,
            is_quiet: false,
            is_untrimmed: false,
        }
    }
}

impl<R: Runtime> Worker for EvidenceDelivery<R> {
    fn name(&self) -> String {
        let (from, to) = (self.parts.outbox.group(), self.parts.identity.id());
        match self.parts.slot_map.identity_groups {
            1 => format!("evidence-delivery/{from}"),
            _ => format!("evidence-delivery/{from}/{to}"),
        }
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
        let is_read = self.read()?;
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
        Ok(if is_delivered || !is_read { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        if self.parts.anchors.is_leader() {
            let due = self.until_empty_command();
            let hint = pin!(self.parts.hints.changed());
            self.is_quiet = R::timeout(due.unwrap_or(IDLE), hint).await.is_err() && due.is_none();
        } else {
            self.parts.anchors.wait_for_leadership().await;
        }
    }
}

impl<R: Runtime> EvidenceDelivery<R> {
    /// Reads new rows, in order. False if it has paused among the rows of other groups.
    fn read(&mut self) -> Result<bool, Error> {
        self.parts.outbox.drop_through(self.parts.watermarks.at(self.parts.number));
        self.upcoming.skip_through(self.parts.watermark.at(None));
        let mut skipped = 0;
        while self.upcoming.has_room() && skipped < SKIPPED_ROWS_MAX {
            let mut page = self.parts.outbox.after(self.upcoming.read_through(), PAGE)?;
            let Some(last) = page.last() else { break };
            if self.parts.slot_map.identity_groups > 1 {
                skipped += self.remove_others(&mut page)?;
            }
            self.upcoming.push(page);
            self.upcoming.skip_through(last);
        }
        Ok(skipped < SKIPPED_ROWS_MAX)
    }

    /// Removes the rows of other identity groups, and returns their number.
    fn remove_others(&self, page: &mut OutboxPage) -> Result<usize, Error> {
        let all = std::mem::take(&mut page.rows);
        let count = all.len();
        for (position, row) in all {
            let Some(group) = self.parts.workspaces.identity_group(row.workspace) else {
                let message = format!("this node has not received workspace {} yet", row.workspace);
                return Err(Error::Unavailable { message });
            };
            if group == self.parts.identity.id() {
                page.rows.push((position, row));
            }
        }
        Ok(count - page.rows.len())
    }

    /// The time until a command without rows is due. `None` if the stored watermark is current.
    fn until_empty_command(&self) -> Option<Duration> {
        let stored = self.parts.watermark.stored().max(self.confirmed);
        (stored < self.upcoming.read_through()).then(|| {
            self.empty_at.map_or(Duration::ZERO, |at| EMPTY_INTERVAL.saturating_sub(at.elapsed()))
        })
    }

    /// Proposes one command. False when there was none.
    async fn deliver(&mut self) -> Result<bool, Error> {
        let Parts { workspaces, slot_map, identity, outbox, .. } = &self.parts;
        let is_shared = workspaces.count_in(identity.id()) > 1;
        let (from, bytes_max) =
            (outbox.group(), command_bytes_max(is_shared, slot_map.anchors_groups));
        let (count, command) = match self.upcoming.next(from, bytes_max) {
            Some(next) => next,
            None if self.until_empty_command() == Some(Duration::ZERO) => {
                let through = self.upcoming.read_through();
                (0, IdentityCommand::Overtake { from, rows: Vec::new(), through })
            }
            None => return Ok(false),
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
            IdentityOutcome::Observed { pending, watermark } => {
                self.confirmed = watermark;
                if count == 0 {
                    self.empty_at = Some(R::Instant::now());
                }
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
