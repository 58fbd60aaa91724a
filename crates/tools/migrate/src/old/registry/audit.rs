//! The audit log of an old registry. Its records lack the surface and the shown profiles.

use std::collections::BTreeSet;

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use acquaint_storage::row::{AuditExtentRow, AuditRow};
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct OldAuditRow {
    index: u64,
    source: String,
    action: String,
    object: String,
    customers: BTreeSet<IdentifierId>,
    reason: String,
    outcome: Option<String>,
}

impl From<OldAuditRow> for AuditRow {
    fn from(old: OldAuditRow) -> Self {
        let OldAuditRow { index, source, action, object, customers, reason, outcome } = old;
        Self { index, source, action, object, customers, reason, outcome, ..Self::default() }
    }
}

/// A record with the parts of its key.
#[derive(Deserialize)]
pub(super) struct OldAuditRecord(WorkspaceId, AuditClass, Timestamp, u64, OldAuditRow);

impl From<OldAuditRecord> for AuditRecord {
    fn from(OldAuditRecord(workspace, class, time, id, row): OldAuditRecord) -> Self {
        Self { workspace, class, time, id, row: row.into() }
    }
}

/// The size of the records of a class, and the time of the oldest.
#[derive(Deserialize)]
pub(super) struct OldAuditExtent(u64, Timestamp);

impl From<OldAuditExtent> for AuditExtentRow {
    fn from(OldAuditExtent(bytes, oldest): OldAuditExtent) -> Self {
        Self { bytes, oldest, complete_since: None }
    }
}
