//! The shares of the workspaces in the requests that send messages.
//!
//! - The limits for requests and bodies in progress hold for the whole node. If the cluster has
//!   several workspaces, one of them can use half of each, so that the others are still received.
//! - A request counts with an estimate of its size before its messages are parsed. The size is
//!   raised while they are normalized. The only request of a workspace can exceed the share.
//! - With `ack=durable`, a sender does not wait for the identity of its messages. Three limits keep
//!   it from building up a backlog. Its messages wait before the proposal while too many others are
//!   in progress, its response is delayed while too much evidence of its workspace waits, and it is
//!   refused while that evidence is too old. Deferred work, such as a large repair or the build of
//!   new rules, is no waiting evidence.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_api::ErrorCode;
use acquaint_api::limits::{BATCH_MESSAGES_MAX, BATCH_PARSED_BYTES_MAX};
use acquaint_profile::WorkspaceId;
use acquaint_replica::{Error, LastEvidence};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout, timeout_at};

use crate::Ingest;
use crate::batcher::gather::Gather;

/// The lowest limit for the admitted messages of a workspace. One batch of any size can be proposed
/// while the response to another is delayed.
const ADMITTED_MESSAGES_MIN: u64 = 2 * BATCH_MESSAGES_MAX as u64;

/// The requests with messages in progress, by workspace.
#[derive(Debug, Default)]
pub(crate) struct Shares {
    in_progress: Mutex<HashMap<WorkspaceId, Share>>,
}

#[derive(Debug, Default)]
struct Share {
    requests: usize,
    bytes: usize,
    admission: Option<Admission>,
}

/// The limit for messages with `ack=durable` between their proposal and their response.
#[derive(Clone, Debug)]
struct Admission {
    messages_max: u32,
    /// One permit for each message. Requests receive theirs in the order of their arrival.
    permits: Arc<Semaphore>,
}

/// A request in progress. It ends when this is dropped.
pub(crate) struct InProgress<'a> {
    ingest: &'a Ingest,
    workspace: &'a Workspace,
    bytes: usize,
    admitted: Option<OwnedSemaphorePermit>,
}

impl Drop for InProgress<'_> {
    fn drop(&mut self) {
        let mut in_progress = self.ingest.shares.in_progress.lock();
        if let Some(share) = in_progress.get_mut(&self.workspace.id) {
            share.requests -= 1;
            share.bytes -= self.bytes;
            if share.requests == 0 {
                in_progress.remove(&self.workspace.id);
            }
        }
    }
}

impl InProgress<'_> {
    /// Raises the size of the request, unless it is too large, or its workspace then exceeds its
    /// share of the node.
    pub(crate) fn grow_to(&mut self, bytes: usize) -> Result<(), Error> {
        if bytes > BATCH_PARSED_BYTES_MAX {
            let message = format!(
                "size of the parsed batch exceeds the limit of {BATCH_PARSED_BYTES_MAX} bytes: \
                 send fewer messages, or fewer members in the `context`"
            );
            return Err(Error::refused(ErrorCode::TooLarge, message));
        }
        if bytes <= self.bytes {
            return Ok(());
        }
        let mut in_progress = self.ingest.shares.in_progress.lock();
        let share = in_progress.entry(self.workspace.id).or_default();
        let total = (share.bytes - self.bytes).saturating_add(bytes);
        self.ingest.check_share(self.workspace, share.requests, total)?;
        (share.bytes, self.bytes) = (total, bytes);
        Ok(())
    }

    /// Waits until so many messages with `ack=durable` may be proposed. Without this limit,
    /// concurrent requests would all be stored before any of their evidence counts as waiting.
    ///
    /// Fails after half of `ingest.wait_ms_max`, or if the evidence has become too old meanwhile.
    pub(crate) async fn admit_durable(&mut self, messages: usize) -> Result<(), Error> {
        let Admission { messages_max, permits } = self.admission();
        let count = u32::try_from(messages).unwrap_or(u32::MAX).min(messages_max);
        let wait_max = self.ingest.local.wait_max() / 2;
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
        self.admitted = Some(admitted);
        self.ingest.check_evidence_age(self.workspace)
    }

    /// The admission of the workspace. It starts anew when the setting changes.
    fn admission(&self) -> Admission {
        let messages_max =
            self.ingest.local.config().ingest.evidence_rows_max.max(ADMITTED_MESSAGES_MIN);
        let messages_max = u32::try_from(messages_max).unwrap_or(u32::MAX);
        let mut in_progress = self.ingest.shares.in_progress.lock();
        let admission = &mut in_progress.entry(self.workspace.id).or_default().admission;
        admission.take_if(|admission| admission.messages_max != messages_max);
        let new =
            || Admission { messages_max, permits: Arc::new(Semaphore::new(messages_max as usize)) };
        admission.get_or_insert_with(new).clone()
    }
}

impl Ingest {
    /// Begins a request of at least this size, unless its workspace uses its whole share of the
    /// node.
    pub(crate) fn take_share<'a>(
        &'a self,
        workspace: &'a Workspace,
        bytes: usize,
    ) -> Result<InProgress<'a>, Error> {
        let mut in_progress = self.shares.in_progress.lock();
        let share = in_progress.entry(workspace.id).or_default();
        let total = share.bytes.saturating_add(bytes);
        self.check_share(workspace, share.requests + 1, total)?;
        share.requests += 1;
        share.bytes = total;
        Ok(InProgress { ingest: self, workspace, bytes, admitted: None })
    }

    /// Fails if so many requests of this total size exceed the share of a workspace.
    fn check_share(
        &self,
        workspace: &Workspace,
        requests: usize,
        bytes: usize,
    ) -> Result<(), Error> {
        if requests == 1 {
            return Ok(());
        }
        let config = self.local.config();
        let are_several = self.local.workspaces().are_several();
        let (divisor, part) = if are_several { (2, "half") } else { (1, "all") };
        let bytes_max =
            usize::try_from(config.ingest.in_flight_bytes_max / divisor).unwrap_or(usize::MAX);
        let requests_max = config.http.requests_in_flight_max.div_ceil(2);
        let limit = if are_several && requests > requests_max {
            format!("{requests_max} requests, half of http.requests_in_flight_max")
        } else if bytes > bytes_max {
            format!("{bytes_max} bytes, {part} of ingest.in_flight_bytes_max")
        } else {
            return Ok(());
        };
        let name = &workspace.name;
        let message =
            format!("messages in progress of workspace `{name}` exceed its share of {limit}");
        Err(Error::Overloaded { message })
    }

    /// Delays a response until identity has applied the evidence of the workspace that now exceeds
    /// `ingest.evidence_rows_max`, and not beyond `deadline`. Each anchors group has an equal part
    /// of the limit.
    pub(crate) async fn pace(&self, workspace: WorkspaceId, deadline: Instant) {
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
    pub(crate) fn check_evidence_age(&self, workspace: &Workspace) -> Result<(), Error> {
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
