//! The metrics of a node. All but those of segments and measures are declared here.
//!
//! Names begin with `acquaint_` and end with their unit, and `docs/reference/metrics.md` lists
//! them.
//! Labels have few values, and never contain an identifier or a secret.

mod cluster;
mod layout;
mod store;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_storage::row::QuotasRow;
use parking_lot::Mutex;
use prometheus::core::Collector;
use prometheus::{
    Gauge, Histogram, HistogramOpts, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts,
    Registry,
};

use crate::version;
use cluster::ClusterMetrics;
use layout::LayoutMetrics;
use store::StoreMetrics;

/// Buckets in seconds: from a fast append to the longest wait of a request.
const WAIT_BUCKETS_SECONDS: &[f64] =
    &[0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0];

/// Workspaces with a label of their own in one metric, at most.
const WORKSPACE_LABELS_MAX: usize = 100;
/// The label of all further workspaces.
const OTHERS: &str = "(others)";

/// The metrics that the node records.
#[derive(Debug)]
pub struct Metrics {
    registry: Registry,
    /// Messages by verdict.
    pub messages: IntCounterVec,
    /// Rejected messages by reason.
    pub rejections: IntCounterVec,
    /// Notes on accepted messages by kind.
    pub notes: IntCounterVec,
    /// Requests rejected at a rate limit, by access key.
    pub rate_refusals: IntCounterVec,
    /// Requests rejected at a quota, by workspace.
    quota_refusals: IntCounterVec,
    /// The size of the interactions, by workspace.
    stored_bytes: IntGaugeVec,
    /// The workspaces with a label of their own in `quota_refusals`.
    refused_workspaces: Mutex<BTreeSet<String>>,
    /// Messages with a fact that a server's statement keeps from taking effect, by write key.
    pub facts_kept_apart: IntCounterVec,
    /// Log entries proposed to anchors groups.
    pub entries: IntCounter,
    /// Always 0.
    pub cohort_requests: IntCounter,
    /// Time from the first proposal of a request until its last entry is applied.
    pub durable_seconds: Histogram,
    /// Time from then on until the identity group has applied the evidence.
    pub identity_seconds: Histogram,
    /// Requests that failed with 503 because the fate of a message was unknown.
    pub undetermined: IntCounter,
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
    /// Reads that wait for a thread.
    pub reads_waiting: IntGauge,
    /// Profiles in the search index.
    pub search_profiles: IntGauge,
    /// Segments of the search index.
    pub search_segments: IntGauge,
    /// Profiles whose newest times and counts are outside their search document.
    pub search_amendments: IntGauge,
    /// The size of the search index.
    pub search_bytes: IntGauge,
    /// Log entries that the search index does not include yet.
    pub search_lag_entries: IntGauge,
    /// Attempts to send a message to a webhook, by result.
    pub webhook_messages: IntCounterVec,
    /// Records of the audit log that this node has written.
    pub audit_records: IntCounter,
    /// Records of reads that were not written.
    pub audit_dropped: IntCounter,
    /// Records that wait for the registry.
    pub audit_waiting: IntGauge,
    /// Single lookups that were answered with cached bytes.
    pub answer_cache_hits: IntCounter,
    /// Single lookups that needed a fold.
    pub answer_cache_misses: IntCounter,
    /// Responses that were computed again after a message, before their next lookup.
    pub answer_cache_refreshes: IntCounter,
    /// Size of the cache of lookup responses.
    pub answer_cache_bytes: IntGauge,
    /// Log entries after the position that a reader of the local feed has stored.
    pub feed_lag_entries: IntGaugeVec,
    /// 1 while a worker waits after an error or after work without progress, else 0.
    pub worker_retrying: IntGaugeVec,
    /// The setting ingest.outbox_rows_max.
    pub outbox_limit_rows: IntGauge,
    /// 1 if the last reload found an invalid configuration, else 0.
    pub config_reload_failed: IntGauge,
    /// The quotas of the 100 largest workspaces; 0 is no limit.
    pub quotas: IntGaugeVec,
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
        let metrics = Self {
            messages: IntCounterVec::new(
                Opts::new("acquaint_ingest_messages_total", "Messages by verdict."),
                &["verdict"],
            )?,
            rejections: IntCounterVec::new(
                Opts::new(
                    "acquaint_ingest_rejections_total",
                    "Rejected messages by reason; a sender needs attention.",
                ),
                &["reason"],
            )?,
            notes: IntCounterVec::new(
                Opts::new(
                    "acquaint_ingest_notes_total",
                    "Notes on accepted messages by kind: values that were corrected, left out or have no effect.",
                ),
                &["note"],
            )?,
            rate_refusals: IntCounterVec::new(
                Opts::new(
                    "acquaint_ingest_rate_refusals_total",
                    "Requests answered with 429 because a key exceeded a rate limit, by the name of the key.",
                ),
                &["workspace", "key", "limit"],
            )?,
            quota_refusals: IntCounterVec::new(
                Opts::new(
                    "acquaint_quota_refusals_total",
                    "Requests refused because a workspace exceeded a quota; the first 100 such workspaces have a label.",
                ),
                &["workspace", "quota"],
            )?,
            stored_bytes: IntGaugeVec::new(
                Opts::new(
                    "acquaint_workspace_stored_bytes",
                    "Size of the interactions before compression, of the 100 largest workspaces and of all others together.",
                ),
                &["workspace"],
            )?,
            refused_workspaces: Mutex::default(),
            facts_kept_apart: IntCounterVec::new(
                Opts::new(
                    "acquaint_facts_kept_apart_total",
                    "Accepted messages with a fact that has no effect, because a server's statement takes precedence, by write key.",
                ),
                &["source"],
            )?,
            entries: IntCounter::new(
                "acquaint_ingest_entries_total",
                "Log entries proposed to anchors groups.",
            )?,
            cohort_requests: IntCounter::new(
                "acquaint_ingest_cohort_requests_total",
                "Always 0; kept for existing dashboards.",
            )?,
            durable_seconds: histogram(
                "acquaint_ingest_durable_seconds",
                "Time from the first proposal of a request until its last entry is durable and applied.",
            )?,
            identity_seconds: histogram(
                "acquaint_ingest_identity_wait_seconds",
                "Time from the end of acquaint_ingest_durable_seconds until identity has applied the evidence of the request.",
            )?,
            undetermined: IntCounter::new(
                "acquaint_ingest_undetermined_total",
                "Requests answered with 503 because the outcome of a message was unknown at the deadline.",
            )?,
            disk_refusals: IntCounter::new(
                "acquaint_disk_refusals_total",
                "Writes refused because free space is below disk_free_bytes_min; free some space.",
            )?,
            outbox_rows: IntCounter::new(
                "acquaint_outbox_rows_total",
                "Outbox rows delivered to the identity group.",
            )?,
            outbox_waiting_rows: IntGaugeVec::new(
                Opts::new(
                    "acquaint_outbox_waiting_rows",
                    "Outbox rows that the identity group has not applied; above ingest.outbox_rows_max the group refuses messages.",
                ),
                &["group"],
            )?,
            identity_pending: IntGauge::new(
                "acquaint_identity_pending",
                "Items of identity work that wait for a background step, counted up to 10,000 per workspace.",
            )?,
            worker_errors: IntCounterVec::new(
                Opts::new(
                    "acquaint_worker_errors_total",
                    "Errors of background work, which is tried again.",
                ),
                &["worker"],
            )?,
            applied_index: IntGaugeVec::new(
                Opts::new("acquaint_group_applied_index", "Applied log index."),
                &["group"],
            )?,
            disk_free_bytes: IntGauge::new(
                "acquaint_disk_free_bytes",
                "Free bytes on the disk of the store.",
            )?,
            disk_stall_seconds: Gauge::new(
                "acquaint_disk_stall_seconds",
                "Duration of a write that the disk does not complete, above disk_stall_s_max; else 0. The node leads no group meanwhile.",
            )?,
            reads_waiting: IntGauge::new(
                "acquaint_reads_waiting",
                "Reads that wait for a thread; above read.waiting_max they fail with 503.",
            )?,
            search_profiles: IntGauge::new(
                "acquaint_search_profiles",
                "Profiles in the search index.",
            )?,
            search_segments: IntGauge::new(
                "acquaint_search_segments",
                "Segments of the search index; a search reads all of them, and merges reduce their number.",
            )?,
            search_amendments: IntGauge::new(
                "acquaint_search_amendments",
                "Profiles whose newest times and counts are outside their search document.",
            )?,
            search_bytes: IntGauge::new(
                "acquaint_search_bytes",
                "Size of the search index on the disk.",
            )?,
            search_lag_entries: IntGauge::new(
                "acquaint_search_lag_entries",
                "Log entries that the search index does not include yet.",
            )?,
            webhook_messages: IntCounterVec::new(
                Opts::new(
                    "acquaint_webhook_messages_total",
                    "Attempts to send a message to a webhook, by result; given up: messages that became dead letters.",
                ),
                &["result"],
            )?,
            audit_records: IntCounter::new(
                "acquaint_audit_records_total",
                "Records that this node has written to the audit log.",
            )?,
            audit_dropped: IntCounter::new(
                "acquaint_audit_dropped_total",
                "Records of reads that are missing in the audit log, because too many waited for the registry, or the disk is nearly full.",
            )?,
            audit_waiting: IntGauge::new(
                "acquaint_audit_waiting",
                "Records that wait for the registry.",
            )?,
            answer_cache_hits: IntCounter::new(
                "acquaint_answer_cache_hits_total",
                "Single lookups that were answered with cached bytes.",
            )?,
            answer_cache_misses: IntCounter::new(
                "acquaint_answer_cache_misses_total",
                "Single lookups that needed a fold.",
            )?,
            answer_cache_refreshes: IntCounter::new(
                "acquaint_answer_cache_refreshes_total",
                "Responses that were computed again after a message, before their next lookup.",
            )?,
            answer_cache_bytes: IntGauge::new(
                "acquaint_answer_cache_bytes",
                "Size of the cache of lookup responses.",
            )?,
            feed_lag_entries: IntGaugeVec::new(
                Opts::new(
                    "acquaint_feed_lag_entries",
                    "Log entries after the position that a reader of the local feed has stored.",
                ),
                &["reader"],
            )?,
            worker_retrying: IntGaugeVec::new(
                Opts::new(
                    "acquaint_worker_retrying",
                    "1 while a worker waits after an error or after work without progress, else 0.",
                ),
                &["worker"],
            )?,
            outbox_limit_rows: IntGauge::new(
                "acquaint_outbox_limit_rows",
                "The setting ingest.outbox_rows_max.",
            )?,
            config_reload_failed: IntGauge::new(
                "acquaint_config_reload_failed",
                "1 if the last reload found an invalid configuration, else 0.",
            )?,
            quotas: IntGaugeVec::new(
                Opts::new(
                    "acquaint_workspace_quota",
                    "The quotas of the 100 largest workspaces; 0 is no limit.",
                ),
                &["workspace", "quota"],
            )?,
            store: StoreMetrics::new(&registry)?,
            reading_store: Arc::default(),
            cluster: ClusterMetrics::new(&registry)?,
            layout: LayoutMetrics::new(&registry)?,
            registry,
        };
        metrics.register()?;
        Ok(metrics)
    }

    /// The registry for `/metrics`. The HTTP server adds its own metrics.
    pub fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Counts a request that exceeded a quota.
    pub(crate) fn count_quota_refusal(&self, workspace: &str, quota: &str) {
        let mut known = self.refused_workspaces.lock();
        let is_apart = known.contains(workspace)
            || (known.len() < WORKSPACE_LABELS_MAX && known.insert(workspace.to_owned()));
        let label = if is_apart { workspace } else { OTHERS };
        self.quota_refusals.with_label_values(&[label, quota]).inc();
    }

    /// Sets the size and the quotas of every workspace.
    pub fn set_workspaces(&self, mut all: Vec<(String, u64, QuotasRow)>) {
        all.sort_unstable_by_key(|(_, bytes, _)| Reverse(*bytes));
        self.stored_bytes.reset();
        self.quotas.reset();
        for (_, bytes, _) in all.iter().skip(WORKSPACE_LABELS_MAX) {
            self.stored_bytes.with_label_values(&[OTHERS]).add(signed(*bytes));
        }
        for (workspace, bytes, quotas) in all.iter().take(WORKSPACE_LABELS_MAX) {
            self.stored_bytes.with_label_values(&[workspace]).set(signed(*bytes));
            let quota = |name| self.quotas.with_label_values(&[workspace.as_str(), name]);
            quota("messages_per_second").set(quotas.messages_per_second.into());
            quota("lookups_per_second").set(quotas.lookups_per_second.into());
            quota("stored_bytes").set(signed(quotas.stored_bytes));
        }
    }

    fn register(&self) -> Result<(), prometheus::Error> {
        let registry = &self.registry;
        let build = Opts::new("acquaint_build_info", "Always 1; the labels describe the program.")
            .const_label("version", version::PROGRAM)
            .const_label("commit", version::COMMIT);
        added(registry, IntGauge::with_opts(build)?)?.set(1);
        // An alert on an increase misses the first event of a series that begins with it.
        self.webhook_messages.with_label_values(&["given_up"]);
        registry.register(Box::new(self.answer_cache_hits.clone()))?;
        registry.register(Box::new(self.answer_cache_misses.clone()))?;
        registry.register(Box::new(self.answer_cache_refreshes.clone()))?;
        registry.register(Box::new(self.answer_cache_bytes.clone()))?;
        registry.register(Box::new(self.feed_lag_entries.clone()))?;
        registry.register(Box::new(self.worker_retrying.clone()))?;
        registry.register(Box::new(self.outbox_limit_rows.clone()))?;
        registry.register(Box::new(self.config_reload_failed.clone()))?;
        registry.register(Box::new(self.quotas.clone()))?;
        registry.register(Box::new(self.messages.clone()))?;
        registry.register(Box::new(self.rejections.clone()))?;
        registry.register(Box::new(self.notes.clone()))?;
        registry.register(Box::new(self.rate_refusals.clone()))?;
        registry.register(Box::new(self.quota_refusals.clone()))?;
        registry.register(Box::new(self.stored_bytes.clone()))?;
        registry.register(Box::new(self.facts_kept_apart.clone()))?;
        registry.register(Box::new(self.entries.clone()))?;
        registry.register(Box::new(self.cohort_requests.clone()))?;
        registry.register(Box::new(self.durable_seconds.clone()))?;
        registry.register(Box::new(self.identity_seconds.clone()))?;
        registry.register(Box::new(self.undetermined.clone()))?;
        registry.register(Box::new(self.disk_refusals.clone()))?;
        registry.register(Box::new(self.outbox_rows.clone()))?;
        registry.register(Box::new(self.outbox_waiting_rows.clone()))?;
        registry.register(Box::new(self.identity_pending.clone()))?;
        registry.register(Box::new(self.worker_errors.clone()))?;
        registry.register(Box::new(self.applied_index.clone()))?;
        registry.register(Box::new(self.disk_free_bytes.clone()))?;
        registry.register(Box::new(self.disk_stall_seconds.clone()))?;
        registry.register(Box::new(self.reads_waiting.clone()))?;
        registry.register(Box::new(self.search_profiles.clone()))?;
        registry.register(Box::new(self.search_segments.clone()))?;
        registry.register(Box::new(self.search_amendments.clone()))?;
        registry.register(Box::new(self.search_bytes.clone()))?;
        registry.register(Box::new(self.search_lag_entries.clone()))?;
        registry.register(Box::new(self.webhook_messages.clone()))?;
        registry.register(Box::new(self.audit_records.clone()))?;
        registry.register(Box::new(self.audit_dropped.clone()))?;
        registry.register(Box::new(self.audit_waiting.clone()))
    }
}

fn added<C: Collector + Clone + 'static>(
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

fn histogram(name: &str, help: &str) -> Result<Histogram, prometheus::Error> {
    Histogram::with_opts(HistogramOpts::new(name, help).buckets(WAIT_BUCKETS_SECONDS.to_vec()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_labels_of_workspaces_are_bounded() {
        let metrics = Metrics::new().expect("names and labels are valid");
        let names = (0..WORKSPACE_LABELS_MAX + 5).map(|number| format!("w{number}"));
        let names: Vec<String> = names.collect();
        for name in names.iter().chain(&names) {
            metrics.count_quota_refusal(name, "stored_bytes");
        }
        metrics.set_workspaces(
            names.into_iter().map(|name| (name, 3, QuotasRow::default())).collect(),
        );
        let refusals = |name| metrics.quota_refusals.with_label_values(&[name, "stored_bytes"]);
        assert_eq!((refusals("w0").get(), refusals(OTHERS).get()), (2, 10));
        assert_eq!(metrics.stored_bytes.with_label_values(&[OTHERS]).get(), 15);
    }

    #[test]
    fn every_metric_registers_once_and_names_its_product() {
        let metrics = Metrics::new().expect("names and labels are valid");
        metrics.messages.with_label_values(&["accepted"]).inc();
        for family in metrics.registry().gather() {
            assert!(family.name().starts_with("acquaint_"), "{}", family.name());
            assert!(!family.help().is_empty(), "{}", family.name());
        }
    }
}
