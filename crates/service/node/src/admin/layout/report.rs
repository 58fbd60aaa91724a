//! The difference between a layout and the members of the groups.
//!
//! Only a new voter is awaited while it is down. A former host or a read replica completes its
//! move when it returns.

use acquaint_api::cluster::{LayoutBody, LayoutGroupBody, LayoutNodeBody, MoveBody, MoveStep};
use acquaint_consensus::NodeId;
use acquaint_placement as placement;
use acquaint_storage::row::{Hosts, LayoutRow, SettingRow};
use acquaint_storage::{GroupId, codec};
use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};

use super::survey::{ClusterSurvey, is_anchors};

/// The id of a layout. The limit of its transfers is no part of a review.
pub(super) fn id_of(row: &LayoutRow) -> String {
    let row = SettingRow::Layout(LayoutRow { bytes_per_second_max: 0, ..row.clone() });
    HEXLOWER.encode(&Sha256::digest(codec::encode(&row))[..6])
}

impl ClusterSurvey {
    /// The moves that bring a group to these hosts.
    pub(crate) fn moves(&self, group: GroupId, hosts: &Hosts) -> Vec<MoveBody> {
        let Some(state) = self.groups.get(&group) else { return Vec::new() };
        let mut moves = Vec::new();
        for &node in self.nodes.keys() {
            let (is_wanted, is_to_vote) = (hosts.contains(node.0), hosts.voters.contains(&node.0));
            let votes = state.members.voters.contains(&node);
            let leaves = is_anchors(group) && !is_wanted && state.members.contains(node);
            if votes == is_to_vote && (votes || self.is_silent(node)) {
                continue;
            }
            let follower = state.followers.iter().find(|follower| follower.node == node);
            let copied_bytes = follower.and_then(|follower| follower.snapshot_bytes);
            let step = match follower {
                _ if leaves => MoveStep::Drop,
                _ if votes => MoveStep::Demote,
                _ if !is_wanted => continue,
                _ if !state.members.contains(node) || copied_bytes.is_some() => MoveStep::Copy,
                Some(follower) if follower.matched.is_none() => MoveStep::Copy,
                Some(follower) if !follower.is_caught_up() => MoveStep::CatchUp,
                _ if is_to_vote => MoveStep::Promote,
                _ => continue,
            };
            moves.push(MoveBody { group: group.to_string(), node: node.0, step, copied_bytes });
        }
        moves
    }

    /// A layout with its sizes, moves and warnings.
    pub(super) fn report(&self, row: &LayoutRow) -> LayoutBody {
        let (mut groups, mut moves, mut move_bytes) = (Vec::new(), Vec::new(), 0);
        let mut hosts = Vec::new();
        for (&group, wanted) in &row.groups {
            let bytes = self.bytes(group);
            for one in self.moves(group, wanted) {
                if one.step == MoveStep::Copy {
                    move_bytes += bytes.unwrap_or(0).saturating_sub(one.copied_bytes.unwrap_or(0));
                }
                moves.push(one);
            }
            let Hosts { voters, learners } = wanted.clone();
            groups.push(LayoutGroupBody {
                group: group.to_string(),
                bytes,
                voters: voters.iter().copied().collect(),
                learners: learners.iter().copied().collect(),
            });
            hosts.push(placement::Hosts { voters, learners });
        }
        let sizes = self.planned_groups(row);
        let share = |&NodeId(node): &NodeId| {
            let site = self.sites.get(&NodeId(node)).cloned().unwrap_or_default();
            let anchors = row.groups.iter().filter(|(id, _)| is_anchors(**id));
            LayoutNodeBody {
                node,
                zone: site.zone,
                capacity_bytes: site.capacity_bytes,
                read_replica: row.has_read_replica(node),
                anchors_groups: anchors.map(|(_, hosts)| u32::from(hosts.contains(node))).sum(),
                bytes: placement::held_bytes(node, &sizes, &hosts),
            }
        };
        let nodes: Vec<_> = self.nodes.keys().filter_map(|&node| self.planned_node(node)).collect();
        let weaknesses = placement::warnings(&nodes, &sizes, &hosts);
        let mut warnings: Vec<String> = weaknesses.iter().map(ToString::to_string).collect();
        warnings.extend(self.obstacles(row));
        let is_led =
            self.groups.values().all(|one| one.leader.is_some() && !one.members.is_changing);
        LayoutBody {
            id: id_of(row),
            version: row.version,
            replicas: (row.replicas > 0).then_some(row.replicas),
            bytes_per_second_max: row.bytes_per_second_max,
            settled: is_led && moves.is_empty(),
            move_bytes,
            nodes: self.nodes.keys().map(share).collect(),
            groups,
            moves,
            warnings,
        }
    }

    fn obstacles(&self, row: &LayoutRow) -> Vec<String> {
        let unled = self.groups.iter().filter(|(_, state)| state.leader.is_none());
        let mut found: Vec<String> =
            unled.map(|(group, _)| format!("no leader of {group} responds")).collect();
        for (&node, member) in &self.nodes {
            if self.is_silent(node) {
                found.push(format!("node {node} does not respond: start it, or remove it"));
            } else if member.draining && !row.groups.values().any(|hosts| hosts.contains(node.0)) {
                found.push(format!("node {node} is drained, so it has no share"));
            }
        }
        found
    }
}
