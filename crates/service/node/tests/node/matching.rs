//! Another version of the matching keys takes effect by an epoch of the rules.

use acquaint_identity::{Matching, MatchingKey, MatchingRow, Rank};
use acquaint_node::Node;
use acquaint_replica::matching::{self, MatchingSettings};
use acquaint_replica::rules_row;
use acquaint_storage::codec;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use serde_json::{Value, json};

use super::epochs::{has_left, is_ready};
use super::steps::settle;
use super::support::{IDENTITY, assert_same, caller, ingest, lookup, open, state};

/// A later version of the algorithm, which only exists in these tests.
pub(crate) const LATER: u32 = acquaint_identity::Algorithm::NEWEST.number() + 1;

/// Its keys: addresses with different tags are different mailboxes.
pub(crate) struct LaterKeys(pub(crate) MatchingSettings);

impl Matching for LaterKeys {
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        self.0.key_of(rank, &canonical.replace('+', "-plus-"))
    }
}

fn seen(number: usize) -> Value {
    let (user, tag) = (number % 5, number % 3);
    json!({"type": "identify", "messageId": format!("m{number}"), "anonymousId": format!("a{number}"),
        "timestamp": "2026-01-02T03:04:05Z",
        "traits": {"email": format!("u{user}+{tag}@example.com"), "firstName": "Ada"}})
}

/// Builds an epoch with the serving rules and the later version, while messages arrive.
pub(super) async fn upgrade(node: &Node, during: &[Value]) {
    let workspace = node.local.workspace(caller(node).workspace).unwrap();
    let mut rules = {
        let (view, serving) = node.local.serving(&workspace).unwrap();
        rules_row(&view, serving.rules.partition).unwrap().unwrap()
    };
    rules.matching.version = LATER;
    let command = IdentityCommand::BuildRules { workspace: workspace.id, rules };
    let group = node.local.group(IDENTITY).unwrap();
    let applied = group.propose(codec::encode(&command).into()).await.unwrap();
    let outcome: IdentityOutcome = codec::decode(&applied.outcome).unwrap();
    let IdentityOutcome::Building { epoch } = outcome else { unreachable!("{outcome:?}") };
    ingest(node, during).await;
    is_ready(node).await;
    node.switch_rules(&caller(node), epoch).await.unwrap();
    has_left(node).await;
    settle(node).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_version_needs_no_message_again() {
    let (first, second) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let messages: Vec<Value> = (0..60).map(seen).collect();

    let node = open(first.path(), 2).await;
    ingest(&node, &messages[..40]).await;
    let id = async |key: &str| lookup(&node, key).await.unwrap().id;
    assert_eq!(id("email:u1+1@example.com").await, id("email:u1+2@example.com").await);
    upgrade(&node, &messages[40..]).await;
    assert_ne!(id("email:u1+1@example.com").await, id("email:u1+2@example.com").await);
    let upgraded = state(&node);
    node.shutdown().await;

    // All messages under the later version.
    let node = open(second.path(), 2).await;
    upgrade(&node, &[]).await;
    ingest(&node, &messages).await;
    settle(&node).await;
    assert_same(&upgraded, &state(&node), "with the later version from the beginning");
    node.shutdown().await;
}

#[test]
fn an_unknown_version_is_refused() {
    let row = MatchingRow { version: 40, settings: Vec::new() };
    let error = matching::function(&row).unwrap_err().to_string();
    assert!(error.contains("version 40") && error.contains("start a newer program"), "{error}");
}
