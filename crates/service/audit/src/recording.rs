//! Records the requests of callers.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, Operation, Trail, Workspace};
use acquaint_api::audit::Surface;
use acquaint_error::Error;
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use acquaint_storage::row::AuditRow;
use futures::future::BoxFuture;
use rand::RngExt;

use crate::Audit;
use crate::audit::{Cause, class_of_read, is_default};
use crate::buffer::Reason;
use crate::error::Unrecorded;

/// The size of the profiles at which a record is full. A longer answer has several records.
const SHOWN_BYTES_MAX: usize = 128 << 10;

/// The longest wait of an answer for room in the buffer.
const ROOM_WAIT_MAX: Duration = Duration::from_secs(1);

impl Audit {
    /// Runs a read, and records it if there is a cause. The read then gets a trail for the
    /// customers in its answer. If the workspace fails closed, the answer waits until the record is
    /// durable.
    pub async fn recorded_read<T, F: Future<Output = Result<T, Error>>>(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        operation: impl Into<Operation>,
        read: impl FnOnce(Option<Trail>) -> F,
    ) -> Result<T, Error> {
        let operation = operation.into();
        let Some(cause) = self.cause(caller, &workspace.name, operation.action) else {
            return read(None).await;
        };
        if cause == Cause::FailsClosed {
            self.buffer.check().map_err(unavailable)?;
        }
        let trail = Trail::default();
        let answer = read(Some(trail.clone())).await;
        self.record_read(caller, operation, cause, &trail, outcome(&answer)).await?;
        answer
    }

    /// Records a read that has ended. The box keeps the future of a plain lookup small.
    fn record_read<'a>(
        &'a self,
        caller: &Caller,
        operation: Operation,
        cause: Cause,
        trail: &Trail,
        outcome: &str,
    ) -> BoxFuture<'a, Result<(), Error>> {
        let action = operation.action;
        // The time is that of the end, so that all data in the answer was received before it.
        let mut record = self.record_of(operation, caller, class_of_read(caller, action));
        trail.finish(&mut record.row, outcome == OK);
        record.row.outcome = Some(outcome.to_owned());
        // The share `reads` never makes the lookup of a service wait.
        let may_wait = cause != Cause::Sampled || is_default(caller, action);
        Box::pin(async move {
            if cause == Cause::FailsClosed {
                return self.write_read(record).await;
            }
            if cause == Cause::Default && !is_of_interest(&record.row, action) {
                return Ok(());
            }
            for record in divided(record) {
                if cause == Cause::Default && self.sums.lock().absorb(&record, Instant::now()) {
                    self.metrics.repeats.inc();
                } else {
                    self.add_read(record, may_wait).await;
                }
            }
            Ok(())
        })
    }

    /// Returns when the record of a read is durable.
    async fn write_read(&self, record: AuditRecord) -> Result<(), Error> {
        if !self.has_disk_space() {
            return Err(unavailable("the disk is nearly full".into()));
        }
        for record in divided(record) {
            self.write_required(record).await?;
        }
        Ok(())
    }

    /// Passes the record of a read to the buffer, or notes its loss.
    async fn add_read(&self, record: AuditRecord, may_wait: bool) {
        let (workspace, time) = (record.workspace, record.time);
        // A reader who is faster than the registry is slowed down, and cannot shed its records.
        if may_wait {
            let room = self.buffer.room(workspace, record.class);
            let _ = tokio::time::timeout(ROOM_WAIT_MAX, room).await;
        }
        if !self.has_disk_space() || !self.buffer.add(record) {
            self.metrics.dropped.inc();
            self.sums.lock().note_dropped(workspace, time);
        }
    }

    /// Runs a read that needs no trail, and records it if there is a cause.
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
        let mut record = self.record_of(operation.into(), caller, AuditClass::Changes);
        self.write_required(record.clone()).await?;
        let done = change.await;
        record.row.outcome = Some(outcome(&done).to_owned());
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

/// The outcome of a request that has succeeded.
pub(crate) const OK: &str = "ok";

/// The outcome in a record.
fn outcome<T>(done: &Result<T, Error>) -> &'static str {
    done.as_ref().map_or_else(|error| error.code().as_str(), |_| OK)
}

/// Whether the default has a read. It lacks those about no customer, such as the console's figures.
fn is_of_interest(row: &AuditRow, action: Action) -> bool {
    // The console sends its name if the person has given no reason.
    let has_reason = !row.reason.is_empty() && row.reason != Surface::Console.as_str();
    action.is_list() || has_reason || !row.customers.is_empty() || !row.shown.is_empty()
}

/// The records of one read, each with a part of its profiles. No command of the registry is large.
fn divided(mut current: AuditRecord) -> Vec<AuditRecord> {
    let shown = std::mem::take(&mut current.row.shown);
    let mut records = Vec::new();
    let mut bytes = 0;
    for profile in shown {
        if bytes >= SHOWN_BYTES_MAX {
            let row = AuditRow {
                customers: BTreeSet::new(),
                shown: Vec::new(),
                is_incomplete: false,
                ..current.row.clone()
            };
            let next = AuditRecord { id: rand::rng().random(), row, ..current };
            records.push(std::mem::replace(&mut current, next));
            bytes = 0;
        }
        bytes += profile.bytes();
        current.row.shown.push(profile);
    }
    records.push(current);
    records
}
