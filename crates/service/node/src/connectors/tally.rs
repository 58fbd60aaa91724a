//! The events of one connector on this node, by outcome. It keeps nothing of their content.

use acquaint_access::now;
use acquaint_api::tracking::ConnectorEventsBody;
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

/// The events with one outcome.
struct Row {
    count: IntCounter,
    /// The time of the last one, and the reason of its failure.
    last: Mutex<Option<(Timestamp, Option<String>)>>,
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
        };
        Self { rows: NAMES.map(row) }
    }

    pub(crate) fn count(&self, outcome: Outcome, failure: Option<String>) {
        let row = &self.rows[outcome as usize];
        row.count.inc();
        *row.last.lock() = Some((now(), failure));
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
