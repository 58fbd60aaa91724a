//! A value that is unchanged in the profile is no change in the feed.

use std::sync::Arc;

use acquaint_api::changes::ChangesQuery;
use acquaint_node::Node;
use serde_json::{Value, json};

use super::steps::settle;
use super::support::{caller, ingest, open};

/// Sends a message of a day in January, and returns which of `traits` and `groups` have changed.
async fn changed(node: &Arc<Node>, day: u8, mut message: Value) -> String {
    let caller = caller(node);
    let cursor = node.changes.list(&caller, &ChangesQuery::default()).await.unwrap().cursor;
    message["messageId"] = json!(format!("m{day}"));
    message["timestamp"] = json!(format!("2026-01-{day:02}T00:00:00Z"));
    ingest(node, &[message]).await;
    settle(node).await;
    let query = ChangesQuery { cursor: Some(cursor), ..ChangesQuery::default() };
    let changes = node.changes.list(&caller, &query).await.unwrap().changes;
    let can_differ = |name: &&str| {
        let mut all = changes.iter().map(|change| &change.sections);
        all.any(|sections| sections.is_empty() || sections.iter().any(|one| one == name))
    };
    Vec::from_iter(["traits", "groups"].into_iter().filter(can_differ)).join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn only_other_values_are_changes() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let traits = |city| json!({"email": "gus@post.example", "city": city});
    let by_login = |city| json!({"type": "identify", "userId": "gus", "traits": traits(city)});
    let by_address =
        |city| json!({"type": "identify", "anonymousId": "laptop", "traits": traits(city)});
    let cached = json!({"type": "track", "event": "Opened", "userId": "gus",
        "context": {"traits": traits("Dayton")}});
    let group = |seats| json!({"type": "group", "userId": "gus", "groupId": "acme", "traits": {"seats": seats}});
    let steps = [
        (by_login("Salem"), "traits groups"),
        (by_login("Salem"), ""),
        (cached, ""),
        (by_login("Ulm"), "traits"),
        (by_address("Bend"), "traits groups"),
        // The login had this value already, but the profile had not.
        (by_login("Ulm"), "traits"),
        (by_login("Ulm"), ""),
        // The address had another value, but the profile had not.
        (by_address("Ulm"), ""),
        (by_address("Kiel"), "traits"),
        (group(1), "groups"),
        (group(1), ""),
        (group(2), "groups"),
    ];
    for (day, (message, expected)) in (1..).zip(steps) {
        assert_eq!(changed(&node, day, message).await, expected, "day {day}");
    }
    node.shutdown().await;
}
