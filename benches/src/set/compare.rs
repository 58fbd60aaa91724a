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

use super::backlog::drained;
use super::change::{Change, Quotient};
use super::contender::{IDLE_WITHIN, Runs, Sample, reason};
use super::node::Node;
use super::options::{CACHE_BYTES, Options};
use super::{cluster, ingests, lookups};

/// Nodes are idle if they take at most this processor time in a tenth of a second.
const IDLE_TIME_MAX: Duration = Duration::from_millis(10);

/// A workload with its name in the table, its connections and its batch size.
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
    ("hot-lookup", Workload::LookupHot, lookups::CONNECTIONS, 1),
    ("mid-conversation", Workload::MidConversation, lookups::CONNECTIONS, 1),
    ("one-client", Workload::IngestKnown, 1, 1),
    ("singles", Workload::IngestKnown, ingests::SINGLES_CONNECTIONS, 1),
    ("batches-known", Workload::IngestKnown, ingests::BATCHES_CONNECTIONS, 100),
    ("batches-new", Workload::IngestNew, ingests::BATCHES_CONNECTIONS, 100),
];
const TWO_WORKSPACES: [Load; 2] = [
    ("shared-batches", Workload::IngestNew, ingests::BATCHES_CONNECTIONS, 100),
    ("shared-large", Workload::IngestNew, ingests::LARGE_CONNECTIONS, 1_000),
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

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let [before, after] = &programs(options)?;
    if options.rounds < 2 {
        return Err("cannot estimate a margin: BENCH_ROUNDS must be at least 2".to_owned());
    }
    let only = std::env::var("BENCH_ONLY").unwrap_or_default();
    let is_selected = |(name, ..): &&Load| name.contains(&only);
    let all = || LOADS.into_iter().flat_map(|(_, loads)| loads);
    if !all().any(|load| is_selected(&load)) {
        let mut names: Vec<&str> = all().map(|(name, ..)| *name).collect();
        let last = names.pop().unwrap_or_default();
        return Err(format!("unknown load `{only}`: expected {} or {last}", names.join(", ")));
    }
    println!("before: {}\nafter:  {}", before.display(), after.display());
    println!("{} rounds of {:?}; a margin is two standard errors\n", options.rounds, options.time);
    println!("{:<18}{:<16}{:>9}{:>9}{:>9}{:>9}", "load", "", "before", "after", "change", "margin");
    let mut runs = Runs::new();
    for (layout, loads) in LOADS {
        let selected: Vec<&Load> = loads.iter().filter(is_selected).collect();
        if selected.is_empty() {
            continue;
        }
        let start = |program| Nodes::start(layout, program, options);
        let both = [start(before).await?, start(after).await?];
        for load in &selected {
            together(&both, load.0, &rounds(**load, options, &mut runs)).await?;
        }
        for load in selected {
            in_turn(&both, load.0, &rounds(*load, options, &mut runs)).await?;
        }
    }
    Ok(())
}

/// The absolute paths of the earlier program and of this one.
fn programs(options: &Options) -> Result<[PathBuf; 2], String> {
    let before = options.before.as_ref();
    let before = before.ok_or("cannot compare: name the earlier program with --before FILE")?;
    let absolute = |path: &Path| {
        path.canonicalize().map_err(|error| format!("cannot find {}: {error}", path.display()))
    };
    Ok([absolute(before)?, absolute(&binary())?])
}

/// The settings of each round of a load, including the first one that is left out.
fn rounds(load: Load, options: &Options, runs: &mut Runs) -> Vec<Settings> {
    let (_, workload, connections, batch) = load;
    let usual = lookups::settings(options, workload, connections);
    // Three nodes have a smaller population, so a load uses the one that it finds.
    let usual = Settings { batch, warm_up: Duration::ZERO, profiles: None, ..usual };
    (0..=options.rounds).map(|_| Settings { run: runs.next(), ..usual.clone() }).collect()
}

/// Prints the processor time of all nodes for a message or lookup.
async fn together(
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
    print_line(name, "processor, µs", &costs);
    Ok(())
}

/// Prints the messages or lookups per second, and the median latency of a request.
async fn in_turn(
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
    print_line(name, "per second", &rates);
    print_line(name, "p50, µs", &latencies);
    Ok(())
}

/// Prints a figure of both programs, without the first round.
fn print_line(name: &str, figure: &str, rounds: &[[Quotient; 2]]) {
    let Some(change) = Change::of(&rounds[1..]) else {
        return println!("{name:<18}{figure:<16}too few operations: raise BENCH_SECONDS");
    };
    let (Change { before, after, margin_percent }, percent) = (change, change.percent());
    println!(
        "{name:<18}{figure:<16}{before:>9.0}{after:>9.0}{percent:>+7.1} %{margin_percent:>7.1} %"
    );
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
                let (servers, target) = cluster::loaded_nodes(program, options).await?;
                return Ok(Self { servers: servers.into(), target });
            }
        };
        node.load(options).await?;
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
