//! The state that erasure and retention share.

use std::sync::Arc;

use acquaint_backup::Backup;
use acquaint_derived::Derived;
use acquaint_profile::WorkspaceId;
use acquaint_query::{Query, ReadContext};
use acquaint_replica::{Error, LocalReplica};
use acquaint_storage::GroupId;
use acquaint_storage::command::{LifecycleCommand, RegistryCommand, RegistryOutcome};
use parking_lot::Mutex;

use crate::metrics::Metrics;

/// The use cases of erasure and retention. They record themselves in the audit log. Their callers
/// check the scope `erase`.
pub struct Lifecycle {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) query: Arc<Query>,
    pub(crate) derived: Arc<Derived>,
    pub(crate) backup: Arc<Backup>,
    pub(crate) metrics: Metrics,
    /// The work of this node on a round of the scrub.
    pub(crate) scrubbing: Mutex<Option<String>>,
}

impl Lifecycle {
    /// Registers the metrics.
    pub fn new(
        local: &Arc<LocalReplica>,
        query: &Arc<Query>,
        derived: &Arc<Derived>,
        backup: &Arc<Backup>,
    ) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            query: Arc::clone(query),
            derived: Arc::clone(derived),
            backup: Arc::clone(backup),
            metrics: Metrics::new(local.counters().registry())?,
            scrubbing: Mutex::default(),
        })
    }

    /// Whether this node does the work of the cluster.
    pub(crate) fn leads(&self) -> bool {
        self.local.group(GroupId::Registry).is_ok_and(|registry| registry.is_leader())
    }

    /// Whether the cluster has a layout.
    pub(crate) fn has_layout(&self) -> bool {
        self.local.group(GroupId::Registry).is_ok_and(|registry| registry.goal().is_some())
    }

    /// Proposes a command. Returns false if another change came first.
    pub(crate) async fn register(&self, command: LifecycleCommand) -> Result<bool, Error> {
        Ok(self.local.register(RegistryCommand::Lifecycle(command)).await? == RegistryOutcome::Done)
    }

    /// Runs a read of a worker on a thread that may block.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        workspace: WorkspaceId,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let workspace = self.local.workspace(workspace)?;
        let run = move |local: &Arc<LocalReplica>| {
            read(&ReadContext::for_derived_data(local, &workspace)?)
        };
        self.local.run_blocking(&self.local, run).await?
    }
}
