//! The settings of a run, and their ranges.

use std::time::Duration;

use crate::driver::Pace;
use crate::error::BenchError;
use crate::workloads::Workload;

/// Connections of one run, at most.
const CONNECTIONS_MAX: usize = 4_096;
/// Items of one request, at most: the limit of a batch lookup.
const BATCH_MAX: usize = 1_000;

/// The settings of a run.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The kind of load.
    pub workload: Workload,
    /// The pace of all connections together.
    pub pace: Pace,
    /// Connections, spread over the nodes.
    pub connections: usize,
    /// Items in a request.
    pub batch: usize,
    /// Time before the measurement.
    pub warm_up: Duration,
    /// Time of the measurement.
    pub time: Duration,
    /// The number of customers to use; all customers of the store by default.
    pub profiles: Option<usize>,
    /// The seed of all choices.
    pub seed: u64,
    /// The number of the run, different for every run on one store. It is part of message ids, and
    /// selects the customers together with the seed.
    pub run: u64,
}

impl Settings {
    /// A run at full speed with 16 connections for five seconds.
    pub fn new(workload: Workload, run: u64) -> Self {
        Self {
            workload,
            pace: Pace::Full,
            connections: 16,
            batch: workload.batch(),
            warm_up: Duration::from_secs(1),
            time: Duration::from_secs(5),
            profiles: None,
            seed: 1,
            run,
        }
    }

    /// Checks the ranges, before anything is sent.
    pub(crate) fn check(&self) -> Result<(), BenchError> {
        let refused = |text: String| Err(BenchError::Setting(text));
        if self.connections == 0 || self.connections > CONNECTIONS_MAX {
            return refused(format!(
                "invalid number of connections {}: expected 1 to {CONNECTIONS_MAX}",
                self.connections
            ));
        }
        if self.batch == 0 || self.batch > BATCH_MAX {
            return refused(format!("invalid batch {}: expected 1 to {BATCH_MAX}", self.batch));
        }
        if self.batch != 1 && !self.workload.has_batches() {
            return refused(format!("{} has no batches", self.workload));
        }
        Ok(())
    }
}
