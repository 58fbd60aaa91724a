//! The metrics of the search index.

use acquaint_replica::registered;
use prometheus::{IntGauge, Registry};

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
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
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
