//! The metrics of reads.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntGauge, Registry};

/// The metrics.
pub(crate) struct Metrics {
    /// Reads that wait for a thread.
    pub(crate) reads_waiting: IntGauge,
    /// Reads that began again in the pool.
    pub(crate) reads_repeated: IntCounter,
    /// Single lookups that were answered with cached bytes.
    pub(crate) answer_cache_hits: IntCounter,
    /// Single lookups that needed a fold.
    pub(crate) answer_cache_misses: IntCounter,
    /// Size of the cache of lookup responses.
    pub(crate) answer_cache_bytes: IntGauge,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let unused = IntCounter::new(
            "acquaint_answer_cache_refreshes_total",
            "Always 0; kept for existing dashboards.",
        )?;
        registered(registry, unused)?;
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
            answer_cache_hits: registered(
                registry,
                IntCounter::new(
                    "acquaint_answer_cache_hits_total",
                    "Single lookups that were answered with cached bytes.",
                )?,
            )?,
            answer_cache_misses: registered(
                registry,
                IntCounter::new(
                    "acquaint_answer_cache_misses_total",
                    "Single lookups that needed a fold.",
                )?,
            )?,
            answer_cache_bytes: registered(
                registry,
                IntGauge::new(
                    "acquaint_answer_cache_bytes",
                    "Size of the cache of lookup responses.",
                )?,
            )?,
        })
    }
}
