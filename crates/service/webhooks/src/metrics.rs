//! The metrics of webhooks.

use acquaint_replica::registered;
use prometheus::{IntCounterVec, Opts, Registry};

/// The metrics.
pub(crate) struct Metrics {
    /// Attempts to send a message to a webhook, by result.
    pub(crate) messages: IntCounterVec,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let metrics = Self {
            messages: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_webhook_messages_total",
                        "Attempts to send a message to a webhook, by result; given up: messages that became dead letters.",
                    ),
                    &["result"],
                )?,
            )?,
        };
        // An alert on an increase misses the first event of a series that begins with it.
        metrics.messages.with_label_values(&["given_up"]);
        Ok(metrics)
    }
}
