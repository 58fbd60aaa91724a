//! The audit log: lookups of services are sampled, changes are not, a flood displaces nothing else,
//! and a workspace can refuse answers without a record.

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::ErrorCode;
use acquaint_api::audit::{AuditLine, Surface};
use acquaint_api::profiles::RebuildRequest;
use acquaint_api::tracking::Message;
use acquaint_config::AuditReadsConfig;
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_query::{AuditFilters, LookupOptions};
use futures::FutureExt;

use super::cluster::Cluster;
use super::fairness::{caller_of, two_workspaces};
use super::support::{caller, config, counter, export, ingest, key, lookup, track};

const FAIL_CLOSED: AuditReadsConfig = AuditReadsConfig { reads: 0.0, fail_closed: true };

/// The records of the first workspace, without those of reads of the audit log.
async fn records(node: &Arc<Node>, filters: AuditFilters) -> Vec<AuditLine> {
    let mut chunks = node.reports.audit_log(&caller(node), filters).await.unwrap();
    let mut text = Vec::new();
    while let Some(chunk) = chunks.recv().await {
        text.extend_from_slice(&chunk.unwrap());
    }
    let text = String::from_utf8(text).unwrap();
    let lines = text.lines().map(|line| serde_json::from_str::<AuditLine>(line).unwrap());
    lines.filter(|line| line.action != Action::ReadAudit.as_str()).collect()
}

fn dropped(node: &Node) -> u64 {
    counter(node, "acquaint_audit_dropped_total")
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_majority_a_workspace_that_fails_closed_answers_nothing() {
    let cluster = Cluster::start_configured(1, |config| {
        config.workspaces = two_workspaces(&config.data_dir).workspaces;
        config.workspaces[0].audit = FAIL_CLOSED;
        config.workspaces[1].audit.reads = 1.0;
    })
    .await;
    let node = &cluster.nodes[2];
    ingest(node, &[track("m1", "u", "Seen")]).await;
    lookup(node, "user_id:u").await.unwrap();
    assert_eq!(records(node, AuditFilters::default()).await[0].action, "read_profile");
    cluster.nodes[0].shutdown().await;
    cluster.nodes[1].shutdown().await;

    // The second lookup finds the failure of the first one.
    for _ in 0..2 {
        let refused = lookup(node, "user_id:u").await.unwrap_err();
        assert_eq!(refused.code(), ErrorCode::AuditUnavailable, "{refused}");
        assert!(refused.to_string().contains("registry"), "{refused}");
    }
    let change = node.rebuild_identity(&caller(node), &RebuildRequest::default()).await;
    assert_eq!(change.unwrap_err().code(), ErrorCode::AuditUnavailable);

    // The others get their answers, and the operator the state of the cluster.
    let open = caller_of(node, "loud");
    let unknown = node.query.lookup(&open, &key("user_id:u"), &LookupOptions::default()).await;
    assert_eq!(unknown.unwrap_err().code(), ErrorCode::ProfileNotFound);
    let status = node.audit.audited_read(&caller(node), Action::ReadCluster, node.cluster()).await;
    assert_eq!(status.unwrap().cluster.map(|id| id.len()), Some(32));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_are_sampled_and_changes_are_not() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    let node = Node::open(config.clone()).await.unwrap();
    ingest(&node, &[track("m1", "u", "Seen")]).await;
    node.rebuild_identity(&caller(&node), &RebuildRequest::default()).await.unwrap();
    let look_up = async |node: &Arc<Node>| {
        for _ in 0..400 {
            lookup(node, "user_id:u").await.unwrap();
        }
    };
    look_up(&node).await;
    let found = records(&node, AuditFilters::default()).await;
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!((found[0].action.as_str(), found[0].outcome.as_str()), ("rebuild_identity", "ok"));
    node.shutdown().await;
    drop(node);

    config.workspaces[0].audit.reads = 0.5;
    let node = Node::open(config.clone()).await.unwrap();
    look_up(&node).await;
    node.shutdown().await;
    drop(node);
    // The shutdown has written the last ones.
    config.workspaces[0].audit.reads = 0.0;
    let node = Node::open(config.clone()).await.unwrap();
    let reads = AuditFilters { action: Some(Action::ReadProfile), ..AuditFilters::default() };
    let sampled = records(&node, reads).await.len();
    assert!((100..300).contains(&sampled), "{sampled} of 400");
    assert_eq!(dropped(&node), 0);
    node.shutdown().await;
    drop(node);

    // All records are older than the new retention.
    config.audit.retention_days = 0;
    let node = Node::open(config).await.unwrap();
    while node.audit.prune_audit_records().await.unwrap() {}
    assert_eq!(records(&node, AuditFilters::default()).await, []);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_messages_of_an_export_are_recorded() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 1)).await.unwrap();
    let restores = || AuditFilters { action: Some(Action::RestoreMessages), ..Default::default() };
    ingest(&node, &[track("m1", "u", "Seen")]).await;
    assert_eq!(records(&node, restores()).await, []);
    let exported = export(&node).await;
    let exported = exported.lines().find_map(|line| Message::from_export(line.as_bytes()));
    let messages = vec![exported.unwrap(), Message::from_json(track("m2", "u", "Seen"), None)];
    node.ingest.ingest(&caller(&node), messages, &IngestOptions::default()).await.unwrap();
    let found = records(&node, restores()).await;
    assert_eq!(found.iter().map(|line| line.outcome.as_str()).collect::<Vec<_>>(), ["ok"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dropped_reads_are_counted_and_required_ones_refused() {
    let directory = tempfile::tempdir().unwrap();
    let mut full = config(directory.path(), 1);
    full.disk_free_bytes_min = u64::MAX;
    full.workspaces[0].audit.reads = 1.0;
    let node = Node::open(full.clone()).await.unwrap();
    for _ in 0..3 {
        let unknown = lookup(&node, "user_id:u").await.unwrap_err();
        assert_eq!(unknown.code(), ErrorCode::ProfileNotFound);
    }
    assert_eq!(dropped(&node), 3);
    node.shutdown().await;
    drop(node);

    full.workspaces[0].audit = FAIL_CLOSED;
    let node = Node::open(full).await.unwrap();
    let refused = lookup(&node, "user_id:u").await.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::AuditUnavailable);
    assert!(refused.to_string().contains("the disk is nearly full"), "{refused}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_change_has_an_unknown_outcome() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 1)).await.unwrap();
    let (begin, begun) = tokio::sync::oneshot::channel();
    let never = async {
        begin.send(()).unwrap();
        std::future::pending::<Result<(), Error>>().await
    };
    let caller = caller(&node);
    let change = node.audit.audited_change(&caller, Action::DrainNode.on("2"), never);
    tokio::select! {
        _ = change => unreachable!("it never ends"),
        begun = begun => begun.unwrap(),
    }
    let found = records(&node, AuditFilters::default()).await;
    let outcomes: Vec<_> = found.iter().map(|line| line.outcome.as_str()).collect();
    assert_eq!(outcomes, ["unknown"], "{found:?}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plain_lookup_of_a_service_records_and_allocates_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 1)).await.unwrap();
    ingest(&node, &[track("m1", "u", "Seen")]).await;
    let service = caller(&node);
    let workspace = node.local.workspace(service.workspace).unwrap();
    let allocations = |caller: &Caller| {
        let read = |trail: Option<_>| std::future::ready(Ok(trail.is_some()));
        let mut has_trail = None;
        let memory = allocation_counter::measure(|| {
            let read = node.audit.recorded_read(caller, &workspace, Action::ReadProfile, read);
            has_trail = read.now_or_never().map(Result::unwrap);
        });
        (memory.count_total, has_trail)
    };
    assert_eq!(allocations(&service), (0, Some(false)));
    let (of_agent, has_trail) = allocations(&Caller { surface: Surface::Mcp, ..service });
    assert!(of_agent > 0 && has_trail == Some(true), "the measurement sees a record");

    for _ in 0..100 {
        lookup(&node, "user_id:u").await.unwrap();
    }
    node.audit.flush().await;
    assert!(counter(&node, "acquaint_answer_cache_hits_total") > 0);
    assert_eq!(counter(&node, "acquaint_audit_records_total"), 0);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_of_reads_deletes_only_records_of_its_own_class_and_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.audit.bytes_max = 20_000;
    let node = Node::open(config).await.unwrap();
    let look_up = async |caller: &Caller, user: u32| {
        let key = key(&format!("user_id:u{user}"));
        node.query.lookup(caller, &key, &LookupOptions::default()).await.unwrap_err();
    };
    let console = Caller { surface: Surface::Console, ..caller(&node) };
    node.rebuild_identity(&console, &RebuildRequest::default()).await.unwrap();
    look_up(&console, 0).await;
    let page = Caller { surface: Surface::Page, ..caller(&node) };
    let neighbour = Caller { surface: Surface::Console, ..caller_of(&node, "loud") };
    for user in 0..2_000 {
        look_up(&page, user).await;
        look_up(&neighbour, user).await;
    }
    node.audit.flush().await;

    let found = records(&node, AuditFilters::default()).await;
    let of_console = found.iter().filter(|line| line.surface == Surface::Console);
    let actions = Vec::from_iter(of_console.map(|line| line.action.as_str()));
    assert_eq!(actions, ["rebuild_identity", "read_profile"]);
    assert!((50..500).contains(&found.len()), "{} records", found.len());
    assert_eq!(dropped(&node), 0);
    node.shutdown().await;
}
