//! The end of all moves: the members are those of the layout, and former hosts are empty.

use std::collections::BTreeSet;

use acquaint_consensus::NodeId;
use acquaint_storage::{Error, GroupId, Order, Read, SlotMap, Store};

use crate::cluster::{Cluster, members};

/// The first difference between the cluster and its last layout.
pub(crate) fn pending(cluster: &Cluster) -> Option<String> {
    cluster.settings.groups().find_map(|group| pending_of(cluster, group))
}

fn pending_of(cluster: &Cluster, id: GroupId) -> Option<String> {
    let layout = cluster.layouts.lock().all.last()?.clone();
    let hosts = layout.groups.get(&id)?;
    let voters: BTreeSet<NodeId> = hosts.voters.iter().copied().map(NodeId).collect();
    let learners = match id {
        GroupId::Anchors(_) => hosts.learners.iter().copied().map(NodeId).collect(),
        _ => &cluster.desired() - &voters,
    };
    let members = members::members(cluster, id).unwrap_or_default();
    if members.voters != voters || members.learners != learners || members.is_changing {
        return Some(format!("{id} has {members:?}, and the layout has {hosts:?}"));
    }
    cluster.all_running().iter().find_map(|running| {
        let (node, group) = (running.node, running.group(id)?);
        let map = cluster.settings.slot_map();
        if group.goal().is_none_or(|goal| goal.layout != layout) || !running.is_ready() {
            Some(format!("node {node} does not serve with the last layout"))
        } else if members.contains(node) {
            (!group.is_local()).then(|| format!("{id} has not arrived on node {node}"))
        } else {
            let has_left = !group.is_local() && is_empty(&running.store, map, id).unwrap_or(false);
            (!has_left).then(|| format!("{id} has not left node {node}"))
        }
    })
}

fn is_empty(store: &Store, map: SlotMap, group: GroupId) -> Result<bool, Error> {
    for range in map.ranges(group) {
        if !store.own_view().scan_bytes(&range, Order::Ascending, 1)?.is_empty() {
            return Ok(false);
        }
    }
    Ok(store.last_log(group)?.is_none())
}
