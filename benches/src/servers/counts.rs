//! The work of nodes as counts from their metrics. Unlike times, they are equal for every build.

use acquaint_bench::{HttpSession, Target};

use crate::harness::contender::reason;

/// The names of counts in results, with their metrics.
type Counters = [(&'static str, &'static str); 3];

const OF_STORE: Counters = [
    ("decoded interactions", "acquaint_store_decoded_interactions_total"),
    ("written records", "acquaint_store_written_records_total"),
    ("written bytes", "acquaint_store_written_bytes_total"),
];
const OF_REPLICATION: Counters = [
    ("applied entries", "acquaint_applied_entries_total"),
    ("syncs", "acquaint_store_syncs_total"),
    ("frames", "acquaint_peer_frames_total"),
];

/// Counters at an instant, as sums over all nodes and labels. An earlier program lacks some.
#[derive(Clone, Copy, Debug)]
pub struct Counts([(&'static str, Option<f64>); 3]);

impl Counts {
    /// Those of the stores.
    pub(crate) async fn of(target: &Target) -> Result<Self, String> {
        Ok(Self::parse(&metrics(target).await?))
    }

    pub(crate) async fn of_replication(target: &Target) -> Result<Self, String> {
        Ok(Self::sums(OF_REPLICATION, &metrics(target).await?))
    }

    pub fn parse(metrics: &str) -> Self {
        Self::sums(OF_STORE, metrics)
    }

    fn sums(counters: Counters, metrics: &str) -> Self {
        Self(counters.map(|(name, metric)| {
            let samples = metrics.lines().filter_map(|line| line.strip_prefix(metric));
            let own = samples.filter(|rest| rest.starts_with([' ', '{']));
            let values = own.filter_map(|rest| rest.rsplit_once(' ')?.1.parse().ok());
            (name, values.reduce(|sum: f64, value| sum + value))
        }))
    }

    /// The growth of each counter since `earlier`, for one of so many operations.
    pub fn each_since(self, earlier: Self, operations: u64) -> Vec<(&'static str, f64)> {
        let pairs = self.0.into_iter().zip(earlier.0);
        let grown = pairs.filter_map(|((name, now), (_, then))| Some((name, now? - then?)));
        grown.map(|(name, count)| (name, count / operations as f64)).collect()
    }
}

/// The metrics of all nodes, one after the other.
async fn metrics(target: &Target) -> Result<String, String> {
    let mut all = String::new();
    for node in target.nodes() {
        let mut session = HttpSession::new(node.clone());
        let own = session.send(&target.get("/metrics")).await.map_err(reason)?;
        all.push_str(&String::from_utf8_lossy(&own));
    }
    Ok(all)
}
