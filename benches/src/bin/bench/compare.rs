//! Two programs under the same loads, in turn: for changes that are smaller than the differences
//! between two runs.
//!
//! ```text
//! round 1   before ─► after        turn   load ─► index complete ─► nodes idle
//! round 2   after ─► before               └─────── processor time ───────────┘
//! ```
//!
//! - A turn ends when its nodes are idle. Their indexing and compactions therefore count as their
//!   own processor time, and do not slow the other program.
//! - A turn has no warm-up, whose work would have no operations. The first round is left out.

use std::path::{Path, PathBuf};
use std::time::Duration;

use acquaint_bench::{Report, Settings, Target, Workload};
use acquaint_testing::{Server, binary, total_processor_time, until_idle};

use crate::change::{Change, Quotient};
use crate::contender::{Runs, Sample, reason};
use crate::node::{Node, indexed};
use crate::options::{CACHE_BYTES, Options};
use crate::{cluster, ingests, lookups};

/// Nodes are idle if they take at most this processor time in a tenth of a second.
const IDLE_TIME_MAX: Duration = Duration::from_millis(10);
/// The longest wait for idle nodes.
const IDLE_WITHIN: Duration = Duration::from_secs(600);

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

/// The measurements of one program in one round.
struct Turn {
    report: Report,
    processor_time: Duration,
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
        for load in selected {
            compare(&both, *load, options, &mut runs).await?;
        }
    }
    Ok(())
}

/// The absolute paths of the earlier program and of this one.
fn programs(options: &Options) -> Result<[PathBuf; 2], String> {
    let before = options.before.as_ref();
    let before = before.ok_or("cannot compare: name the earlier program with BEFORE=FILE")?;
    let absolute = |path: &Path| {
        path.canonicalize().map_err(|error| format!("cannot find {}: {error}", path.display()))
    };
    Ok([absolute(before)?, absolute(&binary())?])
}

/// Measures one load, and prints its lines.
async fn compare(
    [before, after]: &[Nodes; 2],
    (name, workload, connections, batch): Load,
    options: &Options,
    runs: &mut Runs,
) -> Result<(), String> {
    let usual = lookups::settings(options, workload, connections);
    let mut rounds = Vec::new();
    for round in 0..=options.rounds {
        // The stores are separate, so both can receive the same messages.
        let (run, warm_up) = (runs.next(), Duration::ZERO);
        // Three nodes have a smaller population, so a turn uses the one that it finds.
        let settings = Settings { run, batch, warm_up, profiles: None, ..usual.clone() };
        rounds.push(if round % 2 == 0 {
            [before.turn(&settings).await?, after.turn(&settings).await?]
        } else {
            let first = after.turn(&settings).await?;
            [before.turn(&settings).await?, first]
        });
    }
    let line = |figure: &str, of: fn(&Turn) -> Quotient| {
        let turns: Vec<_> = rounds[1..].iter().map(|turns| turns.each_ref().map(of)).collect();
        let Some(change) = Change::of(&turns) else {
            return println!("{name:<18}{figure:<16}too few operations: raise BENCH_SECONDS");
        };
        let (Change { before, after, margin_percent }, percent) = (change, change.percent());
        println!(
            "{name:<18}{figure:<16}{before:>9.0}{after:>9.0}{percent:>+7.1} %{margin_percent:>7.1} %"
        );
    };
    line("per second", Turn::rate);
    line("p50, µs", Turn::latency);
    line("processor, µs", Turn::cost);
    Ok(())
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

    /// Runs a workload. A failed operation is an error, because it would make a program look fast.
    async fn turn(&self, settings: &Settings) -> Result<Turn, String> {
        let pids: Vec<u32> = self.servers.iter().map(Server::pid).collect();
        let begun = total_processor_time(&pids)?;
        let report = acquaint_bench::run(&self.target, settings).await.map_err(reason)?;
        if report.failed() > 0 {
            return Err(format!("operations failed: {}", Sample::from(report).errors.join(", ")));
        }
        indexed(&self.target).await?;
        until_idle(&pids, IDLE_TIME_MAX, IDLE_WITHIN).await?;
        Ok(Turn { report, processor_time: total_processor_time(&pids)?.saturating_sub(begun) })
    }
}

impl Turn {
    /// Messages or lookups per second.
    fn rate(&self) -> Quotient {
        Quotient { amount: self.report.items as f64, per: self.report.seconds }
    }

    /// The median latency of a request, in microseconds.
    fn latency(&self) -> Quotient {
        Quotient { amount: self.report.latency.p50_us, per: 1.0 }
    }

    /// The processor time of all nodes for a message or lookup, in microseconds.
    fn cost(&self) -> Quotient {
        Quotient { amount: self.processor_time.as_micros() as f64, per: self.report.items as f64 }
    }
}
