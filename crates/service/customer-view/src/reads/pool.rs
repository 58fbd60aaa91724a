//! The threads for reads that are large or need the disk.
//!
//! ```text
//! workspace a  ─ r r r r r r ─┐                            ┌─ thread
//! workspace b  ─ r ───────────┼─► one of each, in turns ───┼─ thread
//! workspace c  ─ r r ─────────┘                            └─ thread
//! ```
//!
//! - A read occupies a thread until it ends, also if its caller has gone. It then ends at the next
//!   row that it reads ([`ReadBudget::cancelled`](acquaint_storage::ReadBudget)).
//! - Workspaces take turns. One workspace occupies half of the threads at most, so a read of
//!   another one waits for no long read.
//! - The number of waiting reads is bounded. If it is reached, a workspace with fewer waiting reads
//!   than another takes the place of the other's latest read, which fails with `overloaded`.
//! - The threads have a lower priority than those of consensus.

use std::collections::{BTreeMap, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Once};
use std::thread;

use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_profile::WorkspaceId;
use acquaint_replica::AnyValue;
use acquaint_telemetry::Trace;
use parking_lot::{Condvar, Mutex};
use tokio::sync::oneshot;

/// The factor of threads for reads that wait for other nodes.
const REMOTE_FACTOR: usize = 8;

/// A read with its flag of cancellation.
type AnyRead = Box<dyn FnOnce(Arc<AtomicBool>) -> Result<AnyValue, Error> + Send>;

/// The pool. Its threads end when it is dropped.
pub struct ReadPool(Arc<Shared>);

struct Shared {
    queue: Mutex<Queue>,
    arrived: Condvar,
    waiting_max: usize,
    threads: AtomicUsize,
    widened: Once,
}

#[derive(Default)]
struct Queue {
    waiting: BTreeMap<WorkspaceId, VecDeque<Job>>,
    /// The running reads by workspace.
    running: BTreeMap<WorkspaceId, usize>,
    /// The workspaces with waiting reads, next one first.
    turns: VecDeque<WorkspaceId>,
    len: usize,
    closed: bool,
}

struct Job {
    run: Box<dyn FnOnce() + Send>,
    cancelled: Arc<AtomicBool>,
}

/// Cancels a read when its caller stops waiting.
struct CancelOnDrop(Arc<AtomicBool>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl ReadPool {
    /// Starts the threads: two for each processor.
    pub(crate) fn start(waiting_max: usize) -> std::io::Result<Self> {
        let processors = thread::available_parallelism().map_or(1, usize::from);
        Self::with_threads(2 * processors, waiting_max)
    }

    fn with_threads(threads: usize, waiting_max: usize) -> std::io::Result<Self> {
        let shared = Arc::new(Shared {
            queue: Mutex::default(),
            arrived: Condvar::new(),
            waiting_max,
            threads: AtomicUsize::new(0),
            widened: Once::new(),
        });
        let pool = Self(shared);
        pool.grow_to(threads)?;
        Ok(pool)
    }

    fn grow_to(&self, threads: usize) -> std::io::Result<()> {
        for number in self.0.threads.load(Ordering::Relaxed)..threads {
            let shared = Arc::clone(&self.0);
            thread::Builder::new().name(format!("read {number}")).spawn(move || shared.run())?;
            self.0.threads.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Adds threads for reads that wait for other nodes, once.
    pub(crate) fn widen(&self) {
        self.0.widened.call_once(|| {
            if let Err(error) = self.grow_to(self.0.threads.load(Ordering::Relaxed) * REMOTE_FACTOR)
            {
                tracing::warn!(%error, "cannot start further threads for reads");
            }
        });
    }

    /// The number of waiting reads.
    pub fn waiting(&self) -> usize {
        self.0.queue.lock().len
    }

    /// Runs a read of a workspace. `read` gets the flag that is set when the caller has gone.
    pub async fn run<T: Send + 'static>(
        &self,
        workspace: WorkspaceId,
        read: impl FnOnce(Arc<AtomicBool>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.run_any(workspace, Box::new(|flag| read(flag).map(AnyValue::new))).await?.take()
    }

    /// The same for a read of any type.
    pub(crate) async fn run_any(
        &self,
        workspace: WorkspaceId,
        read: AnyRead,
    ) -> Result<AnyValue, Error> {
        let cancelled = Arc::new(AtomicBool::new(false));
        let cancel = CancelOnDrop(Arc::clone(&cancelled));
        let (sender, receiver) = oneshot::channel();
        let flag = Arc::clone(&cancelled);
        let trace = Trace::current();
        let run = move || {
            let result = catch_unwind(AssertUnwindSafe(|| trace.enter(|| read(flag))));
            let result =
                result.unwrap_or_else(|_| Err(Error::Inconsistent("a read panicked".into())));
            // This fails only if the caller has gone.
            let _ = sender.send(result);
        };
        self.0.push(workspace, Job { run: Box::new(run), cancelled })?;
        let result = receiver.await.map_err(|_| overloaded())?;
        drop(cancel);
        result
    }
}

impl Drop for ReadPool {
    fn drop(&mut self) {
        self.0.queue.lock().closed = true;
        self.0.arrived.notify_all();
    }
}

impl Shared {
    fn push(&self, workspace: WorkspaceId, job: Job) -> Result<(), Error> {
        let displaced = {
            let mut queue = self.queue.lock();
            let displaced = match queue.len >= self.waiting_max {
                true => Some(queue.make_room(workspace).ok_or_else(overloaded)?),
                false => None,
            };
            queue.push(workspace, job);
            displaced
        };
        self.arrived.notify_one();
        drop(displaced);
        Ok(())
    }

    fn run(&self) {
        Priority::Read.lower_this_thread();
        loop {
            let (workspace, job) = {
                let mut queue = self.queue.lock();
                loop {
                    if queue.closed {
                        return;
                    }
                    match queue.take(self.threads.load(Ordering::Relaxed).div_ceil(2)) {
                        Some(next) => break next,
                        None => self.arrived.wait(&mut queue),
                    }
                }
            };
            if !job.cancelled.load(Ordering::Relaxed) {
                (job.run)();
            }
            self.queue.lock().ended(workspace);
            // The workspace may have waited for its own share.
            self.arrived.notify_one();
        }
    }
}

impl Queue {
    fn push(&mut self, workspace: WorkspaceId, job: Job) {
        let jobs = self.waiting.entry(workspace).or_default();
        if jobs.is_empty() {
            self.turns.push_back(workspace);
        }
        jobs.push_back(job);
        self.len += 1;
    }

    /// The next read of the first workspace in turn that is below its share of the threads.
    fn take(&mut self, running_max: usize) -> Option<(WorkspaceId, Job)> {
        let running = |workspace| self.running.get(workspace).copied().unwrap_or(0);
        let place = self.turns.iter().position(|workspace| running(workspace) < running_max)?;
        let workspace = self.turns.remove(place)?;
        let jobs = self.waiting.get_mut(&workspace)?;
        let job = jobs.pop_front()?;
        match jobs.is_empty() {
            true => drop(self.waiting.remove(&workspace)),
            false => self.turns.push_back(workspace),
        }
        self.len -= 1;
        *self.running.entry(workspace).or_default() += 1;
        Some((workspace, job))
    }

    fn ended(&mut self, workspace: WorkspaceId) {
        if let Some(running) = self.running.get_mut(&workspace) {
            *running -= 1;
            if *running == 0 {
                self.running.remove(&workspace);
            }
        }
    }

    /// Removes a read whose caller has gone, or else the latest read of the workspace with the most
    /// of them, if `workspace` has fewer.
    fn make_room(&mut self, workspace: WorkspaceId) -> Option<Job> {
        let is_cancelled = |job: &Job| job.cancelled.load(Ordering::Relaxed);
        let gone = self
            .waiting
            .iter()
            .find_map(|(workspace, jobs)| Some((*workspace, jobs.iter().position(is_cancelled)?)));
        let own = self.waiting.get(&workspace).map_or(0, VecDeque::len);
        let (from, place) = gone.or_else(|| {
            let most = self.waiting.iter().max_by_key(|(_, jobs)| jobs.len());
            most.filter(|(_, jobs)| jobs.len() > own + 1)
                .map(|(workspace, jobs)| (*workspace, jobs.len() - 1))
        })?;
        let jobs = self.waiting.get_mut(&from)?;
        let job = jobs.remove(place)?;
        if jobs.is_empty() {
            self.waiting.remove(&from);
            self.turns.retain(|waiting| *waiting != from);
        }
        self.len -= 1;
        Some(job)
    }
}

fn overloaded() -> Error {
    Error::Overloaded { message: "the queue of reads is full (read.waiting_max)".into() }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::sync::mpsc;
    use std::time::Duration;

    use acquaint_api::ErrorCode;
    use tokio::task::JoinHandle;

    use super::*;

    const A: WorkspaceId = WorkspaceId(1);
    const B: WorkspaceId = WorkspaceId(2);

    /// Reads that wait until the test lets them go, and report their order.
    struct Held {
        pool: Arc<ReadPool>,
        go: mpsc::Sender<()>,
        gate: Arc<Mutex<mpsc::Receiver<()>>>,
        order: Arc<Mutex<Vec<String>>>,
    }

    impl Held {
        fn new(threads: usize, waiting_max: usize) -> Self {
            let (go, gate) = mpsc::channel();
            Self {
                pool: Arc::new(ReadPool::with_threads(threads, waiting_max).unwrap()),
                go,
                gate: Arc::new(Mutex::new(gate)),
                order: Arc::default(),
            }
        }

        async fn read(&self, workspace: WorkspaceId, name: &str) -> JoinHandle<Result<(), Error>> {
            let (pool, gate) = (Arc::clone(&self.pool), Arc::clone(&self.gate));
            let (order, name) = (Arc::clone(&self.order), name.to_owned());
            let read = tokio::spawn(async move {
                pool.run(workspace, move |_| {
                    order.lock().push(name);
                    gate.lock().recv().unwrap();
                    Ok(())
                })
                .await
            });
            // The order in which reads arrive matters.
            tokio::time::sleep(Duration::from_millis(20)).await;
            read
        }
    }

    #[tokio::test]
    async fn workspaces_take_turns() {
        let held = Held::new(1, 100);
        let mut reads = Vec::new();
        for (workspace, name) in [(A, "a1"), (A, "a2"), (A, "a3"), (A, "a4"), (B, "b1"), (B, "b2")]
        {
            reads.push(held.read(workspace, name).await);
        }
        for read in reads {
            held.go.send(()).unwrap();
            drop(read);
        }
        while held.order.lock().len() < 6 {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        assert_eq!(*held.order.lock(), ["a1", "a2", "b1", "a3", "b2", "a4"]);
    }

    #[tokio::test]
    async fn one_workspace_never_has_all_threads() {
        let held = Held::new(4, 100);
        let mut reads = Vec::new();
        for name in ["a1", "a2", "a3", "a4"] {
            reads.push(held.read(A, name).await);
        }
        assert_eq!(*held.order.lock(), ["a1", "a2"]);
        reads.push(held.read(B, "b1").await);
        assert_eq!(*held.order.lock(), ["a1", "a2", "b1"]);
        for _ in &reads {
            held.go.send(()).unwrap();
        }
        for read in reads {
            read.await.unwrap().unwrap();
        }
    }

    #[tokio::test]
    async fn a_full_queue_has_room_for_the_workspace_with_fewer_reads() {
        let held = Held::new(1, 3);
        let mut reads = Vec::new();
        for name in ["a1", "a2", "a3", "a4"] {
            reads.push(held.read(A, name).await);
        }
        let refused = held.read(A, "a5").await.await.unwrap().unwrap_err();
        assert_eq!(refused.code(), ErrorCode::Overloaded, "{refused}");
        reads.push(held.read(B, "b1").await);
        let displaced = reads.remove(3).await.unwrap().unwrap_err();
        assert_eq!(displaced.code(), ErrorCode::Overloaded, "{displaced}");
        for _ in &reads {
            held.go.send(()).unwrap();
        }
        for read in reads {
            read.await.unwrap().unwrap();
        }
    }

    /// The place of a read in the queue and its thread belong to the read, not to its caller.
    #[tokio::test]
    async fn a_read_without_a_caller_is_told_and_keeps_its_thread_until_it_ends() {
        let pool = Arc::new(ReadPool::with_threads(1, 10).unwrap());
        let (report, seen) = mpsc::channel();
        let caller = tokio::spawn({
            let pool = Arc::clone(&pool);
            async move {
                pool.run(A, move |cancelled| {
                    report.send("began").unwrap();
                    while !cancelled.load(Ordering::Relaxed) {
                        thread::yield_now();
                    }
                    report.send("cancelled").unwrap();
                    Ok(())
                })
                .await
            }
        });
        tokio::time::sleep(Duration::from_millis(20)).await;
        assert_eq!(seen.recv(), Ok("began"));
        assert!(seen.try_recv().is_err(), "its caller still waits");
        caller.abort();
        pool.run(A, |_| Ok(())).await.unwrap();
        assert_eq!(seen.try_recv(), Ok("cancelled"));
    }
}
