//! The metrics of the backup.

use prometheus::{IntCounter, IntGauge, PullingGauge, Registry};

/// The metrics. A node without a backup has them too.
pub(super) struct Metrics {
    pub(super) enabled: IntGauge,
    pub(super) paused: IntGauge,
    pub(super) point_time: IntGauge,
    pub(super) base_time: IntGauge,
    pub(super) uploaded_bytes: IntCounter,
    pub(super) gaps: IntCounter,
    pub(super) losses: IntCounter,
}

impl Metrics {
    pub(super) fn new(
        registry: &Registry,
        has_problem: impl Fn() -> bool + Send + Sync + 'static,
    ) -> Result<Self, prometheus::Error> {
        registry.register(Box::new(PullingGauge::new(
            "acquaint_backup_problem",
            "1 while a restore would fail, or lack erasures or recent writes.",
            Box::new(move || has_problem().into()),
        )?))?;
        let gauge = |name, help| {
            let gauge = IntGauge::new(name, help)?;
            registry.register(Box::new(gauge.clone())).map(|()| gauge)
        };
        let counter = |name, help| {
            let counter = IntCounter::new(name, help)?;
            registry.register(Box::new(counter.clone())).map(|()| counter)
        };
        Ok(Self {
            enabled: gauge("acquaint_backup_enabled", "1 if backup.url is set.")?,
            paused: gauge(
                "acquaint_backup_paused",
                "1 while a restored cluster writes no backup.",
            )?,
            point_time: gauge(
                "acquaint_backup_point_timestamp_seconds",
                "Time of the last restore point. 0 if none is known.",
            )?,
            base_time: gauge(
                "acquaint_backup_base_timestamp_seconds",
                "Time of the newest complete base. 0 if none is known.",
            )?,
            uploaded_bytes: counter(
                "acquaint_backup_uploaded_bytes_total",
                "Compressed rows and log entries that this node has uploaded.",
            )?,
            losses: counter(
                "acquaint_backup_losses_total",
                "Times that this node has found objects of the backup missing or damaged.",
            )?,
            gaps: counter(
                "acquaint_backup_gaps_total",
                "Times that the archived log could not be continued.",
            )?,
        })
    }
}
