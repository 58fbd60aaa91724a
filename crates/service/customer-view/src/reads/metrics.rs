//! The metrics of reads.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntGauge, Registry};

/// The metrics.
pub(super) struct Metrics {
    /// Reads that wait for a thread.
    pub(super) reads_waiting: IntGauge,
    /// Reads that began again in the pool.
    pub(super) reads_repeated: IntCounter,
}

impl Metrics {
    pub(super) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
            reads_waiting: registered(
                registry,
                IntGauge::new(
                    "acquaint_reads_waiting",
                    "Reads that wait for a thread; above read.waiting_max they fail with 503.",
                )?,
            )?,
            reads_repeated: registered(
                registry,
                IntCounter::new(
                    "acquaint_reads_repeated_total",
                    "Reads that began again in the pool: large, remote, or on a slow disk.",
                )?,
            )?,
        })
    }
}
