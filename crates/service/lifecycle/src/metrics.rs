//! The metrics of erasure and retention.

use prometheus::{IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry};

/// The metrics. Every node has the same gauges.
pub(crate) struct Metrics {
    pub(crate) open: IntGaugeVec,
    pub(crate) overdue: IntGaugeVec,
    pub(crate) paused: IntGauge,
    pub(crate) revisions: IntCounterVec,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let by_step = |name, help| {
            let gauge = IntGaugeVec::new(Opts::new(name, help), &["step"])?;
            registry.register(Box::new(gauge.clone())).map(|()| gauge)
        };
        let paused = IntGauge::new(
            "acquaint_retention_paused",
            "Workspaces whose retention waits for a confirmation.",
        )?;
        let help = "Interactions that this node has had erased, expired or replaced.";
        let revisions = IntCounterVec::new(Opts::new("acquaint_revisions_total", help), &["edit"])?;
        for edit in ["erase", "expire", "replace", "withdraw"] {
            revisions.with_label_values(&[edit]);
        }
        registry.register(Box::new(paused.clone()))?;
        registry.register(Box::new(revisions.clone()))?;
        Ok(Self {
            open: by_step("acquaint_erasures_open", "Erasures that have not finished a step.")?,
            overdue: by_step(
                "acquaint_erasures_overdue",
                "Erasures that have passed the deadline of a step.",
            )?,
            paused,
            revisions,
        })
    }
}
