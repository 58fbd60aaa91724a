//! Threads that share the customers of one step.

use std::num::NonZero;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use acquaint_access::Workspace;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_priority::yield_to_lookups;
use acquaint_replica::{LocalReplica, STOPPING};

/// The customers for which a further thread is worth its start.
const TASKS_PER_THREAD: usize = 16;

static CORES: LazyLock<usize> =
    LazyLock::new(|| std::thread::available_parallelism().map_or(1, NonZero::get));

/// A view of a workspace for each thread. All have the same profiles.
pub struct Workers<'a> {
    local: &'a LocalReplica,
    /// The first one is that of the calling thread.
    contexts: Vec<ReadContext<'a>>,
}

impl<'a> Workers<'a> {
    /// Opens views for about this number of customers.
    pub fn open(
        local: &'a LocalReplica,
        workspace: &'a Workspace,
        tasks: usize,
    ) -> Result<Self, Error> {
        let mut contexts = Vec::new();
        for _ in 0..threads_for(tasks) {
            contexts.push(ReadContext::for_derived_data(local, workspace)?);
        }
        // A step reads the merges up to one view, so no thread may see others. A write between two
        // views is rare, and costs the threads of the earlier ones.
        if contexts.len() > 1 {
            let mut indexes = Vec::new();
            for context in &contexts {
                indexes.push(context.view.feed_span(workspace.identity_group)?.through);
            }
            contexts.drain(..indexes.partition_point(|index| Some(index) < indexes.last()));
        }
        Ok(Self { local, contexts })
    }

    /// The view of the calling thread.
    pub fn context(&self) -> &ReadContext<'a> {
        &self.contexts[0]
    }

    /// The view that was opened last. It has the interactions of all others.
    pub fn latest(&self) -> &ReadContext<'a> {
        &self.contexts[self.contexts.len() - 1]
    }

    /// The results of `work` for all tasks, in their order. Threads take the tasks in this order
    /// too, and have the priority of the caller.
    pub fn map<T: Sync, R: Send>(
        &mut self,
        tasks: &[T],
        work: impl Fn(&ReadContext<'a>, &T) -> Result<R, Error> + Sync,
    ) -> Result<Vec<R>, Error> {
        let (local, next) = (self.local, AtomicUsize::new(0));
        let run = |context: &ReadContext<'a>| {
            let mut done = Vec::new();
            loop {
                yield_to_lookups();
                let place = next.fetch_add(1, Ordering::Relaxed);
                let Some(task) = tasks.get(place) else { return Ok(done) };
                let result = match local.background().is_closed() {
                    true => Err(Error::Unavailable { message: STOPPING.to_owned() }),
                    false => work(context, task),
                };
                // The other threads end after their present tasks.
                done.push((
                    place,
                    result.inspect_err(|_| next.store(tasks.len(), Ordering::Relaxed))?,
                ));
            }
        };
        let (own, others) = self.contexts.split_at_mut(1);
        let mut all = std::thread::scope(|scope| {
            let helpers = others.iter_mut().take(threads_for(tasks.len()) - 1);
            // Without a further thread, the others do its tasks.
            let start = |context: &mut ReadContext<'a>| run(context);
            let threads = Vec::from_iter(helpers.filter_map(|context| {
                std::thread::Builder::new().spawn_scoped(scope, move || start(context)).ok()
            }));
            let mut results = vec![run(&own[0])];
            for thread in threads {
                results
                    .push(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            }
            results.into_iter().collect::<Result<Vec<_>, Error>>()
        })?
        .into_iter()
        .flatten()
        .collect::<Vec<_>>();
        all.sort_by_key(|(place, _)| *place);
        debug_assert_eq!(all.len(), tasks.len());
        Ok(all.into_iter().map(|(_, result)| result).collect())
    }
}

fn threads_for(tasks: usize) -> usize {
    (tasks / TASKS_PER_THREAD).clamp(1, *CORES)
}
