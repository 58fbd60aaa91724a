//! Benchmarks of three nodes on this machine, each with a process and a disk of its own.
//!
//! - *Throughput*: durable ingest into three nodes, beside a single node. All share the processors
//!   and the disk, so three nodes do the work of one three times.
//! - *Idle*: processor time of idle nodes in a cluster, beside a single idle node.
//! - *Fail-over*: the time from `kill -9` of the node with most leaderships until every group that
//!   it led acknowledges a write through another node.
//! - *Planned work*: failures and latencies of clients while nodes are drained, stopped and started
//!   in turn.
//! - *Catch-up*: the time until a node with an empty disk has joined and votes in every group,
//!   while clients write. The floor is a copy of the same files.
//!
//! `BENCH_SECONDS` sets the duration of each line, `BENCH_ROUNDS` the number of kills,
//! `BENCH_BYTES` the amount of data to catch up with, and `BENCH_ONLY` runs one part.

mod catch_up;
mod fail_over;
mod idle;
mod planned;
mod throughput;

use std::time::Duration;

use crate::{nodes, setting};

pub(crate) async fn run() {
    let seconds = Duration::from_secs(setting("BENCH_SECONDS", 1) as u64);
    let only = std::env::var("BENCH_ONLY").unwrap_or_default();
    let is_wanted = |part: &str| only.is_empty() || only == part;
    println!("three nodes on this machine, {} groups", nodes::GROUPS);
    if is_wanted("throughput") {
        throughput::measure(seconds).await;
    }
    if is_wanted("idle") {
        idle::measure(seconds).await;
    }
    if is_wanted("fail-over") {
        fail_over::measure(setting("BENCH_ROUNDS", 5)).await;
    }
    if is_wanted("planned") {
        planned::measure().await;
    }
    if is_wanted("catch-up") {
        catch_up::measure(setting("BENCH_BYTES", 250_000_000) as u64).await;
    }
}
