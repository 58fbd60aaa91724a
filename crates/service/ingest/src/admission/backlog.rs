//! The limits on evidence that waits for identity.
//!
//! With `ack=durable`, a sender does not wait for the identity of its messages. Three limits keep
//! it from building up a backlog. Its messages wait before the proposal while too many others are
//! in progress, its response is delayed while too much evidence of its workspace waits, and it is
//! refused while that evidence is too old. Deferred work, such as a large repair or the build of
//! new rules, is no waiting evidence.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_api::limits::BATCH_MESSAGES_MAX;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::LastEvidence;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout, timeout_at};

use super::{Admission, Permit};
use crate::batcher::entries::Entry;
use crate::batcher::gather::Gather;

/// The lowest limit for the admitted messages of a workspace. One batch of any size can be proposed
/// while the response to another is delayed.
const ADMITTED_MESSAGES_MIN: u64 = 2 * BATCH_MESSAGES_MAX as u64;

/// The limit for messages with `ack=durable` between their proposal and their response.
#[derive(Clone, Debug)]
pub(super) struct DurableLimit {
    messages_max: u32,
    /// One permit for each message. Requests receive theirs in the order of their arrival.
    permits: Arc<Semaphore>,
}

impl Permit<'_> {
    /// Waits until so many messages with `ack=durable` may be proposed. Without this limit,
    /// concurrent requests would all be stored before any of their evidence counts as waiting.
    ///
    /// Fails after half of `ingest.wait_ms_max`, or if the evidence has become too old meanwhile.
    pub(super) async fn admit_durable(&mut self, messages: usize) -> Result<(), Error> {
        let DurableLimit { messages_max, permits } = self.durable_limit();
        let count = u32::try_from(messages).unwrap_or(u32::MAX).min(messages_max);
        let wait_max = self.admission.local.wait_max() / 2;
        let Ok(Ok(admitted)) = timeout(wait_max, permits.acquire_many_owned(count)).await else {
            return Err(Error::Overloaded {
                message: format!(
                    "messages with ack=durable of workspace `{}` have exceeded the limit of \
                     {messages_max} in progress for {} ms: send fewer at once, or raise \
                     ingest.evidence_rows_max",
                    self.workspace.name,
                    wait_max.as_millis()
                ),
            });
        };
        self.durable = Some(admitted);
        self.admission.check_evidence_age(self.workspace)
    }

    /// The limit of the workspace. It starts anew when the setting changes.
    fn durable_limit(&self) -> DurableLimit {
        let messages_max =
            self.admission.local.config().ingest.evidence_rows_max.max(ADMITTED_MESSAGES_MIN);
        let messages_max = u32::try_from(messages_max).unwrap_or(u32::MAX);
        let mut in_progress = self.admission.shares.lock();
        let limit = &mut in_progress.entry(self.workspace.id).or_default().durable;
        limit.take_if(|limit| limit.messages_max != messages_max);
        let new = || DurableLimit {
            messages_max,
            permits: Arc::new(Semaphore::new(messages_max as usize)),
        };
        limit.get_or_insert_with(new).clone()
    }
}

impl Admission {
    /// Rejects messages of a group whose outbox is full, because the identity group of their
    /// workspace cannot keep up.
    pub(super) async fn check_backlogs(
        &self,
        workspace: WorkspaceId,
        entries: &[Entry],
    ) -> Result<(), Error> {
        let rows_max = self.local.config().ingest.outbox_rows_max;
        for entry in entries {
            let (backlog, delivered) = self.local.replica().backlog(entry.number)?;
            let reported = self.local.replica().remote_waiting_rows(entry.number);
            let rows = match reported.or_else(|| backlog.rows_in_memory(delivered)) {
                Some(rows) => rows,
                None => {
                    let backlog = Arc::clone(backlog);
                    self.local.read_disk(move || Ok(backlog.rows(delivered)?)).await?
                }
            };
            if rows >= rows_max
                && self.local.replica().watermarks.is_slowest(entry.number, workspace)
            {
                return Err(Error::Overloaded {
                    message: format!(
                        "outbox of {} exceeds the limit of {rows_max} rows ({rows} waiting, see ingest.outbox_rows_max)",
                        entry.group
                    ),
                });
            }
        }
        Ok(())
    }

    /// Delays a response until identity has applied the evidence of the workspace that now exceeds
    /// `ingest.evidence_rows_max`, and not beyond `deadline`. Each anchors group has an equal part
    /// of the limit.
    pub(super) async fn pace(&self, workspace: WorkspaceId, deadline: Instant) {
        let groups = u64::from(self.local.slot_map().anchors_groups);
        let rows_max = self.local.config().ingest.evidence_rows_max.div_ceil(groups);
        let mut excess = LastEvidence::new(workspace);
        for (number, gather) in (0..).zip(&self.gathers) {
            if let Some(position) = gather.excess_evidence(workspace, rows_max) {
                excess.add_row(number, position);
            }
        }
        // After this time, further requests are refused anyway.
        let deadline = deadline.min(Instant::now() + self.evidence_age_max());
        // The messages are durable, so a timeout is no failure.
        let _ = timeout_at(deadline, self.local.replica().wait_identified(excess)).await;
    }

    fn evidence_age_max(&self) -> Duration {
        Duration::from_millis(self.local.config().ingest.evidence_age_ms_max)
    }

    /// Refuses messages that would not wait for identity, while older evidence of their workspace
    /// does.
    pub(super) fn check_evidence_age(&self, workspace: &Workspace) -> Result<(), Error> {
        let age_max = self.evidence_age_max();
        let since = |gather: &Gather| gather.evidence_waits_since(workspace.id);
        let oldest = self.gathers.iter().filter_map(since).min();
        let age = oldest.map(|since| since.elapsed()).filter(|age| *age > age_max);
        let Some(age) = age else {
            return Ok(());
        };
        Err(Error::Overloaded {
            message: format!(
                "evidence of workspace `{}` has waited for identity for {} ms, which exceeds the limit of {} ms \
                 for ack=durable (ingest.evidence_age_ms_max)",
                workspace.name,
                age.as_millis(),
                age_max.as_millis()
            ),
        })
    }
}
