//! A large request occupies neither a thread, nor a group, nor the memory of a node.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use acquaint_api::ErrorCode;
use acquaint_api::limits::{BATCH_BYTES_MAX, BATCH_MESSAGES_MAX};
use acquaint_api::tracking::{Message, Rejection};
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use futures::future::join_all;
use futures::poll;
use serde_json::{Value, json};

use super::fairness::{DURABLE, IDENTIFIED, caller_of, newcomers, send, two_workspaces};
use super::support::{caller, config, counter, lookup};

const LARGEST: u64 = BATCH_MESSAGES_MAX as u64;

/// Messages that are parsed when they are taken.
struct Counted {
    messages: std::vec::IntoIter<Value>,
    taken: Arc<AtomicUsize>,
}

impl Iterator for Counted {
    type Item = Result<Message, Rejection>;

    fn next(&mut self) -> Option<Self::Item> {
        let message = self.messages.next()?;
        self.taken.fetch_add(1, Ordering::Relaxed);
        Some(Message::from_json(message, None))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.messages.size_hint()
    }
}

impl ExactSizeIterator for Counted {}

/// The messages, and a function that returns how many of them were taken.
fn counted(messages: Vec<Value>) -> (Counted, impl Fn() -> usize) {
    let taken = Arc::new(AtomicUsize::new(0));
    let messages = Counted { messages: messages.into_iter(), taken: Arc::clone(&taken) };
    (messages, move || taken.load(Ordering::Relaxed))
}

/// Messages with 30 KB each.
fn heavy(first: u64, count: u64) -> Vec<Value> {
    let properties: serde_json::Map<String, Value> =
        (0..30).map(|index| (format!("p{index}"), json!("x".repeat(1_000)))).collect();
    let message = |number| {
        json!({"type": "track", "event": "Seen", "userId": format!("u{number}"),
            "properties": properties})
    };
    (first..first + count).map(message).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn other_tasks_run_while_a_request_is_parsed() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 2)).await.unwrap();
    let sender = caller(&node);
    let invalid = vec![json!({"type": "page"}); 500];
    for (messages, step_max) in [(newcomers(0, 500), 65), (invalid, 65), (heavy(0, 20), 3)] {
        let count = messages.len();
        let (messages, taken) = counted(messages);
        let mut request = Box::pin(node.ingest.ingest(&sender, messages, &IDENTIFIED));
        while taken() + step_max < count {
            let before = taken();
            assert!(poll!(&mut request).is_pending());
            assert!(taken() - before <= step_max, "from {before} to {} in one step", taken());
        }
        assert_eq!(request.await.unwrap().verdicts.len(), count);
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn requests_between_their_steps_have_a_limit_of_memory() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 2);
    config.ingest.in_flight_bytes_max = 1 << 20;
    let node = Node::open(config).await.unwrap();
    let sender = caller(&node);
    let long_text = IngestOptions { text_bytes: 1 << 20, ..IDENTIFIED };
    let cases = [
        // The number of the messages, or the size of their text, is known at once.
        (newcomers(0, 1_500), &IDENTIFIED, 0),
        (newcomers(0, 1), &long_text, 0),
        // The size of the messages is not.
        (heavy(0, 100), &IDENTIFIED, 25),
    ];
    for (messages, options, taken_max) in cases {
        let (first, _) = counted(newcomers(10_000, 1_000));
        let mut first = Box::pin(node.ingest.ingest(&sender, first, &IDENTIFIED));
        assert!(poll!(&mut first).is_pending());
        let (second, taken) = counted(messages.clone());
        let refused = node.ingest.ingest(&sender, second, options).await.unwrap_err();
        assert_eq!(refused.code(), ErrorCode::Overloaded);
        assert!(refused.to_string().contains("all of ingest.in_flight_bytes_max"), "{refused}");
        assert!(taken() <= taken_max, "{} messages were parsed", taken());
        drop(first);
        send(&node, &sender, &messages, options).await.expect("a request alone has no limit");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn small_members_count_by_their_memory() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 2)).await.unwrap();
    // Its text has 12 KB, and its members allocate 180 KB.
    let context: Value = (0..1_500).map(|number| (number.to_string(), 0)).collect();
    let message = json!({"type": "page", "userId": "u", "context": context});
    let (messages, taken) = counted(vec![message; 220]);
    let refused = node.ingest.ingest(&caller(&node), messages, &IDENTIFIED).await.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::TooLarge);
    assert!(refused.to_string().contains("fewer members"), "{refused}");
    assert!(taken() < 200, "{} messages were parsed", taken());
    assert_eq!(counter(&node, "acquaint_ingest_entries_total"), 0);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_batch_without_a_shared_context_is_never_too_large() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 2);
    config.ingest.wait_ms_max = 120_000;
    let node = Node::open(config).await.unwrap();
    // The texts with the most objects and lists. An export must remain importable with them.
    for item in [json!({}), json!({"": {"": {"": {}}}}), json!([[[[[[[[]]]]]]]])] {
        let items = vec![item.clone(); 4_000 / (item.to_string().len() + 1)];
        let message = json!({"type": "page", "userId": "u", "context": {"x": items}});
        let batch = vec![message; BATCH_BYTES_MAX / 4_000];
        let report = send(&node, &caller(&node), &batch, &IDENTIFIED).await.unwrap();
        assert!(report.verdicts.iter().all(|verdict| verdict.reason.is_none()), "{item}");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_request_has_small_commands_if_there_is_another_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.ingest.wait_ms_max = 60_000;
    let node = Node::open(config).await.unwrap();
    let loud = caller_of(&node, "loud");
    send(&node, &loud, &newcomers(0, LARGEST), &IDENTIFIED).await.unwrap();
    let messages_per_command = LARGEST / counter(&node, "acquaint_ingest_entries_total");
    assert!(messages_per_command <= 250, "{messages_per_command}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_durable_requests_are_stored_in_turn() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    config.ingest.evidence_age_ms_max = 120_000;
    config.ingest.wait_ms_max = 120_000;
    let rows_max = 2 * LARGEST + 2 * config.ingest.evidence_rows_max;
    let node = Node::open(config).await.unwrap();
    let sender = caller(&node);
    let batches: Vec<_> = (0..6).map(|batch| newcomers(batch * LARGEST, LARGEST)).collect();
    let backlog_after = async |batch: &Vec<Value>| {
        send(&node, &sender, batch, &DURABLE).await.unwrap();
        node.local.replica().waiting_rows(0).unwrap()
    };
    let backlogs = join_all(batches.iter().map(backlog_after)).await;
    assert!(backlogs.iter().all(|rows| *rows <= rows_max), "{backlogs:?}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_durable_request_without_a_turn_is_refused_and_stores_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    config.ingest.evidence_age_ms_max = 120_000;
    config.ingest.wait_ms_max = 2_000;
    let node = Node::open(config).await.unwrap();
    let sender = caller(&node);
    // This request is not polled after its first proposal, so it keeps its turn.
    let (messages, _) = counted(newcomers(0, 2 * LARGEST));
    let mut admitted = Box::pin(node.ingest.ingest(&sender, messages, &DURABLE));
    while counter(&node, "acquaint_ingest_entries_total") == 0 {
        assert!(poll!(&mut admitted).is_pending());
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let last = newcomers(2 * LARGEST, 1);
    let refused = send(&node, &sender, &last, &DURABLE).await.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::Overloaded);
    let message = refused.to_string();
    assert!(message.contains("limit of 5000") && message.contains("ingest.evidence_rows_max"));
    assert_eq!(counter(&node, "acquaint_ingest_undetermined_total"), 0);
    drop(admitted);
    // A later message is stored after everything in the queue, which can exceed one wait.
    let (later, begun) = (newcomers(3 * LARGEST, 1), Instant::now());
    while send(&node, &sender, &later, &IDENTIFIED).await.is_err() {
        assert!(begun.elapsed() < Duration::from_secs(120));
    }
    let unknown = lookup(&node, &format!("user_id:u{}", 2 * LARGEST)).await.unwrap_err();
    assert_eq!(unknown.code(), ErrorCode::ProfileNotFound);
    node.shutdown().await;
}
