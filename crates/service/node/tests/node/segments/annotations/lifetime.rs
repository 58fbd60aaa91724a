//! An annotation comes only from a model or an export, and ends with its original or its source.

use acquaint_api::Service;
use acquaint_api::imports::{ImportRun, ImportUndoRequest};
use acquaint_api::tracking::{Message, Note, Recorded, Report, VerdictKind};
use acquaint_error::Error;
use acquaint_ingest::{IngestOptions, Occasion};
use acquaint_node::Node;
use serde_json::json;

use super::{answers, chat, profile};
use crate::cluster::Cluster;
use crate::segments::{HOUR, Shop, typed};
use crate::support::{caller, export, ingest, state, try_ingest, until};

/// The number of rows with a trace of an annotation.
fn traces(node: &Node) -> usize {
    state(node).values().filter(|row| row.contains("model:small")).count()
}

async fn import(node: &Node, export: &str) -> Result<Report, Error> {
    let lines = export.lines().filter_map(|line| Message::from_export(line.as_bytes()));
    node.ingest.ingest(&caller(node), Vec::from_iter(lines), &IngestOptions::default()).await
}

async fn revoke(shop: &Shop, source: &str) -> String {
    let fact = json!({"kind": "revoke_statements", "source": source, "author": "a", "reason": "b"});
    shop.service.state_fact(&typed(fact)).await.unwrap().id
}

async fn scores(shop: &Shop, user: &str) -> u64 {
    profile(&shop.service, user).await["emotion"]["n"].as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn it_is_deleted_with_its_original_also_when_it_is_late() {
    let (shop, run) = (Shop::new().await, ImportRun::random());
    let (node, caller) = (&shop.node, caller(&shop.node));
    let (mut imported, mut reduced) = (chat("imported", 0), chat("reduced", 2_400 * HOUR));
    reduced["context"] = json!({"traits": {"tier": "gold"}});
    let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
    try_ingest(node, std::slice::from_ref(&imported), &options).await.unwrap();
    shop.send(&[chat("erased", 0), chat("expired", 2_400 * HOUR), reduced]).await;
    let late = answers(node);
    assert_eq!((shop.annotate(Occasion::Live).await, traces(node)), (4, 4));

    shop.erase(&["erased"]).await;
    assert_eq!(traces(node), 3);
    node.lifecycle.set_retention(&caller, typed(json!({"interactionsDays": 30}))).await.unwrap();
    until("the sweep", || traces(node) == 1).await;
    let mut request = ImportUndoRequest::default();
    while let Some(next) =
        node.lifecycle.undo_import(&node.ingest, &caller, run, &request).await.unwrap().next
    {
        request.page = Some(next);
    }
    imported["properties"]["text"] = "Other words under the same id".into();
    shop.send(&[imported]).await;
    assert_eq!((shop.store("small", Occasion::Live, late).await, traces(node)), (0, 0));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn it_follows_merges_and_revocations() {
    let mut shop = Shop::new().await;
    shop.send(&[chat("ada", 0), chat("bob", 1)]).await;
    let (link, mut late) = (shop.link("ada", "bob").await.unwrap(), answers(&shop.node));
    shop.store("small", Occasion::Live, late.split_off(1)).await;
    shop.put("leaving", json!({"when": {"measure": "leaving", "is": true}})).await.unwrap();

    let fact = revoke(&shop, "model:small").await;
    shop.store("small", Occasion::Live, late).await;
    let seen = profile(&shop.service, "ada").await.to_string();
    assert!(!seen.contains("annotation") && !seen.contains("inferred"), "{seen}");
    assert_eq!(export(&shop.node).await.matches(r#""revoked":true"#).count(), 2);
    shop.transitions().await;
    shop.service.undo_fact(&fact).await.unwrap();
    assert_eq!((scores(&shop, "ada").await, &*shop.news().await), (2, "entered rebuild"));

    shop.service.undo_fact(&link).await.unwrap();
    assert_eq!((scores(&shop, "ada").await, scores(&shop, "bob").await), (1, 1));

    assert_eq!(shop.store("large", Occasion::History, answers(&shop.node)).await, 0);
    revoke(&shop, "model:small").await;
    assert_eq!(shop.store("large", Occasion::History, answers(&shop.node)).await, 2);
    assert_eq!(shop.members("leaving").await.len(), 2);
    revoke(&shop, &caller(&shop.node).source).await;
    assert!(shop.members("leaving").await.is_empty());
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_has_it_and_no_sender_and_no_mixed_cluster() {
    let shop = Shop::new().await;
    let forged = json!({"messageId": "a", "source": "model:small", "leaving": true});
    let mut message = chat("ada", 0);
    message["context"] = json!({Recorded::ANNOTATION: forged});
    message["annotation"] = forged;
    assert_eq!(ingest(&shop.node, &[message]).await.verdicts[0].notes, [Note::ValueDropped]);
    assert_eq!(traces(&shop.node), 0);
    shop.annotate(Occasion::Live).await;
    let exported = export(&shop.node).await;
    let report = import(&shop.node, &exported.replace("-0.9", "-9")).await.unwrap();
    assert_eq!(report.verdicts[0].verdict, VerdictKind::Rejected);

    let cluster = Cluster::start(1).await;
    let node = cluster.nodes[1].clone();
    import(&node, &exported).await.unwrap();
    assert_eq!(export(&node).await, exported);
    until("every replica", || cluster.nodes.iter().all(|one| traces(one) == 1)).await;
    cluster.shutdown().await;
    shop.node.shutdown().await;
}
