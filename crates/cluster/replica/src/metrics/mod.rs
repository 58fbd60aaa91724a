//! The registry of a node, with the metrics of its store, groups and workers. Each other part
//! declares its own.
//!
//! Names begin with `acquaint_` and end with their unit, and `docs/reference/metrics.md` lists
//! them.
//! Labels have few values, and never contain an identifier or a secret.

mod cluster;
mod layout;
mod store;

use std::sync::Arc;

use prometheus::core::Collector;
use prometheus::{Gauge, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry};

use crate::version;
use cluster::ClusterMetrics;
use layout::LayoutMetrics;
use store::StoreMetrics;

/// The metrics of the replica.
#[derive(Debug)]
pub struct Metrics {
    registry: Registry,
    /// Writes rejected because the disk is nearly full.
    pub disk_refusals: IntCounter,
    /// Outbox rows delivered to the identity group.
    pub outbox_rows: IntCounter,
    /// Undelivered outbox rows by group.
    pub outbox_waiting_rows: IntGaugeVec,
    /// Rows of deferred identity work.
    pub identity_pending: IntGauge,
    /// Errors of background work by worker.
    pub worker_errors: IntCounterVec,
    /// Applied log index by group.
    pub applied_index: IntGaugeVec,
    /// Free bytes on the disk of the store.
    pub disk_free_bytes: IntGauge,
    /// Duration of a write that the disk does not complete.
    pub disk_stall_seconds: Gauge,
    /// 1 if the store is marked as damaged, else 0.
    pub store_damaged: IntGauge,
    /// Log entries after the position that a reader of the local feed has stored.
    pub feed_lag_entries: IntGaugeVec,
    /// 1 while a worker waits after an error or after work without progress, else 0.
    pub worker_retrying: IntGaugeVec,
    /// The setting ingest.outbox_rows_max.
    pub outbox_limit_rows: IntGauge,
    /// The metrics of the store.
    pub store: StoreMetrics,
    /// Held while a thread reads the gauges of the store.
    pub reading_store: Arc<tokio::sync::Mutex<()>>,
    /// The metrics of the groups and of the connections to other nodes.
    pub cluster: ClusterMetrics,
    /// The part of this node in the layout.
    pub layout: LayoutMetrics,
}

impl Metrics {
    /// Declares and registers all metrics.
    pub fn new() -> Result<Self, prometheus::Error> {
        let registry = Registry::new();
        let build = Opts::new("acquaint_build_info", "Always 1; the labels describe the program.")
            .const_label("version", version::PROGRAM)
            .const_label("commit", version::COMMIT);
        registered(&registry, IntGauge::with_opts(build)?)?.set(1);
        Ok(Self {
            disk_refusals: registered(
                &registry,
                IntCounter::new(
                    "acquaint_disk_refusals_total",
                    "Writes refused because free space is below disk_free_bytes_min; free some space.",
                )?,
            )?,
            outbox_rows: registered(
                &registry,
                IntCounter::new(
                    "acquaint_outbox_rows_total",
                    "Outbox rows delivered to the identity group.",
                )?,
            )?,
            outbox_waiting_rows: registered(
                &registry,
                IntGaugeVec::new(
                    Opts::new(
                        "acquaint_outbox_waiting_rows",
                        "Outbox rows that the identity group has not applied; above ingest.outbox_rows_max the group refuses messages.",
                    ),
                    &["group"],
                )?,
            )?,
            identity_pending: registered(
                &registry,
                IntGauge::new(
                    "acquaint_identity_pending",
                    "Items of identity work that wait for a background step, counted up to 10,000 per workspace.",
                )?,
            )?,
            worker_errors: registered(
                &registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_worker_errors_total",
                        "Errors of background work, which is tried again.",
                    ),
                    &["worker"],
                )?,
            )?,
            applied_index: registered(
                &registry,
                IntGaugeVec::new(
                    Opts::new("acquaint_group_applied_index", "Applied log index."),
                    &["group"],
                )?,
            )?,
            disk_free_bytes: registered(
                &registry,
                IntGauge::new("acquaint_disk_free_bytes", "Free bytes on the disk of the store.")?,
            )?,
            disk_stall_seconds: registered(
                &registry,
                Gauge::new(
                    "acquaint_disk_stall_seconds",
                    "Duration of a write that the disk does not complete, above disk_stall_s_max; else 0. The node leads no group meanwhile.",
                )?,
            )?,
            store_damaged: registered(
                &registry,
                IntGauge::new(
                    "acquaint_store_damaged",
                    "1 if the files of the store are damaged, so that the node must be replaced; else 0.",
                )?,
            )?,
            feed_lag_entries: registered(
                &registry,
                IntGaugeVec::new(
                    Opts::new(
                        "acquaint_feed_lag_entries",
                        "Log entries after the position that a reader of the local feed has stored.",
                    ),
                    &["reader"],
                )?,
            )?,
            worker_retrying: registered(
                &registry,
                IntGaugeVec::new(
                    Opts::new(
                        "acquaint_worker_retrying",
                        "1 while a worker waits after an error or after work without progress, else 0.",
                    ),
                    &["worker"],
                )?,
            )?,
            outbox_limit_rows: registered(
                &registry,
                IntGauge::new("acquaint_outbox_limit_rows", "The setting ingest.outbox_rows_max.")?,
            )?,
            store: StoreMetrics::new(&registry)?,
            reading_store: Arc::default(),
            cluster: ClusterMetrics::new(&registry)?,
            layout: LayoutMetrics::new(&registry)?,
            registry,
        })
    }

    /// The registry for `/metrics`. The other parts add theirs.
    pub fn registry(&self) -> &Registry {
        &self.registry
    }
}

/// Adds a newly declared metric to a registry.
pub fn registered<C: Collector + Clone + 'static>(
    registry: &Registry,
    metric: C,
) -> Result<C, prometheus::Error> {
    registry.register(Box::new(metric.clone()))?;
    Ok(metric)
}

/// A number as the value of a gauge.
pub fn signed(value: impl TryInto<i64>) -> i64 {
    value.try_into().unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_metric_registers_once_and_names_its_product() {
        let metrics = Metrics::new().expect("names and labels are valid");
        metrics.worker_errors.with_label_values(&["refolder"]).inc();
        for family in metrics.registry().gather() {
            assert!(family.name().starts_with("acquaint_"), "{}", family.name());
            assert!(!family.help().is_empty(), "{}", family.name());
        }
    }
}
