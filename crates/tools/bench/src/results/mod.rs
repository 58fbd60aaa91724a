//! The results: latency histograms, counts of one load, and the report of a run.

mod latencies;
mod machine;
mod measured;
mod report;

pub use latencies::Latencies;
pub use machine::Machine;
pub use measured::Measured;
pub use report::{LatencySummary, Report};
