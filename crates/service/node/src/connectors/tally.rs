//! The events of one connector on this node, by outcome and reason. It keeps none of them.

use std::collections::BTreeMap;

use acquaint_access::now;
use acquaint_api::tracking::{ConnectorEventsBody, LeftOutBody};
use acquaint_profile::Timestamp;
use parking_lot::Mutex;
use prometheus::{IntCounter, IntCounterVec};

/// The outcome of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// Its messages are durable, now or since an earlier delivery.
    Stored,
    /// It has only asked for a context.
    Answered,
    /// It has nothing to store.
    Ignored,
    /// It does not prove its sender.
    Unauthorized,
    /// Its body cannot be read.
    Invalid,
    /// Its mapping has failed, or has emitted an invalid message.
    Failed,
    /// The node cannot take it at the moment.
    Deferred,
}

/// The names of the outcomes, in their order.
const NAMES: [&str; 7] =
    ["stored", "answered", "ignored", "unauthorized", "invalid", "failed", "deferred"];

/// The reasons that one outcome counts apart, and the name of all further ones.
const REASONS_MAX: usize = 64;
const FURTHER_REASONS: &str = "further reasons";

/// The events with one outcome.
struct Row {
    count: IntCounter,
    /// The time of the last one, and the reason of its failure.
    last: Mutex<Option<(Timestamp, Option<String>)>>,
    /// The number of the parts that were left out for each reason, and the time of the last one.
    reasons: Mutex<BTreeMap<String, (u64, Timestamp)>>,
}

/// The events of one connector.
pub(crate) struct Tally {
    rows: [Row; NAMES.len()],
}

impl Tally {
    /// Every counter begins at 0, so that an alert sees the first failure.
    pub(super) fn new(events: &IntCounterVec, workspace: &str, connector: &str) -> Self {
        let row = |outcome| Row {
            count: events.with_label_values(&[workspace, connector, outcome]),
            last: Mutex::default(),
            reasons: Mutex::default(),
        };
        Self { rows: NAMES.map(row) }
    }

    pub(crate) fn count(&self, outcome: Outcome, failure: Option<String>) {
        let row = &self.rows[outcome as usize];
        row.count.inc();
        failure.iter().for_each(|reason| self.leave_out(outcome, reason, 1));
        *row.last.lock() = Some((now(), failure));
    }

    /// Counts parts of an event with this outcome that were not stored.
    pub(crate) fn leave_out(&self, outcome: Outcome, reason: &str, count: u64) {
        let mut reasons = self.rows[outcome as usize].reasons.lock();
        let fits = reasons.len() < REASONS_MAX || reasons.contains_key(reason);
        let reason = if fits { reason } else { FURTHER_REASONS };
        let earlier = reasons.get(reason).map_or(0, |(count, _)| *count);
        reasons.insert(reason.to_owned(), (earlier + count, now()));
    }

    pub(super) fn left_out(&self, connector: &str) -> Vec<LeftOutBody> {
        let mut all = Vec::new();
        for (outcome, row) in NAMES.into_iter().zip(&self.rows) {
            for (reason, (count, time)) in row.reasons.lock().iter() {
                let mut body = LeftOutBody::default();
                (body.connector, body.outcome) = (connector.to_owned(), outcome.to_owned());
                (body.reason, body.count, body.last_seen) =
                    (reason.clone(), *count, time.to_string());
                all.push(body);
            }
        }
        all
    }

    pub(super) fn bodies(&self) -> Vec<ConnectorEventsBody> {
        let body = |(outcome, row): (&str, &Row)| {
            let (time, failure) = row.last.lock().clone()?;
            let (outcome, count) = (outcome.to_owned(), row.count.get());
            Some(ConnectorEventsBody { outcome, count, last_seen: time.to_string(), failure })
        };
        NAMES.into_iter().zip(&self.rows).filter_map(body).collect()
    }
}
