//! Bad inputs and their responses.
//!
//! - The tables read like documentation: the request, the status, the error code.
//! - No response is a 5xx, which are for faults of the node (`start_up.rs`).
//! - The node never panics, and accepts a good message afterwards.

#![allow(clippy::unwrap_used)]

mod memory;
mod rest;
mod row;
mod tracking;
mod values;

use acquaint_testing::{ImportOptions, Server, ServerOptions, import};
use serde_json::json;

use row::Row;

/// Sends all requests and reports all unexpected responses.
async fn check(rows: Vec<Row>) {
    let server = Server::start(&ServerOptions::default()).await;
    let mut wrong = Vec::new();
    for row in &rows {
        if let Err(difference) = row.check(&server).await {
            wrong.push(format!("{}: {difference}", row.name));
        }
    }
    assert!(wrong.is_empty(), "{} of {} rows:\n{}", wrong.len(), rows.len(), wrong.join("\n"));
    let good = [json!({"type": "track", "userId": "good", "event": "Fine"})];
    let how = ImportOptions { batch_messages: 1, in_flight: 1 };
    assert_eq!(import(&server, &good, how).await, ["accepted"], "it works as ever");
    server.assert_no_panic();
    println!("{} bad inputs", rows.len());
}

#[tokio::test]
async fn bad_tracking_requests_get_the_documented_errors() {
    check(tracking::rows()).await;
}

#[tokio::test]
async fn bad_values_reject_only_their_message() {
    check(values::rows()).await;
}

#[tokio::test]
async fn bad_requests_elsewhere_get_the_documented_errors() {
    check(rest::rows()).await;
}
