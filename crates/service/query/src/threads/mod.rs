//! The threads on which reads run: that of the request, or the pool.

pub(crate) mod disk_gate;
pub(crate) mod pool;

use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Scope, Trail, Workspace};
use acquaint_error::Error;
use acquaint_priority::note_lookup;
use acquaint_replica::AnyValue;
use acquaint_storage::{Error as StorageError, ReadBudget};
use acquaint_telemetry::Trace;
use futures::future::BoxFuture;

use crate::Query;
use crate::context::ReadContext;

/// A read of any type. The way through the audit log and the pool is compiled once for all.
type AnyRead = Box<dyn FnOnce(&Query, &ReadContext<'_>) -> Result<AnyValue, Error> + Send>;

impl Query {
    /// Runs a read in the pool, within the budget of a request.
    pub async fn read<T: Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        action: Action,
        read: impl FnOnce(&Query, &ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_within(caller, action, self.local.config().read.bytes_max, read).await
    }

    /// The same within another budget.
    pub async fn read_within<T: Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        action: Action,
        bytes_max: u64,
        read: impl FnOnce(&Query, &ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_recorded(caller, action, bytes_max, any_read(read)).await?.take()
    }

    /// Runs a read in the pool, and records it if it is sampled.
    fn read_recorded<'a>(
        self: &'a Arc<Self>,
        caller: &'a Caller,
        action: Action,
        bytes_max: u64,
        read: AnyRead,
    ) -> BoxFuture<'a, Result<AnyValue, Error>> {
        Box::pin(async move {
            let workspace = self.local.workspace(caller.workspace)?;
            let read = |trail| self.read_in_pool(caller, bytes_max, trail, read);
            self.audit.recorded_read(caller, &workspace, action, read).await
        })
    }

    /// Runs a read on the thread of its request. `None` if it is too large, or needs a slow disk
    /// or another node.
    pub(crate) fn read_inline<T>(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        disclosure: Disclosure,
        trail: &Option<Trail>,
        read: impl FnOnce(&Query, &ReadContext<'_>) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        note_lookup();
        let pass = if self.local.store().has_remote() { None } else { self.disk_gate.enter() };
        let context = ReadContext::inline(&self.local, workspace, disclosure, pass.is_none());
        let answer = context.and_then(|context| {
            let context = context.naming_sharers(names_sharers(caller)).with_trail(trail.clone());
            traced(&context, read(self, &context))
        });
        match answer {
            Err(Error::ReadTooLarge { .. } | Error::Storage(StorageError::NotInMemory)) => {
                self.metrics.reads_repeated.inc();
                Ok(None)
            }
            answer => answer.map(Some),
        }
    }

    pub(crate) async fn read_in_pool(
        self: &Arc<Self>,
        caller: &Caller,
        bytes_max: u64,
        trail: Option<Trail>,
        read: AnyRead,
    ) -> Result<AnyValue, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let names = names_sharers(caller);
        let query = Arc::clone(self);
        let run = move |cancelled| {
            let budget = ReadBudget { bytes_max, memory_only: false, cancelled: Some(cancelled) };
            let context = ReadContext::new(&query.local, &workspace, disclosure, Some(budget))?;
            let context = context.naming_sharers(names).with_trail(trail);
            traced(&context, read(&query, &context))
        };
        self.reads().run_any(caller.workspace, Box::new(run)).await
    }
}

/// Hides the type of a read.
pub(crate) fn any_read<T: Send + 'static>(
    read: impl FnOnce(&Query, &ReadContext<'_>) -> Result<T, Error> + Send + 'static,
) -> AnyRead {
    Box::new(|query, context| read(query, context).map(AnyValue::new))
}

/// Passes the result of a read on. It counts its bytes in the trace, and reports damaged rows.
fn traced<T>(context: &ReadContext<'_>, result: Result<T, Error>) -> Result<T, Error> {
    if let (Err(error), Some(derived)) = (&result, context.derived) {
        derived.note(error);
    }
    Trace::current().count_bytes(context.view.spent());
    result
}

/// Whether errors may name the profiles that share an identifier.
pub fn names_sharers(caller: &Caller) -> bool {
    caller.may(Scope::FactsRead)
}
