//! The state that erasure and retention share.

use std::sync::Arc;

use acquaint_audit::Audit;
use acquaint_backup::Backup;
use acquaint_customer_view::{ReadContext, Reads};
use acquaint_error::Error;
use acquaint_experience::Segments;
use acquaint_indexer::Search;
use acquaint_priority::Priority;
use acquaint_profile::WorkspaceId;
use acquaint_replica::LocalReplica;
use acquaint_storage::GroupId;
use acquaint_storage::command::{LifecycleCommand, RegistryCommand, RegistryOutcome};
use parking_lot::Mutex;

use crate::metrics::Metrics;

/// The use cases of erasure and retention. They record themselves in the audit log. Their callers
/// check the scope `erase`.
pub struct Lifecycle {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) reads: Arc<Reads>,
    pub(crate) search: Arc<Search>,
    pub(crate) segments: Arc<Segments>,
    pub(crate) backup: Arc<Backup>,
    pub(crate) metrics: Metrics,
    /// The work of this node on a round of the scrub.
    pub(crate) scrubbing: Mutex<Option<String>>,
    /// The right to run erasures, which a restored node has before its eraser.
    pub(crate) erasing: tokio::sync::Mutex<()>,
    /// The turn of a removal of evidence.
    pub(crate) removing: tokio::sync::Mutex<()>,
}

impl Lifecycle {
    /// Registers the metrics.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        reads: &Arc<Reads>,
        search: &Arc<Search>,
        segments: &Arc<Segments>,
        backup: &Arc<Backup>,
    ) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            reads: Arc::clone(reads),
            search: Arc::clone(search),
            segments: Arc::clone(segments),
            backup: Arc::clone(backup),
            metrics: Metrics::new(local.counters().registry())?,
            scrubbing: Mutex::default(),
            erasing: tokio::sync::Mutex::default(),
            removing: tokio::sync::Mutex::default(),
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
        self.local.run_at(Priority::Bulk, &self.local, run).await?
    }
}
