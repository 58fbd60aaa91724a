//! Operations on three nodes on this machine, each with a process and a directory of its own.
//!
//! - *Idle*: processor time of idle nodes in a cluster, beside a single idle node.
//! - *Fail-over*: the time from `kill -9` of the node with most leaderships until every group that
//!   it led acknowledges a write through another node.
//! - *Planned work*: failures and latencies of clients while nodes are drained, stopped and started
//!   in turn.
//! - *Catch-up*: the time until a node with an empty disk has joined and votes in every group,
//!   while clients write. The floor is a copy of the same files.

mod catch_up;
mod fail_over;
mod idle;
mod planned;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "operations",
    heading: "Cluster operations",
    note: "Three nodes with six groups run on one machine. Separate machines were never measured.",
    parts: || names(["idle", "fail-over", "planned", "catch-up"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The data with which a node catches up, for each profile of the usual population.
const CATCH_UP_BYTES_EACH: u64 = 2_500;
/// The kills beyond the usual number of rounds.
const MORE_KILLS: usize = 2;

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options;
    if bench.wants("idle") {
        bench.record(idle::measure(options.time).await);
    }
    if bench.wants("fail-over") {
        bench.record(fail_over::measure(options.rounds + MORE_KILLS).await);
    }
    if bench.wants("planned") {
        bench.record(planned::measure().await);
    }
    if bench.wants("catch-up") {
        bench.record(catch_up::measure(options.profiles as u64 * CATCH_UP_BYTES_EACH).await);
    }
    Ok(())
}
