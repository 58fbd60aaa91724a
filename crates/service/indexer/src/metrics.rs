//! The metrics of the search index.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntCounterVec, IntGauge, Opts, Registry};

/// The metrics.
pub(crate) struct Metrics {
    /// Profiles in the search index.
    pub(crate) profiles: IntGauge,
    /// Segments of the search index.
    pub(crate) segments: IntGauge,
    /// Profiles whose newest times and counts are outside their search document.
    pub(crate) amendments: IntGauge,
    /// The size of the search index.
    pub(crate) bytes: IntGauge,
    /// Log entries that the search index does not include yet.
    pub(crate) lag_entries: IntGauge,
    /// Changed customers that were read once, for segments and for the index.
    pub(crate) shared_reads: IntCounter,
    /// Those that were read for the index alone.
    pub(crate) own_reads: IntCounter,
    /// Those of both that needed a document.
    pub(crate) documents: IntCounter,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let reads = Opts::new(
            "acquaint_search_changes_total",
            "Changed customers, by whether their read was shared with segments and measures.",
        );
        let reads = registered(registry, IntCounterVec::new(reads, &["read"])?)?;
        Ok(Self {
            shared_reads: reads.with_label_values(&["shared"]),
            own_reads: reads.with_label_values(&["own"]),
            documents: registered(
                registry,
                IntCounter::new(
                    "acquaint_search_documents_total",
                    "Documents that were built for changed customers. A routine event needs none.",
                )?,
            )?,
            profiles: registered(
                registry,
                IntGauge::new("acquaint_search_profiles", "Profiles in the search index.")?,
            )?,
            segments: registered(
                registry,
                IntGauge::new(
                    "acquaint_search_segments",
                    "Segments of the search index; a search reads all of them, and merges reduce their number.",
                )?,
            )?,
            amendments: registered(
                registry,
                IntGauge::new(
                    "acquaint_search_amendments",
                    "Profiles whose newest times and counts are outside their search document.",
                )?,
            )?,
            bytes: registered(
                registry,
                IntGauge::new("acquaint_search_bytes", "Size of the search index on the disk.")?,
            )?,
            lag_entries: registered(
                registry,
                IntGauge::new(
                    "acquaint_search_lag_entries",
                    "Log entries that the search index does not include yet.",
                )?,
            )?,
        })
    }
}
