//! The metrics of the write path.

use acquaint_replica::registered;
use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, Opts, Registry};

/// Buckets in seconds: from a fast append to the longest wait of a request.
const WAIT_BUCKETS_SECONDS: &[f64] =
    &[0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0];

/// The metrics.
pub(crate) struct Metrics {
    /// Messages by verdict.
    pub(crate) messages: IntCounterVec,
    /// Rejected messages by reason.
    pub(crate) rejections: IntCounterVec,
    /// Notes on accepted messages by kind.
    pub(crate) notes: IntCounterVec,
    /// Requests rejected at a rate limit, by access key.
    pub(crate) rate_refusals: IntCounterVec,
    /// Messages with a fact that a server's statement keeps from taking effect, by write key.
    pub(crate) facts_kept_apart: IntCounterVec,
    /// Log entries proposed to anchors groups.
    pub(crate) entries: IntCounter,
    /// Time from the first proposal of a request until its last entry is applied.
    pub(crate) durable_seconds: Histogram,
    /// Time from then on until the identity group has applied the evidence.
    pub(crate) identity_seconds: Histogram,
    /// Requests that failed with 503 because the fate of a message was unknown.
    pub(crate) undetermined: IntCounter,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
            messages: registered(
                registry,
                IntCounterVec::new(
                    Opts::new("acquaint_ingest_messages_total", "Messages by verdict."),
                    &["verdict"],
                )?,
            )?,
            rejections: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_ingest_rejections_total",
                        "Rejected messages by reason; a sender needs attention.",
                    ),
                    &["reason"],
                )?,
            )?,
            notes: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_ingest_notes_total",
                        "Notes on accepted messages by kind: values that were corrected, left out or have no effect.",
                    ),
                    &["note"],
                )?,
            )?,
            rate_refusals: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_ingest_rate_refusals_total",
                        "Requests answered with 429 because a key exceeded a rate limit, by the name of the key.",
                    ),
                    &["workspace", "key", "limit"],
                )?,
            )?,
            facts_kept_apart: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_facts_kept_apart_total",
                        "Accepted messages with a fact that has no effect, because a server's statement takes precedence, by write key.",
                    ),
                    &["source"],
                )?,
            )?,
            entries: registered(
                registry,
                IntCounter::new(
                    "acquaint_ingest_entries_total",
                    "Log entries proposed to anchors groups.",
                )?,
            )?,
            durable_seconds: registered(
                registry,
                histogram(
                    "acquaint_ingest_durable_seconds",
                    "Time from the first proposal of a request until its last entry is durable and applied.",
                )?,
            )?,
            identity_seconds: registered(
                registry,
                histogram(
                    "acquaint_ingest_identity_wait_seconds",
                    "Time from the end of acquaint_ingest_durable_seconds until identity has applied the evidence of the request.",
                )?,
            )?,
            undetermined: registered(
                registry,
                IntCounter::new(
                    "acquaint_ingest_undetermined_total",
                    "Requests answered with 503 because the outcome of a message was unknown at the deadline.",
                )?,
            )?,
        })
    }
}

fn histogram(name: &str, help: &str) -> Result<Histogram, prometheus::Error> {
    Histogram::with_opts(HistogramOpts::new(name, help).buckets(WAIT_BUCKETS_SECONDS.to_vec()))
}
