//! Rules for traits apply to stored messages, also after a change of them.

use std::path::Path;
use std::sync::Arc;

use acquaint_config::Config;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_storage::row::ReadingRow;
use acquaint_storage::{GroupId, Key, Read};
use serde_json::{Value, json};

use super::support::{assert_same, caller, config, ingest, lookup, overflow_rows, state, until};

const GROUP: GroupId = GroupId::Anchors(0);

fn add_rules(config: &mut Config) {
    let rules = json!({"first": {"keep": "oldest"}, "city": {"ignore_empty": true}});
    config.workspaces[0].trait_rules = serde_json::from_value(rules).unwrap();
}

/// Sends statements of several days that need an overflow row, and more than one page of a refold.
async fn send(node: &Node) {
    let statement = |hour: i64| {
        let city = if hour == 7 { json!("Bonn") } else { json!([]) };
        let long = format!("long-{}", hour % 3);
        json!({"type": "identify", "anonymousId": "ada", "messageId": format!("m{hour}"),
            "timestamp": Timestamp(1_767_225_600_000 + hour * 3_600_000).to_string(),
            "traits": {"first": hour, "city": city, long: "x".repeat(2_000)},
            "context": {"padding": "x".repeat(25_000)}})
    };
    for batch in Vec::from_iter((1..=100).map(statement)).chunks(10).rev() {
        ingest(node, batch).await;
    }
}

async fn values(node: &Arc<Node>) -> Value {
    let traits = lookup(node, "anonymous_id:ada").await.unwrap().traits.unwrap();
    json!([traits["first"], traits["city"]])
}

async fn swept(node: &Node, has_rules: bool) {
    let key = Key::Aliases { group: GROUP, workspace: caller(node).workspace };
    until("the sweep", || {
        let row = node.local.store().view().get::<ReadingRow>(&key).unwrap();
        row.unwrap_or_default().trait_rules.is_empty() != has_rules
            && !node.local.replica().has_refolds(GROUP).unwrap()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rules_apply_to_the_past_and_can_be_taken_back() {
    let rows = async |directory: &Path, has_rules: bool| {
        let is_new = directory.read_dir().unwrap().next().is_none();
        let mut config = config(directory, 1);
        if has_rules {
            add_rules(&mut config);
        }
        let node = Node::open(config).await.unwrap();
        swept(&node, has_rules).await;
        if is_new {
            send(&node).await;
        }
        let expected = if has_rules { json!([1, "Bonn"]) } else { json!([100, []]) };
        assert_eq!(values(&node).await, expected);
        assert!(overflow_rows(&node) > 0);
        let rows = state(&node);
        node.shutdown().await;
        rows
    };
    let [changed, fresh] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (plain, ruled) = (rows(changed.path(), false).await, rows(fresh.path(), true).await);
    assert_same(&rows(changed.path(), true).await, &ruled, "with rules");
    assert_same(&rows(changed.path(), false).await, &plain, "without them again");
}
