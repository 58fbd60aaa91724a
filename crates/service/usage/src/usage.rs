//! The rates and counts of a node.

use std::sync::Arc;

use acquaint_error::Error;
use acquaint_replica::LocalReplica;

use crate::metrics::Metrics;
use crate::quotas::{QuotaRates, stored_bytes};
use crate::source_counts::SourceCounts;

/// The use of this node by workspaces and sources.
pub struct Usage {
    pub(crate) local: Arc<LocalReplica>,
    /// The used parts of the quotas of workspaces.
    pub(crate) quota_rates: QuotaRates,
    /// The messages of each source that this node has received.
    pub source_counts: SourceCounts,
    pub(crate) metrics: Metrics,
}

impl Usage {
    /// Nothing is used yet.
    pub fn new(local: &Arc<LocalReplica>) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            quota_rates: QuotaRates::new(),
            source_counts: SourceCounts::default(),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// Sets the gauges of the workspaces. It reads the store.
    pub fn read_metrics(&self) -> Result<(), Error> {
        let (store, slot_map) = (self.local.store(), self.local.slot_map());
        let mut workspaces = Vec::new();
        for workspace in self.local.workspaces().all() {
            let bytes = stored_bytes(&store.view(), slot_map, workspace.id)?;
            workspaces.push((workspace.name.clone(), bytes, workspace.quotas));
        }
        self.metrics.set_workspaces(workspaces);
        Ok(())
    }
}
