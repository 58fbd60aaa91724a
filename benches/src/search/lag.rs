//! The time until a search finds a change, and the cost of the index for messages.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_api::search::SearchBody;
use acquaint_bench::{Pace, Population, Report, Settings, Target, Workload, load, run};
use acquaint_testing::{Server, ServerOptions, TOKEN, WRITE_KEY_SERVER};
use parking_lot::Mutex;
use serde_json::json;

use crate::setting;

const CUSTOMERS: usize = 20_000;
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
const FOUND_WITHIN: Duration = Duration::from_secs(120);

/// Measures a node with the index, and one without.
pub(crate) async fn measure(workload: Workload) {
    let mut reached = Vec::new();
    for sections in ["[search]\nenabled = false\n", "[search]\nenabled = true\n"] {
        let server = Server::start(&ServerOptions { sections, ..ServerOptions::default() }).await;
        let has_index = sections.contains("true");
        let tokens = (Some(TOKEN.to_owned()), Some(WRITE_KEY_SERVER.to_owned()));
        let target = Target::new(vec![server.address()], tokens.0, tokens.1);
        let population = Population { profiles: CUSTOMERS, talkers: 0, seed: 1 };
        load(&target, population).await.expect("the node takes its customers");
        if has_index {
            change(&server, "settled").await;
            until_found(&server, "settled").await;
        }
        println!("\n{workload} {}", if has_index { "with the index" } else { "without the index" });

        let paced = send(&target, workload, Pace::Rate(MESSAGES_PER_SECOND / BATCH as f64), 1);
        let (report, lags) = match has_index {
            true => tokio::join!(paced, probe(&server)),
            false => (paced.await, Vec::new()),
        };
        print(&report);
        if !lags.is_empty() {
            let at = |percent: usize| lags[lags.len() * percent / 100].as_millis();
            println!("  index lag in ms: p50 {}, p99 {} of {}", at(50), at(99), lags.len());
        }
        let report = send(&target, workload, Pace::Full, 2).await;
        print(&report);
        reached.push(report.items_per_second);
        if has_index {
            let began = Instant::now();
            change(&server, "last").await;
            until_found(&server, "last").await;
            println!("  caught up after {:.1} s", began.elapsed().as_secs_f64());
        }
    }
    println!("\nmessages with the index ÷ without it: {:.2}", reached[1] / reached[0]);
}

async fn send(target: &Target, workload: Workload, pace: Pace, number: u64) -> Report {
    let settings =
        Settings { pace, batch: BATCH, time: seconds(), ..Settings::new(workload, number) };
    let report = run(target, &settings).await.expect("the node answers");
    assert_eq!(report.failed(), 0, "{:?}", report.first_error);
    report
}

fn print(report: &Report) {
    println!(
        "  {:.0} messages a second: p50 {:.1} ms, p99 {:.1} ms{}",
        report.items_per_second,
        report.latency.p50_us / 1e3,
        report.latency.p99_us / 1e3,
        if report.fell_behind { " (fell behind)" } else { "" }
    );
}

/// Changes customers at a fixed rate while other load runs, and measures when searches find them.
/// Sorted.
async fn probe(server: &Server) -> Vec<Duration> {
    let began = Instant::now();
    let (time, mut ticks) = (seconds(), tokio::time::interval(PROBE_INTERVAL));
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
    let mut lags: Vec<_> = found.iter().map(lag).collect();
    lags.sort_unstable();
    lags
}

async fn change(server: &Server, name: &str) {
    let message = json!({"userId": name, "traits": {"name": name}});
    let request = server.http().post(server.url("/v1/identify")).json(&message);
    let sent = request.basic_auth(WRITE_KEY_SERVER, Some("")).send().await;
    assert!(sent.expect("the node answers").status().is_success());
}

async fn until_found(server: &Server, name: &str) {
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

fn seconds() -> Duration {
    Duration::from_secs(setting("BENCH_SECONDS", 5) as u64)
}
