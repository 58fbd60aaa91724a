//! A leadership leaves the ends of a cut link, and does not return while the link is cut.

use acquaint_consensus::{Change, NodeId};

use crate::wires::{Cluster, eventually};

/// Cuts a link, and checks that every node works through the third one.
async fn check_cut(
    cluster: &Cluster,
    [leader, end, third]: [NodeId; 3],
    cuts: &[(NodeId, NodeId)],
) {
    cluster.wires.set_cuts(cuts);
    // It may be on its way when the cut is noticed.
    cluster.group(end, 0).propose_repeatable("early".into()).await.unwrap();
    let cut = (leader.min(end), leader.max(end));
    for (node, consensus) in &cluster.nodes {
        let group = cluster.group(*node, 0);
        eventually("the third node leads", || (group.leader() == Some(third)).then_some(())).await;
        eventually("the cut is known", || {
            consensus.connectivity().cuts.contains(&cut).then_some(())
        })
        .await;
        group.propose("late".into()).await.unwrap();
        consensus.barrier().await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leadership_moves_to_the_node_that_reaches_all_and_stays() {
    let (cluster, nodes @ [leader, end, third]) = Cluster::of_three().await;
    check_cut(&cluster, nodes, &[(leader, end), (end, leader)]).await;
    let group = cluster.group(third, 0);
    let refusal = group.change(Change::TransferLeader { to: leader }).await.unwrap_err();
    assert!(refusal.to_string().contains("one of its links is cut"), "{refusal}");

    cluster.wires.set_cuts(&[]);
    let is_whole = || cluster.nodes.values().all(|node| node.connectivity().cuts.is_empty());
    eventually("the link is back", || is_whole().then_some(())).await;
    group.change(Change::TransferLeader { to: leader }).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_moves_although_only_the_requests_to_it_are_lost() {
    let (cluster, nodes @ [leader, end, _]) = Cluster::of_three().await;
    check_cut(&cluster, nodes, &[(end, leader)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drained_node_leads_if_no_other_reaches_all() {
    let (cluster, nodes @ [leader, end, third]) = Cluster::of_three().await;
    cluster.nodes[&third].set_leadership_refusal(Some("it is drained"));
    check_cut(&cluster, nodes, &[(leader, end)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_no_node_can_call_hands_over() {
    let (cluster, [leader, one, other]) = Cluster::of_three().await;
    cluster.wires.set_cuts(&[(one, leader), (other, leader)]);
    for node in [one, other] {
        cluster.group(node, 0).propose_repeatable("entry".into()).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_refuses_probes_counts_as_running() {
    let (cluster, nodes @ [leader, end, _]) = Cluster::of_three().await;
    eventually("refused probes", || (cluster.wires.refuse_probes(end) > 30).then_some(())).await;
    cluster.group(end, 0).propose("entry".into()).await.unwrap();
    cluster.nodes[&end].barrier().await.unwrap();
    check_cut(&cluster, nodes, &[(leader, end), (end, leader)]).await;
}
