//! Tail latencies at half of the highest rate.

use acquaint_bench::{Pace, Settings, Workload};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{self, Contender, Heading};
use crate::servers::node::{self, Floor, Node};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "rates",
    heading: "At a fixed rate",
    note: "The value is the p99 at half of the node's highest rate. Latency counts from the \
           intended start of a request, so a stall counts for every request that it delays. So \
           does a late start by the load generator itself.",
    parts: || names(["lookup", "context", "preferences", "message"]),
    task: Task::Shared(|bench, stage| Box::pin(measure(bench, &stage.node))),
};

/// The id, the title, the workload, and the end of its path.
const READS: [(&str, &str, Workload, &str); 3] = [
    ("lookup", "lookups of 1,000 customers", Workload::LookupHot, ""),
    ("context", "cached contexts", Workload::Context, "/context"),
    ("preferences", "cached preferences", Workload::Preferences, "/preferences"),
];
const STEADY_SHARE: f64 = 0.5;

async fn measure(bench: &Bench<'_>, node: &Node) -> Result<(), String> {
    let options = bench.options;
    for (id, title, workload, path) in READS.into_iter().filter(|(id, ..)| bench.wants(id)) {
        let bytes = node.answer_bytes(&node.customer_lookups(path)).await?;
        let floor = Floor::start(bytes, options.profiles);
        let steady = at_half(bench, node, id, options.lookups(workload)).await?;
        let plain = Settings { workload: Workload::LookupHot, ..steady.clone() };
        let mut others = vec![floor.runs(plain.clone())];
        if workload != Workload::LookupHot {
            others.push(node::runs("plain lookup", &node.target, plain));
        }
        record(bench, node, [id, title], steady, others).await?;
    }
    if bench.wants("message") {
        let singles = options.ingest(Workload::IngestKnown, 1);
        let steady = at_half(bench, node, "message", singles).await?;
        let names = ["message", "single messages of known people"];
        record(bench, node, names, steady, Vec::new()).await?;
    }
    Ok(())
}

/// Measures the highest rate of a load, and returns its settings with half of that.
async fn at_half(
    bench: &Bench<'_>,
    node: &Node,
    id: &str,
    full: Settings,
) -> Result<Settings, String> {
    let heading = Heading { id, title: "", unit: "", connections: full.connections };
    let alone = vec![node.runs(full.clone())];
    let row = contender::measure(heading, alone, bench.options.rounds).await?;
    let highest = row.node().median().ok_or("no operation succeeded")?;
    Ok(Settings { pace: Pace::Rate((highest * STEADY_SHARE).round()), ..full })
}

async fn record<'a>(
    bench: &Bench<'_>,
    node: &'a Node,
    [id, title]: [&str; 2],
    steady: Settings,
    others: Vec<Contender<'a>>,
) -> Result<(), String> {
    let heading = Heading { id, title, unit: "µs", connections: steady.connections };
    let contenders = std::iter::once(node.runs(steady)).chain(others).map(Contender::by_p99);
    bench.measure(heading, contenders.collect()).await
}
