//! No workspace stops another, without any quota.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_access::Caller;
use acquaint_api::ErrorCode;
use acquaint_api::tracking::{Message, Report};
use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_ingest::{Ack, IngestOptions};
use acquaint_node::Node;
use acquaint_query::LookupOptions;
use futures::future::join_all;
use serde_json::{Value, json};

use super::support::{caller, config, counter, key, track};

pub(super) const IDENTIFIED: IngestOptions = IngestOptions {
    ack: Ack::Identified,
    source: None,
    import_run: None,
    attempt: acquaint_node::Attempt::FIRST,
    text_bytes: 0,
};
pub(super) const DURABLE: IngestOptions = IngestOptions {
    ack: Ack::Durable,
    source: None,
    import_run: None,
    attempt: acquaint_node::Attempt::FIRST,
    text_bytes: 0,
};

/// A configuration with the workspaces `test` and `loud`.
pub(super) fn two_workspaces(directory: &Path) -> Config {
    let mut config = config(directory, 2);
    let mut loud = config.workspaces[0].clone();
    loud.name = "loud".to_owned();
    config.workspaces.push(loud);
    config
}

/// A caller with every scope in another workspace.
pub(super) fn caller_of(node: &Node, workspace: &str) -> Caller {
    let workspace = node.local.workspaces().by_name(workspace).unwrap().id;
    Caller { workspace, ..caller(node) }
}

pub(super) async fn send(
    node: &Node,
    caller: &Caller,
    messages: &[Value],
    options: &IngestOptions,
) -> Result<Report, Error> {
    let messages: Vec<_> =
        messages.iter().map(|message| Message::from_json(message.clone(), None)).collect();
    node.ingest.ingest(caller, messages, options).await
}

/// Messages about new customers, each with three identifiers that identity has to join.
pub(super) fn newcomers(first: u64, count: u64) -> Vec<Value> {
    let message = |number: u64| {
        json!({"type": "identify", "messageId": format!("m{number}"), "userId": format!("u{number}"),
            "anonymousId": format!("a{number}"), "traits": {"email": format!("u{number}@x.example")}})
    };
    (first..first + count).map(message).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_does_not_wait_for_the_backlog_of_another_workspace() {
    const BATCH: u64 = 2_500;
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.anchors_groups = 1;
    config.ingest.wait_ms_max = 60_000;
    config.ingest.evidence_rows_max = 100 * BATCH;
    let node = Node::open(config).await.unwrap();
    let (loud, quiet) = (caller_of(&node, "loud"), caller_of(&node, "test"));
    let batches: Vec<_> = (0..4).map(|batch| newcomers(batch * BATCH, BATCH)).collect();
    let sent = join_all(batches.iter().map(|batch| send(&node, &loud, batch, &DURABLE)));
    assert!(sent.await.iter().all(Result::is_ok));
    let report = send(&node, &quiet, &newcomers(0, 1), &IDENTIFIED).await.unwrap();
    let waiting = node.local.replica().waiting_rows(0).unwrap();
    assert!(report.position.identified);
    assert!(waiting > 1_000, "{waiting} rows of the loud workspace are left");
    node.query.lookup(&quiet, &key("email:u0@x.example"), &LookupOptions::default()).await.unwrap();
    // The backlog is taken as well, and everything of it.
    send(&node, &loud, &newcomers(4 * BATCH, 1), &IDENTIFIED).await.unwrap();
    for number in [0, BATCH, 4 * BATCH] {
        let key = key(&format!("email:u{number}@x.example"));
        node.query.lookup(&loud, &key, &LookupOptions::default()).await.unwrap();
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_are_small_while_another_workspace_is_silent() {
    const BATCH: u64 = 100;
    const BATCHES: u64 = 32;
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.ingest.wait_ms_max = 60_000;
    let node = Node::open(config).await.unwrap();
    let loud = caller_of(&node, "loud");
    let batches: Vec<_> = (0..BATCHES).map(|batch| newcomers(batch * BATCH, BATCH)).collect();
    let sent = join_all(batches.iter().map(|batch| send(&node, &loud, batch, &IDENTIFIED)));
    assert!(sent.await.iter().all(Result::is_ok));
    let messages_per_command = BATCHES * BATCH / counter(&node, "acquaint_ingest_entries_total");
    assert!(messages_per_command <= 250, "{messages_per_command}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_durable_sender_stays_near_identity_and_is_not_refused() {
    const BATCH: u64 = 500;
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.ingest.evidence_rows_max = BATCH / 2;
    config.ingest.evidence_age_ms_max = 60_000;
    config.ingest.wait_ms_max = 60_000;
    let node = Node::open(config).await.unwrap();
    let loud = caller_of(&node, "loud");
    for round in 0..8 {
        let report = send(&node, &loud, &newcomers(round * BATCH, BATCH), &DURABLE).await.unwrap();
        assert!(!report.position.identified);
        // This batch alone exceeds the limit, so all batches before it are identified.
        if let Some(last) = (round * BATCH).checked_sub(1) {
            let key = key(&format!("email:u{last}@x.example"));
            let found = node.query.lookup(&loud, &key, &LookupOptions::default()).await;
            assert!(found.is_ok(), "round {round}: {found:?}");
        }
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_evidence_refuses_durable_messages_of_its_workspace_only() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    // Any waiting evidence is too old.
    config.ingest.evidence_age_ms_max = 0;
    let node = Node::open(config).await.unwrap();
    let (loud, quiet) = (caller_of(&node, "loud"), caller_of(&node, "test"));
    let mut refused = None;
    for round in 0..200 {
        if let Err(error) = send(&node, &loud, &newcomers(round * 500, 500), &DURABLE).await {
            refused = Some(error);
            break;
        }
    }
    let refused = refused.expect("identity takes longer than the limit");
    assert_eq!(refused.code(), ErrorCode::Overloaded);
    let message = refused.to_string();
    assert!(message.contains("workspace `loud`") && message.contains("ingest.evidence_age_ms_max"));
    send(&node, &quiet, &newcomers(0, 1), &DURABLE).await.unwrap();
    // The default acknowledgement waits for identity itself, and afterwards nothing waits.
    send(&node, &loud, &newcomers(1_000_000, 1), &IDENTIFIED).await.unwrap();
    let begun = Instant::now();
    while send(&node, &loud, &newcomers(1_000_001, 1), &DURABLE).await.is_err() {
        assert!(begun.elapsed() < Duration::from_secs(10));
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_workspace_uses_half_of_the_node_at_most() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.http.requests_in_flight_max = 2;
    let node = Node::open(config).await.unwrap();
    let (loud, quiet) = (caller_of(&node, "loud"), caller_of(&node, "test"));
    let message = |id: &str| [track(id, "u", "Seen")];
    let (first, second, other) = (message("1"), message("2"), message("3"));
    let (first, second, other) = tokio::join!(
        send(&node, &loud, &first, &IDENTIFIED),
        send(&node, &loud, &second, &IDENTIFIED),
        send(&node, &quiet, &other, &IDENTIFIED),
    );
    assert!(first.is_ok() && other.is_ok());
    let refused = second.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::Overloaded);
    assert!(refused.to_string().contains("workspace `loud`"), "{refused}");
    send(&node, &loud, &message("2"), &IDENTIFIED).await.unwrap();
    node.shutdown().await;
}
