//! The records and bytes that a message writes into RocksDB, with its entries in the logs, and the
//! records that a message and a lookup read.
//!
//! The counter of bytes includes RocksDB's own five for each record.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER};
use serde_json::{Value, json};

use crate::backup::{call, metric};

const WRITTEN: &str = "acquaint_store_written_bytes_total";
const RECORDS: &str = "acquaint_store_written_records_total";
const READ: &str = "acquaint_store_read_records_total";

/// A node without the readers of the feed.
async fn core() -> Server {
    let sections = "[search]\nenabled = false\n[experience]\nenabled = false\n";
    Server::start(&ServerOptions { anchors_groups: 4, sections, ..Default::default() }).await
}

/// The least growth of a counter by one of some actions. Other work can only add to it.
async fn least(server: &Server, counter: &str, act: impl AsyncFn(usize)) -> f64 {
    let mut least = f64::MAX;
    for number in 0..5 {
        let before = metric(server, counter).await;
        act(number).await;
        least = least.min(metric(server, counter).await - before);
    }
    least
}

fn bench(server: &Server, arguments: &[&str]) {
    let mut command = server.command();
    command.env("ACQUAINT_WRITE_KEY", WRITE_KEY_SERVER).arg("bench").args(arguments);
    let output = command.args(["--profiles", "2000"]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

#[tokio::test]
async fn a_message_of_the_benchmarks_stays_within_its_budget() {
    let server = core().await;
    bench(&server, &["load"]);
    let report = server.dir().join("report.json");
    let counts = async || {
        [
            metric(&server, RECORDS).await,
            metric(&server, WRITTEN).await,
            metric(&server, READ).await,
        ]
    };
    for (workload, budgets) in
        [("ingest-omnichannel", [4.6, 1_650.0, 4.0]), ("ingest-new-and-known", [4.2, 1_780.0, 3.5])]
    {
        let before = counts().await;
        let pace = ["--batch", "100", "--rate", "5", "--duration", "4", "--warm-up", "0"];
        bench(
            &server,
            &[&["run", workload, "--json", report.to_str().unwrap()], &pace[..]].concat(),
        );
        let done: Value = serde_json::from_slice(&std::fs::read(&report).unwrap()).unwrap();
        let (after, messages) = (counts().await, done["items"].as_f64().unwrap());
        let costs = [0, 1, 2].map(|at| (after[at] - before[at]) / messages);
        assert!(costs.iter().zip(budgets).all(|(cost, max)| *cost <= max), "{workload}: {costs:?}");
    }
}

#[tokio::test]
async fn a_lookup_by_login_reads_its_vertex_and_the_head_of_each_anchor() {
    let server = core().await;
    let of_scrape = least(&server, READ, async |_| {}).await;
    for (browsers, key) in [(0, WRITE_KEY_SERVER), (3, WRITE_KEY_SERVER), (4, WRITE_KEY_PUBLIC)] {
        let login = |number| format!("u-{browsers}-{number}");
        for user in (0..5).map(login) {
            let traits = json!({"email": format!("{user}@example.com")});
            let identify = json!({"type": "identify", "userId": user, "traits": traits});
            let mut batch = vec![identify.clone()];
            for browser in (0..browsers).map(|number| format!("{user}-b{number}")) {
                batch.push(json!({"type": "page", "anonymousId": browser}));
                batch.push(json!({"type": "page", "anonymousId": browser, "userId": user}));
            }
            call(&server, "POST /v1/batch", json!({"batch": [identify]})).await;
            let request = server.http().post(server.url("/v1/batch")).basic_auth(key, Some(""));
            let sent = request.json(&json!({"batch": batch})).send().await.unwrap();
            assert_eq!(sent.status(), 200);
        }
        let lookup = async |number| {
            let (status, _) = server.get(&format!("/v1/profiles/user_id:{}", login(number))).await;
            assert_eq!(status, 200);
        };
        let heads = 1 + browsers;
        assert_eq!(least(&server, READ, lookup).await - of_scrape, f64::from(1 + heads), "{key}");
    }
}

#[tokio::test]
async fn a_kiosk_and_a_login_with_many_browsers_rewrite_little() {
    let server = core().await;
    let at_kiosk = |number| json!({"userId": format!("u-{number}"), "anonymousId": "kiosk"});
    let in_browser = |number| json!({"userId": "ada", "anonymousId": format!("b-{number}")});
    for ids in [at_kiosk, in_browser] {
        let send = async |numbers: std::ops::Range<usize>| {
            let batch = Vec::from_iter(numbers.map(ids).map(|mut message| {
                message["type"] = json!("page");
                message
            }));
            call(&server, "POST /v1/batch", json!({"batch": batch})).await;
        };
        for first in (0..2_000).step_by(250) {
            send(first..first + 250).await;
        }
        let bytes = least(&server, WRITTEN, async |at| send(2_000 + at..2_001 + at).await).await;
        assert!(bytes <= 3_072.0, "{bytes}");
    }
}

#[tokio::test]
async fn a_click_writes_no_more_after_a_long_history_but_for_its_days() {
    const CUSTOMERS: usize = 20;
    let server = Server::start(&ServerOptions::default()).await;
    let mut costs = Vec::new();
    for (length, days) in [(4, 1), (7, 1), (100, 1), (400, 1), (400, 25)] {
        let click = |customer: usize, number: usize| {
            let (day, minute, second) = (1 + number % days, number / 60, number % 60);
            json!({"type": "track", "userId": format!("u-{length}-{days}-{customer}"),
                "messageId": format!("m-{number:04}"), "event": "Product Viewed",
                "timestamp": format!("2026-01-{day:02}T10:{minute:02}:{second:02}Z")})
        };
        for customer in 0..CUSTOMERS {
            let mut history = Vec::from_iter((0..length).map(|number| click(customer, number)));
            for (number, order) in history.iter_mut().enumerate().skip(20).step_by(10) {
                order["event"] = json!("Order Completed");
                order["properties"] = json!({"order_id": number, "total": number});
            }
            call(&server, "POST /v1/batch", json!({"batch": history})).await;
        }
        // Other work can only add bytes.
        let mut least = f64::MAX;
        for customers in (0..CUSTOMERS).collect::<Vec<_>>().chunks(5) {
            let clicks = Vec::from_iter(customers.iter().map(|customer| click(*customer, length)));
            let before = metric(&server, WRITTEN).await;
            for one in clicks {
                call(&server, "POST /v1/batch", json!({"batch": [one]})).await;
            }
            least = least.min((metric(&server, WRITTEN).await - before) / 5.0);
        }
        costs.push(least);
    }
    assert!(costs[..4].iter().all(|cost| *cost <= 1_000.0), "{costs:?}");
    assert!(costs[3] <= costs[2] + 20.0 && costs[4] <= costs[3] + 25.0 * 5.0, "{costs:?}");
}
