//! Live traffic: visits of customers with real histories, on a node with segments and computed
//! traits.
//!
//! ```text
//! wave: one event of each visit ─► search and segments have them ─► next wave
//! ```
//!
//! A node evaluates a customer once for all events that are waiting. At full speed it would fall
//! behind and then skip most of its work, whereas the clicks of a person are seconds apart. So the
//! next event of a visit waits until the node has followed the last one.

use std::time::Instant;

use acquaint_bench::{
    Expect, HttpOperation, HttpSession, Message, Pace, Population, Regular, Report, Session,
    Settings, Target, Traffic, Workload, run, send_messages,
};
use acquaint_testing::binary;
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;

use crate::harness::benchmark::{Bench, Benchmark, Task};
use crate::harness::contender::{Contender, Heading, Sample, next_run, peer_reason, reason};
use crate::harness::options::{CACHE_BYTES, LOOKUP_CONNECTIONS, Options};
use crate::peers::Postgres;
use crate::results::row::NODE;
use crate::servers::backlog::{Reading, drained};
use crate::servers::node::{Floor, Node, call_all};
use crate::servers::peers::{self, POSTGRES_INDEXED, Peer, PostgresWrite, Write, peer_messages};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "live",
    heading: "Live traffic",
    note: "This load is the closest to a shop. There is one customer for every hundred profiles \
           of the run, with a history of 4 to 2,000 interactions and a median of 100. The node \
           keeps ten segments and three computed traits. In the first row, 256 customers visit at \
           once, and the next event of a visit waits until search and segments have the last one. \
           The time of the node ends when it is idle. PostgreSQL keeps search indexes, but no \
           segments. The lookups arrive 2,000 times a second. The cost of a click is the node's \
           processor time until search and segments have it. The counts in parentheses are for \
           one message.",
    parts: || {
        let clicks = HISTORIES.map(click_id);
        ["sustained", "lookups"].map(str::to_owned).into_iter().chain(clicks).collect()
    },
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The profiles of the usual population for each customer with a history.
const PROFILES_PER_REGULAR: usize = 100;
/// Each has eight visits under way.
pub(super) const CONNECTIONS: usize = 32;
/// The waves of a turn: enough for the longest visit.
const WAVES: usize = 12;

const LOOKUPS_PER_SECOND: f64 = 2_000.0;
const MESSAGES_PER_SECOND: f64 = 500.0;
/// The length of a turn of lookups, in turns of the other benchmarks.
const LOOKUP_TURNS: u32 = 3;

/// The lengths of the histories for which a click is measured.
const HISTORIES: [usize; 4] = [4, 128, 500, 2_000];
/// The regulars of the population for each customer with one of these lengths.
const REGULARS_PER_CLICKER: usize = 20;

fn click_id(interactions: usize) -> String {
    format!("click/{interactions}")
}

/// The customers with histories.
pub(super) fn population(options: &Options) -> Population {
    let regulars = (options.profiles / PROFILES_PER_REGULAR).max(CONNECTIONS);
    Population { regulars, ..Population::EMPTY }
}

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let population = population(bench.options);
    let regulars = population.regulars;
    let node = Node::start(&binary(), CACHE_BYTES).await?;
    node.load(population).await?;
    node.idle(bench.options.time).await?;
    bench.version("RocksDB library", Ok(node.rocksdb_linkage()));
    if bench.wants("sustained") {
        let postgres = peers::indexed_postgres(bench.dir, population).await?;
        bench.version("PostgreSQL", postgres.as_ref().map(|peer| peer.version.as_str()));
        let (title, unit) =
            ("events of visits, each followed by search and segments", "messages/s");
        let heading = Heading { id: "sustained", title, unit, connections: CONNECTIONS };
        let contenders = vec![of_node(bench, &node, regulars), of_postgres(&postgres, regulars)];
        bench.measure(heading, contenders).await?;
    }
    if bench.wants("lookups") {
        lookups(bench, &node, regulars).await?;
    }
    let clickers = regulars.div_ceil(REGULARS_PER_CLICKER);
    for (place, interactions) in HISTORIES.into_iter().enumerate() {
        if bench.wants(&click_id(interactions)) {
            // These customers follow those of the population.
            let numbers = (regulars + place * clickers..).take(clickers);
            let customers: Vec<Regular> = numbers.map(|number| Regular { number }).collect();
            click(bench, &node, &customers, interactions).await?;
        }
    }
    Ok(())
}

/// The numbers of a contender's turns. Both stores are new, so both can get the same visits.
fn turns() -> impl FnMut() -> u64 {
    let mut turn = 0;
    move || {
        turn += 1;
        turn
    }
}

fn of_node<'a>(bench: &'a Bench<'_>, node: &'a Node, regulars: usize) -> Contender<'a> {
    let (mut next_turn, time) = (turns(), bench.options.time);
    Contender::new(NODE, move |_| {
        let turn = next_turn();
        async move {
            let (counts, begun) = (node.counts().await?, Instant::now());
            let events = waves_on(&node.target, regulars, turn).await?;
            let took = node.idle(time).await?.at - begun;
            let details = node.counts().await?.each_since(counts, events);
            Ok(Sample { details, ..Sample::new(events as f64 / took.as_secs_f64()) })
        }
    })
}

/// The same waves on any nodes. The time ends when all have followed the last one.
pub(super) fn of_nodes<'a>(name: &str, target: &'a Target, regulars: usize) -> Contender<'a> {
    let mut next_turn = turns();
    Contender::new(name, move |_| {
        let turn = next_turn();
        async move {
            let begun = Instant::now();
            let events = waves_on(target, regulars, turn).await?;
            Ok(Sample::new(events as f64 / begun.elapsed().as_secs_f64()))
        }
    })
}

async fn waves_on(target: &Target, regulars: usize, turn: u64) -> Result<u64, String> {
    let sessions = (0..CONNECTIONS).map(|number| HttpSession::new(target.node_of(number)));
    let request = |event| HttpOperation::new(target.ingest(&[event]), Expect::Accepted);
    waves(sessions.collect(), regulars, turn, request, async || drained(target).await).await
}

/// PostgreSQL updates its indexes in the transaction of each message.
fn of_postgres(postgres: &Peer<Postgres>, regulars: usize) -> Contender<'_> {
    let postgres = match postgres {
        Ok(postgres) => postgres,
        Err(reason) => return Contender::missing(POSTGRES_INDEXED, reason.clone()),
    };
    let mut next_turn = turns();
    Contender::new(POSTGRES_INDEXED, move |_| {
        let turn = next_turn();
        async move {
            let mut sessions = Vec::new();
            for _ in 0..CONNECTIONS {
                let session = postgres.session().await.map_err(peer_reason)?;
                sessions.push(PostgresWrite {
                    session,
                    write: Write::Merge,
                    has_duplicates: false,
                });
            }
            let (begun, batch) = (Instant::now(), |event| peer_messages(&[event]));
            let events = waves(sessions, regulars, turn, batch, async || Ok(())).await?;
            Ok(Sample::new(events as f64 / begun.elapsed().as_secs_f64()))
        }
    })
}

/// Sends the waves of a turn, and waits for `followed` after each. Returns the number of events.
async fn waves<S: Session>(
    mut sessions: Vec<S>,
    regulars: usize,
    turn: u64,
    operation: impl Fn(Message) -> S::Operation,
    followed: impl AsyncFn() -> Result<(), String>,
) -> Result<u64, String> {
    let of_connection = |connection| Traffic::new(regulars, 1, turn, connection, CONNECTIONS);
    let mut traffic: Vec<Traffic> = (0..CONNECTIONS).map(of_connection).collect();
    let mut events = 0;
    for _ in 0..WAVES {
        let share = |own: &mut Traffic| own.wave().into_iter().map(&operation).collect();
        let shares: Vec<Vec<S::Operation>> = traffic.iter_mut().map(share).collect();
        events += shares.iter().map(Vec::len).sum::<usize>() as u64;
        sessions = call_all(sessions.into_iter().zip(shares)).await?;
        followed().await?;
    }
    Ok(events)
}

/// The p99 of lookups beside traffic. Constant bytes beside the same traffic show the share of the
/// busy cores in it.
async fn lookups(bench: &Bench<'_>, node: &Node, regulars: usize) -> Result<(), String> {
    let long = bench.options.longer(LOOKUP_TURNS);
    let at = |per_second, workload, connections, run| Settings {
        pace: Pace::Rate(per_second),
        profiles: None,
        run,
        ..long.settings(workload, connections)
    };
    let lookups = |run| at(LOOKUPS_PER_SECOND, Workload::LiveLookup, LOOKUP_CONNECTIONS, run);
    let traffic = |run| at(MESSAGES_PER_SECOND, Workload::Live, CONNECTIONS, run);
    let of_node = async |number| run(&node.target, &lookups(number)).await.map_err(reason);
    let one = |number| node.target.get(&format!("/v1/profiles/{}", Regular { number }.key()));
    let bytes = node.answer_bytes(&(0..regulars).map(one).collect::<Vec<_>>()).await?;
    let floor = Floor::start(bytes, regulars);
    let of_floor = async |number| floor.run(&lookups(number)).await;
    let contenders = [
        Contender::new(NODE, |number| beside(node, traffic(number), of_node(number))),
        Contender::new("constant bytes beside the traffic", |number| {
            beside(node, traffic(number), of_floor(number))
        }),
        Contender::new("the node without traffic", |number| {
            let report = of_node(number);
            async move { report.await.map(Sample::from) }
        }),
    ];
    let title = format!("p99 of lookups, beside {MESSAGES_PER_SECOND} events a second");
    let heading =
        Heading { id: "lookups", title: &title, unit: "µs", connections: LOOKUP_CONNECTIONS };
    bench.measure(heading, contenders.map(Contender::by_p99).into()).await
}

/// The sample of a load while a node receives traffic.
async fn beside(
    node: &Node,
    traffic: Settings,
    load: impl Future<Output = Result<Report, String>>,
) -> Result<Sample, String> {
    let (sent, report) = tokio::join!(run(&node.target, &traffic), load);
    let sent = Sample::from(sent.map_err(reason)?).without_errors()?;
    drained(&node.target).await?;
    Ok(Sample { details: vec![("events a second", sent.value.round())], ..Sample::from(report?) })
}

/// The cost of a click for new customers with histories of one length. All lengths have equally
/// many customers, so the reads that wait for the node have the same share in each.
async fn click(
    bench: &Bench<'_>,
    node: &Node,
    customers: &[Regular],
    interactions: usize,
) -> Result<(), String> {
    let mut session = HttpSession::new(node.target.node_of(0));
    for customer in customers {
        let history = customer.history(interactions, 1, peers::now_millis());
        send_messages(&mut session, &node.target, &history).await.map_err(reason)?;
    }
    node.idle(bench.options.time).await?;
    // The first click of a day is new evidence, unlike the further clicks of its visit.
    click_once(node, customers, next_run()).await?;
    let title = format!("a click of a customer with {interactions} interactions");
    let heading =
        Heading { id: &click_id(interactions), title: &title, unit: "µs", connections: 1 };
    let alone = Contender::new(NODE, |number| click_once(node, customers, number));
    bench.measure(heading, vec![alone]).await
}

/// One click of each customer, until search and segments have them.
async fn click_once(node: &Node, customers: &[Regular], run: u64) -> Result<Sample, String> {
    let mut rng = ChaCha8Rng::seed_from_u64(run);
    let click = |one: &Regular| one.click(format!("click-{run}-{}", one.number), &mut rng);
    let clicks: Vec<Message> = customers.iter().map(click).collect();
    let mut session = HttpSession::new(node.target.node_of(0));
    let (counts, begun) = (node.counts().await?, Reading::of(node.server.pid())?);
    send_messages(&mut session, &node.target, &clicks).await.map_err(reason)?;
    drained(&node.target).await?;
    let micros = Reading::of(node.server.pid())?.micros_each_since(begun, clicks.len() as u64);
    let details = node.counts().await?.each_since(counts, clicks.len() as u64);
    Ok(Sample { details, ..Sample::new(micros) })
}
