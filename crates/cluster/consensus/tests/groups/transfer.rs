//! A group accepts writes again after a transfer of its leadership has timed out.

use std::time::Duration;

use acquaint_consensus::Change;

use crate::ledger::propose;
use crate::wires::Cluster;

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_transfer_leads_to_an_election() {
    let (cluster, [leader, to, other]) = Cluster::of_three().await;
    // No follower can win an election.
    cluster.wires.mute(to);
    cluster.wires.mute(other);
    let group = cluster.group(leader, 0);
    // The caller does not wait for the end.
    let transfer = group.change(Change::TransferLeader { to });
    tokio::time::timeout(Duration::from_secs(2), transfer).await.unwrap_err();
    propose(&group, b"afterwards").await;
}
