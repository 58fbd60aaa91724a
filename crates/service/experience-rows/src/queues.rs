//! The places of customers in the queues, as the evaluator stores them. They have no text.

use acquaint_api::experience::QueueName;
use acquaint_error::Error;
use acquaint_experience_model::{Moment, Task};
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

use crate::customers::{CustomerRow, Rows, flow};
use crate::{Write, damaged};

/// The first byte of the keys.
const TABLE: u8 = b'k';
const QUEUES: usize = QueueName::ALL.len() + 1;

/// A queue.
#[derive(Clone, Copy)]
pub enum Queue {
    /// One that a request can name.
    Named(QueueName),
    /// That of the possible opt-outs.
    OptOuts,
}

impl Queue {
    /// Its number in keys and rows.
    pub fn index(self) -> usize {
        match self {
            Self::Named(name) => name as usize,
            Self::OptOuts => QUEUES - 1,
        }
    }

    /// Its name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Named(name) => name.as_str(),
            Self::OptOuts => "opt-outs",
        }
    }
}

/// The place of a customer in a queue.
#[derive(Clone, Copy)]
pub struct Place {
    /// The time of the oldest task.
    pub since: Timestamp,
    /// The profile id.
    pub id: IdentifierId,
}

/// The tasks of a customer in each queue.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Queued {
    oldest: [Option<Timestamp>; QUEUES],
    tasks: [u64; QUEUES],
    lapsed: u64,
}

/// The sums of [`Queued`] for many customers.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct QueueSizes {
    /// The customers by the index of the queue.
    pub customers: [u64; QUEUES],
    /// Their tasks.
    pub tasks: [u64; QUEUES],
    /// The requests that have waited for too long to be in a queue.
    pub lapsed: u64,
}

/// The tasks of a customer in one queue, in no order.
pub fn tasks<'a>(moment: &'a Moment<'_>, queue: QueueName) -> Vec<Task<'a>> {
    match queue {
        QueueName::Waiting => moment.waiting_requests().collect(),
        QueueName::Overdue => moment.overdue_promises().collect(),
        QueueName::Detractors => moment.unanswered_detractor().into_iter().collect(),
    }
}

impl Queued {
    /// Those of a customer at a moment.
    pub fn of(moment: &Moment<'_>) -> Self {
        let mut queued = Self { lapsed: moment.lapsed_requests() as u64, ..Self::default() };
        for name in QueueName::ALL {
            tasks(moment, name).iter().for_each(|task| queued.add(Queue::Named(name), task.since));
        }
        moment.open_opt_outs().for_each(|one| queued.add(Queue::OptOuts, one.time));
        queued
    }

    fn add(&mut self, queue: Queue, since: Timestamp) {
        let oldest = self.oldest[queue.index()].get_or_insert(since);
        *oldest = since.min(*oldest);
        self.tasks[queue.index()] += 1;
    }
}

impl QueueSizes {
    /// Adds a customer, or with -1 subtracts it.
    pub fn count(&mut self, customer: &Queued, sign: i64) {
        let add = |sum: &mut u64, count: u64| *sum = sum.saturating_add_signed(sign * count as i64);
        for (queue, tasks) in customer.tasks.into_iter().enumerate() {
            add(&mut self.customers[queue], u64::from(tasks > 0));
            add(&mut self.tasks[queue], tasks);
        }
        add(&mut self.lapsed, customer.lapsed);
    }
}

impl Place {
    /// The sign bit is inverted, so that the bytes have the order of the times.
    fn to_bytes(self) -> Vec<u8> {
        [&(self.since.0 ^ i64::MIN).to_be_bytes()[..], &self.id.0].concat()
    }

    fn from_bytes(bytes: &[u8]) -> Result<Self, Error> {
        let (time, id) = bytes.split_first_chunk().ok_or_else(|| damaged("short key"))?;
        let id = IdentifierId(id.try_into().map_err(damaged)?);
        Ok(Self { since: Timestamp(i64::from_be_bytes(*time) ^ i64::MIN), id })
    }
}

impl Rows<'_> {
    fn queue_prefix(&self, queue: usize) -> Vec<u8> {
        self.key(TABLE, &[queue as u8])
    }

    /// The writes that move a customer from the places of one row to those of another.
    pub fn requeue(
        &self,
        id: IdentifierId,
        old: Option<&CustomerRow>,
        new: Option<&CustomerRow>,
    ) -> Vec<Write> {
        let mut writes = Vec::new();
        for queue in 0..QUEUES {
            let [before, after] = [old, new].map(|row| row?.queued.oldest[queue]);
            if before != after {
                let key =
                    |since| [self.queue_prefix(queue), Place { since, id }.to_bytes()].concat();
                writes.extend(before.map(|since| (key(since), None)));
                writes.extend(after.map(|since| (key(since), Some(Vec::new()))));
            }
        }
        writes
    }

    /// Visits a queue from a place on, until `visit` returns false.
    pub fn queue(
        &self,
        queue: Queue,
        from: Option<Place>,
        mut visit: impl FnMut(Place) -> Result<bool, Error>,
    ) -> Result<(), Error> {
        let start = from.map(Place::to_bytes).unwrap_or_default();
        self.view.for_each(&self.queue_prefix(queue.index()), &start, |key, _| {
            visit(Place::from_bytes(key)?).map(flow)
        })
    }
}
