//! The audit records that wait for the registry.
//!
//! ```text
//! records ─► waiting ─► one batch in flight ─► written
//!                          ▲       │
//!                          └ again ┘ requests that wait for a record fail, new ones at once
//! ```
//!
//! - The size of the buffer is limited. Records of reads leave room for those of changes.
//! - A batch that cannot be written is repeated until it is, so that no record is lost while the
//!   registry has no leader.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

/// The size of all waiting records.
const BYTES_MAX: usize = 16 << 20;
/// The size of the waiting records above which those of reads are refused.
const READS_BYTES_MAX: usize = 8 << 20;
/// The size of a batch. The state machine deletes at least as much with each command.
const BATCH_BYTES_MAX: usize = 256 << 10;
/// The size of a record without its texts and customers, and of one customer.
const RECORD_BYTES: usize = 96;
const CUSTOMER_BYTES: usize = 64;

/// The wait for further records, if no request waits for one.
const PAUSE: Duration = Duration::from_millis(250);

/// The reason why a record was not written.
pub(crate) type Reason = Arc<str>;

/// The answer to a request that waits for a record.
type Answer = oneshot::Sender<Result<(), Reason>>;

/// The records of one node.
#[derive(Default)]
pub(crate) struct AuditBuffer {
    queue: Mutex<Queue>,
    /// Notified when there is work for the writer.
    filled: Notify,
    /// Notified when a batch is written.
    emptied: Notify,
}

#[derive(Default)]
struct Queue {
    waiting: VecDeque<Waiting>,
    /// The size of the waiting records.
    bytes: usize,
    /// The number of records that are not written, with those in flight.
    unwritten: usize,
    /// Whether the next batch is due at once.
    is_urgent: bool,
    /// The reason of the last failure. None after a success.
    failure: Option<Reason>,
}

/// A record, with the request that waits for it.
pub(crate) struct Waiting {
    pub(crate) record: AuditRecord,
    bytes: usize,
    /// Whether the request fails if the record is not written.
    is_required: bool,
    answer: Option<Answer>,
}

impl AuditBuffer {
    /// Adds a record that no request waits for. False if the buffer is full.
    pub(crate) fn add(&self, record: AuditRecord) -> bool {
        self.push(record, false, None).is_ok()
    }

    /// Adds a record, and waits until it is written. If it is required, the request must fail with
    /// the reason of an error, and the record then says so.
    pub(crate) async fn write(&self, record: AuditRecord, is_required: bool) -> Result<(), Reason> {
        if is_required {
            self.check()?;
        }
        let (answer, written) = oneshot::channel();
        self.push(record, is_required, Some(answer))?;
        written.await.unwrap_or_else(|_gone| Err("the node is stopping".into()))
    }

    /// Fails if the last attempt to write has failed, so that not every request waits in vain.
    pub(crate) fn check(&self) -> Result<(), Reason> {
        self.queue.lock().failure.clone().map_or(Ok(()), Err)
    }

    /// The number of records that are not written yet.
    pub(crate) fn unwritten(&self) -> usize {
        self.queue.lock().unwritten
    }

    fn push(
        &self,
        record: AuditRecord,
        is_required: bool,
        answer: Option<Answer>,
    ) -> Result<(), Reason> {
        let bytes = size(&record);
        let bytes_max = match record.class {
            AuditClass::Rare => BYTES_MAX,
            AuditClass::Frequent => READS_BYTES_MAX,
        };
        let is_awaited = answer.is_some();
        let mut queue = self.queue.lock();
        if queue.bytes + bytes > bytes_max {
            return Err(format!("the waiting records exceed the limit of {bytes_max} bytes").into());
        }
        let was_empty = queue.waiting.is_empty();
        queue.bytes += bytes;
        queue.unwritten += 1;
        queue.is_urgent |= is_awaited || queue.bytes >= BATCH_BYTES_MAX;
        queue.waiting.push_back(Waiting { record, bytes, is_required, answer });
        let is_due = was_empty || queue.is_urgent;
        drop(queue);
        if is_due {
            self.filled.notify_one();
        }
        Ok(())
    }

    /// Waits until the next batch is due.
    pub(crate) async fn due(&self) {
        while self.queue.lock().waiting.is_empty() {
            self.filled.notified().await;
        }
        let urgent = async {
            while !self.queue.lock().is_urgent {
                self.filled.notified().await;
            }
        };
        // Both ends of the wait are as good.
        let _ = tokio::time::timeout(PAUSE, urgent).await;
    }

    /// Takes the next batch.
    pub(crate) fn take(&self) -> Vec<Waiting> {
        let mut queue = self.queue.lock();
        let (mut batch, mut bytes) = (Vec::new(), 0);
        while let Some(next) = queue.waiting.front()
            && (batch.is_empty() || bytes + next.bytes <= BATCH_BYTES_MAX)
        {
            bytes += next.bytes;
            batch.extend(queue.waiting.pop_front());
        }
        queue.bytes -= bytes;
        queue.is_urgent = queue.waiting.iter().any(|waiting| waiting.answer.is_some());
        batch
    }

    /// Answers the requests of a written batch.
    pub(crate) fn succeeded(&self, batch: Vec<Waiting>) {
        {
            let mut queue = self.queue.lock();
            queue.unwritten -= batch.len();
            queue.failure = None;
        }
        for answer in batch.into_iter().filter_map(|waiting| waiting.answer) {
            // A request that has gone needs no answer.
            let _ = answer.send(Ok(()));
        }
        self.emptied.notify_waiters();
    }

    /// Answers all waiting requests after a failure. Their records remain, those of a batch in
    /// flight with the batch.
    pub(crate) fn failed(&self, batch: &mut [Waiting], reason: &str) {
        let reason: Reason = reason.into();
        let mut queue = self.queue.lock();
        queue.failure = Some(Arc::clone(&reason));
        for waiting in batch.iter_mut().chain(&mut queue.waiting) {
            if let Some(answer) = waiting.answer.take() {
                if waiting.is_required {
                    let outcome = ErrorCode::AuditUnavailable.as_str().to_owned();
                    waiting.record.row.outcome = Some(outcome);
                }
                let _ = answer.send(Err(Arc::clone(&reason)));
            }
        }
    }

    /// Waits until all records are written.
    pub(crate) async fn flush(&self) {
        loop {
            // It is notified from its creation on.
            let emptied = self.emptied.notified();
            {
                let mut queue = self.queue.lock();
                if queue.unwritten == 0 {
                    return;
                }
                queue.is_urgent = true;
            }
            self.filled.notify_one();
            emptied.await;
        }
    }
}

/// The approximate size of a record.
fn size(record: &AuditRecord) -> usize {
    let row = &record.row;
    let texts = row.source.len() + row.object.len() + row.reason.len();
    RECORD_BYTES + texts + row.customers.len() * CUSTOMER_BYTES
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::collections::BTreeSet;

    use acquaint_profile::{Timestamp, WorkspaceId};
    use acquaint_storage::row::AuditRow;

    use super::*;

    fn of(class: AuditClass, reason: &str) -> AuditRecord {
        let row = AuditRow {
            index: 0,
            source: "agent".to_owned(),
            action: "read_profile".to_owned(),
            object: String::new(),
            customers: BTreeSet::new(),
            reason: reason.to_owned(),
            outcome: Some("ok".to_owned()),
        };
        AuditRecord { workspace: WorkspaceId(1), class, time: Timestamp(0), id: 0, row }
    }

    #[test]
    fn a_flood_of_reads_leaves_room_for_changes() {
        let buffer = AuditBuffer::default();
        let long = "x".repeat(1_000);
        let mut added = 0;
        while buffer.add(of(AuditClass::Frequent, &long)) {
            added += 1;
        }
        assert!((7_000..9_000).contains(&added), "{added}");
        assert!(buffer.add(of(AuditClass::Rare, &long)));
        let batch = buffer.take();
        assert!((200..300).contains(&batch.len()), "{}", batch.len());
        assert_eq!(buffer.unwritten(), added + 1);
        buffer.succeeded(batch);
        assert!(buffer.unwritten() < added);
        assert!(buffer.add(of(AuditClass::Frequent, &long)));
    }

    #[tokio::test]
    async fn requests_fail_with_their_records_and_records_remain() {
        let buffer = Arc::new(AuditBuffer::default());
        let write = |is_required| {
            let buffer = Arc::clone(&buffer);
            let record = of(AuditClass::Rare, "ticket 7");
            tokio::spawn(async move { buffer.write(record, is_required).await })
        };
        let requests = [write(true), write(false)];
        while buffer.unwritten() < requests.len() {
            tokio::task::yield_now().await;
        }
        let mut batch = buffer.take();
        buffer.failed(&mut batch, "no leader");
        for request in requests {
            assert_eq!(&*request.await.unwrap().unwrap_err(), "no leader");
        }
        let mut outcomes: Vec<_> =
            batch.iter().map(|waiting| waiting.record.row.outcome.clone().unwrap()).collect();
        outcomes.sort();
        assert_eq!(outcomes, ["audit_unavailable", "ok"]);
        assert_eq!(&*write(true).await.unwrap().unwrap_err(), "no leader", "at once");

        buffer.succeeded(batch);
        let next = write(true);
        buffer.due().await;
        buffer.succeeded(buffer.take());
        next.await.unwrap().unwrap();
        buffer.flush().await;
    }
}
