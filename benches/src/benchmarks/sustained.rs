//! Ingest without a pause. Its time ends when the background work has caught up.
//!
//! ```text
//! full node                   beside PostgreSQL as in all other rows
//!                             beside PostgreSQL with the indexes of the search, and equal memory
//! without search and measures beside PostgreSQL without those indexes, and with equal memory
//! ```
//!
//! Equal memory means that the shared buffers are as large as the node's caches and buffers.

use std::time::{Duration, Instant};

use acquaint_bench::{Kind, Workload};
use acquaint_testing::binary;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample, measure_once, peer_reason};
use crate::harness::options::{CACHE_BYTES, CORE_MEMORY_BYTES, Options, ingest_connections};
use crate::peers::Postgres;
use crate::servers::node::Node;
use crate::servers::peers::{self, POSTGRES_EQUAL, POSTGRES_INDEXED, POSTGRES_MERGE, Peer, Write};
use crate::servers::stage::Stage;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "sustained",
    heading: "Sustained ingest",
    note: "Size a node for bulk loads by these rates. Each contender has one long turn, so there \
           is no range, and a drift of the machine can meet one of them alone. The time of the \
           node ends when compactions, search and measures have caught up. That of PostgreSQL \
           ends after `VACUUM ANALYZE` and a checkpoint.",
    parts: || names(["full", "core"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

const WORKLOAD: Workload = Workload::IngestNewAndKnown;
const BATCH: usize = 100;
const CONNECTIONS: usize = ingest_connections(BATCH);
/// The length of the turn, in turns of the other benchmarks.
const TURNS: u32 = 40;

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let population = bench.options.population();
    if bench.wants("full") {
        let Stage { node, postgres, .. } = Stage::load(bench.options, bench.dir).await?;
        let indexed = peers::indexed_postgres(bench.dir, population).await?;
        let others = [(POSTGRES_MERGE, &postgres), (POSTGRES_INDEXED, &indexed)];
        record(bench, ["full", ""], &node, &others).await?;
    }
    if bench.wants("core") {
        let node = Node::start_core(&binary(), CACHE_BYTES).await?;
        node.send_population(population).await?;
        let postgres = peers::postgres(bench.dir, population, CORE_MEMORY_BYTES).await?;
        let names = ["core", ", without search and measures"];
        record(bench, names, &node, &[(POSTGRES_EQUAL, &postgres)]).await?;
    }
    Ok(())
}

async fn record(
    bench: &Bench<'_>,
    [id, remark]: [&str; 2],
    node: &Node,
    others: &[(&str, &Peer<Postgres>)],
) -> Result<(), String> {
    let long = Options { warm_up: Duration::ZERO, ..bench.options.longer(TURNS) };
    node.idle(long.time).await?;
    let mut contenders = vec![node.runs_until_idle(long.ingest(WORKLOAD, BATCH))];
    for &(name, postgres) in others {
        contenders.push(until_settled(name, postgres, &long));
    }
    let seconds = long.time.as_secs();
    let title = format!("new and known people, batches of {BATCH}, for {seconds} s{remark}");
    let heading = Heading { id, title: &title, unit: "messages/s", connections: CONNECTIONS };
    bench.record(measure_once(heading, contenders).await?);
    Ok(())
}

/// Batches into PostgreSQL. The vacuum also empties the pending lists of its search indexes.
fn until_settled<'a>(name: &str, postgres: &'a Peer<Postgres>, long: &'a Options) -> Contender<'a> {
    let postgres = match postgres {
        Ok(postgres) => postgres,
        Err(reason) => return Contender::missing(name, reason.clone()),
    };
    Contender::new(name, move |run| async move {
        // The remains of earlier turns are no work of this one.
        postgres.settle().await.map_err(peer_reason)?;
        let kind = Kind::of(WORKLOAD, long.profiles);
        let turn = peers::write_once(postgres, long, Write::Merge, kind, BATCH, CONNECTIONS, run);
        let sample = turn.await?;
        let answered = Instant::now();
        postgres.settle().await.map_err(peer_reason)?;
        let share = long.time.div_duration_f64(long.time + answered.elapsed());
        Ok(Sample { value: sample.value * share, ..sample })
    })
}
