//! Lookups, each beside constant bytes of the same length.

use acquaint_bench::{Customer, Workload};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::Heading;
use crate::harness::options::LOOKUP_CONNECTIONS;
use crate::peers::Redis;
use crate::servers::node::{Floor, Node};
use crate::servers::peers::{self, Peer, postgres_lookups, redis_lookups};
use crate::servers::stage::Stage;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "lookups",
    heading: "Lookups",
    note: "A node caches its answers, so the first lookup of a customer costs more than a later \
           one. A turn over all customers draws them at random, so the share of cached answers \
           rises with the rate and from round to round. In the larger store of [Growth](#growth), \
           few answers are cached.",
    parts: || names(LOOKUPS.map(|(id, ..)| id)),
    task: Task::Shared(|bench, stage| Box::pin(measure(bench, stage))),
};

/// The id, the title and the workload.
type Lookup = (&'static str, &'static str, Workload);

const AGAIN: &str = "uniform-again";
const LOOKUPS: [Lookup; 9] = [
    ("hot", "1,000 customers by login", Workload::LookupHot),
    ("profile-id", "1,000 customers by profile id", Workload::LookupProfileId),
    ("strong", "1,000 customers, consistency=strong", Workload::LookupStrong),
    ("zipf", "all customers, Zipf", Workload::LookupZipf),
    ("uniform", "all customers, uniform", Workload::LookupUniform),
    ("batch", "all customers, 100 in a request", Workload::LookupBatch),
    (AGAIN, "all customers, uniform, each asked for before", Workload::LookupUniform),
    ("timeline", "latest interactions of all customers, Zipf", Workload::Timeline),
    (
        "mid-conversation",
        "customers with nine anchors, each changed since its last lookup",
        Workload::MidConversation,
    ),
];
const HOT_CUSTOMERS: usize = 1_000;
const BATCH: usize = 100;

async fn measure(bench: &Bench<'_>, stage: &Stage) -> Result<(), String> {
    let bytes = answer_bytes(&stage.node, Workload::LookupHot).await?;
    let redis = peers::redis(bench.dir, bench.options, bytes).await?;
    bench.version("Redis", redis.as_ref().map(|peer| peer.version.as_str()));
    for lookup in LOOKUPS.into_iter().filter(|(id, ..)| bench.wants(id)) {
        if lookup.0 == AGAIN {
            ask_for_all(&stage.node, bench.options.profiles).await?;
        }
        beside_others(bench, stage, &redis, lookup).await?;
    }
    Ok(())
}

async fn beside_others(
    bench: &Bench<'_>,
    stage: &Stage,
    redis: &Peer<Redis>,
    (id, title, workload): Lookup,
) -> Result<(), String> {
    let options = bench.options;
    let floor = Floor::start(answer_bytes(&stage.node, workload).await?, options.profiles);
    let of_floor = match workload {
        // The floor stores nothing, so it receives the same lookups without writes.
        Workload::MidConversation => Workload::LookupHot,
        other => other,
    };
    let mut contenders =
        vec![stage.node.runs(options.lookups(workload)), floor.runs(options.lookups(of_floor))];
    let customers_of_peers = match workload {
        Workload::LookupHot => Some(HOT_CUSTOMERS.min(options.profiles)),
        Workload::LookupUniform => Some(options.profiles),
        _ => None,
    };
    if let Some(customers) = customers_of_peers {
        contenders.push(redis_lookups(redis, options, customers, LOOKUP_CONNECTIONS));
        contenders.push(postgres_lookups(&stage.postgres, options, customers, LOOKUP_CONNECTIONS));
    }
    let unit = if workload == Workload::LookupBatch { "profiles/s" } else { "lookups/s" };
    bench.measure(Heading { id, title, unit, connections: LOOKUP_CONNECTIONS }, contenders).await
}

/// The mean length of the node's responses in a workload.
async fn answer_bytes(node: &Node, workload: Workload) -> Result<usize, String> {
    let requests = match workload {
        Workload::LookupBatch => batches(node, BATCH),
        Workload::Timeline => node.customer_lookups("/timeline?limit=20"),
        Workload::MidConversation => node.talker_lookups(),
        _ => node.customer_lookups(""),
    };
    node.answer_bytes(&requests).await
}

/// Looks each customer up once, as a node has that has served them for a while.
async fn ask_for_all(node: &Node, profiles: usize) -> Result<(), String> {
    node.answer_bytes(&batches(node, profiles)).await.map(drop)
}

/// Requests for the first customers.
fn batches(node: &Node, customers: usize) -> Vec<Vec<u8>> {
    let keys: Vec<String> = (0..customers).map(|number| Customer { number }.key()).collect();
    keys.chunks(BATCH).map(|keys| node.target.lookup_many(keys)).collect()
}
