//! The search index follows the profiles.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::Disclosure;
use acquaint_api::cluster::Consistency;
use acquaint_api::erasure::ErasureRequest;
use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_audit::AuditWriter;
use acquaint_consensus::TokioRuntime;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_lifecycle::Eraser;
use acquaint_node::Node;
use acquaint_replica::{ReadGuarantee, RunningWorker};
use serde_json::{Value, json};

use super::support::{caller, ingest, open, until};

/// Searches after everything that was acknowledged.
async fn search(node: &Arc<Node>, query: &str) -> Result<SearchBody, Error> {
    let at = ReadGuarantee { consistency: Consistency::Strong, ..ReadGuarantee::default() };
    node.local.ensure_fresh(&at).await?;
    node.search.ensure_indexed(&at).await?;
    let facets = vec!["channel".to_owned()];
    let request = SearchRequest { query: query.to_owned(), facets, ..SearchRequest::default() };
    node.search.search(&caller(node), request, Default::default()).await
}

/// The names of the customers that a search finds.
async fn names(node: &Arc<Node>, query: &str) -> Vec<String> {
    let found = search(node, query).await.unwrap().customers;
    let mut names: Vec<String> = found.into_iter().map(|found| found.names.join("/")).collect();
    names.sort();
    names
}

fn identify(id: &str, user: &str, traits: &Value) -> Value {
    json!({"type": "identify", "messageId": id, "userId": user, "traits": traits,
        "timestamp": "2026-01-02T03:04:05Z", "context": {"channel": "web"}})
}

#[tokio::test(flavor = "multi_thread")]
async fn customers_are_found_by_what_they_are_remembered_for() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    ingest(
        &node,
        &[
            identify("1", "u-1", &json!({"firstName": "Mira", "lastName": "Vale", "phone": "+1 205 555 0143",
                "email": "m.vale@example.com", "address": {"city": "Bern"}, "plan": "pro"})),
            json!({"type": "track", "messageId": "2", "userId": "u-1", "event": "Order Completed",
                "properties": {"revenue": 49.9, "currency": "EUR"}, "timestamp": "2026-01-03T03:04:05Z",
                "context": {"channel": "web"}}),
            json!({"type": "track", "messageId": "3", "userId": "u-1", "event": "Message Received",
                "properties": {"text": "My lamp flickers."}, "timestamp": "2026-01-04T03:04:05Z",
                "context": {"channel": "chat"}}),
            identify("4", "u-2", &json!({"name": "Robert Oak"})),
        ],
    )
    .await;
    for query in [
        "mira",
        "vale mira",
        "mria vale",
        "0143",
        "205 555 0143",
        "m.vale@example.com",
        "bern",
        "u-1",
        "flickers",
        "city:bern plan:pro",
        "orders:1",
        "revenue:>49",
        "last_seen:2026-01-04",
        "event:completed",
        "channel:chat",
        "\"lamp flickers\"",
    ] {
        assert_eq!(names(&node, query).await, ["Mira Vale"], "{query}");
    }
    assert_eq!(names(&node, "bob").await, ["Robert Oak"]);
    let all = search(&node, "").await.unwrap();
    assert_eq!(all.total, 2);
    let channels: Vec<_> =
        all.facets["channel"].iter().map(|one| (one.value.as_str(), one.count)).collect();
    assert_eq!(channels, [("web", 2), ("chat", 1)]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_revenue_is_in_the_most_used_currency() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let orders = [("1", 40, "EUR"), ("2", 50, "EUR"), ("3", 900, "JPY")].map(|(id, sum, code)| {
        json!({"type": "track", "messageId": id, "userId": "u-1", "event": "Order Completed",
            "properties": {"order_id": id, "revenue": sum, "currency": code}})
    });
    ingest(&node, &orders).await;
    let found = search(&node, "revenue:90").await.unwrap().customers;
    assert_eq!(Vec::from_iter(found.iter().map(|one| one.currency.as_deref())), [Some("EUR")]);
    node.shutdown().await;
}

/// Merged customers are one, and after the undo they are two again. The index continues after a
/// restart.
#[tokio::test(flavor = "multi_thread")]
async fn merges_and_splits_reach_the_index() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    ingest(
        &node,
        &[
            identify("1", "u-1", &json!({"name": "Mira Vale"})),
            identify("2", "u-2", &json!({"name": "Mira Valet"})),
        ],
    )
    .await;
    assert_eq!(names(&node, "mira").await, ["Mira Vale", "Mira Valet"]);
    let statement = FactStatement::MustLink { a: "user_id:u-1".into(), b: "user_id:u-2".into() };
    let fact = FactRequest { statement, author: "support".into(), reason: "one person".into() };
    let fact = node.put_fact(&caller(&node), &fact).await.unwrap();
    assert_eq!(search(&node, "mira").await.unwrap().total, 1);
    node.shutdown().await;
    drop(node);

    let node = open(dir.path(), 2).await;
    assert_eq!(search(&node, "mira").await.unwrap().total, 1);
    node.undo_fact(&caller(&node), &fact.id).await.unwrap();
    assert_eq!(names(&node, "mira").await, ["Mira Vale", "Mira Valet"]);
    node.shutdown().await;
}

/// Without its folder, the index is built again. Rules for all customers index them again.
#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_index_is_built_again() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let messages: Vec<Value> = (0..30)
        .map(|number| {
            identify(&number.to_string(), &format!("u-{number}"), &json!({"name": "Ada Fern"}))
        })
        .collect();
    ingest(&node, &messages).await;
    assert_eq!(search(&node, "ada").await.unwrap().total, 30);
    node.shutdown().await;
    drop(node);
    std::fs::remove_dir_all(dir.path().join("search")).unwrap();

    let node = open(dir.path(), 2).await;
    assert_eq!(search(&node, "ada").await.unwrap().total, 30);
    node.shutdown().await;
}

/// A browser that was handed on, a shared one and a kiosk are no customers in either of them.
#[tokio::test(flavor = "multi_thread")]
async fn a_new_index_has_the_customers_of_one_that_followed() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let visits = [
        ("sold", vec![(1, "ada"), (2, "ada"), (20, "bo"), (21, "bo")]),
        ("family", vec![(1, "ada"), (2, "bo"), (3, "ada"), (4, "bo")]),
        ("kiosk", (1..10).zip(["a", "b", "c", "d", "e", "f", "g", "h", "i"]).collect()),
    ];
    // The first search waits for the empty index, so that all messages arrive as changes.
    search(&node, "channel:web").await.unwrap();
    for (browser, logins) in visits {
        let logins = logins.into_iter().map(|(day, user)| (day, Some(format!("user-{user}"))));
        for (day, user) in logins.chain([(10, None), (25, None)]) {
            let page = json!({"type": "page", "messageId": format!("{browser}-{day}"),
                "anonymousId": browser, "userId": user, "context": {"channel": "web"},
                "timestamp": format!("2026-02-{day:02}T10:00:00Z")});
            ingest(&node, &[page]).await;
        }
    }
    let ids = async |node: &Arc<Node>| {
        let found = search(node, "channel:web").await.unwrap();
        (found.total, found.customers.into_iter().map(|one| one.id).collect::<BTreeSet<_>>())
    };
    let followed = ids(&node).await;
    assert_eq!(followed.0, 11);
    node.shutdown().await;
    drop(node);
    std::fs::remove_dir_all(dir.path().join("search")).unwrap();

    let node = open(dir.path(), 2).await;
    assert_eq!(ids(&node).await, followed);
    node.shutdown().await;
}

/// The indexer reads interactions only if a rollup of the profile records a text.
#[tokio::test(flavor = "multi_thread")]
async fn texts_are_found_under_every_anchor_and_after_other_messages() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let track = |id: &str, sender: &str, value: &str, properties: Value| {
        json!({"type": "track", "messageId": id, sender: value, "event": "Contact",
            "properties": properties})
    };
    let has_texts = |key: &str| {
        let workspace = node.local.workspace(caller(&node).workspace).unwrap();
        let context =
            ReadContext::new(&node.local, &workspace, Disclosure::everything(), None).unwrap();
        context.fold(&context.profile(&key.parse().unwrap()).unwrap()).unwrap().has_texts
    };
    let mut login = identify("1", "u-1", &json!({"name": "Mira Vale"}));
    ingest(&node, &[login.clone(), track("2", "userId", "u-1", json!({"text": " "}))]).await;
    assert!(!has_texts("user_id:u-1"));
    // The second browser makes three anchors, whose rollups are added in another way.
    for (browser, property, word) in [("b-1", "note", "flickers"), ("b-2", "subject", "hums")] {
        ingest(&node, &[track("3", "anonymousId", browser, json!({property: word}))]).await;
        login["anonymousId"] = browser.into();
        ingest(&node, &[track("4", "anonymousId", browser, json!({})), login.clone()]).await;
        assert_eq!(names(&node, word).await, ["Mira Vale"], "{word}");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_fails_every_update_is_built_again() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    ingest(&node, &[identify("1", "u-1", &json!({"name": "Mira Vale"}))]).await;
    assert_eq!(names(&node, "vale").await, ["Mira Vale"]);
    node.shutdown().await;
    drop(node);
    // The index can be read, but no writer can open it.
    let old = dir.path().join("search/1");
    std::fs::remove_file(old.join(".tantivy-writer.lock")).unwrap();
    std::fs::create_dir(old.join(".tantivy-writer.lock")).unwrap();

    let node = open(dir.path(), 2).await;
    ingest(&node, &[identify("2", "u-2", &json!({"name": "Robert Vale"}))]).await;
    until("the replacement of the index", || !old.exists()).await;
    assert_eq!(names(&node, "vale").await, ["Mira Vale", "Robert Vale"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_is_behind_shows_no_erased_person() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 1).await;
    let person = |user| identify(user, user, &json!({"firstName": user, "lastName": "Byron"}));
    ingest(&node, &["ada", "bob"].map(person)).await;
    assert_eq!(search(&node, "Byron").await.unwrap().total, 2);
    // The index stays as it is.
    node.stop_workers().await;
    let counters = node.local.counters();
    let audit = RunningWorker::<TokioRuntime>::start(AuditWriter::new(&node.audit), counters);
    let eraser = RunningWorker::<TokioRuntime>::start(Eraser::new(&node.lifecycle), counters);
    let request = ErasureRequest { keys: vec!["user_id:ada".into()], ..ErasureRequest::default() };
    node.lifecycle.erase(&caller(&node), "e", &request).await.unwrap();
    let request = SearchRequest { query: "Byron".to_owned(), ..SearchRequest::default() };
    let mut found = 2;
    for _ in 0..600 {
        found = node
            .search
            .search(&caller(&node), request.clone(), Default::default())
            .await
            .unwrap()
            .customers
            .len();
        if found < 2 {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    assert_eq!(found, 1);
    eraser.stop().await;
    audit.stop().await;
    node.shutdown().await;
}
