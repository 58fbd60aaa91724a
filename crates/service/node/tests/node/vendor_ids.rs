//! Vendor ids: who may state them, and the merges that they make.

use acquaint_api::imports::ImportRun;
use acquaint_api::review::{MergeDoubt, MergesQuery};
use acquaint_api::tracking::{Message, VerdictKind};
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use serde_json::{Value, json};

use super::support::{caller, export, ingest, lookup, open, try_ingest};

fn event(vendor_id: &str, user: Option<&str>, email: Option<&str>) -> Value {
    json!({"type": "track", "event": "Called", "messageId": vendor_id, "userId": user,
        "context": {"traits": {"email": email},
            "externalIds": [{"type": "vendor_id", "id": vendor_id}]}})
}

async fn connect(node: &Node, message: Value) -> Result<VerdictKind, Error> {
    let messages = vec![Message::from_connector(message.to_string().as_bytes())];
    let options = IngestOptions::default();
    Ok(node.ingest.ingest_connector(&caller(node), messages, &options).await?.verdicts[0].verdict)
}

async fn import(node: &Node, message: Value) -> VerdictKind {
    let options = IngestOptions { import_run: Some(ImportRun::random()), ..Default::default() };
    try_ingest(node, &[message], &options).await.unwrap().verdicts[0].verdict
}

#[tokio::test(flavor = "multi_thread")]
async fn only_connectors_and_imports_state_them_and_an_export_keeps_them() {
    let directories = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let node = open(directories[0].path(), 1).await;
    ingest(&node, &[event("api:1", Some("ada"), Some("ada@x.example"))]).await;
    import(&node, event("shopify:1", Some("ada"), None)).await;
    connect(&node, event("stripe:A", None, None)).await.unwrap();
    connect(&node, event("stripe:A", None, Some("ada@x.example"))).await.unwrap();
    for (email, verdict) in
        [(None, VerdictKind::Rejected), (Some("b@x.example"), VerdictKind::Accepted)]
    {
        assert_eq!(connect(&node, event("stripe:null", None, email)).await.unwrap(), verdict);
    }

    let copy = open(directories[1].path(), 1).await;
    let text = export(&node).await;
    let messages =
        Vec::from_iter(text.lines().filter_map(|line| Message::from_export(line.as_bytes())));
    copy.ingest.ingest(&caller(&copy), messages, &IngestOptions::default()).await.unwrap();
    for node in [node, copy] {
        let ada = lookup(&node, "vendor_id:stripe:A").await.unwrap();
        let values = ada.identifiers.iter().flatten().map(|one| one.value.as_str());
        let mut values = Vec::from_iter(values);
        values.sort_unstable();
        assert_eq!(values, ["ada", "ada@x.example", "shopify:1", "stripe:A"]);
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_by_a_vendor_id_is_told() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    for (day, user, email) in [(1, Some("ada"), "ada@x.example"), (2, None, "work@y.example")] {
        let mut message = event("stripe:A", user, Some(email));
        message["messageId"] = json!(format!("call-{day}"));
        message["timestamp"] = json!(format!("2026-03-0{day}T08:00:00Z"));
        connect(&node, message).await.unwrap();
    }
    let page = node.reports.list_merges(&caller(&node), &MergesQuery::default()).await.unwrap();
    assert_eq!(page.merges[0].doubts, [MergeDoubt::Guest], "{page:#?}");
    let link = page.merges[0].link.as_ref().unwrap();
    assert_eq!(
        (link.rule.as_str(), link.b.as_str()),
        ("same_asset_layer_0", "email:work@y.example")
    );
    assert_eq!(link.since.time.as_deref(), Some("2026-03-02T08:00:00.000Z"));
    node.shutdown().await;
}
