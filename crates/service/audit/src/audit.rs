//! The state of the audit log on a node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, Operation};
use acquaint_api::audit::Surface;
use acquaint_config::{AuditConfig, AuditReadsConfig};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::{LocalReplica, signed};
use acquaint_storage::AuditClass;
use acquaint_storage::command::{AuditLimits, AuditRecord};
use parking_lot::Mutex;
use rand::RngExt;

use crate::buffer::AuditBuffer;
use crate::metrics::Metrics;
use crate::sums::Sums;

const DAY: Duration = Duration::from_secs(86_400);

/// The cause for which a read is recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// The workspace gives no answer without a durable record.
    FailsClosed,
    /// It is an export, or another read that is always recorded.
    Export,
    /// It is in the share `reads` of the workspace.
    Sampled,
    /// It is a list, has a reason, or is that of a person or an agent.
    Default,
}

/// The audit log of a node.
pub struct Audit {
    pub(crate) local: Arc<LocalReplica>,
    /// The workspaces that record more reads than the default, by name.
    reads: BTreeMap<String, AuditReadsConfig>,
    limits: AuditConfig,
    pub(crate) buffer: Arc<AuditBuffer>,
    pub(crate) sums: Mutex<Sums>,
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
            sums: Mutex::default(),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// Waits until all records are written, also those that sum up repeated reads.
    pub async fn flush(&self) {
        self.release_sums(true);
        self.buffer.flush().await;
    }

    /// Passes the sums that are due, or all of them, to the buffer.
    pub(crate) fn release_sums(&self, all: bool) {
        // While nothing can be written, the sums grow in their counts, and not the buffer.
        if self.buffer.check().is_ok() && self.has_disk_space() {
            let records = self.sums.lock().release(Instant::now(), all);
            self.buffer.add_sums(records);
        }
    }

    /// Whether a record of a read can be written. A full disk would stop the node.
    pub(crate) fn has_disk_space(&self) -> bool {
        self.local.store().check_disk_space().is_ok()
    }

    /// Sets the gauges.
    pub fn read_metrics(&self) {
        self.metrics.waiting.set(signed(self.buffer.unwritten()));
    }

    /// The cause for which a read is recorded. None for no record.
    pub(crate) fn cause(&self, caller: &Caller, workspace: &str, action: Action) -> Option<Cause> {
        let AuditReadsConfig { reads, fail_closed } =
            self.reads.get(workspace).copied().unwrap_or_default();
        if fail_closed && !action.is_status() {
            Some(Cause::FailsClosed)
        } else if !action.is_routine() {
            Some(Cause::Export)
        } else if fail_closed || (reads > 0.0 && rand::rng().random::<f64>() < reads) {
            Some(Cause::Sampled)
        } else {
            is_default(caller, action).then_some(Cause::Default)
        }
    }

    /// The record of an operation. With the time of a slow clock, it would expire at once.
    pub(crate) fn record_of(
        &self,
        operation: Operation,
        caller: &Caller,
        class: AuditClass,
    ) -> AuditRecord {
        let record = operation.into_record(caller, class);
        let clock = self.local.clock();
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

/// Whether a routine read is recorded without any configuration.
pub(crate) fn is_default(caller: &Caller, action: Action) -> bool {
    caller.surface != Surface::Api || action.is_list() || !caller.reason.is_empty()
}

/// The class of the record of a read.
pub(crate) fn class_of_read(caller: &Caller, action: Action) -> AuditClass {
    if caller.is_confined() || caller.surface == Surface::Page {
        AuditClass::Customers
    } else if !action.is_routine() {
        AuditClass::Exports
    } else if action.is_list() || action == Action::ReadTransitions {
        AuditClass::Lists
    } else {
        AuditClass::Lookups
    }
}
