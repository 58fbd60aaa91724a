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
//! - An append in a cluster is *deferred* until a thread of the runtime has run its ready tasks.
//!   Entries that peers have sent together then share one fsync. No timer delays them.
//! - `done` is called after the fsync of the write and of everything before it.
//! - The other nodes can commit an entry that is still queued here. Its apply then writes the
//!   queue first, without an fsync, so that the state never precedes the log.
//! - The first failure is final: all later writes are refused.
//! - The queue needs no limit of its own, because the in-flight bytes of each group are limited.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use acquaint_storage::{Error, GroupId, LogBatch, Store};
use parking_lot::{Condvar, Mutex, MutexGuard};
use tokio::sync::Notify;

use crate::failure::{Report, or_panic};
use crate::options::Threading;

/// The size at which a batch is written although more requests wait, to keep each fsync short.
const BATCH_BYTES_MAX: usize = 32 << 20;
/// The wait for the task after which further appends wake the writer thread. A task that has
/// yielded stays on its thread, which a read from the disk can block.
const DEFERRED_TIME_MAX: Duration = Duration::from_millis(20);

/// A callback with the result of a write, called once it is on disk.
pub(crate) type Done = Box<dyn FnOnce(io::Result<()>) + Send>;

/// The caller's situation during a write, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    /// The caller has other work, so the writer thread writes.
    Beside,
    /// The caller waits for the result, so a thread of the runtime may write.
    Waiting,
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
    /// Notified after a deferred request, and when the writer closes.
    deferred: Notify,
    /// Held from taking a batch until its callbacks are done, which keeps batches in order.
    writing: Mutex<()>,
    /// Held from taking writes out of the queue until the store has them, but not during an fsync.
    /// The order of the locks is `writing`, `storing`, `queue`.
    storing: Mutex<()>,
    report: Report,
}

#[derive(Default)]
struct Queue {
    requests: VecDeque<Request>,
    /// Requests with a callback.
    waited_for: usize,
    /// The time of the first deferred request since the last turn of the task.
    deferred_since: Option<Instant>,
    failed: Option<String>,
    closed: bool,
}

struct Request {
    /// Empty once the store has it.
    batch: LogBatch,
    urgency: Urgency,
    done: Option<Done>,
}

impl LogWriter {
    pub(crate) fn start(store: Store, threading: Threading, report: Report) -> io::Result<Self> {
        let shared = Arc::new(Shared {
            store,
            queue: Mutex::default(),
            arrived: Condvar::new(),
            deferred: Notify::new(),
            writing: Mutex::default(),
            storing: Mutex::default(),
            report,
        });
        let thread = match threading {
            Threading::Inline => None,
            Threading::Threads => {
                let shared = shared.clone();
                let builder = thread::Builder::new().name("log-writer".to_string());
                Some(builder.spawn(move || shared.or_fail(Shared::run))?)
            }
        };
        Ok(LogWriter { shared, thread: Mutex::new(thread), threading })
    }

    /// Queues a write, and begins it if the writer is idle. `done` is called once it is on disk.
    pub(crate) fn write(&self, batch: LogBatch, done: Done) {
        if self.submit(Request { batch, urgency: Urgency::Waiting, done: Some(done) }) {
            self.shared.write_if_idle();
        }
    }

    /// Like [`write`](Self::write), but [the task](Self::task) begins the write, unless another
    /// write includes it earlier.
    pub(crate) fn defer(&self, batch: LogBatch, urgency: Urgency, done: Done) {
        if !self.submit(Request { batch, urgency, done: Some(done) }) {
            return;
        }
        let since = *self.shared.queue.lock().deferred_since.get_or_insert_with(Instant::now);
        if since.elapsed() > DEFERRED_TIME_MAX {
            self.shared.arrived.notify_one();
        }
        self.shared.deferred.notify_one();
    }

    /// The task that begins deferred writes. It ends when the writer closes.
    pub(crate) fn task(&self) -> impl Future<Output = ()> + Send + use<> {
        let shared = self.shared.clone();
        async move {
            loop {
                shared.deferred.notified().await;
                if shared.queue.lock().closed {
                    return;
                }
                // Tokio polls its other ready tasks and the sockets first.
                tokio::task::yield_now().await;
                let urgency = shared.queue.lock().end_deferral();
                if let Some(urgency) = urgency {
                    shared.or_fail(|shared| shared.begin(urgency));
                }
            }
        }
    }

    /// Queues a write without a callback. It is written with the next one that has a callback, or
    /// when the writer closes.
    pub(crate) fn write_lazily(&self, batch: LogBatch) {
        self.submit(Request { batch, urgency: Urgency::Beside, done: None });
    }

    /// Returns once the store has the appended entries of a group up to `index`. It waits for no
    /// fsync and calls no callback.
    pub(crate) fn store_through(&self, group: GroupId, index: u64) -> Result<(), String> {
        let _in_order = self.shared.storing.lock();
        let batch = {
            let mut queue = self.shared.queue.lock();
            queue.check()?;
            let is_needed = |request: &Request| request.batch.appends_through(group, index);
            let Some(last) = queue.requests.iter().rposition(is_needed) else {
                return Ok(());
            };
            take_writes(queue.requests.range_mut(..=last))
        };
        self.shared.store(batch)
    }

    /// Writes the rest of the queue, and refuses new requests.
    pub(crate) fn close(&self) {
        self.shared.queue.lock().closed = true;
        self.shared.deferred.notify_one();
        self.shared.arrived.notify_one();
        if let Some(thread) = self.thread.lock().take() {
            // It has reported a panic by itself.
            let _ = thread.join();
        }
    }

    /// Queues a request. Returns false if it is refused or already written.
    fn submit(&self, request: Request) -> bool {
        {
            let mut queue = self.shared.queue.lock();
            if let Some(reason) = queue.refusal() {
                drop(queue);
                request.finish(Err(reason));
                return false;
            }
            queue.waited_for += usize::from(request.done.is_some());
            queue.requests.push_back(request);
        }
        if self.threading == Threading::Inline {
            self.shared.write_queued();
        }
        self.threading == Threading::Threads
    }
}

impl Drop for LogWriter {
    fn drop(&mut self) {
        self.close();
    }
}

impl Queue {
    /// Returns the first failure, if there was one.
    fn check(&self) -> Result<(), String> {
        self.failed.clone().map_or(Ok(()), Err)
    }

    fn refusal(&self) -> Option<String> {
        if self.closed {
            return Some("the log writer is closed".to_string());
        }
        self.failed.clone()
    }

    /// Ends the wait for the task. Returns the highest urgency of the requests with a callback.
    fn end_deferral(&mut self) -> Option<Urgency> {
        self.deferred_since = None;
        let waited_for = self.requests.iter().filter(|request| request.done.is_some());
        waited_for.map(|request| request.urgency).max()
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
    /// Runs work of the writer. After a panic, all later writes are refused.
    fn or_fail(&self, work: impl FnOnce(&Self)) {
        if let Err(panic) = or_panic(|| work(self)) {
            self.fail(format!("the log writer {panic}"));
        }
    }

    /// Writes the queued requests, or wakes the writer thread for them.
    fn begin(&self, urgency: Urgency) {
        match urgency {
            Urgency::Waiting => self.write_if_idle(),
            Urgency::Beside => {
                self.arrived.notify_one();
            }
        }
    }

    /// The writer thread. It ends when the writer closes.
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
        let in_order = self.storing.lock();
        let (mut requests, checked) = {
            let mut queue = self.queue.lock();
            (queue.take(), queue.check())
        };
        let mut result = checked.and_then(|()| self.store(take_writes(&mut requests)));
        drop(in_order);
        if result.is_ok() && requests.iter().any(|request| request.done.is_some()) {
            result = self.store.sync_log().map_err(|error| self.fail(reason(&error)));
        }
        for request in requests {
            request.finish(result.clone());
        }
    }

    /// Writes to the store without an fsync.
    fn store(&self, batch: LogBatch) -> Result<(), String> {
        if batch.is_empty() {
            return Ok(());
        }
        self.store.write_log(batch).map_err(|error| self.fail(reason(&error)))
    }

    /// Refuses all later writes and stops the node. Returns the reason.
    fn fail(&self, reason: String) -> String {
        self.queue.lock().failed.get_or_insert_with(|| reason.clone());
        (self.report)(reason.clone());
        reason
    }
}

/// Moves the writes of requests into one batch, in their order.
fn take_writes<'a>(requests: impl IntoIterator<Item = &'a mut Request>) -> LogBatch {
    let mut batch = LogBatch::new();
    for request in requests {
        batch.extend(std::mem::take(&mut request.batch));
    }
    batch
}

fn reason(error: &Error) -> String {
    match error {
        // It names the operation itself.
        Error::Engine { .. } => error.to_string(),
        _ => format!("cannot write the log: {error}"),
    }
}

#[cfg(test)]
pub(super) mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::StoreOptions;
    use tempfile::TempDir;
    use tokio::sync::oneshot;

    use super::*;

    const GROUPS: [GroupId; 2] = [GroupId::Anchors(0), GroupId::Anchors(1)];

    /// A writer whose thread has not started, so that only the test and the task write.
    pub(crate) fn writer() -> (TempDir, Store, Arc<LogWriter>) {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let mut writer =
            LogWriter::start(store.clone(), Threading::Inline, Arc::new(drop)).unwrap();
        writer.threading = Threading::Threads;
        (directory, store, Arc::new(writer))
    }

    fn append(writer: &LogWriter, group: GroupId, index: u64) -> oneshot::Receiver<bool> {
        let (sender, is_synced) = oneshot::channel();
        let mut batch = LogBatch::new();
        batch.append(group, index, "entry");
        let done = Box::new(|result: io::Result<()>| sender.send(result.is_ok()).unwrap());
        writer.defer(batch, Urgency::Waiting, done);
        is_synced
    }

    fn last_entries(store: &Store) -> [Option<u64>; 2] {
        GROUPS.map(|group| store.last_log(group).unwrap().map(|(index, _)| index))
    }

    #[tokio::test]
    async fn appends_of_ready_tasks_share_an_fsync() {
        let (_directory, store, writer) = writer();
        let (before, other) = (store.syncs(), writer.clone());
        let first = append(&writer, GROUPS[0], 0);
        let task = tokio::spawn(writer.task());
        let second = tokio::spawn(async move { append(&other, GROUPS[1], 0).await.unwrap() });
        assert!(first.await.unwrap() && second.await.unwrap());
        assert_eq!(store.syncs() - before, 1);
        writer.close();
        task.await.unwrap();
    }

    #[test]
    fn the_thread_writes_while_the_task_is_blocked() {
        let (_directory, store, _) = writer();
        let writer = LogWriter::start(store, Threading::Threads, Arc::new(drop)).unwrap();
        let appends = [0, 1].map(|index| {
            thread::sleep(2 * DEFERRED_TIME_MAX);
            append(&writer, GROUPS[0], index)
        });
        assert!(appends.into_iter().all(|is_synced| is_synced.blocking_recv().unwrap()));
    }

    #[test]
    fn an_apply_stores_queued_entries_without_acknowledging_them() {
        let (_directory, store, writer) = writer();
        let before = store.syncs();
        let mut appends = [append(&writer, GROUPS[1], 0), append(&writer, GROUPS[0], 7)];
        // As during an fsync that does not end.
        let writing = writer.shared.writing.lock();
        writer.store_through(GROUPS[0], 6).unwrap();
        assert_eq!(last_entries(&store), [None, None], "it needs none of them");
        writer.store_through(GROUPS[0], 7).unwrap();
        assert_eq!(last_entries(&store), [Some(7), Some(0)]);
        assert!(appends.iter_mut().all(|is_synced| is_synced.try_recv().is_err()));
        assert_eq!(store.syncs(), before);

        writer.shared.write_batch(writing);
        assert!(appends.iter_mut().all(|is_synced| is_synced.try_recv().unwrap()));
        assert_eq!(store.syncs() - before, 1);
    }

    #[test]
    fn an_entry_that_an_apply_cannot_store_is_never_acknowledged() {
        let (_directory, store, writer) = writer();
        let mut is_synced = append(&writer, GROUPS[0], 0);
        store.fail_writes(true);
        let reason = writer.store_through(GROUPS[0], 0).unwrap_err();
        store.fail_writes(false);
        assert_eq!(writer.store_through(GROUPS[0], 0), Err(reason));
        writer.shared.write_queued();
        assert!(!is_synced.try_recv().unwrap());
    }
}
