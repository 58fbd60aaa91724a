//! The work of a node as counts from its metrics. Unlike times, they are equal for every build.

use acquaint_bench::{HttpSession, Target};

use crate::harness::contender::reason;

/// The names of the counts in results, with their metrics.
const COUNTERS: [(&str, &str); 3] = [
    ("decoded interactions", "acquaint_store_decoded_interactions_total"),
    ("written records", "acquaint_store_written_records_total"),
    ("written bytes", "acquaint_store_written_bytes_total"),
];

/// The counters of a node at an instant. An earlier program lacks some.
#[derive(Clone, Copy, Debug)]
pub struct Counts([Option<f64>; COUNTERS.len()]);

impl Counts {
    pub(crate) async fn of(target: &Target) -> Result<Self, String> {
        let mut session = HttpSession::new(target.node_of(0));
        let metrics = session.send(&target.get("/metrics")).await.map_err(reason)?;
        Ok(Self::parse(&String::from_utf8_lossy(&metrics)))
    }

    pub fn parse(metrics: &str) -> Self {
        Self(COUNTERS.map(|(_, metric)| {
            let mut samples = metrics.lines().filter_map(|line| line.split_once(' '));
            samples.find(|(name, _)| *name == metric)?.1.parse().ok()
        }))
    }

    /// The growth of each counter since `earlier`, for one of so many operations.
    pub fn each_since(self, earlier: Self, operations: u64) -> Vec<(&'static str, f64)> {
        let each = |place: usize| {
            let grown = self.0[place]? - earlier.0[place]?;
            Some((COUNTERS[place].0, grown / operations as f64))
        };
        (0..COUNTERS.len()).filter_map(each).collect()
    }
}
