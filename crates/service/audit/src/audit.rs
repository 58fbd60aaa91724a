//! The state of the audit log on a node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Operation};
use acquaint_config::{AuditConfig, AuditReadsConfig};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::{LocalReplica, signed};
use acquaint_storage::AuditClass;
use acquaint_storage::command::{AuditLimits, AuditRecord};
use rand::RngExt;

use crate::buffer::AuditBuffer;
use crate::metrics::Metrics;

const DAY: Duration = Duration::from_secs(86_400);

/// The audit log of a node.
pub struct Audit {
    pub(crate) local: Arc<LocalReplica>,
    /// The workspaces that record reads, by name.
    reads: BTreeMap<String, AuditReadsConfig>,
    limits: AuditConfig,
    pub(crate) buffer: Arc<AuditBuffer>,
    pub(crate) metrics: Metrics,
}

impl Audit {
    /// The audit log with the limits and the workspaces of the configuration.
    pub fn new(local: &Arc<LocalReplica>) -> Result<Self, Error> {
        let config = local.config();
        let recorded = config.workspaces.iter().filter(|workspace| workspace.audit.records_reads());
        Ok(Self {
            local: Arc::clone(local),
            reads: recorded.map(|workspace| (workspace.name.clone(), workspace.audit)).collect(),
            limits: config.audit.clone(),
            buffer: Arc::default(),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// Waits until all records are written.
    pub async fn flush(&self) {
        self.buffer.flush().await;
    }

    /// Sets the gauges.
    pub fn read_metrics(&self) {
        self.metrics.waiting.set(signed(self.buffer.unwritten()));
    }

    /// Whether to record a read, and whether its answer waits for the record. None for no record.
    pub(crate) fn sample(&self, workspace: &str, action: Action) -> Option<bool> {
        let is_rare = action.class() == AuditClass::Rare;
        if self.reads.is_empty() && !is_rare {
            return None;
        }
        let AuditReadsConfig { reads, fail_closed } =
            self.reads.get(workspace).copied().unwrap_or_default();
        let is_recorded =
            is_rare || fail_closed || (reads > 0.0 && rand::rng().random::<f64>() < reads);
        is_recorded.then_some(fail_closed && !action.is_status())
    }

    /// The record of an operation. With the time of a slow clock, it would expire at once.
    pub(crate) fn record_of(&self, operation: Operation, caller: &Caller) -> AuditRecord {
        let (record, clock) = (operation.into_record(caller), self.local.clock());
        match clock.is_confirmed() {
            true => record,
            false => AuditRecord { time: clock.likely().max(clock.steady()), ..record },
        }
    }

    /// The limits of each class of records, as of now.
    pub(crate) fn limits(&self) -> AuditLimits {
        let kept = DAY.saturating_mul(self.limits.retention_days);
        let kept_ms = i64::try_from(kept.as_millis()).unwrap_or(i64::MAX);
        AuditLimits {
            since: Timestamp(self.local.clock().steady().0.saturating_sub(kept_ms)),
            bytes_max: self.limits.bytes_max,
        }
    }
}
