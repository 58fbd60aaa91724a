//! Erasure and retention change no other customer.

use acquaint_api::profiles::{ExportLine, FactStatement};
use acquaint_testing::{TOKEN, assert_same_bytes};

use super::retention::sweep;
use super::*;
use crate::backup::{Target, next_point};

fn login(user: &str, days: i64, device: &str) -> Value {
    event("Signed In", days, json!({"userId": user, "anonymousId": device}))
}

fn at_mailbox(user: &str, days: i64) -> Value {
    let context = json!({"traits": {"email": "home@shop.example"}});
    event("Signed In", days, json!({"userId": user, "context": context}))
}

fn consent(days: i64, granted: bool, mut members: Value) -> Value {
    members["properties"] = json!({"purpose": "ads", "granted": granted});
    event("Consent Updated", days, members)
}

fn order(days: i64, id: &str, mut members: Value) -> Value {
    members["properties"] = json!({"order_id": id, "total": 20, "currency": "USD"});
    event("Order Completed", days, members)
}

/// Adelaide shares a tablet with Bert, a mailbox with Bert and Carl, and a kiosk with five others.
fn household() -> Vec<Value> {
    let mut messages = vec![
        consent(30, false, json!({"userId": "bert"})),
        consent(20, true, json!({"anonymousId": "tablet"})),
        event("Viewed", 60, json!({"anonymousId": "kiosk"})),
    ];
    for user in ["adelaide", "bert"] {
        messages.extend([40, 39].map(|days| login(user, days, "tablet")));
    }
    messages.extend([40, 39, 38].map(|days| at_mailbox("bert", days)));
    messages.extend([5, 4, 3].map(|days| at_mailbox("carl", days)));
    messages.extend([45, 30, 20, 2].map(|days| at_mailbox("adelaide", days)));
    let visitors = ["dora", "adelaide", "bert", "carl", "emil", "finn"];
    messages.extend(visitors.into_iter().zip(60..).map(|(user, days)| login(user, days, "kiosk")));
    messages
}

async fn profiles(server: &Server, users: &[&str]) -> Vec<Value> {
    let mut profiles = Vec::new();
    for user in users {
        let (status, profile) = server.get(&format!("/v1/profiles/user_id:{user}")).await;
        assert_eq!(status, 200, "{profile}");
        let parts = ["identifiers", "consents", "seen", "events", "traits"];
        profiles.push(Value::from_iter(parts.map(|part| profile[part].clone())));
    }
    profiles
}

const OTHERS: [&str; 3] = ["bert", "carl", "dora"];

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_changes_no_other_customer() {
    let mut server = node_with(&household()).await;
    let before = profiles(&server, &OTHERS).await;
    assert_eq!(before[0][1][0]["granted"], false, "{before:?}");
    let preview = succeeds(at(&server, "erase user_id:adelaide --yes --wait"));
    for effect in [
        "email:home@shop.example stays shared",
        "anonymous_id:kiosk stays shared",
        "the past days of anonymous_id:tablet go to no other customer",
    ] {
        assert!(preview.contains(effect), "{preview}");
    }
    assert!(!is_known(&server, "user_id:adelaide").await);
    assert_eq!(profiles(&server, &OTHERS).await, before);
    assert_eq!(server.get("/v1/facts").await.1["facts"], json!([]));

    let (export, copy) = (server.export().await, node_with(&[]).await);
    let file = copy.dir().join("export.ndjson");
    std::fs::write(&file, &export).unwrap();
    succeeds(at(&copy, &format!("import {}", file.display())));
    assert_same_bytes(&export, &copy.export().await, "after the import");

    for user in ["bert", "carl"] {
        erase(&server, user, &format!("user_id:{user}"), "forget").await;
    }
    send(&server, &[at_mailbox("gus", 0)]).await;
    assert!(is_known(&server, "email:home@shop.example").await);
    assert!(rows(&mut server).await.iter().all(|(_, row)| !row.contains("adelaide")));
}

#[tokio::test(flavor = "multi_thread")]
async fn every_export_has_the_safeguards() {
    let server = node_with(&household()).await;
    erase(&server, "e", "user_id:adelaide", "forget").await;
    let whole = String::from_utf8(server.export().await).unwrap();
    let is_safeguard = |line: &&str| match serde_json::from_str(line).unwrap() {
        ExportLine::Fact(fact) => matches!(fact.statement, FactStatement::Safeguard { .. }),
        _ => false,
    };
    assert!(whole.lines().filter(is_safeguard).count() > 0, "{whole}");
    assert_eq!(at(&server, "export").output().unwrap().stdout, whole.as_bytes());

    let copy = node_with(&[]).await;
    let file = copy.dir().join("export.ndjson");
    std::fs::write(&file, &whole).unwrap();
    succeeds(at(&copy, &format!("import {}", file.display())));
    assert_same_exports(&server, &copy).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_states_the_safeguards_again() {
    let target = Target::new();
    let server = target.start().await;
    send(&server, &household()).await;
    let (point, before) = (next_point(&server).await, profiles(&server, &OTHERS).await);
    erase(&server, "e", "user_id:adelaide", "forget").await;
    let restored = target.restore(&format!("--at {point}"), OPTIONS.anchors_groups).await;
    assert!(!is_known(&restored, "user_id:adelaide").await);
    assert_eq!(profiles(&restored, &OTHERS).await, before);
    assert_same_exports(&server, &restored).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_from_before_the_person_has_the_safeguards() {
    let (target, messages) = (Target::new(), household());
    let server = target.start().await;
    send(&server, &messages[..1]).await;
    let point = next_point(&server).await;
    send(&server, &messages).await;
    let before = profiles(&server, &OTHERS).await;
    erase(&server, "e", "user_id:adelaide", "forget").await;
    let restored = target.restore(&format!("--at {point}"), OPTIONS.anchors_groups).await;
    send(&restored, &messages).await;
    assert_eq!(profiles(&restored, &OTHERS).await, before);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_valid_safeguard_of_an_export_is_stated() {
    let server = node_with(&[]).await;
    let put = async |id: &str, safeguard: Value| {
        let fact = json!({"id": id, "kind": "safeguard", "safeguard": safeguard, "author": "a",
            "reason": "r", "time": "2026-01-01T00:00:00Z"});
        refusal(&server, TOKEN, &format!("PUT /v1/facts/{id}"), fact).await
    };
    let (id, keys) = ("ff".repeat(16), ["anonymous_id:tablet"]);
    let overlap = json!([{"owner": "user_id:a"}, {"owner": "user_id:b", "first": "2026-01-01"}]);
    for invalid in [
        json!({"effect": "apart", "keys": keys}),
        json!({"effect": "owners", "keys": keys}),
        json!({"effect": "owners", "keys": keys, "until": "yesterday"}),
        json!({"effect": "owners", "keys": keys, "until": "2026-01-01", "periods": overlap}),
    ] {
        assert_eq!(put(&id, invalid.clone()).await, "invalid_request", "{invalid}");
    }
    let hub = json!({"effect": "hub", "keys": keys});
    assert_eq!(put(&"00".repeat(16), hub.clone()).await, "invalid_request");
    let stated = json!({"kind": "safeguard", "safeguard": hub, "author": "a", "reason": "r"});
    assert_eq!(refusal(&server, TOKEN, "POST /v1/facts", stated).await, "invalid_request");
    assert_eq!(put(&id, hub).await, Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_links_give_nothing_to_others() {
    let mut messages = vec![event("Viewed", 50, json!({"anonymousId": "tablet"}))];
    messages.extend([300, 299].map(|days| login("adelaide", days, "tablet")));
    messages.extend([10, 9].map(|days| login("bert", days, "tablet")));
    let server = node_with(&messages).await;
    let before = profiles(&server, &["bert"]).await;
    assert_eq!(sweep(&server, "--interactions 100")["links"], 1);
    assert!(!is_known(&server, "user_id:adelaide").await);
    assert_eq!(profiles(&server, &["bert"]).await, before);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_outlives_its_browser_and_keeps_its_link() {
    let server = node_with(&[
        order(800, "of-ada", json!({"anonymousId": "laptop"})),
        login("ada", 799, "laptop"),
        login("ada", 790, "without-orders"),
        order(100, "of-a-guest", json!({"anonymousId": "visitor"})),
        event("Viewed", 100, json!({"anonymousId": "visitor"})),
    ])
    .await;
    let orders_of = async |key: &str| {
        let page = server.get(&format!("/v1/profiles/{key}/timeline")).await.1.to_string();
        page.matches("order_id").count()
    };
    for removed in [2, 0] {
        let counts = sweep(&server, "--interactions 730 --orders 3650 --anonymous 90");
        assert_eq!(counts["removed"], removed, "{counts}");
        assert_eq!(
            [orders_of("user_id:ada").await, orders_of("anonymous_id:visitor").await],
            [1, 1]
        );
    }
    assert!(!is_known(&server, "anonymous_id:without-orders").await);
    sweep(&server, "--interactions 730 --orders 95 --anonymous 90");
    assert!(!String::from_utf8(server.export().await).unwrap().contains("order_id"));
}
