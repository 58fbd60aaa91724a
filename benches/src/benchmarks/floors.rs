//! Floors of the machine without HTTP: fdatasync and RocksDB.

use std::path::Path;
use std::time::Duration;

use acquaint_bench::{Latencies, LatencySummary};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample, peer_reason};
use crate::harness::options::CACHE_BYTES;
use crate::peers::{RocksFloor, synced_writes};
use crate::servers::floor::sync_rate;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "floors",
    heading: "Floors of the machine",
    note: "The least that a durable store has to do, without HTTP. For writes, the column p50 has \
           the mean.",
    parts: || names(["fdatasync", "get", "write/1", "write/64"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The size of an answer about a customer.
const ANSWER_BYTES: usize = 913;
/// The size of a message in a log.
const MESSAGE_BYTES: usize = 400;
const POINT_GETS: usize = 100_000;
const WRITES: [(&str, &str, usize); 2] = [
    ("write/1", "RocksDB synced write of 400 bytes, one thread", 1),
    ("write/64", "RocksDB synced write of 400 bytes, 64 threads", 64),
];

/// The sample of threads that each make one call after another. Its latency is the mean.
pub fn rate(per_second: f64, threads: usize) -> Sample {
    let mean_us = 1e6 * threads as f64 / per_second;
    let latency = LatencySummary { p50_us: mean_us, mean_us, ..LatencySummary::default() };
    Sample { latency: Some(latency), ..Sample::new(per_second) }
}

/// Consecutive fdatasync calls.
pub(super) fn fdatasync<'a>(dir: &'a Path, time: Duration) -> Contender<'a> {
    Contender::new("fdatasync", move |_| {
        let dir = dir.to_owned();
        async move {
            let synced = tokio::task::spawn_blocking(move || sync_rate(&dir, MESSAGE_BYTES, time));
            Ok(rate(synced.await.map_err(|error| error.to_string())?, 1))
        }
    })
}

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let (dir, time) = (bench.dir, bench.options.time.min(Duration::from_secs(1)));
    if bench.wants("fdatasync") {
        let title = "append 400 bytes and fdatasync, one after another";
        let heading = Heading { id: "fdatasync", title, unit: "syncs/s", connections: 1 };
        bench.measure(heading, vec![fdatasync(dir, time)]).await?;
    }
    if bench.wants("get") {
        gets(bench).await?;
    }
    for (id, title, threads) in WRITES.into_iter().filter(|(id, ..)| bench.wants(id)) {
        let writes = Contender::new("RocksDB synced write", |number| {
            let store = dir.join(format!("writes-{number}"));
            async move {
                let write = move || synced_writes(&store, MESSAGE_BYTES, threads, time);
                let written = tokio::task::spawn_blocking(write).await;
                let written = written.map_err(|error| error.to_string())?;
                Ok(rate(written.map_err(peer_reason)?, threads))
            }
        });
        let heading = Heading { id, title, unit: "writes/s", connections: threads };
        bench.measure(heading, vec![writes]).await?;
    }
    Ok(())
}

async fn gets(bench: &Bench<'_>) -> Result<(), String> {
    let cache_bytes = usize::try_from(CACHE_BYTES).unwrap_or(usize::MAX);
    let (folder, rows) = (bench.dir.join("point-gets"), bench.options.profiles);
    let mut store =
        RocksFloor::fill(&folder, rows, ANSWER_BYTES, cache_bytes).map_err(peer_reason)?;
    let gets = Contender::new("RocksDB get", |_| {
        let took = store.point_gets(POINT_GETS).map_err(peer_reason);
        async move {
            let took = took?;
            let per_second = took.len() as f64 / took.iter().sum::<Duration>().as_secs_f64();
            let latency = Some((&Latencies::from_iter(took)).into());
            Ok(Sample { latency, ..Sample::new(per_second) })
        }
    });
    let title = "RocksDB point get of an answer's bytes, cached, one thread";
    bench.measure(Heading { id: "get", title, unit: "gets/s", connections: 1 }, vec![gets]).await
}
