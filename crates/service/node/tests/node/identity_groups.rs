//! Workspaces in several identity groups have the answers of one group, and do not wait for the
//! groups of others.

use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use acquaint_access::Caller;
use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::tracking::Message;
use acquaint_backup::{Archive, BackupKey, RestoreOptions, RestorePlan, Survivor, Target};
use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_ingest::{Ack, IngestOptions};
use acquaint_node::{AdmittedNode, Node};
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{Hosts, LayoutRow};
use acquaint_storage::{GroupId, KeyRange, Order};
use acquaint_testing::export_without_sequences;
use futures::future::try_join_all;
use serde_json::json;

use super::cluster::{Cluster, addresses, member_config};
use super::support::{caller, config, export_of, until};

fn spread(mut config: Config, identity_groups: u16, workspaces: usize) -> Config {
    config.identity_groups = identity_groups;
    for number in config.workspaces.len()..workspaces {
        let mut next = config.workspaces[0].clone();
        next.name = format!("shop-{number}");
        config.workspaces.push(next);
    }
    config
}

fn caller_of(node: &Node, workspace: u32) -> Caller {
    Caller { workspace: WorkspaceId(workspace), ..caller(node) }
}

/// Sends six messages with new evidence.
async fn send(node: &Node, workspace: u32, round: u32, ack: Ack) -> Result<(), Error> {
    let messages = Vec::from_iter((0..6).map(|number| {
        let id = format!("{workspace}-{round}-{number}");
        let json = json!({"type": "identify", "messageId": id, "anonymousId": format!("browser-{id}"),
            "userId": format!("user-{number}"), "timestamp": "2026-01-02T03:04:05Z"});
        Message::from_json(json, None)
    }));
    let options = IngestOptions { ack, ..IngestOptions::default() };
    Box::pin(node.ingest.ingest(&caller_of(node, workspace), messages, &options)).await.map(drop)
}

async fn send_to_all(node: &Node, round: u32) {
    try_join_all((1..=4).map(|id| send(node, id, round, Ack::Durable))).await.unwrap();
}

async fn exports(node: &Arc<Node>) -> Vec<String> {
    node.local.catch_up().await.unwrap();
    let mut exports = Vec::new();
    for workspace in 1..=4 {
        let export = export_of(node, &caller_of(node, workspace)).await;
        exports.push(String::from_utf8(export_without_sequences(export)).unwrap());
    }
    exports
}

/// The exports of one group after two rounds.
async fn expected() -> Vec<String> {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(spread(config(directory.path(), 2), 1, 4)).await.unwrap();
    send_to_all(&node, 0).await;
    send_to_all(&node, 1).await;
    let exports = exports(&node).await;
    node.shutdown().await;
    exports
}

/// The numbers of the groups of all workspaces.
fn groups(node: &Node) -> String {
    let all = node.list_workspaces().unwrap().workspaces;
    all.iter().map(|one| one.identity_group.trim_start_matches("identity-")).collect()
}

async fn close(node: Arc<Node>) {
    node.shutdown().await;
    let store = node.local.store().clone();
    drop(node);
    until("the release of the store", || !store.is_shared()).await;
}

async fn wait_for_base(node: &Node) {
    let asked = Some(node.backup.request().unwrap().time);
    until("a base", || node.backup.status().base >= asked).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_gets_groups_by_a_restart_and_a_restore() {
    let directory = tempfile::tempdir().unwrap();
    let [own, restored, backup, key_file] =
        ["own", "restored", "backup", "key"].map(|name| directory.path().join(name));
    let key = BackupKey::create(&key_file).unwrap();
    let mut first = config(&own, 2);
    first.backup.url = format!("file://{}", backup.display());
    first.backup.key_file = key_file.display().to_string();
    let target = Target::new(first.backup.url.parse().unwrap(), key).unwrap();
    let node = Node::open(spread(first.clone(), 1, 2)).await.unwrap();
    send(&node, 1, 0, Ack::default()).await.unwrap();
    let position = node.local.position();
    wait_for_base(&node).await;
    close(node).await;

    let node = Node::open(spread(first, 3, 4)).await.unwrap();
    assert_eq!(groups(&node), "0012");
    node.local.wait_position(&position).await.unwrap();
    send_to_all(&node, 0).await;
    wait_for_base(&node).await;
    // The node stops with rows that one group has not received.
    stop_deliveries(&node, "identity-1").await;
    send_to_all(&node, 1).await;
    close(node).await;

    let archive = Archive::current(Archive::find(&target, "").await.unwrap()).await.unwrap();
    let (data_dir, identity_groups) = (restored.clone(), Some(4));
    let options = RestoreOptions { data_dir, identity_groups, ..RestoreOptions::default() };
    let plan = RestorePlan::read(archive, &options, |_, _| {}).await.unwrap();
    tokio::task::spawn_blocking(move || plan.restore(&options, |_, _| {})).await.unwrap().unwrap();
    let expected = expected().await;
    let check = async |path: &Path, assigned: &str| {
        let node = Node::open(spread(config(path, 2), 1, 5)).await.unwrap();
        assert_eq!(groups(&node), assigned);
        send(&node, 5, 0, Ack::default()).await.unwrap();
        assert_eq!(exports(&node).await, expected);
        close(node).await;
    };
    check(&own, "00121").await;
    check(&restored, "00123").await;
    Survivor::open(&own).unwrap().recover().unwrap();
    check(&own, "00121").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_nodes_of_a_cluster_learn_the_groups_and_cannot_add_any() {
    let mut configs = Vec::new();
    let mut cluster = Cluster::start_configured(2, |config| {
        *config = spread(config.clone(), if configs.is_empty() { 3 } else { 1 }, 4);
        configs.push(config.clone());
    })
    .await;
    send_to_all(&cluster.nodes[1], 0).await;
    cluster.restart_configured(2, |_| ()).await;
    send_to_all(&cluster.nodes[2], 1).await;
    let expected = expected().await;
    for node in &cluster.nodes {
        assert_eq!(groups(node), "0120");
        assert_eq!(exports(node).await, expected);
    }
    let statement =
        FactStatement::MustLink { a: "user_id:user-0".to_owned(), b: "user_id:user-1".to_owned() };
    let fact = FactRequest { statement, author: "support".to_owned(), reason: "a call".to_owned() };
    cluster.nodes[1].put_fact(&caller_of(&cluster.nodes[1], 3), &fact).await.unwrap();
    let changed = exports(&cluster.nodes[2]).await;
    assert_eq!([0, 1, 2, 3].map(|at| changed[at] != expected[at]), [false, false, true, false]);

    let directory = tempfile::tempdir().unwrap();
    let larger = spread(member_config(directory.path(), 2), 4, 4);
    let admission = cluster.nodes[0].admit_node(addresses(&larger)).await.unwrap();
    let refused = AdmittedNode::claim(&larger, &admission).await.unwrap_err().to_string();
    assert!(refused.contains("the cluster has 3, this node 4"), "{refused}");
    close(cluster.nodes.remove(0)).await;
    let refused = Node::open(spread(configs.remove(0), 4, 4)).await.err().unwrap().to_string();
    assert!(refused.contains("restore --identity-groups 4"), "{refused}");
    cluster.shutdown().await;
}

/// No further command with evidence reaches the group, as if it had no leader.
async fn stop_deliveries(node: &Node, group: &str) {
    for worker in node.local.replica().workers() {
        if worker.status().name.ends_with(group) {
            worker.stop().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_idle_or_stalled_group_holds_no_other_back() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = spread(config(directory.path(), 1), 3, 4);
    config.ingest.outbox_rows_max = 50;
    let node = Node::open(config.clone()).await.unwrap();
    send_to_all(&node, 0).await;
    node.local.catch_up().await.unwrap();
    stop_deliveries(&node, "identity-1").await;
    let idle = || node.local.group(GroupId::Identity(2)).unwrap().applied();
    let (begun, before) = (Instant::now(), idle());
    for round in 1..20 {
        send(&node, 1, round, Ack::Durable).await.unwrap();
        node.local.catch_up().await.unwrap();
    }
    assert!(idle() - before <= 2 + begun.elapsed().as_secs() / 2, "an entry in two seconds");
    let outbox = KeyRange::outbox(GroupId::Anchors(0));
    let rows =
        || node.local.store().view().scan_keys(&outbox, Order::Ascending, 999).unwrap().len();
    until("a trim", || rows() == 1).await;

    send(&node, 2, 1, Ack::Durable).await.unwrap();
    for round in 20..30 {
        send(&node, 1, round, Ack::default()).await.unwrap();
    }
    let refused = send(&node, 2, 2, Ack::default()).await.unwrap_err().to_string();
    assert!(refused.contains("ingest.outbox_rows_max"), "{refused}");
    let anchors = || node.local.group(GroupId::Anchors(0)).unwrap().applied();
    let before = anchors();
    until("the next trim", || anchors() > before).await;
    close(node).await;
    let node = Node::open(config).await.unwrap();
    assert_eq!(exports(&node).await[1], expected().await[1], "its rows have stayed");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_the_outbox_does_not_wait_for_an_idle_group() {
    let cluster = Cluster::start_configured(1, |one| *one = spread(one.clone(), 3, 4)).await;
    let (host, other, anchors) = (&cluster.nodes[0], &cluster.nodes[2], GroupId::Anchors(0));
    let hosts = Hosts { voters: [host.local.id().0].into(), ..Hosts::default() };
    let groups = [(anchors, hosts)].into();
    let layout = LayoutRow { version: 1, replicas: 1, groups, ..LayoutRow::default() };
    host.local.register(RegistryCommand::SetLayout(layout)).await.unwrap();
    until("the move", || !other.local.group(anchors).unwrap().is_local()).await;
    send_to_all(other, 0).await;
    other.local.catch_up().await.unwrap();
    for node in &cluster.nodes {
        stop_deliveries(node, "identity-1").await;
    }
    send(other, 3, 1, Ack::Durable).await.unwrap();
    assert_eq!(exports(other).await[2], expected().await[2]);
    cluster.shutdown().await;
}
