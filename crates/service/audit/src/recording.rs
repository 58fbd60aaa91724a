//! Records the requests of callers.

use acquaint_access::{Caller, Operation, Trail, Workspace};
use acquaint_error::Error;
use acquaint_storage::command::AuditRecord;
use futures::future::BoxFuture;

use crate::Audit;
use crate::buffer::Reason;
use crate::error::Unrecorded;

impl Audit {
    /// Runs a read, and records it if it is sampled. The read then gets a trail for the customers
    /// in its answer. If the workspace fails closed, the answer waits until the record is durable.
    pub async fn recorded_read<T, F: Future<Output = Result<T, Error>>>(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        operation: impl Into<Operation>,
        read: impl FnOnce(Option<Trail>) -> F,
    ) -> Result<T, Error> {
        let operation = operation.into();
        let Some(is_required) = self.sample(&workspace.name, operation.action) else {
            return read(None).await;
        };
        if is_required {
            self.buffer.check().map_err(unavailable)?;
        }
        let (mut record, trail) = (self.record_of(operation, caller), Trail::default());
        let answer = read(Some(trail.clone())).await;
        record.row.customers.extend(trail.take());
        record.row.outcome = Some(outcome(&answer));
        // A full disk would stop the node.
        let has_space = self.local.store().check_disk_space().is_ok();
        if is_required && !has_space {
            return Err(unavailable("the disk is nearly full".into()));
        } else if is_required {
            self.write_required(record).await?;
        } else if !has_space || !self.buffer.add(record) {
            self.metrics.dropped.inc();
        }
        answer
    }

    /// Runs a read that needs no trail, and records it if it is sampled.
    pub async fn audited_read<T>(
        &self,
        caller: &Caller,
        operation: impl Into<Operation>,
        read: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        self.recorded_read(caller, &workspace, operation, |_| read).await
    }

    /// Makes a change. Its record is durable before it begins, and has the outcome at the end.
    pub async fn audited_change<T>(
        &self,
        caller: &Caller,
        operation: impl Into<Operation>,
        change: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let mut record = self.record_of(operation.into(), caller);
        self.write_required(record.clone()).await?;
        let done = change.await;
        record.row.outcome = Some(outcome(&done));
        // The change is made, whatever becomes of the record. Until it is written, its outcome is
        // unknown.
        let written = self.buffer.write(record, false);
        if let Ok(Err(reason)) = tokio::time::timeout(self.local.wait_max(), written).await {
            tracing::warn!(%reason, "cannot write the outcome of a change to the audit log yet");
        }
        done
    }

    #[inline(never)]
    fn write_required(&self, record: AuditRecord) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let written = self.buffer.write(record, true);
            match tokio::time::timeout(self.local.wait_max(), written).await {
                Ok(written) => written.map_err(unavailable),
                Err(_) => Err(unavailable("the registry did not confirm it in time".into())),
            }
        })
    }
}

fn unavailable(reason: Reason) -> Error {
    Unrecorded { reason }.into()
}

/// The outcome in a record.
fn outcome<T>(done: &Result<T, Error>) -> String {
    done.as_ref().map_or_else(|error| error.code().as_str(), |_| "ok").to_owned()
}
