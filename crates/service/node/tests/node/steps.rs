//! Deferred work is done by steps in the background, with the same result as immediate work.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_identity::{RowKey, RowValue};
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_replica::FIRST_EPOCH;
use acquaint_replica::identity_steps::pending_of_all;
use acquaint_storage::row::IdentityRow;
use acquaint_storage::{PartitionId, Read, Store, StoreOptions};
use serde_json::{Value, json};

use super::support::{IDENTITY, assert_same, caller, ingest, lookup, open, state, try_ingest};

/// Households that share a browser and a phone, so that evidence affects other profiles.
pub(super) fn messages() -> Vec<Value> {
    let messages = (0..120_u32).map(|number| {
        let (person, day) = (number % 24, 1 + number % 27);
        json!({"type": "identify", "messageId": format!("m{number}"), "userId": format!("u{person}"),
            "anonymousId": format!("browser-{}", person / 3), "timestamp": format!("2026-01-{day:02}T10:00:00Z"),
            "traits": {"email": format!("p{person}@example.com"), "phone": format!("+1415555{:04}", person / 2)}})
    });
    messages.collect()
}

fn facts() -> [FactStatement; 3] {
    [
        FactStatement::Split { key: "email:p3@example.com".into() },
        FactStatement::Revoke { source: "anonymous".into() },
        FactStatement::MustLink { a: "user_id:u1".into(), b: "user_id:u7".into() },
    ]
}

/// Changes the rules in a closed directory, so that each command does one item of work.
fn let_work_be_put_off(directory: &Path) {
    let store = Store::open(&StoreOptions::new(directory)).unwrap();
    let partition = PartitionId {
        group: IDENTITY,
        workspace: acquaint_profile::WorkspaceId(1),
        epoch: FIRST_EPOCH,
    };
    let key = partition.key(RowKey::Rules { epoch: FIRST_EPOCH });
    let Some(IdentityRow(RowValue::Rules(rules))) = store.view().get(&key).unwrap() else {
        unreachable!("the node has defined its workspace")
    };
    let mut rules = Arc::unwrap_or_clone(rules);
    rules.rules.work_max = 1;
    let mut batch = store.batch(IDENTITY);
    batch.put(&key, &IdentityRow(rules.into()));
    batch.commit().unwrap();
    store.flush().unwrap();
}

/// Waits until no work is left.
pub(super) async fn settle(node: &Node) {
    for _ in 0..3_000 {
        if pending_of_all(node.local.store(), node.local.workspaces(), node.local.epochs()).unwrap()
            == 0
        {
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    unreachable!("work is still pending")
}

async fn say_all(node: &Arc<Node>) {
    for chunk in messages().chunks(40) {
        ingest(node, chunk).await;
    }
    for statement in facts() {
        let request =
            FactRequest { statement, author: "an operator".into(), reason: "a test".into() };
        node.put_fact(&caller(node), &request).await.unwrap();
        // Ids are ordered by millisecond.
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    settle(node).await;
    let revoked = node.reports.list_facts(&caller(node)).await.unwrap();
    let listed: Vec<_> = revoked.facts.iter().map(|fact| &fact.statement).collect();
    assert_eq!(listed, facts().iter().collect::<Vec<_>>());
    for fact in &revoked.facts {
        node.undo_fact(&caller(node), &fact.id).await.unwrap();
    }
    settle(node).await;
}

/// The state without the facts, whose ids and times differ.
pub(super) fn comparable(node: &Node) -> BTreeMap<String, String> {
    let rows = state(node).into_iter();
    rows.filter(|(key, _)| !key.contains("Fact {")).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn work_that_is_put_off_is_done_in_the_background() {
    let (at_once, in_steps) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let node = open(at_once.path(), 2).await;
    say_all(&node).await;
    let expected = comparable(&node);
    node.shutdown().await;

    let node = open(in_steps.path(), 2).await;
    node.shutdown().await;
    drop(node);
    let_work_be_put_off(in_steps.path());
    let node = open(in_steps.path(), 2).await;
    say_all(&node).await;
    assert_same(&expected, &comparable(&node), "in steps");
    node.shutdown().await;
}

/// A split identifier is a separate profile until the fact is undone.
#[tokio::test(flavor = "multi_thread")]
async fn what_is_split_out_comes_back() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let message = json!({"type": "identify", "messageId": "m", "userId": "u1", "traits": {"email": "p1@example.com"}});
    ingest(&node, &[message]).await;
    let id_of = async |key: &str| lookup(&node, key).await.unwrap().id;
    let is_one = async || id_of("user_id:u1").await == id_of("email:p1@example.com").await;
    assert!(is_one().await);
    let key = "email:p1@example.com".to_owned();
    let source = "anonymous".to_owned();
    for statement in [FactStatement::Split { key }, FactStatement::Revoke { source }] {
        let request =
            FactRequest { statement, author: "an operator".into(), reason: "a test".into() };
        let fact = node.put_fact(&caller(&node), &request).await.unwrap();
        if let FactStatement::Split { .. } = request.statement {
            assert!(!is_one().await);
        } else {
            let unknown = lookup(&node, "user_id:u1").await.unwrap_err();
            assert_eq!(unknown.code(), acquaint_api::ErrorCode::ProfileNotFound);
        }
        node.undo_fact(&caller(&node), &fact.id).await.unwrap();
        assert!(is_one().await);
    }
    node.shutdown().await;
}

fn decision(day: u32, granted: bool, browser: &str, traits: &Value) -> Value {
    json!({"type": "track", "event": "Consent Updated", "anonymousId": format!("browser-{browser}"),
        "timestamp": format!("2026-01-{day:02}T12:00:00Z"), "context": {"traits": traits},
        "properties": {"purpose": "email_marketing", "granted": granted}})
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opt_out_reaches_the_guests_whom_pending_work_finds() {
    let email = "family@example.com";
    let guests = [("Robert", "+12025541000"), ("Cleopatra", "+12025551000")];
    let mut owner = decision(5, true, "owner", &json!({"firstName": "Annabel", "email": email}));
    owner["userId"] = "annabel".into();
    let mut messages = vec![owner];
    messages.extend(guests.map(|(name, phone)| {
        decision(5, true, name, &json!({"firstName": name, "email": email, "phone": phone}))
    }));
    messages.push(decision(10, false, "mailer", &json!({"email": email})));

    let directory = tempfile::tempdir().unwrap();
    open(directory.path(), 2).await.shutdown().await;
    let_work_be_put_off(directory.path());
    let node = open(directory.path(), 2).await;
    // On a slow machine, the work can outlast a request, whose sender then repeats it.
    if try_ingest(&node, &messages, &IngestOptions::default()).await.is_err() {
        settle(&node).await;
        ingest(&node, &messages).await;
    }
    settle(&node).await;
    for (name, _) in guests {
        let profile = lookup(&node, &format!("anonymous_id:browser-{name}")).await.unwrap();
        assert!(!profile.consents.unwrap()[0].granted, "{name}");
    }
    node.shutdown().await;
}
