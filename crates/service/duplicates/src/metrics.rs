//! Declares the metrics of the matcher.

use prometheus::{Counter, IntCounter, IntGauge, Registry};

/// The metrics.
pub(crate) struct Metrics {
    pub(crate) profiles: IntGauge,
    pub(crate) comparisons: IntCounter,
    pub(crate) survey_seconds: Counter,
    pub(crate) merges: IntCounter,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let metrics = Self {
            profiles: IntGauge::new(
                "acquaint_matcher_profiles",
                "Profiles in the memory of the matcher.",
            )?,
            comparisons: IntCounter::new(
                "acquaint_matcher_comparisons_total",
                "Pairs that surveys of duplicates have compared.",
            )?,
            survey_seconds: Counter::new(
                "acquaint_matcher_survey_seconds_total",
                "Time of the surveys of duplicates.",
            )?,
            merges: IntCounter::new(
                "acquaint_matcher_merges_total",
                "Pairs that this node has merged in bulk or automatically.",
            )?,
        };
        registry.register(Box::new(metrics.profiles.clone()))?;
        registry.register(Box::new(metrics.comparisons.clone()))?;
        registry.register(Box::new(metrics.survey_seconds.clone()))?;
        registry.register(Box::new(metrics.merges.clone()))?;
        Ok(metrics)
    }
}
