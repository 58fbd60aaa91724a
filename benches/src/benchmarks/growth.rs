//! The effects of ten times the profiles, of a small cache, and of huge customers.

use std::time::{Duration, Instant};

use acquaint_bench::{Customer, HttpSession, Latencies, Workload, send_messages};
use acquaint_testing::{ImportOptions, Server, binary, import};
use serde_json::{Value, json};

use super::sizes::population_bytes;
use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample, reason};
use crate::harness::options::{CACHE_BYTES, LOOKUP_CONNECTIONS, Options};
use crate::results::row::{NODE, Row};
use crate::servers::node::{self, Floor, Node};
use crate::servers::{backlog, jobs};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "growth",
    heading: "Growth",
    note: "One node loads the population, and another one ten times as many profiles. Both have \
           the same caches.",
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
/// The searches of one kind.
const SEARCHES: usize = 21;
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
        sizes.into_iter().for_each(|row| bench.record(row));
        let (mut large, sizes) = loaded(&grown).await?;
        sizes.into_iter().for_each(|row| bench.record(row));
        let of_small = node::runs("a tenth of the profiles", &small.target, uniform(options));
        let contenders = vec![large.runs(uniform(&grown)), of_small];
        bench.measure(lookups("profiles/lookups", &among_many), contenders).await?;
        long_jobs(bench, &mut small, options.profiles).await?;
        long_jobs(bench, &mut large, grown.profiles).await?;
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
    let mut node = Node::start_with(&binary(), &jobs::options()).await?;
    let took = node.send_population(options.population()).await?.took;
    let answered = Instant::now();
    backlog::caught_up(&node.target).await?;
    let caught_up = answered.elapsed();
    backlog::quiet(node.server.pid(), took).await?;
    let peak = node::memory_bytes(node.server.pid(), "VmHWM");
    let restart = jobs::seconds(node.restart_with(&jobs::options())).await?;
    node::turn(&node.target, &options.longer(WARM_UP_TURNS).lookups(Workload::LookupUniform))
        .await?;

    let row = |id, title, unit, value| row_of(options.profiles, id, title, unit, value);
    let mut rows = vec![
        row("load", "the load", "s", took.as_secs_f64()),
        row(
            "catch-up",
            "from then until search and measures have it",
            "s",
            caught_up.as_secs_f64(),
        ),
        row("restart", "a stop and a start", "s", restart),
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

fn row_of(profiles: usize, id: &str, title: &str, unit: &str, value: f64) -> Row {
    let (id, title) =
        (format!("profiles/{profiles}/{id}"), format!("{profiles} profiles: {title}"));
    Row::new(&id, &title, unit, value)
}

/// Records the times of searches, a segment, an erasure and a backup.
async fn long_jobs(bench: &Bench<'_>, node: &mut Node, profiles: usize) -> Result<(), String> {
    let record = |id, title, unit, value| bench.record(row_of(profiles, id, title, unit, value));
    let of_one = |number| format!("{}@example.com", Customer { number }.user());
    let addresses = (0..SEARCHES).map(|step| of_one(step * profiles / SEARCHES));
    record("search/address", "a search for an address", "ms", search(node, addresses).await?);
    let names = std::iter::repeat_n("grace%20lyon".to_owned(), SEARCHES);
    record("search/name", "a search for a common name and city", "ms", search(node, names).await?);
    let built = jobs::seconds(jobs::build_segment(&node.server)).await?;
    record("segment", "the build of a segment", "s", built);
    // No lookup of a later row asks for a customer after the population.
    let last = Customer { number: profiles };
    let mut session = HttpSession::new(node.target.node_of(0));
    send_messages(&mut session, &node.target, &last.messages(1)).await.map_err(reason)?;
    let erased = jobs::seconds(jobs::erase(&node.server, &last.key())).await?;
    record("erasure", "one erasure", "s", erased);

    let directory = tempfile::tempdir_in(bench.dir).map_err(|error| error.to_string())?;
    node.restart_with(&jobs::with_backup(&node.server, directory.path()).await?).await?;
    record("backup", "a base backup", "s", jobs::seconds(jobs::first_base(&node.server)).await?);
    node.restart(CACHE_BYTES).await
}

/// The median time of searches, in milliseconds. Each must find somebody.
async fn search(node: &Node, queries: impl Iterator<Item = String>) -> Result<f64, String> {
    let mut times = Vec::new();
    for query in queries {
        let (begun, path) = (Instant::now(), format!("/v1/search?q={query}"));
        let found = node::send(&node.server, "GET", &path, &Value::Null).await?;
        times.push(begun.elapsed());
        if found["customers"][0].is_null() {
            return Err(format!("{path} finds nobody: {found}"));
        }
    }
    times.sort();
    Ok(times[times.len() / 2].as_secs_f64() * 1e3)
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
