//! All benchmarks, in the order in which they run.

mod cluster;
mod compare;
mod connectors;
mod conversations;
mod costs;
pub mod floors;
mod growth;
pub mod identity;
mod ingest;
mod latency;
mod live;
mod lookups;
mod operations;
mod population;
mod rates;
mod scripted;
mod search;
mod sizes;
mod sustained;
mod variants;

use crate::harness::benchmark::Benchmark;
use crate::harness::filter::Set;

/// The first five share their servers. Those that write much come last among them.
pub const ALL: [Benchmark; 33] = [
    population::BENCHMARK,
    lookups::BENCHMARK,
    conversations::BENCHMARK,
    rates::BENCHMARK,
    ingest::BENCHMARK,
    live::BENCHMARK,
    latency::BENCHMARK,
    costs::BENCHMARK,
    sustained::BENCHMARK,
    growth::BENCHMARK,
    cluster::BENCHMARK,
    operations::BENCHMARK,
    variants::BENCHMARK,
    identity::BENCHMARK,
    floors::BENCHMARK,
    sizes::BENCHMARK,
    search::BENCHMARK,
    scripted::ACCURACY,
    scripted::DUPLICATES,
    scripted::SEGMENTS,
    scripted::ERASURE,
    scripted::IMPORT,
    scripted::BACKUP,
    scripted::CONSOLE,
    scripted::RECALL,
    scripted::CUSTOMER_TOKEN,
    scripted::CACHE_DELAY,
    scripted::ACCOUNTS,
    scripted::ANNOTATION,
    scripted::COMPUTED,
    scripted::TOKENS,
    connectors::BENCHMARK,
    compare::BENCHMARK,
];

/// The filters of `make bench-quick` and of `make bench`.
pub const SETS: [Set; 2] = [
    (
        "quick",
        &[
            "lookups/hot",
            "lookups/uniform",
            "lookups/mid-conversation",
            "conversations/lookup",
            "ingest/known/1",
            "ingest/new-and-known",
            "live",
            "costs",
            "cluster/singles",
            "identity/resolve",
        ],
    ),
    (
        "full",
        &[
            "population",
            "lookups",
            "conversations",
            "rates",
            "ingest",
            "live",
            "latency",
            "costs",
            "sustained",
            "growth",
            "cluster",
            "operations",
            "options",
            "identity",
            "floors",
            "sizes",
            "search",
            "accuracy",
            "duplicates",
            "segments",
            "erasure",
            "import",
            "backup",
            "console",
        ],
    ),
];
