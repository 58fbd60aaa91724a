//! The time until a search finds a change, and the cost of the index for messages.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_api::search::SearchBody;
use acquaint_bench::{Latencies, Pace, Population, Report, Settings, Target, Workload, load, run};
use acquaint_testing::{Server, ServerOptions, TOKEN, WRITE_KEY_SERVER};
use parking_lot::Mutex;
use serde_json::json;

use crate::harness::benchmark::Bench;
use crate::results::row::Row;
use crate::servers::node::target_of;

/// The profiles of the usual population for each one of these nodes.
const SMALLER: usize = 5;
/// The length of a load, in turns of the other benchmarks.
const TURNS: u32 = 5;
/// Each message changes one profile.
const MESSAGES_PER_SECOND: f64 = 2_000.0;
/// Messages in a request.
const BATCH: usize = 20;
/// The time between two measured changes.
const PROBE_INTERVAL: Duration = Duration::from_millis(25);
/// The time between two searches for them.
const SEARCH_INTERVAL: Duration = Duration::from_millis(25);
/// Measured changes that one search finds. It is less than a page of the search.
const GROUP: usize = 50;
const WITHOUT: &str = "without the index";
const FOUND_WITHIN: Duration = Duration::from_secs(120);

/// Measures a node without the index, and one with it.
pub(super) async fn measure(bench: &Bench<'_>, id: &str, workload: Workload) {
    let options = bench.options.smaller(SMALLER).longer(TURNS);
    let settings = |pace, run| Settings {
        pace,
        batch: BATCH,
        time: options.time,
        ..Settings::new(workload, run)
    };
    let paced = settings(Pace::Rate(MESSAGES_PER_SECOND / BATCH as f64), 1);
    // The index would have to catch up with the messages of a warm-up, too.
    let full = Settings { warm_up: Duration::ZERO, ..settings(Pace::Full, 2) };

    let (server, target) = loaded("[search]\nenabled = false\n", options.profiles).await;
    let [plain_paced, plain_full] = [send(&target, &paced).await, send(&target, &full).await];
    drop(server);

    let (server, target) = loaded("[search]\nenabled = true\n", options.profiles).await;
    until_found(&server, "settled").await;
    let (own_paced, lags) = tokio::join!(send(&target, &paced), probe(&server, options.time));
    let own_full = send(&target, &full).await;
    let began = Instant::now();
    until_found(&server, "last").await;
    let caught_up = began.elapsed();

    let millis = |quantile| lags.at(quantile).as_secs_f64() * 1e3;
    let title = format!("{workload} at {MESSAGES_PER_SECOND}/s: the lag of the index");
    let row = Row::new(&format!("{id}/index"), &title, "ms", millis(0.5));
    bench.record(row.details([("p99", millis(0.99))]));
    let details = |report: &Report| {
        [("p50", report.latency.p50_us / 1e3), ("messages/s", report.items_per_second)]
    };
    let title = format!("{workload} at {MESSAGES_PER_SECOND}/s: p99 of a batch of {BATCH}");
    let row = Row::new(&format!("{id}/paced"), &title, "ms", own_paced.latency.p99_us / 1e3)
        .details(details(&own_paced))
        .beside(WITHOUT, plain_paced.latency.p99_us / 1e3);
    bench.record(row.details(details(&plain_paced)));
    let title = format!("{workload} at full speed, until the index has caught up");
    let rate = own_full.items_per_second * options.time.div_duration_f64(options.time + caught_up);
    let row = Row::new(&format!("{id}/caught-up"), &title, "messages/s", rate)
        .latency(&own_full.latency)
        .details([("seconds after the last answer", caught_up.as_secs_f64())])
        .beside(WITHOUT, plain_full.items_per_second);
    bench.record(row.latency(&plain_full.latency));
}

async fn loaded(sections: &'static str, profiles: usize) -> (Server, Target) {
    let server = Server::start(&ServerOptions { sections, ..ServerOptions::default() }).await;
    let target = target_of(&[&server]);
    let population = Population { profiles, ..Population::EMPTY };
    load(&target, population).await.expect("the node takes its customers");
    (server, target)
}

async fn send(target: &Target, settings: &Settings) -> Report {
    let report = run(target, settings).await.expect("the node answers");
    assert_eq!(report.failed(), 0, "{:?}", report.first_error);
    report
}

/// Changes customers at a fixed rate while other load runs, and measures when searches find them.
async fn probe(server: &Server, time: Duration) -> Latencies {
    let began = Instant::now();
    let mut ticks = tokio::time::interval(PROBE_INTERVAL);
    let (sent, mut found) = (Mutex::new(BTreeMap::new()), BTreeMap::new());
    let send = async {
        for number in 0.. {
            ticks.tick().await;
            if began.elapsed() > time {
                break;
            }
            // All of a group are found by one query, which costs less than one query for each.
            let name = format!("group{} probe{number}", number / GROUP);
            change(server, &name).await;
            sent.lock().insert(name, Instant::now());
        }
    };
    let search = async {
        while began.elapsed() < time || found.len() < sent.lock().len() {
            assert!(began.elapsed() < time + FOUND_WITHIN, "some changes are not found");
            tokio::time::sleep(SEARCH_INTERVAL).await;
            let groups: BTreeSet<_> = {
                let sent = sent.lock();
                let missing = sent.keys().filter(|name| !found.contains_key(*name));
                missing.filter_map(|name| Some(name.split_once(' ')?.0.to_owned())).collect()
            };
            for group in groups {
                let customers = find(server, &format!("name:{group}")).await;
                let now = Instant::now();
                for name in customers {
                    found.entry(name).or_insert(now);
                }
            }
        }
    };
    tokio::join!(send, search);
    let sent = sent.into_inner();
    // A change can be visible before its sender has the answer.
    let lag = |(name, at): (&String, &Instant)| at.saturating_duration_since(sent[name]);
    found.iter().map(lag).collect()
}

async fn change(server: &Server, name: &str) {
    let message = json!({"userId": name, "traits": {"name": name}});
    let request = server.http().post(server.url("/v1/identify")).json(&message);
    let sent = request.basic_auth(WRITE_KEY_SERVER, Some("")).send().await;
    assert!(sent.expect("the node answers").status().is_success());
}

/// Changes a customer, and waits until a search finds it.
async fn until_found(server: &Server, name: &str) {
    change(server, name).await;
    let began = Instant::now();
    while find(server, &format!("name:{name}")).await.is_empty() {
        assert!(began.elapsed() < FOUND_WITHIN, "{name} is not found");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// The names of the customers that a search finds.
async fn find(server: &Server, query: &str) -> Vec<String> {
    let query = [("q", query), ("limit", "100")];
    let request = server.http().get(server.url("/v1/search")).query(&query);
    let answer = request.bearer_auth(TOKEN).send().await.expect("the node answers");
    let answer: SearchBody = answer.json().await.expect("the answer is a page of customers");
    answer.customers.into_iter().flat_map(|customer| customer.names).collect()
}
