//! The opt-outs of mail tools are refusals: when they arrive, and after a change of their purposes.

use std::path::Path;
use std::sync::Arc;

use acquaint_api::tracking::Note;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_storage::GroupId;
use serde_json::{Value, json};

use super::support::{assert_same, config, ingest, lookup, open, state, until};

const BOTH: [&str; 2] = ["email_marketing", "weekly"];
const NEITHER: [&str; 0] = [];

fn event(user: &str, second: i64, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "messageId": format!("m{second:05}"), "event": event,
        "timestamp": Timestamp(1_767_225_600_000 + second * 1_000).to_string(),
        "properties": properties})
}

/// Grants of both purposes, from this second on.
fn grants(user: &str, second: i64) -> Vec<Value> {
    let grant = |(purpose, second)| {
        event(user, second, "Consent Updated", json!({"purpose": purpose, "granted": true}))
    };
    BOTH.into_iter().zip(second..).map(grant).collect()
}

async fn granted(node: &Arc<Node>, user: &str) -> Vec<String> {
    let consents = lookup(node, &format!("user_id:{user}")).await.unwrap().consents.unwrap();
    consents.into_iter().filter(|one| one.granted).map(|one| one.purpose).collect()
}

async fn swept(node: &Node) {
    until("the sweep", || !node.local.replica().has_refolds(GroupId::Anchors(0)).unwrap()).await;
}

/// A node on which the list 17 and the list `Weekly` have the purpose `weekly`.
async fn open_with_lists(directory: &Path) -> Arc<Node> {
    let mut config = config(directory, 1);
    let workspace = &mut config.workspaces[0];
    workspace.opt_outs.lists = ["17", "Weekly"].map(|list| (list.into(), "weekly".into())).into();
    workspace.aliases.events.insert("Opted Out".into(), "Unsubscribed".into());
    let node = Node::open(config).await.unwrap();
    swept(&node).await;
    node
}

/// Customers with both grants and one further event, and the purposes that they keep: without
/// settings, and with those of [`open_with_lists`].
const CASES: [(&str, &str, &[&str], &[&str]); 8] = [
    ("Unsubscribed", "{}", &["weekly"], &["weekly"]),
    ("unsubscribed", r#"{"list_id": 17}"#, &["weekly"], &["email_marketing"]),
    ("Email Unsubscribed", r#"{"listId": "9"}"#, &["weekly"], &["weekly"]),
    ("Unsubscribed", r#"{"list_id": 9, "list_name": "Weekly"}"#, &["weekly"], &["email_marketing"]),
    ("Email Marked as Spam", "{}", &["weekly"], &["weekly"]),
    ("Email Marked as Spam", r#"{"list_id": "17"}"#, &["weekly"], &NEITHER),
    ("Opted Out", "{}", &BOTH, &["weekly"]),
    ("Email Opened", r#"{"list_id": 17}"#, &BOTH, &BOTH),
];

async fn send_cases(node: &Node) {
    for (number, (name, properties, ..)) in CASES.iter().enumerate() {
        let user = format!("u{number}");
        let mut messages = grants(&user, 1);
        messages.push(event(&user, 5, name, properties.parse().unwrap()));
        ingest(node, &messages).await;
    }
}

async fn assert_cases(node: &Arc<Node>, has_lists: bool) {
    for (number, (name, properties, plain, listed)) in CASES.iter().enumerate() {
        let expected = if has_lists { listed } else { plain };
        assert_eq!(granted(node, &format!("u{number}")).await, *expected, "{name} {properties}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_purposes_of_lists_apply_to_the_past_and_can_be_taken_back() {
    let [changed, fresh] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let close = async |node: Arc<Node>| {
        let rows = state(&node);
        node.shutdown().await;
        rows
    };
    let node = open(changed.path(), 1).await;
    send_cases(&node).await;
    assert_cases(&node, false).await;
    let plain = close(node).await;

    let node = open_with_lists(fresh.path()).await;
    send_cases(&node).await;
    assert_cases(&node, true).await;
    let listed = close(node).await;

    let node = open_with_lists(changed.path()).await;
    assert_cases(&node, true).await;
    assert_same(&close(node).await, &listed, "with lists");
    let node = open(changed.path(), 1).await;
    swept(&node).await;
    assert_same(&close(node).await, &plain, "without them again");
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_that_arrive_before_the_first_rules_are_read_again() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    send_cases(&node).await;
    assert_eq!(granted(&node, "u1").await, ["weekly"]);
    node.shutdown().await;
    drop(node);

    // Only the purposes differ from the default rules, so the sweep selects its anchors.
    let mut config = config(directory.path(), 1);
    config.workspaces[0].opt_outs.lists = [("17".into(), "weekly".into())].into();
    let node = Node::open(config).await.unwrap();
    swept(&node).await;
    assert_eq!(granted(&node, "u1").await, ["email_marketing"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opt_out_ranks_like_any_refusal() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let leaves = |user: &str, second| event(user, second, "Unsubscribed", json!({}));
    ingest(&node, &[grants("back", 6), vec![leaves("back", 5)]].concat()).await;
    assert_eq!(granted(&node, "back").await, BOTH);

    // A fast clock does not keep the customer from granting again.
    let mut early = leaves("early", 1);
    early["timestamp"] = Timestamp(acquaint_access::now().0 + 60_000).to_string().into();
    let report = ingest(&node, &[early]).await;
    assert_eq!(report.verdicts[0].notes, [Note::TimeClamped]);

    // Without a login, it reaches everybody who has the address.
    for (user, name) in [("anna", "Anna Lund"), ("bert", "Bert Holm")] {
        let mut messages = grants(user, 1);
        messages[0]["context"] = json!({"traits": {"email": "home@example.com", "name": name}});
        ingest(&node, &messages).await;
    }
    let by_address = json!({"type": "track", "anonymousId": "mail-tool", "event": "Unsubscribed",
        "context": {"channel": "email", "traits": {"email": "home@example.com"}}});
    ingest(&node, &[by_address]).await;
    for user in ["anna", "bert"] {
        assert_eq!(granted(&node, user).await, ["weekly"], "{user}");
    }
    node.shutdown().await;
}
