//! The audit log: who read or changed what, and why.
//!
//! ```text
//! read    ─► sampled? ─► answer ─► record ─► buffer ─┬─► one command for many ─► registry
//!                 └ no: one comparison               └─ fail_closed: the answer waits for it
//! change  ─► record without an outcome ─► durable ─► change ─► the same record with its outcome
//! ```
//!
//! - Every change is recorded before it begins. If the node stops in between, the outcome in its
//!   record stays unknown.
//! - Reads are sampled by workspace. A workspace that fails closed records all of them, and gives
//!   no answer whose record is not durable.
//! - A read needs an [`Action`] to get a view of a workspace, and a route of the cluster needs one
//!   to get the node. So no new use case is missing here.
//! - A record has no data of customers, only hashes.

pub(crate) mod buffer;
mod recording;
pub(crate) mod writer;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, now};
use acquaint_config::{AuditConfig, AuditReadsConfig, WorkspaceConfig};
use acquaint_profile::Timestamp;
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditLimits;
use rand::Rng;

use self::buffer::AuditBuffer;

const DAY: Duration = Duration::from_secs(86_400);

/// The audit log of a node.
pub struct Audit {
    /// The workspaces that record reads, by name.
    reads: BTreeMap<String, AuditReadsConfig>,
    limits: AuditConfig,
    pub buffer: Arc<AuditBuffer>,
}

impl Audit {
    pub(crate) fn new(limits: &AuditConfig, workspaces: &[WorkspaceConfig]) -> Self {
        let recorded = workspaces.iter().filter(|workspace| workspace.audit.records_reads());
        Self {
            reads: recorded.map(|workspace| (workspace.name.clone(), workspace.audit)).collect(),
            limits: limits.clone(),
            buffer: Arc::default(),
        }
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

    /// The limits of each class of records, as of now.
    pub(crate) fn limits(&self) -> AuditLimits {
        let kept = DAY.saturating_mul(self.limits.retention_days);
        let kept_ms = i64::try_from(kept.as_millis()).unwrap_or(i64::MAX);
        AuditLimits {
            since: Timestamp(now().0.saturating_sub(kept_ms)),
            bytes_max: self.limits.bytes_max,
        }
    }
}
