//! The processor time of a node for one operation, which varies less than a rate.
//!
//! - It counts until the node is idle, so it includes search, measures and compactions.
//! - The unit of comparison is a cached lookup, because that moves with the machine.

use acquaint_bench::{Settings, Workload};
use acquaint_testing::binary;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::next_run;
use crate::harness::options::{CACHE_BYTES, LOOKUP_CONNECTIONS, Options, ingest_connections};
use crate::results::row::Row;
use crate::servers::backlog::{self, Reading};
use crate::servers::node::Node;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "costs",
    heading: "Processor time",
    note: "The node's processor time for one operation varies less than a rate. It counts until a \
           strong search and a strong read of a measure are complete, and the node then takes at \
           most a tenth of a core. A cached lookup is the unit of comparison.",
    parts: || [names(["load"]), names(OPERATIONS.map(|(id, ..)| id))].concat(),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The id, the title, the workload, its connections and its batch size.
type Operation = (&'static str, &'static str, Workload, usize, usize);

/// The first is the unit.
const OPERATIONS: [Operation; 6] = [
    ("hot", "a cached lookup", Workload::LookupHot, LOOKUP_CONNECTIONS, 1),
    ("uniform", "a lookup of any customer", Workload::LookupUniform, LOOKUP_CONNECTIONS, 1),
    ("hundred", "a lookup among 100 in a request", Workload::LookupBatch, LOOKUP_CONNECTIONS, 100),
    ("context", "a message and its context", Workload::ContextChanged, LOOKUP_CONNECTIONS, 1),
    ("singles", "a single message", Workload::IngestKnown, ingest_connections(1), 1),
    ("batches", "a message among 100", Workload::IngestNewAndKnown, ingest_connections(100), 100),
];
/// The length of a measurement, in turns of the other benchmarks.
const TURNS: u32 = 3;
/// The lookups that fill the caches, as a share of the measured time.
const WARM_UP_SHARE: f64 = 0.6;

/// The work of a node for one message or lookup.
struct Cost {
    /// The number of measured messages or lookups.
    items: u64,
    /// The processor time until the last answer.
    answered_us: f64,
    /// The processor time until the node is idle.
    idle_us: f64,
    counts: Vec<(&'static str, f64)>,
}

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options.longer(TURNS);
    let node = Node::start(&binary(), CACHE_BYTES).await?;
    bench.version("RocksDB library", Ok(node.rocksdb_linkage()));
    let load = async { Ok(node.send_population(options.population()).await?.messages as u64) };
    let of_load = Cost::of(&node, load, node.idle(options.time)).await?;
    let [unit, others @ ..] = OPERATIONS;
    let of_unit = of_operation(&node, &options, unit).await?;
    if bench.wants("load") {
        bench.record(of_load.row("load", "a message of the first load", Some(&of_unit)));
    }
    if bench.wants(unit.0) {
        bench.record(of_unit.row(unit.0, unit.1, None));
    }
    for operation @ (id, title, ..) in others.into_iter().filter(|(id, ..)| bench.wants(id)) {
        let cost = of_operation(&node, &options, operation).await;
        let cost = cost.map_err(|reason| format!("cannot measure {id}: {reason}"))?;
        bench.record(cost.row(id, title, Some(&of_unit)));
    }
    Ok(())
}

async fn of_operation(
    node: &Node,
    options: &Options,
    operation: Operation,
) -> Result<Cost, String> {
    let (_, _, workload, connections, batch) = operation;
    let turn =
        |time| Settings { batch, time, run: next_run(), ..options.settings(workload, connections) };
    let work = async { Ok(node.counted(turn(options.time)).await?.items) };
    if matches!(workload, Workload::LookupHot | Workload::LookupUniform | Workload::LookupBatch) {
        node.counted(turn(options.time.mul_f64(WARM_UP_SHARE))).await?;
        // Lookups leave no work for search and measures, and the wait for these has its own cost.
        let cost = Cost::of(node, work, backlog::quiet(node.server.pid(), options.time)).await?;
        return Ok(Cost { counts: Vec::new(), ..cost });
    }
    if workload == Workload::ContextChanged {
        node.load_tokenizer().await?;
    }
    Cost::of(node, work, node.idle(options.time)).await
}

impl Cost {
    /// Runs `work`, which returns its number of items, and then waits for `idle`.
    async fn of(
        node: &Node,
        work: impl Future<Output = Result<u64, String>>,
        idle: impl Future<Output = Result<Reading, String>>,
    ) -> Result<Self, String> {
        let (counts, begun) = (node.counts().await?, Reading::of(node.server.pid())?);
        let items = work.await?;
        let (answered, idle) = (Reading::of(node.server.pid())?, idle.await?);
        Ok(Self {
            items,
            answered_us: answered.micros_each_since(begun, items),
            idle_us: idle.micros_each_since(begun, items),
            counts: node.counts().await?.each_since(counts, items),
        })
    }

    fn row(&self, id: &str, title: &str, unit: Option<&Self>) -> Row {
        let row = Row::new(id, title, "µs", self.idle_us)
            .details([("until the answer", self.answered_us), ("measured", self.items as f64)])
            .details(self.counts.iter().copied());
        match unit {
            Some(unit) => row.beside("a cached lookup", unit.idle_us),
            None => row,
        }
    }
}
