//! The metrics of a node's part in the layout.

use prometheus::{IntCounter, IntGauge, IntGaugeVec, Opts, Registry};

use super::registered;

/// The metrics of a node's part in the layout.
#[derive(Debug)]
pub struct LayoutMetrics {
    /// The version of the layout.
    pub version: IntGauge,
    /// The zone and the role of this node.
    pub node: IntGaugeVec,
    /// The capacity of this node.
    pub capacity_bytes: IntGauge,
    /// Whether this node reads a group from its own disk.
    pub held: IntGaugeVec,
    /// The moves that are left in the groups that this node leads.
    pub moves: IntGauge,
    /// The received bytes of their running snapshots.
    pub copied_bytes: IntGauge,
    /// The questions for rows to other nodes.
    pub remote_reads: IntCounter,
}

impl LayoutMetrics {
    /// Declares and registers all metrics.
    pub(super) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let gauge = |name: &str, help: &str| registered(registry, IntGauge::new(name, help)?);
        let gauges = |name: &str, help: &str, labels: &[&str]| {
            registered(registry, IntGaugeVec::new(Opts::new(name, help), labels)?)
        };
        let remote_reads = IntCounter::new(
            "acquaint_remote_reads_total",
            "Requests for rows of groups that other nodes hold.",
        )?;
        Ok(Self {
            version: gauge("acquaint_layout_version", "Version of the layout; 0 without one.")?,
            node: gauges(
                "acquaint_node_info",
                "Always 1; the role is voter, learner, read_replica or admitted.",
                &["node", "zone", "role"],
            )?,
            capacity_bytes: gauge(
                "acquaint_node_capacity_bytes",
                "Room of this node for groups, as plans count it.",
            )?,
            held: gauges(
                "acquaint_group_held",
                "1 if this node reads the group from its own disk, else 0.",
                &["group"],
            )?,
            moves: gauge(
                "acquaint_layout_moves",
                "Moves that are left in the groups that this node leads.",
            )?,
            copied_bytes: gauge(
                "acquaint_layout_copied_bytes",
                "Bytes that this node has sent in the running transfers of moves.",
            )?,
            remote_reads: registered(registry, remote_reads)?,
        })
    }
}
