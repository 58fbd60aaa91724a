//! The conditions of responses: what this node shows after a write, and in a strong read.
//!
//! ```text
//! committed ─► applied on this node ─► its evidence applied on this node ─► lookups show it
//! ```
//!
//! They depend only on the replica, so a simulation checks them under faults.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_consensus::Runtime;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_storage::GroupId;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, MessageOutcome};
use acquaint_storage::row::FeedPosition;
use futures::future::{BoxFuture, try_join_all};

use crate::proposals::propose;
use crate::replica::Replica;

/// The last outbox row with evidence of some messages of a workspace, by the number of the anchors
/// group.
pub struct LastEvidence {
    workspace: WorkspaceId,
    positions: BTreeMap<u16, FeedPosition>,
}

impl LastEvidence {
    /// No evidence of a workspace.
    pub fn new(workspace: WorkspaceId) -> Self {
        Self { workspace, positions: BTreeMap::new() }
    }

    /// Adds the evidence of messages that an anchors group has applied.
    pub fn add(&mut self, number: u16, outcomes: &[MessageOutcome]) {
        if let Some(position) = outcomes.iter().filter_map(|outcome| outcome.outbox).max() {
            self.add_row(number, position);
        }
    }

    /// Adds the evidence up to a row in the outbox of an anchors group.
    pub fn add_row(&mut self, number: u16, position: FeedPosition) {
        let known = self.positions.entry(number).or_default();
        *known = position.max(*known);
    }
}

impl<R: Runtime> Replica<R> {
    /// Waits until this node has applied a committed command. The leader of the group may have
    /// applied it earlier.
    #[inline(never)]
    pub fn wait_applied(
        &self,
        group: GroupId,
        index: u64,
        within: Duration,
    ) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let group = self.group(group)?;
            if group.applied() >= index {
                return Ok(());
            }
            let waited = group.wait_applied(index, within).await;
            waited.map(drop).map_err(|error| match error {
                acquaint_consensus::Error::Timeout { .. } => Error::Unavailable {
                    message: format!(
                        "the change is committed, but this node has not applied it in time ({})",
                        group.id()
                    ),
                },
                error => Error::Consensus(error),
            })
        })
    }

    /// Waits until identity includes the evidence of applied messages. The caller sets a timeout.
    #[inline(never)]
    pub fn wait_identified(&self, evidence: LastEvidence) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            for (number, position) in evidence.positions {
                self.watermarks.wait_workspace(number, evidence.workspace, position).await;
            }
        })
    }

    /// Waits until identity includes every interaction that this node has applied.
    ///
    /// Interactions that were acknowledged with `ack=durable`, or whose client got no response, are
    /// stored before identity includes them.
    #[inline(never)]
    pub fn wait_all_identified(&self, within: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let asked = (0..self.slot_map.anchors_groups).map(|one| self.last_evidence(one, None));
            for (number, last) in (0..).zip(try_join_all(asked).await?) {
                if let Some(last) = last {
                    self.wait_identity(number, last, within).await?;
                }
            }
            Ok(())
        })
    }

    /// Waits until the identity group has applied an outbox row.
    pub(crate) async fn wait_identity(
        &self,
        number: u16,
        position: FeedPosition,
        within: Duration,
    ) -> Result<(), Error> {
        let waited = R::timeout(within, self.watermarks.wait(number, position)).await;
        waited.map_err(|_| Error::Unavailable {
            message: "the identity group did not apply the evidence in time".to_owned(),
        })
    }

    /// Proposes a decision of an operator to an identity group, and returns its outcome once this
    /// node has applied it.
    pub async fn decide(
        &self,
        group: GroupId,
        command: &IdentityCommand,
        within: Duration,
    ) -> Result<IdentityOutcome, Error> {
        let committed = propose(&self.store, self.group(group)?, command).await?;
        self.wait_applied(group, committed.index, within).await?;
        if let IdentityOutcome::Taken { pending: true } = committed.outcome {
            self.wake_steps(group);
        }
        Ok(committed.outcome)
    }
}
