//! The counts of messages by source: verdicts, reasons, notes and samples.

use acquaint_api::tracking::{RemarkBody, SourceBody};
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{SourceRow, SourceTotals};
use acquaint_usage::SOURCES_MAX;
use futures::future::join_all;
use serde_json::{Value, json};

use super::support::{caller, ingest, open, track, try_ingest};

async fn only_source(node: &std::sync::Arc<Node>) -> SourceBody {
    let body = node.reports.list_sources(&caller(node)).await.unwrap();
    assert_eq!((body.sources.len(), body.truncated), (1, false), "{body:?}");
    body.sources.into_iter().next().unwrap()
}

/// `kind messages: ids of the latest`.
fn text(remarks: &[RemarkBody]) -> Vec<String> {
    let ids = |remark: &RemarkBody| -> Vec<String> {
        remark.latest.iter().map(|sample| sample.message_id.clone().unwrap_or_default()).collect()
    };
    let line = |one: &RemarkBody| format!("{} {}: {}", one.kind, one.messages, ids(one).join(" "));
    remarks.iter().map(line).collect()
}

/// Accepted with a note, duplicate, and rejected messages.
fn messages(batch: u32) -> Vec<Value> {
    let noted = |number: u32| {
        json!({"type": "identify", "messageId": format!("{batch}-{number}"), "userId": "ada",
            "traits": {"email": "null"}})
    };
    let mut messages: Vec<Value> = (0..4).map(noted).collect();
    messages.push(track("once", "ada", "Seen"));
    messages.push(json!({"type": "track", "messageId": format!("{batch}-lost"), "event": "Lost"}));
    messages
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_are_counted_across_restarts() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let empty = node.reports.list_sources(&caller(&node)).await.unwrap();
    assert!(empty.sources.is_empty(), "{empty:?}");
    ingest(&node, &messages(1)).await;
    let first = only_source(&node).await;
    assert_eq!((first.name.as_str(), first.trust.as_str()), ("anonymous", "server"));
    assert_eq!((first.accepted, first.duplicate, first.rejected), (5, 0, 1));
    assert_eq!(text(&first.notes), ["placeholder_dropped 4: 1-3 1-2 1-1"]);
    assert_eq!(text(&first.reasons), ["missing_identifier 1: 1-lost"]);
    let detail = first.reasons[0].latest[0].detail.as_deref();
    assert!(detail.is_some_and(|text| text.contains("requires `userId`")), "{detail:?}");
    node.shutdown().await;
    drop(node);

    let node = open(directory.path(), 2).await;
    assert_eq!(only_source(&node).await, first, "the counts are stored");
    ingest(&node, &messages(2)).await;
    let second = only_source(&node).await;
    assert_eq!((second.accepted, second.duplicate, second.rejected), (9, 1, 2));
    assert_eq!(text(&second.notes)[0].split(':').next(), Some("placeholder_dropped 8"));
    assert!(text(&second.reasons)[0].starts_with("missing_identifier 2: 2-lost"));
    assert_eq!(second.first_seen, first.first_seen);
    node.usage.write_source_counts().await.unwrap();
    assert_eq!(only_source(&node).await, second, "no message counts twice");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_counts_of_other_nodes_are_added_once() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    ingest(&node, &[track("m-1", "ada", "Seen")]).await;
    let workspace = caller(&node).workspace;
    let of_other = |accepted: u64| {
        let mut totals = SourceTotals::new(Timestamp(0), Trust::Public);
        totals.accepted = accepted;
        let row = SourceRow { name: "anonymous".to_owned(), totals };
        RegistryCommand::CountMessages { node: 7, sources: vec![(workspace, row)] }
    };
    // The last command is a late repetition of the first one.
    for accepted in [10, 30, 30, 10] {
        node.local.register(of_other(accepted)).await.unwrap();
    }
    let source = only_source(&node).await;
    assert_eq!(source.accepted, 31);
    assert_eq!(source.trust, "server", "the trust class of the last message");
    assert_eq!(source.first_seen.as_deref(), Some("1970-01-01T00:00:00.000Z"));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sources_beyond_the_limit_are_counted_together_across_restarts() {
    let directory = tempfile::tempdir().unwrap();
    for run in 1..=2 {
        let node = open(directory.path(), 1).await;
        let send = async |source: usize| {
            let options = IngestOptions { source: Some(source.to_string()), ..Default::default() };
            let message = track(&format!("{run}-{source}"), &format!("u-{source}"), "Seen");
            try_ingest(&node, &[message], &options).await.unwrap();
        };
        join_all((0..SOURCES_MAX).map(send)).await;
        join_all((SOURCES_MAX..SOURCES_MAX + 5).map(send)).await;
        let rows = node.usage.source_counts.of_workspace(caller(&node).workspace);
        assert_eq!(rows.len(), SOURCES_MAX + 1);
        for row in rows {
            let each = if row.name == "(others)" { 5 } else { 1 };
            assert_eq!(row.totals.accepted, run * each, "{}", row.name);
        }
        node.usage.write_source_counts().await.unwrap();
        node.shutdown().await;
    }
}
