//! Results that take long: sustained ingest, conversations, and the effects of ten times the
//! profiles and of huge customers.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_bench::{Latencies, Settings, Workload};
use acquaint_testing::{ImportOptions, Server, binary, import};
use serde_json::{Value, json};

use super::contender::{Contender, Heading, Runs, Sample, measure};
use super::lookups::{CONNECTIONS, settings};
use super::node::{self, Node};
use super::options::{CACHE_BYTES, Options};
use super::results::{Part, Row};
use super::sizes::population_bytes;
use super::{backlog, conversation, peers, sustained};

/// The profiles of the large node, as a multiple of the population.
const GROWTH: usize = 10;
/// The interactions of each side of a small merge. A large one has as many as the profiles.
const FEW_INTERACTIONS: usize = 10;
/// The merges of one turn.
const MERGES: usize = 50;
/// The length of a conversation, in turns of the other rows.
const CONVERSATION_TURNS: u32 = 3;

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let (dir, mut sizes) = (tempfile::tempdir().map_err(|error| error.to_string())?, Vec::new());
    let rows = rows(options, dir.path(), &mut sizes, &mut Runs::new()).await?;
    println!("{}", json!({"sizes": sizes, "rows": rows}));
    Ok(())
}

/// Measures on nodes of its own, and adds their sizes.
pub(crate) async fn rows(
    options: &Options,
    dir: &Path,
    sizes: &mut Vec<(String, String)>,
    runs: &mut Runs,
) -> Result<Vec<Row>, String> {
    let grown = Options { profiles: options.profiles * GROWTH, ..options.clone() };
    let (small, large) = (loaded(options, sizes).await?, loaded(&grown, sizes).await?);
    let uniform = |options| settings(options, Workload::LookupUniform, CONNECTIONS);
    let of_small = node::runs("a tenth of the profiles", &small.target, uniform(options));
    let title = format!("uniform lookups among {} profiles", grown.profiles);
    let lookups = heading("growth-lookup", &title, "lookups/s", CONNECTIONS);
    let contenders = vec![large.runs(uniform(&grown)), of_small];
    let mut rows = vec![measure(lookups, contenders, options.rounds, runs).await?];
    drop(large);
    let postgres = peers::postgres(dir, options).await?;
    // Before the ingest, which enlarges the stores.
    let long = Options { time: options.time * CONVERSATION_TURNS, ..options.clone() };
    let contexts = conversation::with_contexts(&long, &small, runs).await?;
    rows.extend([conversation::with_lookups(&long, &small, &postgres, runs).await?, contexts]);
    rows.push(sustained::of_full_node(options, dir, &small, &postgres, runs).await?);
    drop(postgres);
    rows.push(sustained::of_core(options, dir, runs).await?);
    rows.push(merges(options, &small, runs).await?);
    Ok(rows)
}

fn heading<'a>(id: &'a str, title: &'a str, unit: &'a str, connections: usize) -> Heading<'a> {
    Heading { id, part: Part::Growth, title, unit, connections }
}

/// A node with a population and warm caches.
async fn loaded(options: &Options, sizes: &mut Vec<(String, String)>) -> Result<Node, String> {
    let mut node = Node::start(&binary(), CACHE_BYTES).await?;
    let mut size = |name: &str, value: String| {
        sizes.push((format!("{} profiles: {name}", options.profiles), value));
    };
    let seconds = |time: Duration| format!("{:.1}", time.as_secs_f64());
    let took = node.send_population(options).await?.took;
    let answered = Instant::now();
    size("seconds to load them", seconds(took));
    backlog::caught_up(&node.target).await?;
    size("seconds from then until search and measures have caught up", seconds(answered.elapsed()));
    backlog::quiet(node.server.pid(), took).await?;
    let peak = node::memory_bytes(node.server.pid(), "VmHWM");
    node.restart(CACHE_BYTES).await?;
    let lookups = settings(options, Workload::LookupUniform, CONNECTIONS);
    node::turn(&node.target, &Settings { time: options.time * 10, ..lookups }).await?;
    let (disk, json) = (node.bytes_on_disk(), population_bytes(options));
    size("directory at rest / JSON", format!("{:.2}", disk as f64 / json as f64));
    let measured = [
        ("bytes of the messages as JSON", Some(json)),
        ("bytes on disk at rest", Some(disk)),
        ("most resident bytes while loading", peak),
        ("resident bytes under lookups", node::memory_bytes(node.server.pid(), "VmRSS")),
    ];
    for (name, bytes) in measured {
        size(name, bytes.map_or("unknown".to_owned(), |bytes| bytes.to_string()));
    }
    Ok(node)
}

/// A merge of two huge profiles beside one of two small ones.
async fn merges(options: &Options, node: &Node, runs: &mut Runs) -> Result<Row, String> {
    let few = format!("{FEW_INTERACTIONS} interactions a side");
    let mut contenders = Vec::new();
    for (name, interactions) in [("node", options.profiles), (&few, FEW_INTERACTIONS)] {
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
    let title = format!("a merge of {} interactions a side, and its lookup", options.profiles);
    measure(heading("growth-merge", &title, "merges/s", 1), contenders, options.rounds, runs).await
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
    Ok(Sample { per_second, errors: Vec::new(), latency: (&Latencies::from_iter(took)).into() })
}
