//! Nothing crosses a workspace, not even between two with the same secret: then the keys of the
//! rows are all that keeps them apart.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::changes::{ChangeBody, ChangesQuery};
use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::tracking::{Message, Report, VerdictKind};
use acquaint_customer_view::TimelineOptions;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_profile::WorkspaceId;
use acquaint_query::LookupOptions;
use serde_json::{Value, json};

use super::support::{caller, config, key, state, try_ingest};

/// The caller of the second workspace, with the rights of the first.
fn stranger(node: &Node) -> Caller {
    Caller { workspace: WorkspaceId(2), source: "stranger".to_owned(), ..caller(node) }
}

fn visits(plan: &str) -> Vec<Value> {
    let visit = |number: u32| {
        json!({"type": "identify", "messageId": format!("m{number}"), "userId": "ada",
            "anonymousId": format!("browser-{}", number % 3), "timestamp": "2026-01-02T03:04:05Z",
            "traits": {"email": "ada@example.com", "plan": plan}})
    };
    (0..12).map(visit).collect()
}

async fn ingest(node: &Node, caller: &Caller, messages: &[Value]) -> Report {
    let messages: Vec<_> =
        messages.iter().map(|message| Message::from_json(message.clone(), None)).collect();
    node.ingest.ingest(caller, messages, &IngestOptions::default()).await.unwrap()
}

/// All changes of the caller's workspace.
async fn changes_since_start(node: &Arc<Node>, caller: &Caller) -> Vec<ChangeBody> {
    let mut query = ChangesQuery { limit: Some(1_000), ..ChangesQuery::default() };
    let mut cursor = node.changes.list(caller, &query).await.unwrap().cursor;
    cursor.groups.clear();
    query.cursor = Some(cursor);
    node.changes.list(caller, &query).await.unwrap().changes
}

/// Everything that a caller can read, as text.
async fn visible(node: &Arc<Node>, caller: &Caller) -> BTreeMap<&'static str, String> {
    let ada = || key("email:ada@example.com");
    let lookup = node.query.lookup(caller, &ada(), &LookupOptions::default()).await;
    let options = TimelineOptions { limit: 100, ..TimelineOptions::default() };
    let timeline = node.query.timeline(caller, ada(), options).await;
    let mut export = node.reports.export(caller).await.unwrap();
    let mut exported = Vec::new();
    while let Some(chunk) = export.recv().await {
        exported.extend_from_slice(&chunk.unwrap());
    }
    BTreeMap::from([
        ("lookup", format!("{lookup:?}")),
        ("timeline", format!("{timeline:?}")),
        ("identifiers", format!("{:?}", node.query.identifiers(caller, ada()).await)),
        ("graph", format!("{:?}", node.query.graph(caller, ada()).await)),
        ("changes", format!("{:?}", changes_since_start(node, caller).await)),
        ("facts", format!("{:?}", node.reports.list_facts(caller).await)),
        ("sources", format!("{:?}", node.reports.list_sources(caller).await)),
        ("findings", format!("{:?}", node.reports.examine_identity(caller).await)),
        ("export", String::from_utf8(exported).unwrap()),
    ])
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_crosses_a_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 2);
    let mut second = config.workspaces[0].clone();
    second.name = "second".to_owned();
    config.workspaces.push(second);
    let node = Node::open(config).await.unwrap();
    let (first, second) = (caller(&node), stranger(&node));
    let nothing = visible(&node, &second).await;

    try_ingest(&node, &visits("gold"), &IngestOptions::default()).await.unwrap();
    let (shown, rows) = (visible(&node, &first).await, state(&node));
    assert_eq!(visible(&node, &second).await, nothing, "seen from the second workspace");

    // The same messages are new there, and a fact about the same identifiers has no effect here.
    let report = ingest(&node, &second, &visits("silver")).await;
    let mut verdicts = report.verdicts.iter().map(|verdict| verdict.verdict);
    assert!(verdicts.all(|verdict| verdict == VerdictKind::Accepted), "{report:?}");
    let fact = FactRequest {
        statement: FactStatement::Block { key: "email:ada@example.com".to_owned() },
        author: "support".to_owned(),
        reason: "a test".to_owned(),
    };
    node.put_fact(&second, &fact).await.unwrap();
    assert_eq!(visible(&node, &first).await, shown, "seen from the first workspace");
    let now = state(&node);
    for (key, row) in &rows {
        assert_eq!(now.get(key), Some(row), "{key}");
    }
    node.shutdown().await;
}
