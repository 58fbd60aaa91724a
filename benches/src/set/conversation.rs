//! Conversations: a message and the read after it, with all their work. Also the latency of cached
//! contexts and preferences at half of their highest rate, beside plain lookups and constant bytes.

use acquaint_bench::{Pace, Settings, Workload};
use acquaint_testing::binary;

use super::contender::{Heading, Runs, measure};
use super::lookups::{CONNECTIONS, STEADY_SHARE, settings};
use super::node::{self, Floor, Node};
use super::options::{CACHE_BYTES, Options};
use super::peers::{Peer, postgres_conversations};
use super::results::{Part, Row};
use crate::peers::Postgres;

/// A message and the lookup of its customer, beside the same in PostgreSQL.
pub(crate) async fn with_lookups(
    options: &Options,
    node: &Node,
    postgres: &Peer<Postgres>,
    runs: &mut Runs,
) -> Result<Row, String> {
    let contenders = vec![
        node.runs_until_idle(settings(options, Workload::MidConversation, CONNECTIONS)),
        postgres_conversations(postgres, options, CONNECTIONS),
    ];
    let heading = heading_of("conversation-lookup", "a message and its lookup");
    measure(heading, contenders, options.rounds, runs).await
}

/// A message and the context of its customer.
pub(crate) async fn with_contexts(
    options: &Options,
    node: &Node,
    runs: &mut Runs,
) -> Result<Row, String> {
    node.load_tokenizer().await?;
    let alone = node.runs_until_idle(settings(options, Workload::ContextChanged, CONNECTIONS));
    let heading = heading_of("conversation-context", "a message and its context");
    measure(heading, vec![alone], options.rounds, runs).await
}

fn heading_of<'a>(id: &'a str, title: &'a str) -> Heading<'a> {
    Heading { id, part: Part::Conversations, title, unit: "messages/s", connections: CONNECTIONS }
}

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let node = Node::start(&binary(), CACHE_BYTES).await?;
    node.load(options).await?;
    let mut runs = Runs::new();
    for (id, workload) in [("context", Workload::Context), ("preferences", Workload::Preferences)] {
        let bytes = node.answer_bytes(&node.customer_lookups(&format!("/{id}"))).await?;
        let floor = Floor::start(bytes, options.profiles);
        let heading = || Heading {
            id,
            part: Part::Rates,
            title: id,
            unit: "reads/s",
            connections: CONNECTIONS,
        };
        let at = |pace, workload| Settings { pace, ..settings(options, workload, CONNECTIONS) };
        let alone = vec![node.runs(at(Pace::Full, workload))];
        let full = measure(heading(), alone, options.rounds, &mut runs).await?;
        let highest = full.rate()?;
        let pace = Pace::Rate((highest * STEADY_SHARE).round());
        let contenders = vec![
            node.runs(at(pace, workload)),
            node::runs("plain lookup", &node.target, at(pace, Workload::LookupHot)),
            floor.runs(at(pace, Workload::LookupHot)),
        ];
        let half = measure(heading(), contenders, options.rounds, &mut runs).await?;
        println!("{id}: at most {highest:.0}/s; at half of that:");
        let others = half.others.iter().map(|other| (other.name.as_str(), &other.outcome));
        for (name, outcome) in [(id, &half.node)].into_iter().chain(others) {
            let series = outcome.series().ok_or("no read succeeded")?;
            println!("  {name:<16} p50 {:>6.0} µs   p99 {:>6.0} µs", series.p50_us, series.p99_us);
        }
    }
    Ok(())
}
