//! After an upgrade, stored refusals reach the present holders of their addresses.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::tracking::{Message, Rejection};
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_storage::command::CLAIMANT_COMMANDS;
use acquaint_storage::row::RefusalSweepRow;
use serde_json::{Value, json};

use super::support::{caller, config, ingest, lookup, open, until};

fn grant(user: &str, day: u32) -> Value {
    json!({"type": "track", "event": "Consent Updated", "userId": user,
        "timestamp": format!("2026-01-{day:02}T12:00:00Z"),
        "properties": {"purpose": "sms", "granted": true}})
}

fn gives(user: &str, phone: &str) -> Value {
    json!({"type": "identify", "userId": user, "traits": {"firstName": user, "phone": phone}})
}

/// A refusal as an earlier program stores it: without copies, like a line of an export.
fn stop(phone: &str) -> Result<Message, Rejection> {
    let stop = json!({"messageId": "stop", "type": "track", "event": "Consent Updated",
        "channel": "sms", "time": "2026-01-10T12:00:00Z", "identifiers": [format!("phone:{phone}")],
        "source": "sms", "trust": "server", "properties": {"purpose": "sms", "granted": false}});
    Message::from_export(json!({"interaction": stop}).to_string().as_bytes()).unwrap()
}

async fn granted(node: &Arc<Node>, users: &[&str]) -> Vec<String> {
    let mut granted = Vec::new();
    for user in users {
        let profile = lookup(node, &format!("user_id:{user}")).await.unwrap();
        granted.extend(profile.consents.unwrap()[0].granted.then(|| (*user).to_owned()));
    }
    granted
}

fn is_swept(node: &Node) -> bool {
    let row = RefusalSweepRow::read(caller(node).workspace, &node.local.store().view());
    row.unwrap() == RefusalSweepRow::DONE
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sweep_gives_stored_refusals_to_holders_and_later_grants_stand() {
    let (shared, claimed, own) = ("+12025550171", "+12025550172", "+12025550173");
    let users = ["Ann", "Bob", "Cleo", "Dora"];
    let directory = tempfile::tempdir().unwrap();
    let mut earlier = config(directory.path(), 2);
    earlier.cluster.commands = Some(CLAIMANT_COMMANDS - 1);
    let node = Node::open(earlier).await.unwrap();
    ingest(&node, &[grant("Ann", 5), grant("Bob", 15), grant("Cleo", 5), grant("Dora", 5)]).await;
    ingest(&node, &[gives("Ann", shared), gives("Bob", shared), gives("Dora", own)]).await;
    let page = Caller { trust: Trust::Public, ..caller(&node) };
    let claim = vec![Message::from_json(gives("Cleo", claimed), None)];
    node.ingest.ingest(&page, claim, &IngestOptions::default()).await.unwrap();
    let stops = [shared, claimed, own].map(stop);
    node.ingest.ingest(&caller(&node), stops, &IngestOptions::default()).await.unwrap();
    assert_eq!(granted(&node, &users).await, ["Ann", "Bob", "Cleo"]);
    assert!(!is_swept(&node));
    node.shutdown().await;
    drop(node);

    let node = open(directory.path(), 2).await;
    until("the sweep", || is_swept(&node)).await;
    assert_eq!(granted(&node, &users).await, ["Bob"]);
    ingest(&node, &[gives("Emil", own)]).await;
    assert_eq!(granted(&node, &users).await, ["Bob"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_workspace_needs_no_sweep() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    assert!(is_swept(&node));
    node.shutdown().await;
}
