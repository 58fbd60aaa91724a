//! The audit records that wait for the registry.
//!
//! ```text
//! records ─► lanes ─► one batch in flight ─► written
//!                        ▲       │
//!                        └ again ┘ requests that wait for a record fail, new ones at once
//! ```
//!
//! - Each class of each workspace has a lane of limited size, and the lanes take turns. A flood in
//!   one lane neither delays nor displaces the records of another.
//! - A batch that cannot be written is repeated until it is, so that no record is lost while the
//!   registry has no leader.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_profile::WorkspaceId;
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use acquaint_storage::row::ShownProfile;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

/// The size at which a lane is full.
const LANE_BYTES_MAX: usize = 8 << 20;
/// The size of all waiting records above which a lane of reads has room for one batch only.
const BYTES_MAX: usize = 16 << 20;
/// The size at which a batch is full. The state machine deletes at least as much with each command.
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
    /// The lanes with waiting records. The first has the next turn.
    lanes: VecDeque<Lane>,
    /// The size of the waiting records.
    bytes: usize,
    /// The number of records that are not written, with those in flight.
    unwritten: usize,
    /// Whether the next batch is due at once.
    is_urgent: bool,
    /// The reason of the last failure. None after a success.
    failure: Option<Reason>,
}

/// The waiting records of one class in one workspace.
struct Lane {
    id: (WorkspaceId, AuditClass),
    waiting: VecDeque<Waiting>,
    bytes: usize,
}

impl Queue {
    fn has_room(&self, workspace: WorkspaceId, class: AuditClass) -> bool {
        let lane = self.lanes.iter().find(|lane| lane.id == (workspace, class));
        let is_crowded = class != AuditClass::Changes && self.bytes >= BYTES_MAX;
        let bytes_max = if is_crowded { BATCH_BYTES_MAX } else { LANE_BYTES_MAX };
        lane.is_none_or(|lane| lane.bytes < bytes_max)
    }

    /// Adds a record to its lane. True if the writer must be woken.
    fn push(&mut self, record: AuditRecord, is_required: bool, answer: Option<Answer>) -> bool {
        let (id, bytes) = ((record.workspace, record.class), size(&record));
        let was_empty = self.lanes.is_empty();
        self.bytes += bytes;
        self.unwritten += 1;
        self.is_urgent |= answer.is_some() || self.bytes >= BATCH_BYTES_MAX;
        let waiting = Waiting { record, bytes, is_required, answer };
        match self.lanes.iter_mut().find(|lane| lane.id == id) {
            Some(lane) => {
                lane.bytes += bytes;
                lane.waiting.push_back(waiting);
            }
            None => self.lanes.push_back(Lane { id, waiting: VecDeque::from([waiting]), bytes }),
        }
        was_empty || self.is_urgent
    }

    /// Takes the next record of the lane whose turn it is.
    fn pop(&mut self) -> Option<Waiting> {
        let mut lane = self.lanes.pop_front()?;
        let next = lane.waiting.pop_front()?;
        lane.bytes -= next.bytes;
        self.bytes -= next.bytes;
        if !lane.waiting.is_empty() {
            self.lanes.push_back(lane);
        }
        Some(next)
    }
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
    /// Adds a record that no request waits for. False if its lane is full.
    pub(crate) fn add(&self, record: AuditRecord) -> bool {
        self.push(record, false, None).is_ok()
    }

    /// Adds sums, also to full lanes. Their size has its own limit.
    pub(crate) fn add_sums(&self, records: Vec<AuditRecord>) {
        for record in records {
            if self.queue.lock().push(record, false, None) {
                self.filled.notify_one();
            }
        }
    }

    /// Waits until a lane has room, or until a write fails, after which waiting is in vain.
    pub(crate) async fn room(&self, workspace: WorkspaceId, class: AuditClass) {
        loop {
            // It is notified from its creation on.
            let emptied = self.emptied.notified();
            if self.check().is_err() || self.queue.lock().has_room(workspace, class) {
                return;
            }
            emptied.await;
        }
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
        let mut queue = self.queue.lock();
        if !queue.has_room(record.workspace, record.class) {
            return Err("too many records wait for the registry".into());
        }
        let is_due = queue.push(record, is_required, answer);
        drop(queue);
        if is_due {
            self.filled.notify_one();
        }
        Ok(())
    }

    /// Waits until the next batch is due.
    pub(crate) async fn due(&self) {
        while self.queue.lock().lanes.is_empty() {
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
        while bytes < BATCH_BYTES_MAX
            && let Some(next) = queue.pop()
        {
            bytes += next.bytes;
            batch.push(next);
        }
        // A rest has already waited for one batch.
        queue.is_urgent = !queue.lanes.is_empty();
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
        let queued = queue.lanes.iter_mut().flat_map(|lane| &mut lane.waiting);
        for waiting in batch.iter_mut().chain(queued) {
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
pub(crate) fn size(record: &AuditRecord) -> usize {
    let row = &record.row;
    let texts = row.source.len() + row.object.len() + row.reason.len();
    let shown: usize = row.shown.iter().map(ShownProfile::bytes).sum();
    RECORD_BYTES + texts + row.customers.len() * CUSTOMER_BYTES + shown
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::Timestamp;
    use acquaint_storage::row::AuditRow;

    use super::*;

    fn of(class: AuditClass, reason: &str) -> AuditRecord {
        let row = AuditRow {
            source: "agent".to_owned(),
            action: "read_profile".to_owned(),
            reason: reason.to_owned(),
            outcome: Some("ok".to_owned()),
            ..AuditRow::default()
        };
        AuditRecord { workspace: WorkspaceId(1), class, time: Timestamp(0), id: 0, row }
    }

    #[test]
    fn a_flood_of_reads_neither_displaces_nor_delays_other_records() {
        let buffer = AuditBuffer::default();
        let long = "x".repeat(1_000);
        let mut added = 0;
        while buffer.add(of(AuditClass::Lookups, &long)) {
            added += 1;
        }
        assert!((7_000..9_000).contains(&added), "{added}");
        assert!(buffer.add(of(AuditClass::Changes, &long)));
        assert!(
            buffer.add(AuditRecord { workspace: WorkspaceId(2), ..of(AuditClass::Lookups, "") })
        );
        let batch = buffer.take();
        assert!(batch.iter().any(|one| one.record.class == AuditClass::Changes));
        assert!(batch.iter().any(|one| one.record.workspace == WorkspaceId(2)));
        assert!((200..300).contains(&batch.len()), "{}", batch.len());
        assert_eq!(buffer.unwritten(), added + 2);
        buffer.succeeded(batch);
        assert!(buffer.unwritten() < added);
        assert!(buffer.add(of(AuditClass::Lookups, &long)));
    }

    #[tokio::test]
    async fn requests_fail_with_their_records_and_records_remain() {
        let buffer = Arc::new(AuditBuffer::default());
        let write = |is_required| {
            let buffer = Arc::clone(&buffer);
            let record = of(AuditClass::Changes, "ticket 7");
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
