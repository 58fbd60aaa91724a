//! A read has a budget of bytes, ends with its caller, and does not hold a snapshot for long.

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_api::profiles::LookupBody;
use acquaint_config::Config;
use acquaint_customer_view::TimelineOptions;
use acquaint_node::Node;
use acquaint_query::LookupOptions;
use acquaint_reports::ExportTimes;
use futures::FutureExt;
use serde_json::{Value, json};
use tokio::sync::RwLock;

use super::support::{caller, config, ingest, key, lookup, lookup_with};

/// The smallest budget. A fold, and a page of interactions, have a quarter of it.
const BYTES_MAX: usize = 1 << 20;
/// The size of the text in one message.
const TEXT_BYTES: usize = 30_000;
const MESSAGES: usize = 60;

async fn open(directory: &std::path::Path) -> Arc<Node> {
    let mut config: Config = config(directory, 2);
    config.read.bytes_max = BYTES_MAX as u64;
    Node::open(config).await.unwrap()
}

/// Messages of one customer with much text.
fn long_messages(user: &str) -> Vec<Value> {
    let text = "x".repeat(TEXT_BYTES);
    let message = |number| {
        json!({"type": "track", "messageId": format!("{user}-{number}"), "userId": user, "event": "Note Added",
            "properties": {"text": text}, "timestamp": format!("2026-01-02T03:{:02}:00Z", number % 60)})
    };
    (0..MESSAGES).map(message).collect()
}

/// Many browsers of one customer, each with as many traits as an anchor can have.
fn browsers_with_many_traits(browsers: usize) -> Vec<Value> {
    let mut messages = Vec::new();
    for browser in 0..browsers {
        for part in 0..12 {
            let traits: serde_json::Map<String, Value> = (0..14)
                .map(|number| (format!("t{browser}-{part}-{number}"), json!("v".repeat(2_000))))
                .collect();
            messages.push(json!({"type": "identify", "messageId": format!("b{browser}-{part}"),
                "anonymousId": format!("browser-{browser}"), "userId": "u-1",
                "traits": traits, "timestamp": "2026-01-02T03:04:05Z"}));
            // Without the user, the browser is the anchor.
            let mut own = messages[messages.len() - 1].clone();
            own["messageId"] = json!(format!("own{browser}-{part}"));
            own.as_object_mut().unwrap().remove("userId");
            messages.push(own);
        }
    }
    messages
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_ends_when_its_bytes_are_spent_and_the_next_one_goes_on() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    ingest(&node, &long_messages("u-1")).await;
    let mut options = TimelineOptions { limit: 1_000, ..TimelineOptions::default() };
    let (mut pages, mut seen) = (0, Vec::new());
    loop {
        let page =
            node.query.timeline(&caller(&node), key("user_id:u-1"), options.clone()).await.unwrap();
        let bytes = serde_json::to_vec(&page).unwrap().len();
        assert!(bytes <= BYTES_MAX / 2, "a page of {bytes} bytes");
        assert!(!page.interactions.is_empty());
        pages += 1;
        seen.extend(page.interactions.into_iter().map(|one| one.message_id));
        match page.next {
            Some(next) => options.page = Some(next),
            None => break,
        }
    }
    assert!(pages > 1);
    let distinct: std::collections::BTreeSet<_> = seen.iter().collect();
    assert_eq!((seen.len(), distinct.len()), (MESSAGES, MESSAGES));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_small_page_in_memory_is_read_without_the_pool() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    ingest(&node, &long_messages("u-1")).await;
    let page = async |node: &Arc<Node>, limit| {
        let options = TimelineOptions { limit, ..TimelineOptions::default() };
        node.query.timeline(&caller(node), key("user_id:u-1"), options).await.unwrap()
    };
    // The rows are in the cache from now on.
    let expected = [page(&node, 2).await, page(&node, 6).await];

    let gate = Arc::new(RwLock::new(()));
    let closed = gate.write().await;
    let (pool, workspace) = (node.reads.pool(), caller(&node).workspace);
    let mut held = Vec::new();
    for _ in 0..std::thread::available_parallelism().unwrap().get() {
        let gate = Arc::clone(&gate);
        let wait = move |_| {
            drop(gate.blocking_read());
            Ok(())
        };
        let mut read = Box::pin(pool.run(workspace, wait));
        assert!(read.as_mut().now_or_never().is_none());
        held.push(read);
    }
    assert_eq!(page(&node, 2).now_or_never().as_ref(), Some(&expected[0]));
    let mut large = Box::pin(page(&node, 6));
    assert!(large.as_mut().now_or_never().is_none());
    drop(closed);
    assert_eq!(large.await, expected[1]);
    drop(held);
    node.shutdown().await;
    drop(node);

    let node = open(dir.path()).await;
    assert_eq!(page(&node, 2).await, expected[0]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_profile_says_that_interactions_are_missing() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    ingest(&node, &long_messages("u-1")).await;
    let with = |interactions| LookupOptions { interactions, ..LookupOptions::default() };
    let few = lookup_with(&node, "user_id:u-1", &with(3)).await.unwrap();
    assert_eq!((few.interactions.unwrap().len(), few.truncated.len()), (3, 0));
    let many = lookup_with(&node, "user_id:u-1", &with(50)).await.unwrap();
    let count = many.interactions.unwrap().len();
    assert!((4..50).contains(&count), "{count}");
    assert_eq!(many.truncated, ["interactions"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_profile_with_too_many_traits_is_truncated_and_says_so() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    for messages in browsers_with_many_traits(6).chunks(20) {
        ingest(&node, messages).await;
    }
    let profile = lookup(&node, "user_id:u-1").await.unwrap();
    assert!(profile.truncated.contains(&"fold".to_owned()), "{:?}", profile.truncated);
    // The cache must not change which part is shown.
    assert_eq!(lookup(&node, "user_id:u-1").await.unwrap(), profile);
    ingest(&node, &[json!({"type": "track", "messageId": "more", "anonymousId": "browser-1", "event": "Seen",
        "timestamp": "2026-01-02T03:04:05Z"})])
    .await;
    let changed = lookup(&node, "user_id:u-1").await.unwrap();
    assert_eq!(changed.traits, profile.traits);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lookup_of_too_much_is_refused_with_advice() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    let users: Vec<String> = (0..8).map(|number| format!("u-{number}")).collect();
    for user in &users {
        ingest(&node, &long_messages(user)).await;
    }
    let keys = |count: usize| -> Vec<String> {
        users.iter().take(count).map(|user| format!("user_id:{user}")).collect()
    };
    let options = LookupOptions { interactions: 10, ..LookupOptions::default() };
    let error = node.query.lookup_many(&caller(&node), keys(8), options.clone()).await.unwrap_err();
    assert_eq!(error.code(), ErrorCode::TooLarge, "{error}");
    let text = error.to_string();
    assert!(text.contains("read.bytes_max") && text.contains("fewer keys"), "{text}");
    let json = node.query.lookup_many(&caller(&node), keys(1), options).await.unwrap();
    let body: LookupBody = serde_json::from_slice(&json).unwrap();
    assert!(body.answers[0].profile.is_some());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_ends_when_its_caller_has_gone() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    ingest(&node, &long_messages("u-1")).await;
    // Each read takes a moment, and there are more of them than threads.
    let keys = vec!["user_id:u-1".to_owned(); 1_000];
    let options = LookupOptions { interactions: 1, ..LookupOptions::default() };
    let callers: Vec<_> = (0..64)
        .map(|_| {
            let (node, keys, options) = (Arc::clone(&node), keys.clone(), options.clone());
            tokio::spawn(async move { node.query.lookup_many(&caller(&node), keys, options).await })
        })
        .collect();
    tokio::time::sleep(Duration::from_millis(5)).await;
    callers.iter().for_each(tokio::task::JoinHandle::abort);
    node.query.identifiers(&caller(&node), key("user_id:u-1")).await.unwrap();
    assert_eq!(node.reads.pool().waiting(), 0);
    node.shutdown().await;
}

async fn ended(node: &Arc<Node>, times: ExportTimes, pause: Duration) -> String {
    let mut chunks = node.reports.export_within(&caller(node), times).await.unwrap();
    let mut last = None;
    while let Some(chunk) = chunks.recv().await {
        last = Some(chunk);
        tokio::time::sleep(pause).await;
    }
    last.unwrap().unwrap_err().to_string()
}

/// A receiver that reads a little from time to time never stalls, and would hold the snapshot for
/// days.
#[tokio::test(flavor = "multi_thread")]
async fn an_export_that_is_read_slowly_ends_with_an_error() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path()).await;
    for user in ["u-1", "u-2", "u-3"] {
        ingest(&node, &long_messages(user)).await;
    }
    let second = Duration::from_secs(1);
    let slow = ExportTimes { stall_max: second, duration_max: 600 * second };
    let error = ended(&node, slow, second / 2).await;
    assert!(error.contains("slower than"), "{error}");
    let long = ExportTimes { stall_max: 60 * second, duration_max: second };
    let error = ended(&node, long, second / 5).await;
    assert!(error.contains("read.export_s_max (1 s)"), "{error}");
    node.shutdown().await;
}
