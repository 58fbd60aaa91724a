//! Statements of public keys beside those of servers: the profile, the notes of the verdicts, and
//! the orders that count.

use std::sync::Arc;

use acquaint_api::profiles::{ConsentBody, MoneyBody, ProfileBody};
use acquaint_api::tracking::{Message, Note, Verdict};
use acquaint_config::Config;
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{OrderSources, WorkspaceRow};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::support::{assert_same, caller, config, counter_with, lookup, open, state};

const SHOP: (Trust, &str) = (Trust::Public, "web");
const LOGIN: (Trust, &str) = (Trust::Verified, "web");
const BACKEND: (Trust, &str) = (Trust::Server, "backend");

async fn send(node: &Node, (trust, source): (Trust, &str), message: Value) -> Verdict {
    let mut caller = caller(node);
    (caller.trust, caller.source) = (trust, source.to_owned());
    let message = Message::from_json(message, None);
    let report =
        node.ingest.ingest(&caller, vec![message], &IngestOptions::default()).await.unwrap();
    report.verdicts.into_iter().next().unwrap()
}

fn consent(id: &str, user: &str, day: u32, granted: bool) -> Value {
    json!({"type": "track", "messageId": id, "userId": user, "event": "Consent Updated",
        "timestamp": format!("2026-01-{day:02}T10:00:00Z"), "properties": {"purpose": "ads", "granted": granted}})
}

fn order(id: &str, user: &str) -> Value {
    json!({"type": "track", "messageId": id, "userId": user, "event": "Order Completed",
        "timestamp": "2026-01-05T10:00:00Z", "properties": {"revenue": "12.50", "currency": "EUR"}})
}

async fn profile(node: &Arc<Node>, user: &str) -> ProfileBody {
    lookup(node, &format!("user_id:{user}")).await.unwrap()
}

/// The orders of a customer in euros: counted, revenue, claimed.
async fn orders(node: &Arc<Node>, user: &str) -> (u64, String, u64) {
    let MoneyBody { orders, revenue, claimed, .. } =
        profile(node, user).await.orders.unwrap().remove("EUR").unwrap();
    (orders, revenue, claimed)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_public_key_changes_a_consent_of_a_server_only_by_an_opt_out() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let kept = |verdict: Verdict| verdict.notes.contains(&Note::KeptApart);
    for (user, granted) in [("u1", true), ("u2", false)] {
        assert!(!kept(send(&node, BACKEND, consent("m1", user, 1, granted)).await));
        // The verdicts do not tell whether the value is that of the server.
        assert!(kept(send(&node, SHOP, consent("m2", user, 2, true)).await));
        let consents = profile(&node, user).await.consents.unwrap();
        let [ConsentBody { granted: held, source, claimed, .. }] = &consents[..] else {
            panic!("{consents:?}");
        };
        assert_eq!((*held, source.as_str()), (granted, "backend"));
        let claimed = claimed.as_ref().map(|claim| (claim.granted, claim.source.as_str()));
        assert_eq!(claimed, (!granted).then_some((true, "web")));
        assert!(!kept(send(&node, SHOP, consent("m3", user, 3, false)).await));
        assert!(!profile(&node, user).await.consents.unwrap()[0].granted);

        // The customer's own login has the word of a server.
        assert!(!kept(send(&node, LOGIN, consent("m4", user, 4, true)).await));
        let consents = profile(&node, user).await.consents.unwrap();
        assert!(consents[0].granted);
    }
    // A duplicate is not counted again.
    send(&node, SHOP, consent("m2", "u1", 2, true)).await;
    assert_eq!(counter_with(&node, "acquaint_facts_kept_apart_total", Some("web")), 2);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_of_a_website_and_a_server_counts_once() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    // A shop that has only public keys.
    for user in ["u1", "u2"] {
        assert_eq!(send(&node, SHOP, order("o1", user)).await.notes, []);
        assert_eq!(send(&node, LOGIN, order("o2", user)).await.notes, []);
        assert_eq!(orders(&node, user).await, (2, "25.00".to_owned(), 0));
    }
    // The server's message has an id that the public has used before.
    assert!(!send(&node, BACKEND, order("o1", "u1")).await.notes.contains(&Note::KeptApart));
    assert_eq!(orders(&node, "u1").await, (1, "12.50".to_owned(), 2));
    // Cached responses of other customers are not used any more.
    assert_eq!(orders(&node, "u2").await, (0, "0.00".to_owned(), 2));
    assert_eq!(send(&node, SHOP, order("o3", "u2")).await.notes, [Note::KeptApart]);
    assert_eq!(orders(&node, "u2").await, (0, "0.00".to_owned(), 3));

    // The choice survives a repeated definition of the workspace, and a restart.
    let workspace = node.local.workspace(caller(&node).workspace).unwrap();
    let row = WorkspaceRow {
        id: workspace.id,
        name: workspace.name.clone(),
        secret: workspace.secret.clone(),
        region: workspace.region,
        namespaces: workspace.namespaces.clone(),
        identity_group: 0,
        order_sources: OrderSources::default(),
    };
    let outcome = node.local.register(RegistryCommand::DefineWorkspace(row)).await.unwrap();
    assert_eq!(outcome, RegistryOutcome::Done);
    node.shutdown().await;
    drop(node);
    let node = open(directory.path(), 2).await;
    assert_eq!(orders(&node, "u2").await, (0, "0.00".to_owned(), 3));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn configured_sources_decide_which_orders_count() {
    let directory = tempfile::tempdir().unwrap();
    let with_sources = |names: &[&str]| {
        let mut config = config(directory.path(), 2);
        config.workspaces[0].orders.sources = names.iter().map(|&name| name.to_owned()).collect();
        config
    };
    let open = async |config: Config| -> Arc<Node> { Node::open(config).await.unwrap() };
    let node = open(with_sources(&["web"])).await;
    assert_eq!(send(&node, BACKEND, order("o1", "u1")).await.notes, [Note::KeptApart]);
    assert_eq!(send(&node, SHOP, order("o2", "u1")).await.notes, []);
    assert_eq!(send(&node, SHOP, order("o3", "u1")).await.notes, []);
    assert_eq!(orders(&node, "u1").await, (2, "25.00".to_owned(), 1));
    node.shutdown().await;
    drop(node);

    // Another choice applies to stored orders, too.
    let node = open(with_sources(&["backend", "pos"])).await;
    assert_eq!(send(&node, BACKEND, order("o4", "u1")).await.notes, []);
    assert_eq!(send(&node, SHOP, order("o5", "u1")).await.notes, [Note::KeptApart]);
    assert_eq!(orders(&node, "u1").await, (2, "25.00".to_owned(), 3));
    node.shutdown().await;
    drop(node);

    let node = open(with_sources(&["*"])).await;
    assert_eq!(send(&node, SHOP, order("o6", "u1")).await.notes, []);
    assert_eq!(orders(&node, "u1").await, (6, "75.00".to_owned(), 0));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_of_arrival_does_not_show() {
    let identify = |id: &str, day: u32, value: Value| {
        json!({"type": "identify", "messageId": id, "userId": "u1", "anonymousId": "a1",
            "timestamp": format!("2026-01-{day:02}T10:00:00Z"),
            "traits": {"plan": value, "preferences": {"diet": value}}})
    };
    let browser = |id: &str| {
        let mut message = identify(id, 9, json!("browser"));
        message["type"] = json!("page");
        message["context"] = json!({"traits": message["traits"]});
        message.as_object_mut().unwrap().remove("userId");
        message
    };
    let mut messages = vec![(SHOP, browser("b1")), (BACKEND, browser("b2"))];
    for (number, from) in [SHOP, LOGIN, BACKEND].into_iter().enumerate() {
        let number = u32::try_from(number).unwrap();
        messages.extend([
            (from, consent("c1", "u1", 8 - number, number == 0)),
            (from, order("o1", "u1")),
            (from, identify("i1", 8 - number, json!(number))),
            (from, identify("i2", 1 + number, Value::Null)),
        ]);
    }
    let mut expected = None;
    for seed in 0..4 {
        messages.shuffle(&mut StdRng::seed_from_u64(seed));
        let directory = tempfile::tempdir().unwrap();
        let node = open(directory.path(), 2).await;
        for (from, message) in &messages {
            send(&node, *from, message.clone()).await;
        }
        let result = (profile(&node, "u1").await, state(&node));
        node.shutdown().await;
        let (profile, rows) = expected.get_or_insert_with(|| result.clone());
        assert_eq!(*profile, result.0, "seed {seed}");
        assert_same(rows, &result.1, &format!("seed {seed}"));
    }
}
