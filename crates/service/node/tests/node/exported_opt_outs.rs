//! An exported opt-out reaches the customers of its address when its line asks for that.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::tracking::{Message, Recorded};
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use serde_json::{Value, json};

use super::support::{caller, ingest, lookup, open};

fn grant(user: &str, day: u32) -> Value {
    json!({"type": "track", "event": "Consent Updated", "userId": user,
        "timestamp": format!("2026-01-{day:02}T12:00:00Z"),
        "properties": {"purpose": "sms", "granted": true}})
}

fn gives(user: &str, phone: &str) -> Value {
    json!({"type": "identify", "userId": user, "traits": {"firstName": user, "phone": phone}})
}

async fn restore_stops(node: &Node, phones: &[&str], lacks_copies: bool) {
    let stop = |phone: &&str| {
        let mut stop = json!({"messageId": "stop", "type": "track", "event": "Consent Updated",
            "channel": "sms", "time": "2026-01-10T12:00:00Z", "source": "sms", "trust": "server",
            "identifiers": [format!("phone:{phone}")],
            "properties": {"purpose": "sms", "granted": false}});
        if lacks_copies {
            stop["context"][Recorded::LACKS_COPIES] = true.into();
        }
        Message::from_export(json!({"interaction": stop}).to_string().as_bytes()).unwrap()
    };
    let stops = Vec::from_iter(phones.iter().map(stop));
    node.ingest.ingest(&caller(node), stops, &IngestOptions::default()).await.unwrap();
}

async fn granted(node: &Arc<Node>, users: &[&str]) -> Vec<String> {
    let mut granted = Vec::new();
    for user in users {
        let profile = lookup(node, &format!("user_id:{user}")).await.unwrap();
        granted.extend(profile.consents.unwrap()[0].granted.then(|| (*user).to_owned()));
    }
    granted
}

#[tokio::test(flavor = "multi_thread")]
async fn copies_reach_sharers_and_claimants_and_later_grants_stand() {
    let phones @ [shared, claimed, own] = ["+12025550171", "+12025550172", "+12025550173"];
    let users = ["Ann", "Bob", "Cleo", "Dora"];
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    ingest(&node, &[grant("Ann", 5), grant("Bob", 15), grant("Cleo", 5), grant("Dora", 5)]).await;
    ingest(&node, &[gives("Ann", shared), gives("Bob", shared), gives("Dora", own)]).await;
    let page = Caller { trust: Trust::Public, ..caller(&node) };
    let claim = vec![Message::from_json(gives("Cleo", claimed), None)];
    node.ingest.ingest(&page, claim, &IngestOptions::default()).await.unwrap();

    restore_stops(&node, &phones, false).await;
    assert_eq!(granted(&node, &users).await, ["Ann", "Bob", "Cleo"]);
    restore_stops(&node, &phones, true).await;
    assert_eq!(granted(&node, &users).await, ["Bob"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn copies_reach_every_page_of_a_crowd() {
    let phone = "+12025550174";
    let names = Vec::from_iter((0..80).map(|number| format!("user-{number}")));
    let users = Vec::from_iter(names.iter().map(String::as_str));
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let messages = users.iter().flat_map(|user| [grant(user, 5), gives(user, phone)]);
    ingest(&node, &Vec::from_iter(messages)).await;

    restore_stops(&node, &[phone], false).await;
    assert_eq!(granted(&node, &users).await, names);
    restore_stops(&node, &[phone], true).await;
    assert_eq!(granted(&node, &users).await, [""; 0]);
    node.shutdown().await;
}
