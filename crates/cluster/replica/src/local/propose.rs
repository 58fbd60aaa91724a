//! Proposes the commands of use cases.
//!
//! A proposal returns when this node has applied the command, also if it follows another leader.
//! The next read on this node therefore shows the effect.

use acquaint_error::Error;
use acquaint_storage::GroupId;
use acquaint_storage::command::{Command, RegistryCommand, RegistryOutcome};
use futures::future::BoxFuture;

use crate::{LocalReplica, proposals};

impl LocalReplica {
    /// Proposes a command to the registry.
    #[inline(never)]
    pub fn register(
        &self,
        command: RegistryCommand,
    ) -> BoxFuture<'_, Result<RegistryOutcome, Error>> {
        Box::pin(async move { self.propose(GroupId::Registry, &command).await })
    }

    /// Proposes a command, and returns its outcome once this node has applied it.
    pub async fn propose<C: Command>(
        &self,
        group: GroupId,
        command: &C,
    ) -> Result<C::Outcome, Error> {
        let committed = proposals::propose(self.store(), self.group(group)?, command).await?;
        self.wait_applied(group, committed.index).await?;
        Ok(committed.outcome)
    }

    /// Waits until this node has applied the entry at `index`, which the leader has applied.
    pub async fn wait_applied(&self, group: GroupId, index: u64) -> Result<(), Error> {
        self.replica().wait_applied(group, index, self.wait_max()).await
    }
}
