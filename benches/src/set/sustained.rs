//! Ingest without a pause. Its time ends when the background work has caught up.
//!
//! ```text
//! full node                   beside PostgreSQL as in all other rows
//!                             beside PostgreSQL with the indexes of the search, and equal memory
//! without search and measures beside PostgreSQL without those indexes, and with equal memory
//! ```
//!
//! Equal memory means that the shared buffers are as large as the node's caches and buffers.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_bench::{Kind, Settings, Workload};
use acquaint_testing::binary;

use super::contender::{Contender, Heading, Runs, Sample, measure_once, peer_reason};
use super::ingests::BATCHES_CONNECTIONS;
use super::lookups::settings;
use super::node::Node;
use super::options::{CACHE_BYTES, CORE_MEMORY_BYTES, MEMORY_BYTES, Options};
use super::peers::{self, POSTGRES_EQUAL, POSTGRES_INDEXED, POSTGRES_MERGE, Peer, Write};
use super::ratio::{Ratio, print};
use super::results::{Part, Row};
use crate::peers::Postgres;

const WORKLOAD: Workload = Workload::IngestNewAndKnown;
const BATCH: usize = 100;

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let (dir, mut runs) = (tempfile::tempdir().map_err(|error| error.to_string())?, Runs::new());
    let mut all = {
        let node = Node::start(&binary(), CACHE_BYTES).await?;
        node.load(options).await?;
        let postgres = peers::postgres(dir.path(), options).await?;
        ratios(of_full_node(options, dir.path(), &node, &postgres, &mut runs).await?)
    };
    let row = of_core(options, dir.path(), &mut runs).await?;
    all.push(Ratio { name: "without search and measures", other: POSTGRES_EQUAL, row });
    print(&all);
    Ok(())
}

/// The two ratios in the row of the full node.
pub(crate) fn ratios(row: Row) -> Vec<Ratio> {
    let to = |other, row| Ratio { name: "sustained ingest", other, row };
    vec![to(POSTGRES_MERGE, row.clone()), to(POSTGRES_INDEXED, row)]
}

/// A loaded node beside a loaded PostgreSQL, and beside one that keeps the indexes of the search.
pub(crate) async fn of_full_node(
    options: &Options,
    dir: &Path,
    node: &Node,
    postgres: &Peer<Postgres>,
    runs: &mut Runs,
) -> Result<Row, String> {
    let indexed = peers::postgres_with(dir, options, MEMORY_BYTES).await?;
    if let Ok(indexed) = &indexed {
        indexed.maintain_search().await.map_err(peer_reason)?;
        indexed.settle().await.map_err(peer_reason)?;
    }
    let others = [(POSTGRES_MERGE, postgres), (POSTGRES_INDEXED, &indexed)];
    row(("sustained-ingest", ""), options, node, &others, runs).await
}

/// A node without search and measures beside PostgreSQL.
pub(crate) async fn of_core(options: &Options, dir: &Path, runs: &mut Runs) -> Result<Row, String> {
    let node = Node::start_core(&binary(), CACHE_BYTES).await?;
    node.send_population(options).await?;
    let postgres = peers::postgres_with(dir, options, CORE_MEMORY_BYTES).await?;
    let names = ("sustained-core", ", without search and measures");
    row(names, options, &node, &[(POSTGRES_EQUAL, &postgres)], runs).await
}

async fn row(
    (id, remark): (&str, &str),
    options: &Options,
    node: &Node,
    others: &[(&str, &Peer<Postgres>)],
    runs: &mut Runs,
) -> Result<Row, String> {
    let long = Options { time: options.sustained, warm_up: Duration::ZERO, ..options.clone() };
    let batches = Settings { batch: BATCH, ..settings(&long, WORKLOAD, BATCHES_CONNECTIONS) };
    node.idle(long.time).await?;
    let mut contenders = vec![node.runs_until_idle(batches)];
    for &(name, postgres) in others {
        contenders.push(until_settled(name, postgres, &long));
    }
    let seconds = long.time.as_secs();
    let title = format!("new and known people, batches of {BATCH}, for {seconds} s{remark}");
    let heading = Heading {
        id,
        part: Part::Growth,
        title: &title,
        unit: "messages/s",
        connections: BATCHES_CONNECTIONS,
    };
    measure_once(heading, contenders, runs).await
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
        let (kind, clients) = (Kind::of(WORKLOAD, long.profiles), BATCHES_CONNECTIONS);
        let turn = peers::write_once(postgres, long, Write::Merge, kind, BATCH, clients, run);
        let sample = turn.await?;
        let answered = Instant::now();
        postgres.settle().await.map_err(peer_reason)?;
        let share = long.time.div_duration_f64(long.time + answered.elapsed());
        Ok(Sample { per_second: sample.per_second * share, ..sample })
    })
}
