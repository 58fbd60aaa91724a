//! Erasure, retention, an undone import and a rebuild fire no entry, also with `backfill`.

use acquaint_api::experience::TransitionKind;
use acquaint_api::imports::{ImportRun, ImportUndoRequest};
use acquaint_ingest::IngestOptions;
use serde_json::{Value, json};

use super::{HOUR, Shop, event, identify, now, typed};
use crate::support::{caller, ingest, try_ingest};

const DAY: i64 = 24 * HOUR;

/// A customer who has ordered under a browser, has signed in, and is active now.
fn buyer(user: &str, ago: i64) -> [Value; 3] {
    let browser = format!("browser-{user}");
    let mut order =
        event(user, "Order Completed", now() - ago, json!({"order_id": user, "total": 5}));
    let mut sign_in = event(user, "Signed In", now() - ago, json!({}));
    order["userId"].take();
    (order["anonymousId"], sign_in["anonymousId"]) = (browser.clone().into(), browser.into());
    [order, sign_in, event(user, "Clicked", now(), json!({}))]
}

async fn fired_entries(shop: &mut Shop) -> Vec<String> {
    let all = shop.transitions().await.into_iter();
    Vec::from_iter(
        all.filter(|one| one.fired && one.kind == TransitionKind::Entered)
            .map(|one| one.profile_id),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_fires_exits_and_no_entry() {
    let mut shop = Shop::new().await;
    let users = Vec::from_iter((0..12).map(|number| format!("buyer-{number}")));
    shop.send(&Vec::from_iter(users.iter().flat_map(|user| buyer(user, 0)))).await;
    for (name, leaf) in [("idle", "did_not"), ("buyers", "did")] {
        let definition = json!({"when": {leaf: "Order Completed"}, "trigger": {"backfill": true}});
        shop.put(name, definition).await.unwrap();
    }
    assert_eq!(fired_entries(&mut shop).await.len(), users.len());
    let (users, stranger) =
        (Vec::from_iter(users.iter().map(String::as_str)), [identify("new", json!({}))]);
    tokio::join!(shop.erase(&users), ingest(&shop.node, &stranger));
    let fired = Vec::from_iter(shop.transitions().await.into_iter().filter(|one| one.fired));
    let (entries, exits): (Vec<_>, Vec<_>) =
        fired.iter().partition(|one| one.kind == TransitionKind::Entered);
    assert_eq!(
        Vec::from_iter(entries.iter().map(|one| one.profile_id.clone())),
        [shop.id("new").await]
    );
    assert!(
        exits.len() == users.len() && exits.iter().all(|one| one.segment == "buyers"),
        "{exits:?}"
    );
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retention_fires_no_entry() {
    let mut shop = Shop::new().await;
    let mut link = identify("bob", json!({}));
    link["anonymousId"] = "tablet".into();
    link["timestamp"] = acquaint_node::Timestamp(now() - 100 * DAY).to_string().into();
    let browsing = json!({"type": "track", "anonymousId": "tablet", "event": "Clicked"});
    // Ada loses her call, and Bob the link to his tablet.
    shop.send(&[event("ada", "Called", now() - 100 * DAY, json!({})), link, browsing]).await;
    shop.send(&["ada", "bob"].map(|user| identify(user, json!({"tier": "gold"})))).await;
    for (name, when, backfill) in [
        ("silent", json!({"did_not": "Called"}), true),
        ("idle", json!({"did_not": "Clicked"}), false),
        ("plain", json!({"trait": "tier", "exists": false}), true),
    ] {
        shop.put(name, json!({"when": when, "trigger": {"backfill": backfill}})).await.unwrap();
    }
    shop.transitions().await;
    let (lifecycle, caller) = (shop.node.lifecycle.clone(), caller(&shop.node));
    lifecycle.set_retention(&caller, typed(json!({"interactionsDays": 30}))).await.unwrap();
    while lifecycle.retention(&caller).await.unwrap().sweeping {
        shop.settle().await;
    }
    let entries = ["entered maintenance"; 3].join(", ");
    assert_eq!(
        shop.told().await,
        format!("audience entered maintenance, {entries}, inherited id_changed")
    );
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_undo_of_an_import_fires_exits_and_no_entry() {
    let mut shop = Shop::new().await;
    // Ada loses the link to the browser with her order.
    let [order, sign_in, click] = buyer("ada", 0);
    let run = ImportRun::random();
    let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
    let imported = [sign_in, event("ada", "Called", now() - DAY, json!({}))];
    try_ingest(&shop.node, &imported, &options).await.unwrap();
    shop.send(&[order, click]).await;
    for (name, when) in
        [("idle", json!({"did_not": "Order Completed"})), ("callers", json!({"did": "Called"}))]
    {
        shop.put(name, json!({"when": when, "trigger": {"backfill": true}})).await.unwrap();
    }
    assert_eq!(fired_entries(&mut shop).await.len(), 1);
    let (node, mut request) = (shop.node.clone(), ImportUndoRequest::default());
    let caller = caller(&node);
    loop {
        let step = node.lifecycle.undo_import(&node.ingest, &caller, run, &request).await.unwrap();
        let Some(next) = step.next else { break };
        request.page = Some(next);
    }
    shop.settle().await;
    let told = shop.told().await;
    assert!(told.contains("entered maintenance") && told.contains("exited!"), "{told}");
    assert!(!told.contains("entered!"), "{told}");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rebuild_fires_exits_and_no_entry() {
    let mut shop = Shop::new().await;
    let definition = json!({"when": {"did_not": "Left"}, "trigger": {"backfill": true}});
    shop.put("here", definition).await.unwrap();
    shop.send(&[identify("ada", json!({}))]).await;
    assert_eq!(shop.told().await, "entered!");
    shop.node.stop_workers().await;
    ingest(&shop.node, &[event("ada", "Left", now(), json!({})), identify("bob", json!({}))]).await;
    shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
    assert_eq!(shop.told().await, "entered maintenance, exited!");
    shop.node.shutdown().await;
}
