//! The shares of the workspaces in the requests that send messages.
//!
//! - The limits for requests and bodies in progress hold for the whole node. If the cluster has
//!   several workspaces, one of them can use half of each, so that the others are still received.
//! - With `ack=durable`, a sender does not wait for the identity of its messages. Two limits keep
//!   it from building up a backlog. Its response is delayed while too much evidence of its
//!   workspace waits, and it is refused while that evidence is too old. Deferred work, such as a
//!   large repair or the build of new rules, is no waiting evidence.

use std::collections::HashMap;
use std::time::Duration;

use acquaint_profile::WorkspaceId;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use super::entries::Entry;
use super::gather::Gather;
use crate::replica::visibility::LastEvidence;
use crate::replica::workspaces::Workspace;
use crate::{Error, Node};

/// The requests with messages in progress, by workspace.
#[derive(Debug, Default)]
pub(crate) struct Shares {
    in_progress: Mutex<HashMap<WorkspaceId, Share>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Share {
    requests: usize,
    bytes: usize,
}

/// A request in progress. It ends when this is dropped.
pub(super) struct InProgress<'a> {
    shares: &'a Shares,
    workspace: WorkspaceId,
    bytes: usize,
}

impl Drop for InProgress<'_> {
    fn drop(&mut self) {
        let mut in_progress = self.shares.in_progress.lock();
        if let Some(share) = in_progress.get_mut(&self.workspace) {
            share.requests -= 1;
            share.bytes -= self.bytes;
            if share.requests == 0 {
                in_progress.remove(&self.workspace);
            }
        }
    }
}

impl Node {
    /// Begins a request, unless its workspace uses its whole share of the node.
    pub(super) fn take_share(
        &self,
        workspace: &Workspace,
        entries: &[Entry],
    ) -> Result<InProgress<'_>, Error> {
        let bytes = entries.iter().map(|entry| entry.batch.bytes).sum();
        let config = self.config();
        let bytes_max =
            usize::try_from(config.ingest.in_flight_bytes_max / 2).unwrap_or(usize::MAX);
        let requests_max = config.http.requests_in_flight_max.div_ceil(2);
        let mut in_progress = self.shares.in_progress.lock();
        let share = in_progress.entry(workspace.id).or_default();
        let is_alone = share.requests == 0 || self.workspaces().count() == 1;
        let exceeded = match () {
            () if is_alone => None,
            () if share.requests >= requests_max => {
                Some(format!("{requests_max} requests, half of http.requests_in_flight_max"))
            }
            () if share.bytes.saturating_add(bytes) > bytes_max => {
                Some(format!("{bytes_max} bytes, half of ingest.in_flight_bytes_max"))
            }
            () => None,
        };
        if let Some(limit) = exceeded {
            let name = &workspace.name;
            let message =
                format!("messages in progress of workspace `{name}` exceed its share of {limit}");
            return Err(Error::Overloaded { message });
        }
        share.requests += 1;
        share.bytes += bytes;
        Ok(InProgress { shares: &self.shares, workspace: workspace.id, bytes })
    }

    /// Delays a response until identity has applied the evidence of the workspace that now exceeds
    /// `ingest.evidence_rows_max`, and not beyond `deadline`. Each anchors group has an equal part
    /// of the limit.
    pub(super) async fn pace(&self, workspace: WorkspaceId, deadline: Instant) {
        let groups = u64::from(self.slot_map().anchors_groups);
        let rows_max = self.config().ingest.evidence_rows_max.div_ceil(groups);
        let mut excess = LastEvidence::new(workspace);
        for (number, gather) in (0..).zip(&self.gathers) {
            if let Some(position) = gather.excess_evidence(workspace, rows_max) {
                excess.add_row(number, position);
            }
        }
        // After this time, further requests are refused anyway.
        let deadline = deadline.min(Instant::now() + self.evidence_age_max());
        // The messages are durable, so a timeout is no failure.
        let _ = timeout_at(deadline, self.replica().wait_identified(excess)).await;
    }

    fn evidence_age_max(&self) -> Duration {
        Duration::from_millis(self.config().ingest.evidence_age_ms_max)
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
