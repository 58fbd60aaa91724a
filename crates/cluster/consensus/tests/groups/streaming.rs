//! A snapshot on its way to a new member: its rate, its log, a broken connection, a scrub, a
//! restart.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_consensus::{Change, Goal, NodeId};
use acquaint_storage::row::LayoutRow;

use crate::ledger::{entries, group, propose};
use crate::wires::{Cluster, RECEIVER_LOG_BYTES_MAX, eventually};

const LEADER: NodeId = NodeId(1);
const NEW: NodeId = NodeId(2);

/// A cluster with a transfer that would take about a minute.
async fn slow_transfer() -> Cluster {
    let mut cluster = Cluster::form(&[LEADER], 1).await;
    write_and_purge(&cluster).await;
    set_rate(&cluster, 16);
    cluster.start(NEW, None).await;
    let learner = Change::AddLearner { node: NEW, address: "node-2".to_owned() };
    cluster.group(LEADER, 0).change(learner).await.unwrap();
    eventually("pages arrive", || sent(&cluster).filter(|bytes| *bytes > 0)).await;
    cluster
}

async fn write_and_purge(cluster: &Cluster) {
    for _ in 0..50 {
        propose(&cluster.group(LEADER, 0), b"entry").await;
    }
    cluster.group(LEADER, 0).purge().await.unwrap();
}

fn set_rate(cluster: &Cluster, bytes_per_second_max: u64) {
    let layout = LayoutRow { bytes_per_second_max, ..LayoutRow::default() };
    cluster.nodes[&LEADER].set_goal(Goal { layout, nodes: BTreeMap::new() });
}

fn sent(cluster: &Cluster) -> Option<u64> {
    cluster.group(LEADER, 0).status().followers.first()?.snapshot_bytes
}

fn folders(cluster: &Cluster, node: NodeId) -> usize {
    cluster.stores[&node].snapshot_dir(group(0), "").read_dir().map_or(0, Iterator::count)
}

/// Lifts the limit, waits for the end of the transfer, and returns its failed attempts.
async fn complete(cluster: &Cluster) -> u64 {
    set_rate(cluster, 0);
    let of = |node| entries(&cluster.stores[&node], group(0));
    let has_all = || (of(NEW) == of(LEADER) && sent(cluster).is_none()).then_some(());
    eventually("the new member has it all", has_all).await;
    assert_eq!(cluster.nodes[&NEW].counters().snapshots_installed.get(), 1);
    assert_eq!(folders(cluster, NEW), 0);
    cluster.nodes[&LEADER].counters().snapshots_failed.get()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_keeps_its_log_and_continues_after_a_broken_connection() {
    let cluster = slow_transfer().await;
    cluster.wires.unplug(NEW);
    write_and_purge(&cluster).await;
    tokio::time::sleep(Duration::from_millis(600)).await;
    assert_eq!([LEADER, NEW].map(|node| folders(&cluster, node)), [0, 1]);
    cluster.wires.plug_in(NEW);
    assert_eq!(complete(&cluster).await, 0);
}

/// Writes twice as much as a leader keeps for a receiver, and returns the first index.
async fn write_much(cluster: &Cluster, leader: NodeId) -> u64 {
    let ledger = cluster.group(leader, 0);
    let first = ledger.own_applied() + 1;
    for _ in 0..64 {
        let command = vec![7; usize::try_from(RECEIVER_LOG_BYTES_MAX / 32).unwrap()];
        ledger.propose(command.into()).await.unwrap();
    }
    first
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_begins_again_when_its_log_exceeds_the_bound() {
    let cluster = slow_transfer().await;
    let first = write_much(&cluster, LEADER).await;
    let ledger = cluster.group(LEADER, 0);
    assert!(ledger.purge().await.unwrap() > Some(first));
    eventually("the purge", || (ledger.status().purged > Some(first)).then_some(())).await;
    assert_eq!(complete(&cluster).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_that_stays_behind_does_not_prevent_purges() {
    let (cluster, [leader, slow, _]) = Cluster::of_three().await;
    let ledger = cluster.group(leader, 0);
    cluster.wires.slow_down(slow);
    let first = write_much(&cluster, leader).await;
    for _ in 0..1_000 {
        if ledger.status().purged > Some(first) {
            return;
        }
        // The member never reaches the index of the last purge.
        for _ in 0..5 {
            propose(&ledger, b"entry").await;
        }
        ledger.purge().await.unwrap();
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    panic!("the log still begins at {:?}", ledger.status().purged);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scrub_of_the_sender_ends_an_older_transfer() {
    let cluster = slow_transfer().await;
    let ledger = cluster.group(LEADER, 0);
    propose(&ledger, b"erasure").await;
    ledger.scrub_log(ledger.own_applied()).await.unwrap();
    assert_eq!(complete(&cluster).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_begins_again_after_a_restart_of_the_receiver() {
    let mut cluster = slow_transfer().await;
    cluster.stop(NEW).await;
    cluster.start(NEW, None).await;
    assert!(complete(&cluster).await > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scrub_of_the_receiver_removes_what_has_arrived() {
    let cluster = slow_transfer().await;
    let through = cluster.group(LEADER, 0).own_applied();
    assert!(cluster.group(NEW, 0).scrub_log(through).await.unwrap());
    assert_eq!(folders(&cluster, NEW), 0);
    assert_eq!(complete(&cluster).await, 1);
}
