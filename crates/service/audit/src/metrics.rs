//! The metrics of the audit log.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntGauge, Registry};

/// The metrics.
pub(crate) struct Metrics {
    /// Records of the audit log that this node has written.
    pub(crate) records: IntCounter,
    /// Records of reads that were not written.
    pub(crate) dropped: IntCounter,
    /// Reads that share a record with equal ones.
    pub(crate) repeats: IntCounter,
    /// Records that wait for the registry.
    pub(crate) waiting: IntGauge,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
            records: registered(
                registry,
                IntCounter::new(
                    "acquaint_audit_records_total",
                    "Records that this node has written to the audit log.",
                )?,
            )?,
            dropped: registered(
                registry,
                IntCounter::new(
                    "acquaint_audit_dropped_total",
                    "Records of reads that are missing in the audit log, because too many waited for the registry, or the disk is nearly full.",
                )?,
            )?,
            repeats: registered(
                registry,
                IntCounter::new(
                    "acquaint_audit_repeats_total",
                    "Reads that the audit log counts in one record with equal ones.",
                )?,
            )?,
            waiting: registered(
                registry,
                IntGauge::new("acquaint_audit_waiting", "Records that wait for the registry.")?,
            )?,
        })
    }
}
