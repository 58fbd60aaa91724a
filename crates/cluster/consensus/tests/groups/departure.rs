//! A node drops a group that has moved away, and Raft stays safe without its log.

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_consensus::{Change, Goal};
use acquaint_storage::GroupId;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::{EntryRow, Hosts, LayoutRow, PositionRow, VoteRow};
use acquaint_transport::NodeId;
use serde::{Deserialize, Serialize};

use crate::ledger::{entries, group, propose};
use crate::wires::{Cluster, eventually};

const OLD: NodeId = NodeId(1);
const NEW: NodeId = NodeId(2);

/// The first requests between nodes, in the order of the real ones.
#[derive(Serialize, Deserialize)]
enum Request {
    Append(GroupId, VoteRow, Option<PositionRow>, Vec<EntryRow>, Option<PositionRow>),
    Vote(GroupId, VoteRow, Option<PositionRow>, Option<VoteRow>, bool),
}

impl Stored for Request {
    const NAME: &'static str = "Request";
    const VERSION: u8 = 1;
}

/// The first answers, likewise.
#[derive(Serialize, Deserialize)]
enum Answer {
    Appended,
    Conflict,
    HigherVote(VoteRow),
    Voted { vote: VoteRow, last: Option<PositionRow>, granted: bool },
}

impl Stored for Answer {
    const NAME: &'static str = "Answer";
    const VERSION: u8 = 1;
}

/// Whether the old node accepts a request of the new one.
async fn accepts(cluster: &Cluster, request: Request) -> bool {
    let answer = cluster.wires.send(NEW, OLD, codec::encode(&request).into()).await;
    matches!(codec::decode(&answer), Ok(Answer::Appended | Answer::Voted { granted: true, .. }))
}

fn goal(version: u64, voters: &[NodeId]) -> Goal {
    let hosts = Hosts { voters: voters.iter().map(|node| node.0).collect(), ..Hosts::default() };
    let layout = LayoutRow { version, groups: [(group(0), hosts)].into(), ..LayoutRow::default() };
    Goal { layout, nodes: (1..=3).map(|node| (NodeId(node), format!("node-{node}"))).collect() }
}

/// Gives a layout to some nodes, and waits until they have carried it out.
async fn place(cluster: &Cluster, told: &[NodeId], version: u64, voters: &[NodeId]) {
    for node in told {
        cluster.nodes[node].set_goal(goal(version, voters));
    }
    let wanted: BTreeSet<NodeId> = voters.iter().copied().collect();
    let is_done = |node: &NodeId| {
        let group = cluster.group(*node, 0);
        let members = group.members();
        match wanted.contains(node) {
            true => group.is_local() && members.voters == wanted && !members.is_changing,
            false => group.is_empty(),
        }
    };
    eventually("the group has moved", || told.iter().all(is_done).then_some(())).await;
}

/// A cluster whose only replica has moved to the new node, and its log before the move.
async fn after_a_move() -> (Cluster, Vec<EntryRow>) {
    let mut cluster = Cluster::form(&[OLD], 1).await;
    propose(&cluster.group(OLD, 0), b"before").await;
    let end = cluster.group(OLD, 0).applied() + 1;
    let log = cluster.stores[&OLD].read_log(group(0), 0..end, usize::MAX).unwrap();
    cluster.start(NEW, None).await;
    place(&cluster, &[OLD, NEW], 1, &[NEW]).await;
    (cluster, log.iter().map(|(_, row)| codec::decode(row).unwrap()).collect())
}

async fn restart(cluster: &mut Cluster, node: NodeId) {
    cluster.stop(node).await;
    cluster.start(node, None).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_replica_moves_away_and_back() {
    let (mut cluster, _) = after_a_move().await;
    assert_eq!(propose(&cluster.group(OLD, 0), b"away").await, 2);
    place(&cluster, &[OLD, NEW], 2, &[OLD]).await;
    assert_eq!(entries(&cluster.stores[&OLD], group(0)).count, 2);
    restart(&mut cluster, OLD).await;
    assert_eq!(propose(&cluster.group(OLD, 0), b"back").await, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_host_votes_for_no_shorter_log() {
    let (mut cluster, log) = after_a_move().await;
    cluster.stop(NEW).await;
    let request = |term, last| {
        let vote = VoteRow { term, node: NEW.0, committed: false };
        Request::Vote(group(0), vote, Some(last), None, false)
    };
    let shorter = log.last().unwrap().position;
    let longer = PositionRow { term: 99, node: NEW.0, index: 99 };
    assert!(!accepts(&cluster, request(100, shorter)).await);
    restart(&mut cluster, OLD).await;
    assert!(!accepts(&cluster, request(100, shorter)).await);
    assert!(!accepts(&cluster, request(1, longer)).await, "it has forgotten its vote");
    assert!(accepts(&cluster, request(100, longer)).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn old_entries_do_not_make_a_former_host_the_leader() {
    let (mut cluster, log) = after_a_move().await;
    cluster.stop(NEW).await;
    // In these entries it is the only voter, which would elect itself at the next tick.
    let vote = VoteRow { term: 100, node: NEW.0, committed: true };
    assert!(accepts(&cluster, Request::Append(group(0), vote, None, log, None)).await);
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert!(!cluster.group(OLD, 0).is_leader());
    restart(&mut cluster, OLD).await;
    assert!(!cluster.group(OLD, 0).is_leader());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_no_replica_has_does_not_raise_the_floor() {
    let (cluster, _) = after_a_move().await;
    let (remote, host) = (cluster.group(OLD, 0), cluster.group(NEW, 0));
    remote.wait_applied(1 << 40, Duration::from_millis(100)).await.unwrap_err();
    propose(&host, b"after").await;
    let index = host.applied();
    assert_eq!(remote.wait_applied(index, Duration::from_secs(20)).await.unwrap(), index);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_missed_its_removal_forwards_after_the_drop() {
    let (mut cluster, nodes @ [leader, one, other]) = Cluster::of_three().await;
    propose(&cluster.group(leader, 0), b"before").await;
    cluster.stop(leader).await;
    place(&cluster, &[one, other], 1, &[one, other]).await;
    propose(&cluster.group(one, 0), b"without").await;
    cluster.group(one, 0).change(Change::Remove { node: leader }).await.unwrap();
    cluster.start(leader, None).await;
    place(&cluster, &nodes, 1, &[one, other]).await;
    assert_eq!(propose(&cluster.group(leader, 0), b"after").await, 3);
    assert!(!cluster.group(leader, 0).is_leader());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_is_not_taken_for_an_older_disk() {
    let (cluster, nodes @ [first, second, moved]) = Cluster::of_three().await;
    let transfer = async |from, to| {
        cluster.group(from, 0).change(Change::TransferLeader { to }).await.unwrap();
        propose(&cluster.group(to, 0), b"led").await;
    };
    propose(&cluster.group(first, 0), b"before").await;
    cluster.nodes[&moved].barrier().await.unwrap();
    // Without a layout, the first leader keeps the confirmations of the node.
    transfer(first, second).await;
    place(&cluster, &[second, moved], 1, &[first, second]).await;
    cluster.wires.unplug(moved);
    cluster.nodes[&moved].set_goal(goal(2, &nodes));
    let learner = Change::AddLearner { node: moved, address: format!("node-{moved}") };
    cluster.group(second, 0).change(learner).await.unwrap();
    transfer(second, first).await;
    cluster.wires.plug_in(moved);
    place(&cluster, &nodes, 2, &nodes).await;

    // The same within one term.
    place(&cluster, &nodes, 3, &[first, second]).await;
    place(&cluster, &nodes, 4, &nodes).await;
    assert_eq!(entries(&cluster.stores[&moved], group(0)).count, 3);
    assert_eq!(nodes.map(|node| cluster.nodes[&node].failure()), [None, None, None]);
}
