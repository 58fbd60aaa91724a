//! The p99 of lookups beside the other work of a node.
//!
//! A server of constant bytes beside the same work shows what any neighbour on these cores pays.
//! The rest is the node's own doing.

use std::cell::Cell;
use std::time::Duration;

use acquaint_bench::{Pace, Report, Settings, Target, Workload, run};
use acquaint_testing::binary;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample, next_run, reason};
use crate::harness::options::{LOOKUP_CONNECTIONS, Options};
use crate::results::row::NODE;
use crate::servers::backlog::drained;
use crate::servers::jobs;
use crate::servers::node::{Floor, Node};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "latency",
    heading: "Lookups beside other work",
    note: "A node with half of the profiles answers 2,000 lookups a second, each timed from its \
           actual start, while it repeats other work. A server of constant bytes beside the same \
           work shows how much that slows any program on these cores. The node then still gets 20 \
           lookups a second, so that its work yields in the same way.",
    parts: || names(SIDES.map(|(id, ..)| id)),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

const LOOKUPS_PER_SECOND: f64 = 2_000.0;
const FEW_LOOKUPS_PER_SECOND: f64 = 20.0;
const MESSAGES_PER_SECOND: f64 = 500.0;
/// The length of a turn, in turns of the other benchmarks.
const TURNS: u32 = 3;

/// The work beside the lookups.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Segment,
    Compaction,
    Messages,
    Bulk,
    Backup,
}

/// The bulk load enlarges the store, and a backup would slow the others, so these come last.
const SIDES: [(&str, &str, Side); 5] = [
    ("segment", "the build of a segment", Side::Segment),
    ("compaction", "a compaction of all tables", Side::Compaction),
    ("messages", "500 single messages a second", Side::Messages),
    ("bulk", "batches of 100 at full speed", Side::Bulk),
    ("backup", "a base backup", Side::Backup),
];

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options.smaller(2).longer(TURNS);
    let mut node = Node::start_with(&binary(), &jobs::options()).await?;
    node.load(options.population()).await?;
    node.idle(options.time).await?;
    let floor =
        Floor::start(node.answer_bytes(&node.customer_lookups("")).await?, options.profiles);
    let directory = tempfile::tempdir_in(bench.dir).map_err(|error| error.to_string())?;
    for (id, work, side) in SIDES.into_iter().filter(|(id, ..)| bench.wants(id)) {
        if side == Side::Backup {
            node.restart_with(&jobs::with_backup(&node.server, directory.path()).await?).await?;
            jobs::first_base(&node.server).await?;
        }
        let title = format!("p99 of lookups, beside {work}");
        let heading = Heading { id, title: &title, unit: "µs", connections: LOOKUP_CONNECTIONS };
        bench.measure(heading, contenders(&node, &floor, &options, side)).await?;
    }
    Ok(())
}

fn contenders<'a>(
    node: &'a Node,
    floor: &'a Floor,
    options: &'a Options,
    side: Side,
) -> Vec<Contender<'a>> {
    // Each turn asks for other customers, or the cache of responses would have them.
    let lookups = move |per_second, number| Settings {
        pace: Pace::Rate(per_second),
        seed: number,
        run: number,
        ..options.lookups(Workload::LookupUniform)
    };
    let of_node = move |per_second, number| async move {
        run(&node.target, &lookups(per_second, number)).await.map_err(reason)
    };
    let of_floor = move |number| async move {
        let settings = lookups(LOOKUPS_PER_SECOND, number);
        let few = of_node(FEW_LOOKUPS_PER_SECOND, number);
        Ok(tokio::try_join!(floor.run(&settings), few)?.0)
    };
    let contenders = [
        Contender::new(NODE, move |number| {
            beside(node, options, side, of_node(LOOKUPS_PER_SECOND, number))
        }),
        Contender::new("constant bytes beside the same", move |number| {
            beside(node, options, side, of_floor(number))
        }),
        Contender::new("the node alone", move |number| async move {
            of_node(LOOKUPS_PER_SECOND, number).await.map(served)
        }),
    ];
    contenders.map(Contender::by_p99).into()
}

/// The sample of lookups while a node repeats some work.
async fn beside(
    node: &Node,
    options: &Options,
    side: Side,
    lookups: impl Future<Output = Result<Report, String>>,
) -> Result<Sample, String> {
    let is_over = Cell::new(false);
    let lookups = async { lookups.await.inspect(|_| is_over.set(true)) };
    let work = async {
        let mut details = Vec::new();
        while !is_over.get() {
            details = work_once(node, options, side).await?;
        }
        Ok(details)
    };
    let (report, details) = tokio::try_join!(lookups, work)?;
    drained(&node.target).await?;
    Ok(Sample { details, ..served(report) })
}

/// A sample with the service times. The generator shares the cores, and its own late starts are no
/// wait of a lookup.
fn served(report: Report) -> Sample {
    Sample { latency: Some(report.service.clone()), ..Sample::from(report) }
}

/// Does the work, and returns its rate or its time.
async fn work_once(
    node: &Node,
    options: &Options,
    side: Side,
) -> Result<Vec<(&'static str, f64)>, String> {
    let messages = async |settings: Settings| {
        // They outlast the lookups, so that one run is enough.
        let time = (settings.warm_up + settings.time).mul_f64(1.1);
        let own = Settings { time, warm_up: Duration::ZERO, run: next_run(), ..settings };
        let sample = Sample::from(run_apart(node.target.clone(), own).await?).without_errors()?;
        Ok(vec![("messages a second", sample.value.round())])
    };
    let seconds = match side {
        Side::Segment => jobs::seconds(jobs::build_segment(&node.server)).await?,
        Side::Compaction => jobs::seconds(jobs::compact(&node.server)).await?,
        Side::Backup => jobs::seconds(jobs::back_up(&node.server)).await?,
        Side::Bulk => return messages(options.ingest(Workload::IngestNewAndKnown, 100)).await,
        Side::Messages => {
            let pace = Pace::Rate(MESSAGES_PER_SECOND);
            return messages(Settings { pace, ..options.ingest(Workload::IngestKnown, 1) }).await;
        }
    };
    Ok(vec![("seconds of the work", seconds)])
}

/// Runs a load on a thread of its own. On those of the lookups, writing a batch would delay them.
async fn run_apart(target: Target, settings: Settings) -> Result<Report, String> {
    let running = tokio::task::spawn_blocking(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| format!("cannot start a load: {error}"))?;
        runtime.block_on(run(&target, &settings)).map_err(reason)
    });
    running.await.map_err(|error| format!("a load has panicked: {error}"))?
}
