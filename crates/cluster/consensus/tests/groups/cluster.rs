//! Three nodes in one process: proposals, loss of the leader, read barriers, new members, digests.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use acquaint_consensus::{Change, Error, TokioRuntime};
use acquaint_storage::{Key, Store};
use acquaint_transport::NodeId;
use bytes::Bytes;
use futures::future::select_all;

use crate::ledger::{entries, group, propose};
use crate::wires::{Cluster, eventually};

const MINUTE: Duration = Duration::from_secs(60);

fn run(test: impl Future<Output = ()>) {
    use acquaint_consensus::Runtime;
    TokioRuntime::run(test);
}

#[test]
fn any_node_takes_proposals_for_every_group() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 3).await;
        for round in 0..10 {
            for node in [1, 2, 3].map(NodeId) {
                for k in 0..3 {
                    let count = propose(&cluster.group(node, k), b"command").await;
                    assert_eq!(count, round * 3 + node.0);
                }
            }
        }
        let forwarded: u64 =
            cluster.nodes.values().map(|node| node.counters().forwarded.get()).sum();
        assert!(forwarded >= 60, "two of three are forwarded: {forwarded}");
        let equal = || {
            let states: Vec<_> =
                cluster.stores.values().map(|store| entries(store, group(0))).collect();
            (states[0].count == 30 && states.iter().all(|state| *state == states[0])).then_some(())
        };
        eventually("the ledgers are equal", equal).await;
    });
}

#[test]
fn what_was_acknowledged_survives_the_loss_of_the_leader() {
    run(async {
        let mut cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let mut acknowledged = 0;
        for _ in 0..3 {
            let leader = cluster.leader(NodeId(1), 0).await;
            for _ in 0..50 {
                acknowledged = propose(&cluster.group(leader, 0), b"before").await;
            }
            cluster.stop(leader).await;
            let other = if leader == NodeId(1) { NodeId(2) } else { NodeId(1) };
            let count = propose(&cluster.group(other, 0), b"after").await;
            assert_eq!(count, acknowledged + 1);
            cluster.start(leader, None).await;
            cluster.group(leader, 0).recovered(MINUTE).await.unwrap();
        }
        for node in [1, 2, 3].map(NodeId) {
            cluster.nodes[&node].barrier().await.unwrap();
            assert_eq!(entries(&cluster.stores[&node], group(0)).count, acknowledged + 1);
        }
    });
}

#[test]
fn a_wait_for_leadership_sleeps_through_entries_and_ends_with_an_election() {
    const ENTRIES: usize = 100;
    run(async {
        let mut cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        // The first leader of a new cluster can be replaced at once.
        propose(&cluster.group(NodeId(1), 0), b"before").await;
        let (leader, followers) = followers(&cluster).await;
        let polls = Arc::new(AtomicUsize::new(0));
        let wait = |node| {
            let (group, polls) = (cluster.group(node, 0), Arc::clone(&polls));
            tokio::spawn(async move {
                let mut led = pin!(group.wait_for_leadership());
                let counted = poll_fn(|context| {
                    polls.fetch_add(1, Ordering::Relaxed);
                    led.as_mut().poll(context)
                });
                counted.await;
                group.is_leader()
            })
        };
        let waits = followers.map(wait);
        for _ in 0..ENTRIES {
            propose(&cluster.group(leader, 0), b"command").await;
        }
        let polls = polls.load(Ordering::Relaxed);
        assert!(polls < ENTRIES / 2, "{polls} polls");

        cluster.stop(leader).await;
        let (is_leader, _, others) = select_all(waits).await;
        assert!(is_leader.unwrap());
        others.iter().for_each(tokio::task::JoinHandle::abort);
    });
}

#[test]
fn a_barrier_on_any_node_shows_what_was_acknowledged_before_it() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 2).await;
        for round in 1..=20 {
            let (writer, reader) = (NodeId(1 + round % 3), NodeId(1 + (round + 1) % 3));
            propose(&cluster.group(writer, 1), b"write").await;
            let reached = cluster.nodes[&reader].barrier().await.unwrap();
            assert_eq!(entries(&cluster.stores[&reader], group(1)).count, round);
            assert_eq!(reached.indexes.len(), 2);
        }
    });
}

#[test]
fn a_node_that_is_cut_off_gives_no_barrier_and_no_proposal() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let leader = cluster.leader(NodeId(1), 0).await;
        propose(&cluster.group(leader, 0), b"before").await;
        cluster.wires.unplug(leader);
        let barrier = cluster.nodes[&leader].barrier().await;
        assert!(barrier.is_err(), "{barrier:?}");
        let other = if leader == NodeId(1) { NodeId(2) } else { NodeId(1) };
        assert_eq!(propose(&cluster.group(other, 0), b"without").await, 2);
        assert_eq!(entries(&cluster.stores[&leader], group(0)).count, 1);
        cluster.wires.plug_in(leader);
        let caught_up = || (entries(&cluster.stores[&leader], group(0)).count == 2).then_some(());
        eventually("the old leader follows", caught_up).await;
    });
}

#[test]
fn leadership_is_handed_over_on_request() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        for to in [2, 3, 1, 2].map(NodeId) {
            cluster.leader(NodeId(1), 0).await;
            cluster.group(NodeId(1), 0).change(Change::TransferLeader { to }).await.unwrap();
            let handed = || (cluster.group(to, 0).leader() == Some(to)).then_some(());
            eventually("it leads", handed).await;
            propose(&cluster.group(NodeId(3), 0), b"after").await;
        }
        let refused =
            cluster.group(NodeId(1), 0).change(Change::TransferLeader { to: NodeId(9) }).await;
        assert!(matches!(refused, Err(Error::Rejected { .. })), "{refused:?}");
    });
}

#[test]
fn a_new_leader_waits_for_the_first_answer_of_its_successor() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        propose(&cluster.group(NodeId(1), 0), b"before").await;
        let (first, [second, third]) = followers(&cluster).await;
        cluster.wires.unplug(third);
        cluster.group(first, 0).change(Change::TransferLeader { to: second }).await.unwrap();
        let group = cluster.group(second, 0);
        group.wait_for_leadership().await;

        let mut handed = pin!(group.change(Change::TransferLeader { to: third }));
        assert!(futures::poll!(handed.as_mut()).is_pending());
        cluster.wires.plug_in(third);
        handed.await.unwrap();
        cluster.group(third, 0).wait_for_leadership().await;
    });
}

#[test]
fn a_new_leader_waits_for_the_first_answer_of_a_learner() {
    run(async {
        let mut cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        propose(&cluster.group(NodeId(1), 0), b"before").await;
        let (first, [second, _]) = followers(&cluster).await;
        let node = NodeId(4);
        cluster.start(node, None).await;
        cluster.wires.unplug(node);
        let learner = Change::AddLearner { node, address: "node-4".to_owned() };
        cluster.group(first, 0).change(learner).await.unwrap();
        cluster.group(first, 0).change(Change::TransferLeader { to: second }).await.unwrap();
        let group = cluster.group(second, 0);
        group.wait_for_leadership().await;
        propose(&group, b"after").await;

        let mut promoted = pin!(group.change(Change::Promote { nodes: BTreeSet::from([node]) }));
        assert!(futures::poll!(promoted.as_mut()).is_pending());
        cluster.wires.plug_in(node);
        promoted.await.unwrap();
        assert!(group.members().voters.contains(&node));
    });
}

/// The leader, and its followers once they are alive and caught up.
async fn followers(cluster: &Cluster) -> (NodeId, [NodeId; 2]) {
    let leader = cluster.leader(NodeId(1), 0).await;
    let heard = || {
        let followers = cluster.group(leader, 0).status().followers;
        let well = followers.iter().filter(|follower| follower.is_caught_up());
        let nodes: Vec<NodeId> = well.map(|follower| follower.node).collect();
        nodes.try_into().ok()
    };
    (leader, eventually("the followers are well", heard).await)
}

#[test]
fn nobody_is_handed_a_leadership_who_does_not_take_it() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let (leader, [one, other]) = followers(&cluster).await;
        let group = cluster.group(leader, 0);
        let term = group.status().term;
        let refused = async |to, part: &str| {
            let refused = group.change(Change::TransferLeader { to }).await;
            match refused {
                Err(Error::Rejected { reason, .. }) => assert!(reason.contains(part), "{reason}"),
                other => panic!("{other:?}"),
            }
        };
        cluster.nodes[&one].set_leadership_refusal(Some("it rests"));
        refused(one, "it rests").await;
        cluster.wires.unplug(other);
        refused(other, "does not answer").await;
        assert_eq!((group.leader(), group.status().term), (Some(leader), term));
        propose(&group, b"it led all the while").await;
        cluster.nodes[&one].set_leadership_refusal(None);
        let to = Change::TransferLeader { to: one };
        group.change(to).await.unwrap();
        assert_eq!(group.leader(), Some(one));
    });
}

#[test]
fn a_leader_that_is_removed_hands_over_first() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let (leader, [one, other]) = followers(&cluster).await;
        let term = cluster.group(leader, 0).status().term;
        let remove = Change::Remove { node: leader };
        cluster.group(one, 0).change(remove).await.unwrap();
        let new = cluster.leader(one, 0).await;
        assert!([one, other].contains(&new), "{new}");
        // The transfer was requested, not forced by an election timeout.
        assert_eq!(cluster.group(new, 0).status().term, term + 1);
        let voters = cluster.group(new, 0).members().voters;
        assert_eq!(voters, BTreeSet::from([one, other]));
    });
}

#[test]
fn a_node_is_not_removed_that_the_majority_needs() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let (leader, [one, other]) = followers(&cluster).await;
        cluster.wires.unplug(other);
        let group = cluster.group(leader, 0);
        let silent = || {
            let followers = group.status().followers;
            let mut silent = followers.iter().filter(|follower| !follower.is_alive());
            silent.next().map(|_| ())
        };
        eventually("it is missed", silent).await;
        let refused = group.change(Change::Remove { node: one }).await;
        match refused {
            Err(Error::Rejected { reason, .. }) => {
                assert!(reason.contains(&format!("node {other} does not answer")), "{reason}");
            }
            other => panic!("{other:?}"),
        }
        group.change(Change::Remove { node: other }).await.unwrap();
    });
}

#[test]
fn a_removal_goes_on_after_a_change_of_the_leader() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        let (first, [second, lost]) = followers(&cluster).await;
        cluster.wires.unplug(lost);
        let group = cluster.group(second, 0);
        group.change(Change::TransferLeader { to: second }).await.unwrap();
        group.wait_for_leadership().await;
        // The removal waits for a first answer of the lost node.
        let (removed, transferred) = tokio::join!(
            group.change(Change::Remove { node: lost }),
            group.change(Change::TransferLeader { to: first }),
        );
        transferred.unwrap();
        removed.unwrap();
        assert!(!cluster.group(first, 0).members().contains(lost));
    });
}

#[test]
fn a_new_node_catches_up_from_a_snapshot_and_votes() {
    run(async {
        let mut cluster = Cluster::form(&[1, 2].map(NodeId), 1).await;
        for _ in 0..300 {
            propose(&cluster.group(NodeId(1), 0), b"before").await;
        }
        for node in [1, 2].map(NodeId) {
            let group = cluster.group(node, 0);
            group.purge().await.unwrap();
            let purged = || group.status().purged.is_some_and(|index| index > 200).then_some(());
            eventually("the log is purged", purged).await;
        }
        cluster.start(NodeId(3), None).await;
        let address = "node-3".to_string();
        let learner = Change::AddLearner { node: NodeId(3), address };
        cluster.group(NodeId(2), 0).change(learner.clone()).await.unwrap();
        let there = || (entries(&cluster.stores[&NodeId(3)], group(0)).count == 300).then_some(());
        eventually("the learner has it all", there).await;
        let installed = || cluster.nodes[&NodeId(3)].counters().snapshots_installed.get();
        eventually("by a snapshot", || (installed() == 1).then_some(())).await;
        let nodes = BTreeSet::from([NodeId(3)]);
        cluster.group(NodeId(1), 0).change(Change::Promote { nodes }).await.unwrap();
        // Repeating the change does nothing.
        cluster.group(NodeId(1), 0).change(learner).await.unwrap();
        // The node may be slightly behind the leader.
        let settled = || {
            let members = cluster.group(NodeId(1), 0).members();
            let are_voters = members.voters == BTreeSet::from([1, 2, 3].map(NodeId));
            (are_voters && members.learners.is_empty() && !members.is_changing).then_some(())
        };
        eventually("the members are settled", settled).await;

        cluster.group(NodeId(3), 0).change(Change::Remove { node: NodeId(1) }).await.unwrap();
        cluster.stop(NodeId(1)).await;
        assert_eq!(propose(&cluster.group(NodeId(3), 0), b"after").await, 301);
        let left = || {
            (cluster.group(NodeId(3), 0).members().voters == BTreeSet::from([NodeId(2), NodeId(3)]))
                .then_some(())
        };
        eventually("node 1 is gone", left).await;
    });
}

#[test]
fn replicas_that_differ_are_found_and_stop() {
    run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        for _ in 0..20 {
            propose(&cluster.group(NodeId(1), 0), b"command").await;
        }
        let leader = cluster.leader(NodeId(1), 0).await;
        let comparison = cluster.group(NodeId(3), 0).compare().await.unwrap();
        assert!(comparison.agrees(), "{comparison:?}");
        assert_eq!(comparison.digests.values().flatten().count(), 3);

        let damaged = if leader == NodeId(1) { NodeId(2) } else { NodeId(1) };
        damage(&cluster.stores[&damaged]);
        let comparison = cluster.group(leader, 0).compare().await.unwrap();
        assert_eq!(comparison.diverged, [damaged]);
        let reason = cluster.nodes[&damaged].failed().await;
        assert!(reason.contains("differs from the other replicas"), "{reason}");
        assert_eq!(cluster.nodes[&leader].failure(), None);
    });
}

/// Changes a row without the machine.
fn damage(store: &Store) {
    let mut batch = store.batch(group(0));
    batch.delete(&Key::Outbox { group: group(0), index: 7, seq: 0 });
    batch.commit().unwrap();
}

#[test]
fn a_command_is_refused_where_nobody_leads() {
    run(async {
        let mut cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        propose(&cluster.group(NodeId(1), 0), b"before").await;
        cluster.stop(NodeId(2)).await;
        cluster.stop(NodeId(3)).await;
        let group = cluster.group(NodeId(1), 0);
        let proposed =
            tokio::time::timeout(Duration::from_secs(3), group.propose(Bytes::from_static(b"x")));
        assert!(!matches!(proposed.await, Ok(Ok(_))), "a minority takes nothing");
    });
}
