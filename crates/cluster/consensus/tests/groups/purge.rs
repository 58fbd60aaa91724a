//! A purge removes only applied entries, and keeps as many as configured.

use std::fs;
use std::path::Path;
use std::time::Duration;

use acquaint_consensus::{Consensus, Group, LogHold, TokioRuntime};

use crate::ledger::{entries, group, open, options, propose};
use crate::wires::{Cluster, eventually};

const KEEP: u64 = 10;

async fn purged(group: &Group<TokioRuntime>) -> u64 {
    for _ in 0..500 {
        if let Some(purged) = group.status().purged {
            return purged;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("nothing was purged");
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let to = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            copy(&entry.path(), &to);
        } else {
            fs::copy(entry.path(), to).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_of_large_commands_is_bounded_in_bytes() {
    const BYTES_MAX: u64 = 100 << 10;
    static LARGE: [u8; 4 << 10] = [7; 4 << 10];
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let bounded = |store| {
        let mut bounded = options(store, 1);
        bounded.log_keep_bytes_max = BYTES_MAX;
        bounded
    };
    let node: Consensus<TokioRuntime> = Consensus::start(bounded(&store)).await.unwrap();
    let ledger = node.group(group(0)).unwrap();
    propose(ledger, &LARGE).await;
    assert_eq!(ledger.purge().await.unwrap(), None, "there is room");
    for _ in 0..99 {
        propose(ledger, &LARGE).await;
    }
    // Counted since the start, and again after a restart.
    let kept = |applied: u64, through: Option<u64>| applied - through.unwrap();
    let room = BYTES_MAX / LARGE.len() as u64;
    let applied = ledger.applied();
    node.shutdown().await;
    let node: Consensus<TokioRuntime> = Consensus::start(bounded(&store)).await.unwrap();
    let ledger = node.group(group(0)).unwrap();
    let through = ledger.purge().await.unwrap();
    assert!(kept(applied, through) <= room && kept(applied, through) >= room - 4);
    for _ in 0..50 {
        propose(ledger, &LARGE).await;
    }
    let through = ledger.purge().await.unwrap();
    let kept = kept(ledger.applied(), through);
    assert!(kept <= room && kept >= room - 4, "{kept} of {room}");
    assert_eq!(entries(&store, group(0)).count, 150);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purge_never_passes_what_is_durable() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let mut keeping = options(&store, 1);
    keeping.log_keep_entries = KEEP;
    let node: Consensus<TokioRuntime> = Consensus::start(keeping).await.unwrap();
    let ledger = node.group(group(0)).unwrap();
    assert_eq!(ledger.purge().await.unwrap(), None, "there is too little to purge");
    for _ in 0..100 {
        propose(ledger, b"command").await;
    }
    let through = ledger.purge().await.unwrap();
    assert_eq!(through, Some(ledger.applied() - KEEP));
    assert_eq!(Some(purged(ledger).await), through);
    let applied = propose(ledger, b"command").await;

    // A copy of the files as a kill would leave them: without a flush.
    let crashed = tempfile::tempdir().unwrap();
    copy(directory.path(), crashed.path());
    node.shutdown().await;

    let store = open(crashed.path());
    let node: Consensus<TokioRuntime> = Consensus::start(options(&store, 1)).await.unwrap();
    let ledger = node.group(group(0)).unwrap();
    assert_eq!(entries(&store, group(0)).count, applied);
    assert!(ledger.applied() >= purged(ledger).await + KEEP);
    assert!(store.read_log(group(0), 0..1, usize::MAX).is_err(), "the front is gone");
    assert_eq!(propose(ledger, b"command").await, applied + 1);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_keeps_entries_up_to_its_limit() {
    let directory = tempfile::tempdir().unwrap();
    let mut short = options(&open(directory.path()), 1);
    short.log_keep_entries = KEEP;
    let node: Consensus<TokioRuntime> = Consensus::start(short).await.unwrap();
    let ledger = node.group(group(0)).unwrap();
    for _ in 0..40 {
        propose(ledger, b"entry").await;
    }
    let usual = Some(ledger.applied() - KEEP);
    for (from, bytes_max, through) in [(0, 1 << 20, None), (5, 1 << 20, Some(4)), (5, 100, usual)] {
        ledger.hold_log(Some(LogHold { from, bytes_max }));
        assert_eq!(ledger.purge().await.unwrap(), through);
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_shrinks_only_when_every_member_has_its_entries() {
    static LARGE: [u8; 300 << 10] = [7; 300 << 10];
    let (mut cluster, nodes @ [leader, follower, absent]) = Cluster::of_three().await;
    cluster.stop(absent).await;
    propose(&cluster.group(leader, 0), &LARGE).await;
    let last = cluster.group(leader, 0).applied();
    for node in [leader, follower] {
        cluster.nodes[&node].shrink().await;
        assert_eq!(cluster.group(node, 0).status().purged, None);
    }
    cluster.start(absent, None).await;
    let has_it = |node: &_| cluster.group(*node, 0).applied() >= last;
    eventually("every member has the entry", || nodes.iter().all(has_it).then_some(())).await;
    for node in nodes {
        cluster.nodes[&node].shrink().await;
        assert!(purged(&cluster.group(node, 0)).await >= last);
    }
    assert_eq!(propose(&cluster.group(follower, 0), b"after the purge").await, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_snapshot_begins_for_a_member_that_is_down() {
    let (mut cluster, [leader, _, absent]) = Cluster::of_three().await;
    cluster.stop(absent).await;
    let ledger = cluster.group(leader, 0);
    for _ in 0..3 * KEEP {
        propose(&ledger, b"entry").await;
    }
    ledger.purge().await.unwrap();
    let failed = || cluster.nodes[&leader].counters().snapshots_failed.get();
    eventually("the leader tries a snapshot", || (failed() > 0).then_some(())).await;
    assert!(ledger.status().followers.iter().all(|one| one.snapshot_bytes.is_none()));
}
