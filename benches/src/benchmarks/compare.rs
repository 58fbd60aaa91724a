//! Two programs under the same loads: for changes that are smaller than the differences between two
//! runs.
//!
//! ```text
//! processor time   each request ─┬─► before ─┬─► indexes complete ─► nodes idle
//!                                └─► after ──┘
//! rate, latency    before ─► after, then after ─► before, …
//! ```
//!
//! - The processor time is measured together, so a drift of the machine affects both programs. It
//!   is measured first, while both stores have the same messages and so compact at similar times.
//! - Rates and latencies are measured in turn, because a program needs all cores for them.
//! - A load ends when its nodes are idle, so it includes their indexing and compactions.
//! - A load has no warm-up, whose work would have no operations. The first round is left out.

use std::path::{Path, PathBuf};
use std::time::Duration;

use acquaint_bench::{BenchError, Report, Settings, Target, Workload, run_mirrored};
use acquaint_testing::{Server, binary, total_processor_time, until_idle};

use super::cluster;
use crate::harness::benchmark::{Bench, Benchmark, Task};
use crate::harness::contender::{IDLE_WITHIN, Sample, next_run, reason};
use crate::harness::options::{CACHE_BYTES, LOOKUP_CONNECTIONS, Options, ingest_connections};
use crate::results::change::{Change, Quotient};
use crate::results::row::Row;
use crate::servers::backlog::drained;
use crate::servers::node::{Node, loaded_cluster};
use crate::servers::nodes;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "compare",
    heading: "Two programs",
    note: "The measured program beside an earlier one, with a fifth of the profiles, and with seven \
           times the rounds of half the length. The margin of a change is two standard errors.",
    parts: || LOADS.iter().flat_map(|(_, loads)| *loads).map(|load| load.0.to_owned()).collect(),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The profiles of the usual population for each one of a compared program.
const SMALLER: usize = 5;
/// The rounds for each usual one. A margin needs many.
const MORE_ROUNDS: usize = 7;
/// Nodes are idle if they take at most this processor time in a tenth of a second.
const IDLE_TIME_MAX: Duration = Duration::from_millis(10);

/// A workload with its name, its connections and its batch size.
type Load = (&'static str, Workload, usize, usize);

/// The nodes that a program runs.
#[derive(Clone, Copy)]
enum Layout {
    OneNode,
    /// One node with a second, idle workspace. Its commands are smaller.
    TwoWorkspaces,
    ThreeNodes,
}

const ONE_NODE: [Load; 6] = [
    ("hot-lookup", Workload::LookupHot, LOOKUP_CONNECTIONS, 1),
    ("mid-conversation", Workload::MidConversation, LOOKUP_CONNECTIONS, 1),
    ("one-client", Workload::IngestKnown, 1, 1),
    ("singles", Workload::IngestKnown, ingest_connections(1), 1),
    ("batches-known", Workload::IngestKnown, ingest_connections(100), 100),
    ("batches-new", Workload::IngestNew, ingest_connections(100), 100),
];
const TWO_WORKSPACES: [Load; 2] = [
    ("shared-batches", Workload::IngestNew, ingest_connections(100), 100),
    ("shared-large", Workload::IngestNew, ingest_connections(1_000), 1_000),
];
const THREE_NODES: Load = ("three-nodes", Workload::IngestKnown, cluster::SINGLES_CONNECTIONS, 1);

/// All loads, in the order of the table.
const LOADS: [(Layout, &[Load]); 3] = [
    (Layout::OneNode, &ONE_NODE),
    (Layout::TwoWorkspaces, &TWO_WORKSPACES),
    (Layout::ThreeNodes, &[THREE_NODES]),
];

/// The loaded nodes of one program.
struct Nodes {
    servers: Vec<Server>,
    target: Target,
}

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let usual = bench.options.smaller(SMALLER);
    let options = &Options { time: usual.time / 2, rounds: usual.rounds * MORE_ROUNDS, ..usual };
    let [before, after] = &programs(options)?;
    for (layout, loads) in LOADS {
        let selected: Vec<&Load> = loads.iter().filter(|load| bench.wants(load.0)).collect();
        if selected.is_empty() {
            continue;
        }
        let start = |program| Nodes::start(layout, program, options);
        let both = [start(before).await?, start(after).await?];
        for load in &selected {
            together(bench, &both, load.0, &rounds(**load, options)).await?;
        }
        for load in selected {
            in_turn(bench, &both, load.0, &rounds(*load, options)).await?;
        }
    }
    Ok(())
}

/// The absolute paths of the earlier program and of this one.
fn programs(options: &Options) -> Result<[PathBuf; 2], String> {
    let before = options.against.as_ref();
    let before = before.ok_or("cannot compare: name the earlier program with --against PROGRAM")?;
    let absolute = |path: &Path| {
        path.canonicalize().map_err(|error| format!("cannot find {}: {error}", path.display()))
    };
    Ok([absolute(before)?, absolute(&binary())?])
}

/// The settings of each round of a load, including the first one that is left out.
fn rounds(load: Load, options: &Options) -> Vec<Settings> {
    let (_, workload, connections, batch) = load;
    let usual = options.settings(workload, connections);
    // Three nodes have a smaller population, so a load uses the one that it finds.
    let usual = Settings { batch, warm_up: Duration::ZERO, profiles: None, ..usual };
    (0..=options.rounds).map(|_| Settings { run: next_run(), ..usual.clone() }).collect()
}

/// Records the processor time of all nodes for a message or lookup.
async fn together(
    bench: &Bench<'_>,
    [before, after]: &[Nodes; 2],
    name: &str,
    rounds: &[Settings],
) -> Result<(), String> {
    let mut begun = [before.idle().await?, after.idle().await?];
    let mut costs = Vec::new();
    for settings in rounds {
        let report = complete(run_mirrored([&before.target, &after.target], settings).await)?;
        // A waiting search shortens the pause of an indexer, so both begin to wait together.
        let ended: [Duration; 2] = tokio::try_join!(before.idle(), after.idle())?.into();
        costs.push([0, 1].map(|at| Quotient {
            amount: ended[at].saturating_sub(begun[at]).as_micros() as f64,
            per: report.items as f64,
        }));
        begun = ended;
    }
    record(bench, name, ["cost", "processor time", "µs"], &costs)
}

/// Records the messages or lookups per second, and the median latency of a request.
async fn in_turn(
    bench: &Bench<'_>,
    [before, after]: &[Nodes; 2],
    name: &str,
    rounds: &[Settings],
) -> Result<(), String> {
    let (mut rates, mut latencies) = (Vec::new(), Vec::new());
    for (round, settings) in rounds.iter().enumerate() {
        let reports = if round % 2 == 0 {
            [before.turn(settings).await?, after.turn(settings).await?]
        } else {
            let first = after.turn(settings).await?;
            [before.turn(settings).await?, first]
        };
        let reports = reports.each_ref();
        rates.push(reports.map(|one| Quotient { amount: one.items as f64, per: one.seconds }));
        latencies.push(reports.map(|one| Quotient { amount: one.latency.p50_us, per: 1.0 }));
    }
    record(bench, name, ["rate", "rate", "items/s"], &rates)?;
    record(bench, name, ["p50", "median latency", "µs"], &latencies)
}

/// Records a figure of both programs, without the first round.
fn record(
    bench: &Bench<'_>,
    load: &str,
    [id, title, unit]: [&str; 3],
    rounds: &[[Quotient; 2]],
) -> Result<(), String> {
    let change = Change::of(&rounds[1..]);
    let change = change.ok_or(format!("cannot compare {load}: raise BENCH_SECONDS"))?;
    let row = Row::new(&format!("{load}/{id}"), &format!("{load}: {title}"), unit, change.after)
        .details([("change, %", change.percent()), ("margin, %", change.margin_percent)]);
    bench.record(row.beside("the earlier program", change.before));
    Ok(())
}

/// The report of a load. A failed operation is an error, because it would make a program look fast.
fn complete(result: Result<Report, BenchError>) -> Result<Report, String> {
    let report = result.map_err(reason)?;
    Sample::from(report.clone()).without_errors()?;
    Ok(report)
}

impl Nodes {
    async fn start(layout: Layout, program: &Path, options: &Options) -> Result<Self, String> {
        let node = match layout {
            Layout::OneNode => Node::start(program, CACHE_BYTES).await?,
            Layout::TwoWorkspaces => Node::start_shared(program, CACHE_BYTES).await?,
            Layout::ThreeNodes => {
                let (servers, target) =
                    loaded_cluster(program, &nodes::usual(), options.smaller(2).profiles).await?;
                return Ok(Self { servers: servers.into(), target });
            }
        };
        node.load(options.population()).await?;
        Ok(Self { servers: vec![node.server], target: node.target })
    }

    /// Runs a workload against these nodes alone.
    async fn turn(&self, settings: &Settings) -> Result<Report, String> {
        let report = complete(acquaint_bench::run(&self.target, settings).await)?;
        self.idle().await?;
        Ok(report)
    }

    /// Waits until the nodes are idle. Returns their processor time since their start.
    async fn idle(&self) -> Result<Duration, String> {
        let pids: Vec<u32> = self.servers.iter().map(Server::pid).collect();
        drained(&self.target).await?;
        until_idle(&pids, IDLE_TIME_MAX, IDLE_WITHIN).await?;
        total_processor_time(&pids)
    }
}
