//! The log writer, shared by all groups of a node.
//!
//! ```text
//! registry  ──append──┐                       ┌─ one batch, one fsync ─► done, done, done
//! identity-0 ──vote───┼─► queue ─► writer ────┤
//! anchors-3 ─purge────┘   (call order)        └─ meanwhile the next batch gathers
//! ```
//!
//! - Writes take effect in call order, which keeps votes and appends consistent.
//! - If the writer is idle, a waiting caller writes by itself, because waking the writer thread
//!   would cost more. Requests that arrive meanwhile go to the writer thread as one batch.
//! - `done` is called after the fsync of the write and of everything before it.
//! - The first failure is final: all later writes are refused.
//! - The queue needs no limit of its own, because the in-flight bytes of each group are limited.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::{self, JoinHandle};

use acquaint_storage::{LogBatch, Store};
use parking_lot::{Condvar, Mutex, MutexGuard};

use crate::failure::{Report, or_panic};
use crate::options::Threading;

/// The size at which a batch is written although more requests wait, to keep each fsync short.
const BATCH_BYTES_MAX: usize = 32 << 20;

/// A callback with the result of a write, called once it is on disk.
pub(crate) type Done = Box<dyn FnOnce(io::Result<()>) + Send>;

/// The caller's situation during a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// The caller waits for the result, so it may write by itself.
    Waiting,
    /// The caller has other work, so the writer thread writes.
    Beside,
}

/// Counters of the log writer, for metrics.
#[derive(Debug, Default)]
pub struct LogWriterStats {
    requests: AtomicU64,
    batches: AtomicU64,
    syncs: AtomicU64,
    bytes: AtomicU64,
}

/// The queue of writes, and the thread that empties it.
pub(crate) struct LogWriter {
    shared: Arc<Shared>,
    thread: Mutex<Option<JoinHandle<()>>>,
    threading: Threading,
}

struct Shared {
    store: Store,
    queue: Mutex<Queue>,
    arrived: Condvar,
    /// Held from taking a batch until its callbacks are done, which keeps batches in order.
    writing: Mutex<()>,
    report: Report,
    stats: LogWriterStats,
}

#[derive(Default)]
struct Queue {
    requests: VecDeque<Request>,
    /// Requests with a callback.
    waited_for: usize,
    failed: Option<String>,
    closed: bool,
}

struct Request {
    batch: LogBatch,
    done: Option<Done>,
}

impl LogWriterStats {
    /// Requests written: appends, votes, truncations, purges and committed positions.
    pub fn requests(&self) -> u64 {
        self.requests.load(Ordering::Relaxed)
    }

    /// Batches written.
    pub fn batches(&self) -> u64 {
        self.batches.load(Ordering::Relaxed)
    }

    /// Batches followed by an fsync.
    pub fn syncs(&self) -> u64 {
        self.syncs.load(Ordering::Relaxed)
    }

    /// Bytes written.
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }
}

impl LogWriter {
    pub(crate) fn start(store: Store, threading: Threading, report: Report) -> io::Result<Self> {
        let shared = Arc::new(Shared {
            store,
            queue: Mutex::default(),
            arrived: Condvar::new(),
            writing: Mutex::default(),
            report,
            stats: LogWriterStats::default(),
        });
        let thread = match threading {
            Threading::Inline => None,
            Threading::Threads => {
                let shared = shared.clone();
                let builder = thread::Builder::new().name("log-writer".to_string());
                Some(builder.spawn(move || shared.run_or_fail())?)
            }
        };
        Ok(LogWriter { shared, thread: Mutex::new(thread), threading })
    }

    /// Queues a write. `done` is called once it is on disk.
    pub(crate) fn write(&self, batch: LogBatch, urgency: Urgency, done: Done) {
        let done = Some(done);
        self.submit(Request { batch, done }, urgency);
    }

    /// Queues a write without a callback. It is written with the next one that has a callback, or
    /// when the writer closes.
    pub(crate) fn write_lazily(&self, batch: LogBatch) {
        self.submit(Request { batch, done: None }, Urgency::Beside);
    }

    /// Writes the rest of the queue, and refuses new requests.
    pub(crate) fn close(&self) {
        self.shared.queue.lock().closed = true;
        self.shared.arrived.notify_one();
        if let Some(thread) = self.thread.lock().take() {
            // It has reported a panic by itself.
            let _ = thread.join();
        }
    }

    pub(crate) fn stats(&self) -> &LogWriterStats {
        &self.shared.stats
    }

    fn submit(&self, request: Request, urgency: Urgency) {
        let wake = request.done.is_some();
        {
            let mut queue = self.shared.queue.lock();
            if let Some(reason) = queue.refusal() {
                drop(queue);
                return request.finish(Err(reason));
            }
            queue.waited_for += usize::from(wake);
            queue.requests.push_back(request);
        }
        match self.threading {
            Threading::Inline => self.shared.write_queued(),
            Threading::Threads if urgency == Urgency::Waiting => self.shared.write_if_idle(),
            Threading::Threads if wake => {
                self.shared.arrived.notify_one();
            }
            Threading::Threads => {}
        }
    }
}

impl Drop for LogWriter {
    fn drop(&mut self) {
        self.close();
    }
}

impl Queue {
    fn refusal(&self) -> Option<String> {
        if self.closed {
            return Some("the log writer is closed".to_string());
        }
        self.failed.clone()
    }

    /// Takes the requests of the next batch, in order.
    fn take(&mut self) -> Vec<Request> {
        let mut bytes = 0;
        let mut taken = Vec::with_capacity(self.requests.len());
        while bytes < BATCH_BYTES_MAX {
            let Some(request) = self.requests.pop_front() else {
                break;
            };
            bytes += request.batch.bytes();
            self.waited_for -= usize::from(request.done.is_some());
            taken.push(request);
        }
        taken
    }
}

impl Request {
    fn finish(self, result: Result<(), String>) {
        if let Some(done) = self.done {
            done(result.map_err(io::Error::other));
        }
    }
}

impl Shared {
    /// Runs until the writer closes. After a panic, all later writes are refused.
    fn run_or_fail(&self) {
        if let Err(panic) = or_panic(|| self.run()) {
            let reason = format!("the log writer {panic}");
            self.queue.lock().failed = Some(reason.clone());
            (self.report)(reason);
        }
    }

    fn run(&self) {
        loop {
            {
                let mut queue = self.queue.lock();
                while !queue.closed && queue.waited_for == 0 {
                    self.arrived.wait(&mut queue);
                }
                if queue.closed && queue.requests.is_empty() {
                    return;
                }
            }
            self.write_queued();
        }
    }

    /// Writes one batch, unless another thread is writing. That thread then takes care of the
    /// queue.
    fn write_if_idle(&self) {
        if let Some(one_at_a_time) = self.writing.try_lock() {
            self.write_batch(one_at_a_time);
            // These requests were queued while the lock was held, so no other caller writes them.
            if self.queue.lock().waited_for > 0 {
                self.arrived.notify_one();
            }
        }
    }

    /// Writes one batch and calls its callbacks in order.
    fn write_queued(&self) {
        self.write_batch(self.writing.lock());
    }

    fn write_batch(&self, _one_at_a_time: MutexGuard<'_, ()>) {
        let (mut requests, failed) = {
            let mut queue = self.queue.lock();
            (queue.take(), queue.failed.clone())
        };
        if requests.is_empty() {
            return;
        }
        let result = failed.map_or_else(|| self.write_together(&mut requests), Err);
        for request in requests {
            request.finish(result.clone());
        }
    }

    fn write_together(&self, requests: &mut [Request]) -> Result<(), String> {
        let sync = requests.iter().any(|request| request.done.is_some());
        let mut batch = LogBatch::new();
        for request in requests.iter_mut() {
            batch.extend(std::mem::take(&mut request.batch));
        }
        let bytes = batch.bytes() as u64;
        if let Err(error) = self.store.write_log(batch, sync) {
            let reason = match error {
                // It names the operation itself.
                acquaint_storage::Error::Engine { .. } => error.to_string(),
                _ => format!("cannot write the log: {error}"),
            };
            self.queue.lock().failed = Some(reason.clone());
            (self.report)(reason.clone());
            return Err(reason);
        }
        let count = |counter: &AtomicU64, n: u64| counter.fetch_add(n, Ordering::Relaxed);
        count(&self.stats.requests, requests.len() as u64);
        count(&self.stats.batches, 1);
        count(&self.stats.syncs, u64::from(sync));
        count(&self.stats.bytes, bytes);
        Ok(())
    }
}
