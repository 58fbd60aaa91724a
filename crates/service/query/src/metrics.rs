//! The metrics of lookups.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntGauge, Registry};

/// The metrics.
pub(crate) struct Metrics {
    /// Single lookups that were answered with cached bytes.
    pub(crate) answer_cache_hits: IntCounter,
    /// Single lookups that needed a fold.
    pub(crate) answer_cache_misses: IntCounter,
    /// Size of the cache of lookup responses.
    pub(crate) answer_cache_bytes: IntGauge,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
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
