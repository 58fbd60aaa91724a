//! Writes audit records to the registry, and deletes expired ones.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_consensus::{Group, TokioRuntime};
use acquaint_error::Error;
use acquaint_replica::proposals::propose_repeatable;
use acquaint_replica::{Progress, Worker, audit_extent};
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::{AuditClass, GroupId};

use crate::Audit;
use crate::buffer::{AuditBuffer, Waiting};

/// The longest time of one attempt. It covers the election of a leader.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause between two searches for sums that are due.
const SUMS_INTERVAL: Duration = Duration::from_secs(10);
/// The pause between two searches for expired records.
const PRUNE_INTERVAL: Duration = Duration::from_secs(600);

/// The worker that writes the records of this node.
pub struct AuditWriter {
    audit: Weak<Audit>,
    buffer: Arc<AuditBuffer>,
    /// The records in flight.
    batch: Vec<Waiting>,
    /// The time of the last search for sums.
    summed: Instant,
}

impl AuditWriter {
    /// Creates the worker.
    pub fn new(audit: &Arc<Audit>) -> Self {
        let buffer = Arc::clone(&audit.buffer);
        Self { audit: Arc::downgrade(audit), buffer, batch: Vec::new(), summed: Instant::now() }
    }
}

impl Worker for AuditWriter {
    fn name(&self) -> String {
        "audit-writer".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(audit) = self.audit.upgrade() else {
            return Ok(Progress::Finished);
        };
        if self.summed.elapsed() >= SUMS_INTERVAL {
            self.summed = Instant::now();
            audit.release_sums(false);
        }
        if self.batch.is_empty() {
            self.batch = self.buffer.take();
        }
        if self.batch.is_empty() {
            return Ok(Progress::Idle);
        }
        if let Err(error) = audit.write_audit_records(&self.batch).await {
            self.buffer.failed(&mut self.batch, &error.to_string());
            return Err(error);
        }
        self.buffer.succeeded(std::mem::take(&mut self.batch));
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        // A sum begins only after records of the same read, which have woken this worker.
        let has_sums = self.audit.upgrade().is_some_and(|audit| !audit.sums.lock().is_empty());
        if has_sums {
            let _ = tokio::time::timeout(SUMS_INTERVAL, self.buffer.due()).await;
        } else {
            self.buffer.due().await;
        }
    }
}

/// The worker that deletes expired records of workspaces without new ones, where the registry is
/// led. The others lose theirs with each command.
pub struct AuditPruner {
    audit: Weak<Audit>,
    registry: Group<TokioRuntime>,
}

impl AuditPruner {
    /// Creates the worker.
    pub fn new(audit: &Arc<Audit>) -> Result<Self, Error> {
        let registry = audit.local.group(GroupId::Registry)?.clone();
        Ok(Self { audit: Arc::downgrade(audit), registry })
    }
}

impl Worker for AuditPruner {
    const BACKOFF_MIN: Duration = Duration::from_secs(1);

    fn name(&self) -> String {
        "audit-pruner".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(audit) = self.audit.upgrade() else {
            return Ok(Progress::Finished);
        };
        if !self.registry.is_leader() {
            return Ok(Progress::Standby);
        }
        match audit.prune_audit_records().await? {
            true => Ok(Progress::More),
            false => Ok(Progress::Idle),
        }
    }

    async fn wait(&mut self) {
        tokio::time::sleep(PRUNE_INTERVAL).await;
    }
}

impl Audit {
    /// Writes records, and returns once this node has applied them.
    async fn write_audit_records(&self, batch: &[Waiting]) -> Result<(), Error> {
        let records = batch.iter().map(|waiting| waiting.record.clone()).collect();
        let command = RegistryCommand::RecordAudit { records, limits: self.limits() };
        let registry = self.local.group(GroupId::Registry)?;
        let written = async {
            let committed = propose_repeatable(self.local.store(), registry, &command).await?;
            self.local.wait_applied(GroupId::Registry, committed.index).await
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
        self.metrics.records.inc_by(batch.len() as u64);
        Ok(())
    }

    /// Deletes a part of the expired records. True if there were any.
    pub async fn prune_audit_records(&self) -> Result<bool, Error> {
        let limits = self.limits();
        let has_expired = |workspace, class| {
            let extent = audit_extent(&self.local.store().view(), workspace, class)?;
            Ok::<_, Error>(extent.is_some_and(|extent| extent.oldest < limits.since))
        };
        let mut were_any = false;
        for workspace in self.local.workspaces().all() {
            let workspace = workspace.id;
            let mut is_due = false;
            for class in AuditClass::ALL {
                is_due |= has_expired(workspace, class)?;
            }
            if is_due {
                were_any = true;
                self.local.register(RegistryCommand::PruneAudit { workspace, limits }).await?;
            }
        }
        Ok(were_any)
    }
}
