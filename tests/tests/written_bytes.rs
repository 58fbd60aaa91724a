//! The budget of bytes that a message writes into RocksDB, with its entries in the logs.
//!
//! The counter includes RocksDB's own five bytes for each record.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions, WRITE_KEY_SERVER};
use serde_json::{Value, json};

use crate::backup::{call, metric};

const WRITTEN: &str = "acquaint_store_written_bytes_total";

fn bench(server: &Server, arguments: &[&str]) {
    let mut command = server.command();
    command.env("ACQUAINT_WRITE_KEY", WRITE_KEY_SERVER).arg("bench").args(arguments);
    let output = command.args(["--profiles", "2000"]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

#[tokio::test]
async fn a_message_of_the_benchmarks_stays_within_its_budget() {
    let server = Server::start(&ServerOptions { anchors_groups: 4, ..Default::default() }).await;
    bench(&server, &["load"]);
    let report = server.dir().join("report.json");
    for (workload, budget) in [("ingest-omnichannel", 1_970.0), ("ingest-new-and-known", 2_070.0)] {
        let before = metric(&server, WRITTEN).await;
        let pace = ["--batch", "100", "--rate", "5", "--duration", "4", "--warm-up", "0"];
        bench(
            &server,
            &[&["run", workload, "--json", report.to_str().unwrap()], &pace[..]].concat(),
        );
        let done: Value = serde_json::from_slice(&std::fs::read(&report).unwrap()).unwrap();
        let bytes = (metric(&server, WRITTEN).await - before) / done["items"].as_f64().unwrap();
        assert!(bytes <= budget, "{workload}: {bytes}");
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
