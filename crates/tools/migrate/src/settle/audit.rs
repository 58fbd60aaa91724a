//! Marks the time from which on the audit log has the reads of people and agents.

use std::ops::ControlFlow;

use acquaint_access::now;
use acquaint_profile::WorkspaceId;
use acquaint_replica::audit_extent;
use acquaint_storage::row::{AuditExtentRow, AuditRow, WorkspaceRow};
use acquaint_storage::{AuditClass, GroupId, Key, KeyRange, Order, Read, Store, codec};

use crate::Error;

/// Marks the log of each workspace as complete from now on. It also measures the records again,
/// which have grown in the conversion.
pub(super) fn mark_start(store: &Store) -> Result<(), Error> {
    let view = store.view();
    let mut batch = store.batch(GroupId::Registry);
    let all = view.scan::<WorkspaceRow>(&KeyRange::workspaces(), Order::Ascending, usize::MAX)?;
    for workspace in all.into_iter().map(|(_, row)| row.id) {
        for class in AuditClass::ALL {
            let old = audit_extent(&view, workspace, class)?.unwrap_or(AuditExtentRow::EMPTY);
            let bytes = bytes_of(store, workspace, class)?;
            let extent = AuditExtentRow { bytes, complete_since: Some(now()), ..old };
            batch.put(&Key::AuditExtent { workspace, class }, &extent);
        }
    }
    batch.commit()?;
    Ok(())
}

/// The size of the records of a class, with their index entries.
fn bytes_of(store: &Store, workspace: WorkspaceId, class: AuditClass) -> Result<u64, Error> {
    let (mut bytes, mut failure) = (0, None);
    let records = KeyRange::audit_records(workspace, class);
    store.view().for_each(&records, Order::Ascending, |key, value| {
        match codec::decode::<AuditRow>(value) {
            Ok(row) => {
                bytes +=
                    key.len() + value.len() + row.indexed().len() * AuditRow::INDEX_ENTRY_BYTES;
                ControlFlow::Continue(())
            }
            Err(error) => {
                failure = Some(error);
                ControlFlow::Break(())
            }
        }
    })?;
    failure.map_or(Ok(bytes as u64), |error| Err(error.into()))
}
