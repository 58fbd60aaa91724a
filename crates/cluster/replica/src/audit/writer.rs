//! Writes audit records to the registry, and deletes expired ones.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{Group, TokioRuntime};
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::{AuditClass, GroupId};

use crate::audit::buffer::{AuditBuffer, Waiting};
use crate::machine::audit::extent;
use crate::proposals::propose_repeatable;
use crate::worker::{Progress, Worker};
use crate::{Error, LocalReplica};

/// The longest time of one attempt. It covers the election of a leader.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause between two searches for expired records.
const PRUNE_INTERVAL: Duration = Duration::from_secs(600);

/// The worker that writes the records of this node.
pub struct AuditWriter {
    local: Weak<LocalReplica>,
    buffer: Arc<AuditBuffer>,
    /// The records in flight.
    batch: Vec<Waiting>,
}

impl AuditWriter {
    /// Creates the worker.
    pub fn new(local: &Arc<LocalReplica>) -> Self {
        let buffer = Arc::clone(&local.audit().buffer);
        Self { local: Arc::downgrade(local), buffer, batch: Vec::new() }
    }
}

impl Worker for AuditWriter {
    fn name(&self) -> String {
        "audit-writer".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else {
            return Ok(Progress::Finished);
        };
        if self.batch.is_empty() {
            self.batch = self.buffer.take();
        }
        if self.batch.is_empty() {
            return Ok(Progress::Idle);
        }
        if let Err(error) = local.write_audit_records(&self.batch).await {
            self.buffer.failed(&mut self.batch, &error.to_string());
            return Err(error);
        }
        self.buffer.succeeded(std::mem::take(&mut self.batch));
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        self.buffer.due().await;
    }
}

/// The worker that deletes expired records of workspaces without new ones, where the registry is
/// led. The others lose theirs with each command.
pub struct AuditPruner {
    local: Weak<LocalReplica>,
    registry: Group<TokioRuntime>,
}

impl AuditPruner {
    /// Creates the worker.
    pub fn new(local: &Arc<LocalReplica>) -> Result<Self, Error> {
        let registry = local.group(GroupId::Registry)?.clone();
        Ok(Self { local: Arc::downgrade(local), registry })
    }
}

impl Worker for AuditPruner {
    const BACKOFF_MIN: Duration = Duration::from_secs(1);

    fn name(&self) -> String {
        "audit-pruner".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else {
            return Ok(Progress::Finished);
        };
        if !self.registry.is_leader() {
            return Ok(Progress::Standby);
        }
        match local.prune_audit_records().await? {
            true => Ok(Progress::More),
            false => Ok(Progress::Idle),
        }
    }

    async fn wait(&mut self) {
        tokio::time::sleep(PRUNE_INTERVAL).await;
    }
}

impl LocalReplica {
    /// Writes records, and returns once this node has applied them.
    async fn write_audit_records(&self, batch: &[Waiting]) -> Result<(), Error> {
        let records = batch.iter().map(|waiting| waiting.record.clone()).collect();
        let command = RegistryCommand::RecordAudit { records, limits: self.audit().limits() };
        let registry = self.group(GroupId::Registry)?;
        let written = async {
            let committed = propose_repeatable(self.store(), registry, &command).await?;
            self.wait_applied(GroupId::Registry, committed.index).await
        };
        let written = tokio::time::timeout(ATTEMPT_TIMEOUT, written).await;
        written.unwrap_or_else(|_| {
            let seconds = ATTEMPT_TIMEOUT.as_secs();
            let message = format!(
                "the registry did not confirm a write within {seconds} s: a majority of the nodes is \
                 down, or the disk is slow"
            );
            Err(Error::Unavailable { message })
        })?;
        self.counters().audit_records.inc_by(batch.len() as u64);
        Ok(())
    }

    /// Deletes a part of the expired records. True if there were any.
    pub async fn prune_audit_records(&self) -> Result<bool, Error> {
        let limits = self.audit().limits();
        let has_expired = |workspace, class| {
            let extent = extent(&self.store().view(), workspace, class)?;
            Ok::<_, Error>(extent.is_some_and(|extent| extent.oldest < limits.since))
        };
        let mut were_any = false;
        for workspace in self.workspaces().all() {
            let workspace = workspace.id;
            if has_expired(workspace, AuditClass::Rare)?
                || has_expired(workspace, AuditClass::Frequent)?
            {
                were_any = true;
                self.register(RegistryCommand::PruneAudit { workspace, limits }).await?;
            }
        }
        Ok(were_any)
    }
}
