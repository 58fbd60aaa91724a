//! The effects of ten times the profiles, of a small cache, and of huge customers.

use std::time::{Duration, Instant};

use acquaint_bench::{Latencies, Workload};
use acquaint_testing::{ImportOptions, Server, binary, import};
use serde_json::{Value, json};

use super::sizes::population_bytes;
use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample};
use crate::harness::options::{CACHE_BYTES, LOOKUP_CONNECTIONS, Options};
use crate::results::row::{NODE, Row};
use crate::servers::backlog;
use crate::servers::node::{self, Floor, Node};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "growth",
    heading: "Growth",
    note: "The nodes of both sizes have the same caches. The node with a small block cache keeps \
           its cache of responses, and reads through the file system's cache, which is warm.",
    parts: || names(["profiles", "merge", "small-cache"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The profiles of the large node, as a multiple of the population.
const GROWTH: usize = 10;
/// The lookups that fill the caches, in turns.
const WARM_UP_TURNS: u32 = 10;
/// The interactions of each side of a small merge. A large one has as many as the profiles.
const FEW_INTERACTIONS: usize = 10;
/// The merges of one turn.
const MERGES: usize = 50;
/// The cache size for reads of a store that does not fit.
const SMALL_CACHE_BYTES: u64 = 8 << 20;

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options;
    let (mut small, sizes) = loaded(options).await?;
    let uniform = |options: &Options| options.lookups(Workload::LookupUniform);
    let lookups =
        |id, title| Heading { id, title, unit: "lookups/s", connections: LOOKUP_CONNECTIONS };
    let grown = Options { profiles: options.profiles * GROWTH, ..options.clone() };
    let among_many = format!("uniform lookups among {} profiles", grown.profiles);
    if bench.wants("profiles") {
        let (large, more) = loaded(&grown).await?;
        sizes.into_iter().chain(more).for_each(|row| bench.record(row));
        let of_small = node::runs("a tenth of the profiles", &small.target, uniform(options));
        let contenders = vec![large.runs(uniform(&grown)), of_small];
        bench.measure(lookups("profiles/lookups", &among_many), contenders).await?;
    }
    if bench.wants("merge") {
        merges(bench, &small).await?;
    }
    if bench.wants("small-cache") {
        let bytes = small.answer_bytes(&small.customer_lookups("")).await?;
        small.restart(SMALL_CACHE_BYTES).await?;
        let floor = Floor::start(bytes, options.profiles);
        let contenders = vec![small.runs(uniform(options)), floor.runs(uniform(options))];
        let title = "all customers, uniform, after a restart with a block cache of 8 MiB";
        bench.measure(lookups("small-cache", title), contenders).await?;
    }
    Ok(())
}

/// A node with a population and warm caches, and the rows of its times and sizes.
async fn loaded(options: &Options) -> Result<(Node, Vec<Row>), String> {
    let mut node = Node::start(&binary(), CACHE_BYTES).await?;
    let took = node.send_population(options.population()).await?.took;
    let answered = Instant::now();
    backlog::caught_up(&node.target).await?;
    let caught_up = answered.elapsed();
    backlog::quiet(node.server.pid(), took).await?;
    let peak = node::memory_bytes(node.server.pid(), "VmHWM");
    node.restart(CACHE_BYTES).await?;
    node::turn(&node.target, &options.longer(WARM_UP_TURNS).lookups(Workload::LookupUniform))
        .await?;

    let row = |id: &str, title: &str, unit: &str, value: f64| {
        let profiles = options.profiles;
        Row::new(
            &format!("profiles/{profiles}/{id}"),
            &format!("{profiles} profiles: {title}"),
            unit,
            value,
        )
    };
    let mut rows = vec![
        row("load", "the load", "s", took.as_secs_f64()),
        row(
            "catch-up",
            "from then until search and measures have it",
            "s",
            caught_up.as_secs_f64(),
        ),
        row("disk", "on disk at rest", "bytes", node.bytes_on_disk() as f64)
            .beside("the messages as JSON", population_bytes(options) as f64),
    ];
    let resident = node::memory_bytes(node.server.pid(), "VmRSS");
    if let Some((peak, resident)) = peak.zip(resident) {
        let memory = row("memory", "most resident memory while loading", "bytes", peak as f64);
        rows.push(memory.details([("under lookups", resident as f64)]));
    }
    Ok((node, rows))
}

/// A merge of two huge profiles beside one of two small ones.
async fn merges(bench: &Bench<'_>, node: &Node) -> Result<(), String> {
    let many = bench.options.profiles;
    let few = format!("{FEW_INTERACTIONS} interactions a side");
    let mut contenders = Vec::new();
    for (name, interactions) in [(NODE, many), (&few, FEW_INTERACTIONS)] {
        let sides = ["first", "second"].map(|side| format!("{side}-of-{interactions}"));
        for side in &sides {
            let message = |number| {
                json!({"type": "track", "userId": side, "event": "Product Viewed",
                    "messageId": format!("{side}-{number}")})
            };
            let messages: Vec<Value> = (0..interactions).map(message).collect();
            let how = ImportOptions { batch_messages: 1_000, in_flight: 2 };
            import(&node.server, &messages, how).await;
        }
        let keys = sides.map(|side| format!("user_id:{side}"));
        contenders
            .push(Contender::new(name, move |_| merge(&node.server, keys.clone(), interactions)));
    }
    backlog::drained(&node.target).await?;
    let title = format!("a merge of {many} interactions a side, and its lookup");
    let heading = Heading { id: "merge", title: &title, unit: "merges/s", connections: 1 };
    bench.measure(heading, contenders).await
}

/// Joins two profiles by a fact and reads the result. Undoing the fact is not timed.
async fn merge(server: &Server, keys: [String; 2], interactions: usize) -> Result<Sample, String> {
    let mut took = Vec::new();
    for _ in 0..MERGES {
        let begun = Instant::now();
        let body = json!({"kind": "must_link", "a": keys[0], "b": keys[1], "author": "bench",
            "reason": "benchmark"});
        let stated = node::send(server, "POST", "/v1/facts", &body).await?;
        let (_, profile) = server.get(&format!("/v1/profiles/{}", keys[0])).await;
        took.push(begun.elapsed());
        if profile["events"]["Product Viewed"] != 2 * interactions {
            return Err(format!("the profiles were not joined: {profile}"));
        }
        let path = format!("/v1/facts/{}", stated["id"].as_str().unwrap_or_default());
        node::send(server, "DELETE", &path, &Value::Null).await?;
    }
    let per_second = MERGES as f64 / took.iter().sum::<Duration>().as_secs_f64();
    Ok(Sample { latency: Some((&Latencies::from_iter(took)).into()), ..Sample::new(per_second) })
}
