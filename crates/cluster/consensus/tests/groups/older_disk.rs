//! A node that returns with an older disk is found as soon as a peer has evidence.

use acquaint_consensus::Change;
use acquaint_transport::NodeId;

use crate::ledger::propose;
use crate::wires::{Cluster, eventually};

async fn write(cluster: &Cluster, node: NodeId) {
    for _ in 0..5 {
        propose(&cluster.group(node, 0), b"entry").await;
    }
}

async fn failure(cluster: &Cluster, node: NodeId) -> String {
    eventually("the node stops", || cluster.nodes[&node].failure()).await
}

/// A leader, and two stopped followers. The last one has confirmed entries that the other one and
/// its own backup lack.
async fn after_a_backup() -> (Cluster, [NodeId; 3], tempfile::TempDir) {
    let (mut cluster, nodes @ [leader, absent, restored]) = Cluster::of_three().await;
    let backup = cluster.back_up(restored).await;
    cluster.stop(absent).await;
    write(&cluster, leader).await;
    cluster.stop(restored).await;
    (cluster, nodes, backup)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_stops_and_is_not_caught_up() {
    let (mut cluster, [leader, absent, restored], backup) = after_a_backup().await;
    cluster.start(absent, None).await;
    cluster.restore(restored, backup).await;
    assert!(failure(&cluster, restored).await.contains("replace this node"));
    // It still answers, because nothing ends its process.
    write(&cluster, leader).await;
    let group = cluster.group(leader, 0);
    let followers = group.status().followers;
    assert!(!followers.iter().find(|one| one.node == restored).unwrap().is_caught_up());
    group.change(Change::TransferLeader { to: restored }).await.unwrap_err();
    write(&cluster, absent).await;
    assert_eq!([leader, absent].map(|node| cluster.nodes[&node].failure()), [None, None]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_leader_recognizes_a_candidate() {
    let (mut cluster, [leader, absent, restored], backup) = after_a_backup().await;
    cluster.start(absent, None).await;
    write(&cluster, leader).await;
    cluster.group(leader, 0).change(Change::TransferLeader { to: absent }).await.unwrap();
    cluster.stop(absent).await;
    cluster.restore(restored, backup).await;
    assert!(failure(&cluster, restored).await.contains("older than its last run"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_entries_that_the_majority_has_lost_stops() {
    let (mut cluster, [leader, absent, restored], backup) = after_a_backup().await;
    cluster.stop(leader).await;
    cluster.start(absent, None).await;
    cluster.restore(restored, backup).await;
    write(&cluster, absent).await;
    cluster.start(leader, None).await;
    assert!(failure(&cluster, leader).await.contains("has lost acknowledged writes"));
    write(&cluster, absent).await;
}
