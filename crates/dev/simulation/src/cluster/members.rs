//! Reconciles the members of every group with the desired members, one change at a time.

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_consensus::{Change, Error, Members, NodeId, Runtime};
use acquaint_storage::GroupId;

use crate::cluster::Cluster;
use crate::runtime::{self, HostRuntime};

const PAUSE: Duration = Duration::from_millis(300);
/// The timeout of one change.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(25);

/// Runs until the simulation ends.
pub(crate) async fn run(cluster: Cluster) {
    loop {
        runtime::wait(PAUSE).await;
        for group in cluster.settings.groups() {
            if let Some((node, change)) = next(&cluster, group) {
                cluster.trace.say(&format!("ask node {node} of {group}: {change:?}"));
                let changed = make(&cluster, node, group, change);
                let changed = HostRuntime::timeout(CHANGE_TIMEOUT, changed).await;
                cluster.trace.say(&format!("{group}: {changed:?}"));
            }
        }
        retire(&cluster).await;
    }
}

/// Whether every group has the desired members.
pub(crate) fn are_as_desired(cluster: &Cluster) -> bool {
    let desired = cluster.desired();
    cluster.settings.groups().all(|group| {
        members(cluster, group).is_some_and(|members| {
            members.voters == desired && members.learners.is_empty() && !members.is_changing
        })
    })
}

/// The members of a group, according to its leader.
pub(crate) fn members(cluster: &Cluster, group: GroupId) -> Option<Members> {
    cluster.leader(group).map(|(_, group)| group.members())
}

/// The next change of a group, and the node that receives the request.
fn next(cluster: &Cluster, group: GroupId) -> Option<(NodeId, Change)> {
    let (leader, leading) = cluster.leader(group)?;
    let members = leading.members();
    let desired = cluster.desired();
    let node = leader.node;
    let has_layouts = cluster.settings.has_layouts;
    let is_everywhere = !has_layouts || !matches!(group, GroupId::Anchors(_));
    if is_everywhere && let Some(&new) = desired.iter().find(|node| !members.contains(**node)) {
        let address = format!("node-{new}");
        return Some((node, Change::AddLearner { node: new, address }));
    }
    if has_layouts {
        // The moves do the rest, but a lost node cannot ask to leave.
        let lost = members.learners.difference(&desired).next()?;
        return Some((node, Change::Remove { node: *lost }));
    }
    let learners: BTreeSet<NodeId> = members.learners.intersection(&desired).copied().collect();
    if !learners.is_empty() {
        return Some((node, Change::Promote { nodes: learners }));
    }
    let all = members.voters.union(&members.learners);
    let unwanted = all.copied().find(|node| !desired.contains(node));
    if let Some(old) = unwanted {
        return Some((node, Change::Remove { node: old }));
    }
    // An interrupted change is completed by requesting it again.
    let nodes = members.voters.clone();
    members.is_changing.then_some((node, Change::Promote { nodes }))
}

async fn make(
    cluster: &Cluster,
    node: NodeId,
    group: GroupId,
    change: Change,
) -> Option<Result<u64, Error>> {
    let changed = cluster.at(node, move |running| async move {
        match running.group(group) {
            Some(group) => group.change(change).await,
            None => Err(Error::NotLeader { group, leader: None }),
        }
    });
    changed.await
}

/// Stops nodes that no longer belong to any group.
async fn retire(cluster: &Cluster) {
    if cluster.settings.has_layouts || !are_as_desired(cluster) {
        return;
    }
    let desired = cluster.desired();
    for node in cluster.nodes() {
        if !desired.contains(&node) {
            cluster.stop(node).await;
            cluster.wipe(node);
        }
    }
}
