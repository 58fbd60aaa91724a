//! The threads on which reads run: that of the request, or the pool.
//!
//! ```text
//! lookup, short page ─► small, disk is quick? ─► on the thread of the request
//!                         └ no ─┐
//! every other read ─────────────┴─► pool: fair between workspaces, bounded
//! ```

mod disk_gate;
mod metrics;
pub(crate) mod pool;

use std::sync::Arc;

use acquaint_access::{Caller, Disclosure, Operation, Scope, Trail, Workspace};
use acquaint_audit::Audit;
use acquaint_error::Error;
use acquaint_priority::note_lookup;
use acquaint_replica::{AnyValue, LocalReplica, signed};
use acquaint_storage::{Error as StorageError, ReadBudget};
use acquaint_telemetry::Trace;
use futures::future::BoxFuture;

use self::disk_gate::DiskGate;
use self::metrics::Metrics;
use self::pool::ReadPool;
use crate::context::{PART_OF_BUDGET, ReadContext};

/// A read of any type. The way through the audit log and the pool is compiled once for all.
type AnyRead = Box<dyn FnOnce(&ReadContext<'_>) -> Result<AnyValue, Error> + Send>;

/// Runs the reads of a node, each in a [`ReadContext`] of its own.
pub struct Reads {
    local: Arc<LocalReplica>,
    audit: Arc<Audit>,
    pool: ReadPool,
    disk_gate: DiskGate,
    metrics: Metrics,
}

impl Reads {
    /// Starts the threads for large reads.
    pub fn start(local: &Arc<LocalReplica>, audit: &Arc<Audit>) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            pool: ReadPool::start(local.config().read.waiting_max).map_err(Error::Thread)?,
            disk_gate: DiskGate::default(),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// Sets the gauges.
    pub fn read_metrics(&self) {
        self.metrics.reads_waiting.set(signed(self.pool().waiting()));
    }

    /// The threads for large reads.
    pub fn pool(&self) -> &ReadPool {
        if self.local.store().has_remote() {
            self.pool.widen();
        }
        &self.pool
    }

    /// Runs a read in the pool on behalf of a write. It sees everything, so its result is not for
    /// the caller.
    pub async fn read_for_write<T: Send + 'static>(
        &self,
        caller: &Caller,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_everything(caller, None, read).await
    }

    /// The same for a read whose caller records it.
    pub async fn read_everything<T: Send + 'static>(
        &self,
        caller: &Caller,
        trail: Option<Trail>,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let replica = Arc::clone(self.local.replica());
        let workspace = self.local.workspace(caller.workspace)?;
        let part_bytes_max = self.local.config().read.bytes_max / PART_OF_BUDGET;
        let part_bytes_max = usize::try_from(part_bytes_max).unwrap_or(usize::MAX);
        let names = names_sharers(caller)
            && Disclosure::to(caller, &workspace).is_ok_and(|own| own.shows_links());
        let all = Disclosure::for_write(caller);
        let run = move |_| {
            let context = ReadContext::of_replica(&replica, &workspace, all, None, part_bytes_max)?;
            let context = context.naming_sharers(names).with_trail(trail);
            read(&context).inspect(|_| context.complete_trail())
        };
        self.pool().run(caller.workspace, run).await
    }

    /// Runs a read in the pool, within the budget of a request.
    pub async fn read<T: Send + 'static>(
        &self,
        caller: &Caller,
        operation: impl Into<Operation>,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_within(caller, operation, self.local.config().read.bytes_max, read).await
    }

    /// The same within another budget.
    pub async fn read_within<T: Send + 'static>(
        &self,
        caller: &Caller,
        operation: impl Into<Operation>,
        bytes_max: u64,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_recorded(caller, operation.into(), bytes_max, any_read(read)).await?.take()
    }

    /// Runs a read in the pool, and records it if the audit log wants it.
    fn read_recorded<'a>(
        &'a self,
        caller: &'a Caller,
        operation: Operation,
        bytes_max: u64,
        read: AnyRead,
    ) -> BoxFuture<'a, Result<AnyValue, Error>> {
        Box::pin(async move {
            let workspace = self.local.workspace(caller.workspace)?;
            let read = |trail| self.run_in_pool(caller, bytes_max, trail, read);
            self.audit.recorded_read(caller, &workspace, operation, read).await
        })
    }

    /// Runs a read on the thread of its request. `None` if it is too large, or needs a slow disk
    /// or another node.
    pub fn read_inline<T>(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        disclosure: Disclosure,
        trail: &Option<Trail>,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        note_lookup();
        let pass = if self.local.store().has_remote() { None } else { self.disk_gate.enter() };
        let context = ReadContext::inline(&self.local, workspace, disclosure, pass.is_none());
        let answer = context.and_then(|context| {
            let context = context.naming_sharers(names_sharers(caller)).with_trail(trail.clone());
            traced(&context, read(&context))
        });
        match answer {
            Err(Error::ReadTooLarge { .. } | Error::Storage(StorageError::NotInMemory)) => {
                self.metrics.reads_repeated.inc();
                Ok(None)
            }
            answer => answer.map(Some),
        }
    }

    /// Runs a read in the pool, within the budget of a request. Its caller records it.
    pub async fn read_in_pool<T: Send + 'static>(
        &self,
        caller: &Caller,
        trail: Option<Trail>,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let bytes_max = self.local.config().read.bytes_max;
        self.run_in_pool(caller, bytes_max, trail, any_read(read)).await?.take()
    }

    async fn run_in_pool(
        &self,
        caller: &Caller,
        bytes_max: u64,
        trail: Option<Trail>,
        read: AnyRead,
    ) -> Result<AnyValue, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let names = names_sharers(caller);
        let local = Arc::clone(&self.local);
        let run = move |cancelled| {
            let budget = ReadBudget { bytes_max, memory_only: false, cancelled: Some(cancelled) };
            let context = ReadContext::new(&local, &workspace, disclosure, Some(budget))?;
            let context = context.naming_sharers(names).with_trail(trail);
            traced(&context, read(&context))
        };
        self.pool().run_any(caller.workspace, Box::new(run)).await
    }
}

/// Hides the type of a read.
fn any_read<T: Send + 'static>(
    read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
) -> AnyRead {
    Box::new(|context| read(context).map(AnyValue::new))
}

/// Passes the result of a read on. It counts its bytes in the trace, reports damaged rows, and
/// completes its trail.
fn traced<T>(context: &ReadContext<'_>, result: Result<T, Error>) -> Result<T, Error> {
    if let (Err(error), Some(derived)) = (&result, context.derived) {
        derived.note(error);
    }
    Trace::current().count_bytes(context.view.spent());
    if result.is_ok() {
        context.complete_trail();
    }
    result
}

/// Whether errors may name the profiles that share an identifier.
pub fn names_sharers(caller: &Caller) -> bool {
    caller.may(Scope::FactsRead)
}
