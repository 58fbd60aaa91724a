//! Cached responses always equal those of a new fold.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_api::profiles::{FactRequest, FactStatement, InteractionBody, ProfileBody};
use acquaint_customer_view::TimelineOptions;
use acquaint_node::Node;
use acquaint_query::LookupOptions;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::support::{caller, config, counter, ingest, key, lookup, open, overflow_rows, track};

const PEOPLE: usize = 6;
const STEPS: usize = 150;

/// A message about one of a few people. Most share no identifier with others.
fn message(random: &mut StdRng, number: usize) -> Value {
    let person = random.random_range(0..PEOPLE);
    let mut message = json!({
        "type": "track", "messageId": format!("m{number}"), "event": "Note Added",
        "timestamp": format!("2026-01-{:02}T10:00:00Z", 1 + number % 28),
        "properties": {"number": number}
    });
    match random.random_range(0..5) {
        0 => message["anonymousId"] = json!(format!("browser-{person}")),
        1 => {
            message["anonymousId"] = json!(format!("browser-{person}"));
            message["userId"] = json!(format!("u{person}"));
        }
        2 => {
            let email = format!("p{}@example.com", person / 2);
            message["userId"] = json!(format!("u{person}"));
            message["context"] = json!({"traits": {"email": email}});
        }
        _ => message["userId"] = json!(format!("u{person}")),
    }
    message
}

fn ids(interactions: Vec<InteractionBody>) -> Vec<String> {
    interactions.into_iter().map(|interaction| interaction.message_id).collect()
}

/// The ids of the latest messages in a lookup.
async fn latest(node: &Arc<Node>, text: &str, interactions: usize) -> Option<Vec<String>> {
    let options = LookupOptions { interactions, ..LookupOptions::default() };
    let json = node.query.lookup(&caller(node), &key(text), &options).await.ok()?;
    serde_json::from_slice::<ProfileBody>(&json).unwrap().interactions.map(ids)
}

/// Compares all keys of the messages on a node with a cache and on one without.
async fn assert_equal(keeping: &Arc<Node>, folding: &Arc<Node>, after: &str) {
    let mut keys = Vec::new();
    for person in 0..PEOPLE {
        keys.push(format!("user_id:u{person}"));
        keys.push(format!("anonymous_id:browser-{person}"));
        keys.push(format!("email:p{person}@example.com"));
    }
    for text in keys {
        // Twice, so that the second response comes from the cache.
        for _ in 0..2 {
            let (kept, folded) = (lookup(keeping, &text).await, lookup(folding, &text).await);
            assert_eq!(
                kept.map_err(|error| error.to_string()),
                folded.map_err(|error| error.to_string()),
                "{text} after {after}"
            );
        }
        for limit in [1, 20] {
            let options = TimelineOptions { limit, ..TimelineOptions::default() };
            let page = folding.query.timeline(&caller(folding), key(&text), options).await;
            let expected = page.ok().map(|page| ids(page.interactions));
            assert_eq!(latest(keeping, &text, limit).await, expected, "{text} after {after}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_keeps_answers_gives_those_of_one_that_does_not() {
    let (kept_dir, folded_dir) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let keeping = open(kept_dir.path(), 3).await;
    let mut without = config(folded_dir.path(), 3);
    without.answers_bytes_max = 0;
    let folding = Node::open(without).await.unwrap();

    let mut random = StdRng::seed_from_u64(7);
    for number in 0..STEPS {
        let message = message(&mut random, number);
        for node in [&keeping, &folding] {
            ingest(node, std::slice::from_ref(&message)).await;
        }
        assert_equal(&keeping, &folding, &message.to_string()).await;
    }
    let apart = FactRequest {
        statement: FactStatement::NeverLink {
            a: "user_id:u0".to_owned(),
            b: "email:p0@example.com".to_owned(),
        },
        author: "an operator".to_owned(),
        reason: "they share a mailbox".to_owned(),
    };
    for node in [&keeping, &folding] {
        node.put_fact(&caller(node), &apart).await.unwrap();
    }
    assert_equal(&keeping, &folding, "a fact").await;
    for node in [keeping, folding] {
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_sum_follows_an_overflow_row() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    for browser in ["browser-1", "browser-2"] {
        let visit =
            |user: Option<&str>| json!({"type": "page", "anonymousId": browser, "userId": user});
        ingest(&node, &[visit(None), visit(Some("u1"))]).await;
    }
    let mut expected = json!({});
    for number in 0..20 {
        // The traits grow beyond one row, and become small again.
        let value = number.to_string().repeat(if number < 14 { 900 } else { 1 });
        let names = (number..number + 4).map(|name| format!("t{}", name % 7));
        let traits: Value = names.clone().map(|name| (name, value.clone())).collect();
        names.for_each(|name| expected[name] = json!(value));
        let identify = json!({"type": "identify", "userId": "u1", "traits": traits,
            "timestamp": format!("2026-01-01T10:00:{number:02}Z")});
        for message in [identify, track(&format!("m{number}"), "u1", "Seen")] {
            ingest(&node, &[message]).await;
            let found = lookup(&node, "user_id:u1").await.unwrap().traits.unwrap();
            assert!(json!(found) == expected, "after message {number}");
        }
        assert_eq!(overflow_rows(&node), usize::from((1..16).contains(&number)), "{number}");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_reader_never_goes_back_in_time() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let message = |number: u32| json!({"type": "track", "messageId": format!("m{number}"), "userId": "u1", "event": "Note Added"});
    ingest(&node, &[message(0)]).await;
    let over = Arc::new(AtomicBool::new(false));
    let mut readers = tokio::task::JoinSet::new();
    let newest = Arc::new(std::sync::atomic::AtomicU64::new(0));
    for _ in 0..3 {
        let (node, over, newest) = (Arc::clone(&node), Arc::clone(&over), Arc::clone(&newest));
        readers.spawn(async move {
            while !over.load(Ordering::SeqCst) {
                // The lookup must include everything that any reader saw before it began.
                let seen = newest.load(Ordering::SeqCst);
                let json = node
                    .query
                    .lookup(&caller(&node), &key("user_id:u1"), &LookupOptions::default())
                    .await
                    .unwrap();
                let body: Value = serde_json::from_slice(&json).unwrap();
                let count = body["seen"]["interactions"].as_u64().unwrap();
                assert!(count >= seen, "{count} interactions after {seen}");
                newest.fetch_max(count, Ordering::SeqCst);
            }
        });
    }
    for number in 1..400 {
        ingest(&node, &[message(number)]).await;
    }
    over.store(true, Ordering::SeqCst);
    while let Some(ended) = readers.join_next().await {
        ended.unwrap();
    }
    assert!((2..=400).contains(&newest.load(Ordering::SeqCst)), "readers ran beside the writer");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_latest_interactions_of_short_and_long_histories_are_cached() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let (hits, mut cached) = (|| counter(&node, "acquaint_answer_cache_hits_total"), 0);
    for number in 0..140_u64 {
        let mut message = track(&format!("m{number}"), "u", "Seen");
        message["timestamp"] =
            json!(format!("2026-01-01T10:{:02}:{:02}Z", number / 60, number % 60));
        ingest(&node, &[message]).await;
        let expected: Vec<_> = (0..=number).rev().take(3).map(|one| format!("m{one}")).collect();
        assert_eq!(latest(&node, "user_id:u", 3).await.unwrap(), expected);
        let before = hits();
        assert_eq!(latest(&node, "user_id:u", 3).await.unwrap(), expected);
        cached += hits() - before;
    }
    // Twelve of the histories are long.
    assert!(cached >= 139, "{cached}");
    node.shutdown().await;
}
