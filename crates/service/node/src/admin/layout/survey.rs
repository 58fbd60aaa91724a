//! The nodes and the groups of the cluster at one moment.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::cluster::NodeRole;
use acquaint_consensus::{Description, Follower, Members, NodeId};
use acquaint_error::Error;
use acquaint_placement as placement;
use acquaint_replica::members::members;
use acquaint_replica::{layout, site};
use acquaint_storage::GroupId;
use acquaint_storage::row::{Hosts, LayoutRow, MemberRow, SiteRow};
use futures::future::join_all;

use crate::Node;

/// The time without a response to any leader after which a node counts as down.
const SILENCE_MAX: Duration = Duration::from_secs(5);
/// The longest wait for the size of a group.
const SIZE_TIMEOUT: Duration = Duration::from_secs(5);

/// The nodes and the groups of the cluster at one moment.
pub(crate) struct ClusterSurvey {
    pub(crate) layout: Option<LayoutRow>,
    pub(crate) nodes: BTreeMap<NodeId, MemberRow>,
    pub(crate) sites: BTreeMap<NodeId, SiteRow>,
    pub(crate) groups: BTreeMap<GroupId, GroupState>,
}

/// A group, as its leader or else as this node knows it.
pub(crate) struct GroupState {
    pub(crate) leader: Option<NodeId>,
    pub(crate) members: Members,
    pub(crate) followers: Vec<Follower>,
    pub(crate) bytes: Option<u64>,
}

/// Whether a layout chooses the holders of a group, and not only its voters.
pub(crate) fn is_anchors(group: GroupId) -> bool {
    matches!(group, GroupId::Anchors(_))
}

pub(super) fn ids(nodes: &BTreeSet<NodeId>) -> BTreeSet<u64> {
    nodes.iter().map(|node| node.0).collect()
}

impl Node {
    /// The cluster as this node knows it, without sizes. This waits for no other node.
    pub(crate) fn own_survey(&self) -> Result<ClusterSurvey, Error> {
        let view = self.local.store().view();
        let (layout, nodes) = (layout(&view)?, BTreeMap::from_iter(members(&view)?));
        let (mut sites, mut groups) = (BTreeMap::new(), BTreeMap::new());
        for &node in nodes.keys() {
            sites.extend(site(&view, node.0)?.map(|site| (node, site)));
        }
        for group in self.local.groups() {
            let (leader, members) = (group.leader(), group.members());
            // Only under a layout are descriptions renewed.
            let described = group.description().filter(|_| layout.is_some() && !group.is_leader());
            let followers = match described {
                Some(found) if Some(found.leader) == leader => found.followers.clone(),
                _ => group.status().followers,
            };
            groups.insert(group.id(), GroupState { leader, members, followers, bytes: None });
        }
        Ok(ClusterSurvey { layout, nodes, sites, groups })
    }

    /// The cluster as its leaders know it, without sizes. It includes each change of the registry
    /// that another node has acknowledged, if the leader responds.
    pub(crate) async fn survey(&self) -> Result<ClusterSurvey, Error> {
        let mut asked = Vec::new();
        for group in self.local.groups() {
            asked.push(async move { (group.id(), group.locate().await) });
        }
        let found: BTreeMap<GroupId, Option<Arc<Description>>> =
            join_all(asked).await.into_iter().collect();
        if let Some(Some(registry)) = found.get(&GroupId::Registry) {
            self.local.wait_applied(GroupId::Registry, registry.applied).await?;
        }
        let mut survey = self.own_survey()?;
        for (state, found) in survey.groups.values_mut().zip(found.into_values()) {
            state.leader = found.as_ref().map(|found| found.leader);
            if let Some(found) = found {
                (state.members, state.followers) = (found.members.clone(), found.followers.clone());
            }
        }
        Ok(survey)
    }

    /// Adds the sizes of the groups whose hosts respond.
    pub(super) async fn measure(&self, survey: &mut ClusterSurvey) {
        let mut asked = Vec::new();
        for &group in survey.groups.keys() {
            asked.push(tokio::time::timeout(SIZE_TIMEOUT, self.local.replica().group_bytes(group)));
        }
        let sizes = join_all(asked).await;
        for (state, bytes) in survey.groups.values_mut().zip(sizes) {
            state.bytes = bytes.ok().and_then(Result::ok);
        }
    }
}

impl ClusterSurvey {
    /// The role of a node in the present groups.
    pub(crate) fn role(&self, node: NodeId) -> NodeRole {
        let is_placed = self.layout.is_some();
        let mut needed = self.groups.iter().filter(|(id, _)| !(is_placed && is_anchors(**id)));
        if self.votes(node) >= if is_placed { 1 } else { self.groups.len() } {
            NodeRole::Voter
        } else if needed.all(|(_, state)| state.members.contains(node)) {
            NodeRole::Learner
        } else {
            NodeRole::Admitted
        }
    }

    /// The number of groups in which a node votes now.
    pub(crate) fn votes(&self, node: NodeId) -> usize {
        self.groups.values().filter(|state| state.members.voters.contains(&node)).count()
    }

    /// Whether the layout gives a node a vote.
    pub(crate) fn is_to_vote(&self, node: NodeId) -> bool {
        let mut hosts = self.layout.iter().flat_map(|layout| layout.groups.values());
        hosts.any(|hosts| hosts.voters.contains(&node.0))
    }

    /// Whether a node is configured as a read replica, or was added as one.
    pub(crate) fn is_read_replica(&self, node: NodeId) -> bool {
        let is_added = match &self.layout {
            Some(layout) => layout.has_read_replica(node.0),
            None => self.groups.values().all(|state| state.members.learners.contains(&node)),
        };
        is_added || self.sites.get(&node).is_some_and(|site| site.is_read_replica)
    }

    /// Whether leaders replicate to a node, and none has had a response lately.
    pub(super) fn is_silent(&self, node: NodeId) -> bool {
        let followers = self.groups.values().flat_map(|state| &state.followers);
        let silences = followers.filter(|one| one.node == node).map(|one| one.silence);
        let shortest = silences.map(|silence| silence.unwrap_or(Duration::MAX)).min();
        shortest.is_some_and(|silence| silence > SILENCE_MAX)
            && self.groups.values().all(|state| state.leader != Some(node))
    }

    /// The layout, or else the members of the groups as a layout of version 0.
    pub(super) fn current(&self) -> LayoutRow {
        let mut row = self.layout.clone().unwrap_or_default();
        for (&id, GroupState { members, .. }) in &self.groups {
            let present = Hosts { voters: ids(&members.voters), learners: ids(&members.learners) };
            // A second admission replaces a node that has never started.
            let learners = &mut row.groups.entry(id).or_insert(present).learners;
            learners.retain(|&node| self.nodes.contains_key(&NodeId(node)));
        }
        row
    }

    /// A node for the planner, once it has reported its site.
    pub(super) fn planned_node(&self, node: NodeId) -> Option<placement::Node> {
        let site = self.sites.get(&node)?;
        Some(placement::Node {
            id: node.0,
            zone: site.zone.clone(),
            capacity_bytes: site.capacity_bytes,
            is_read_replica: self.is_read_replica(node),
            is_silent: self.is_silent(node),
        })
    }

    /// The groups of a layout for the planner.
    pub(super) fn planned_groups(&self, row: &LayoutRow) -> Vec<placement::Group> {
        let group = |(id, hosts): (&GroupId, &Hosts)| placement::Group {
            kind: match id {
                GroupId::Registry => placement::Kind::Registry,
                GroupId::Identity(_) => placement::Kind::Identity,
                GroupId::Anchors(_) => placement::Kind::Anchors,
            },
            bytes: self.bytes(*id).unwrap_or(0),
            voters: hosts.voters.clone(),
        };
        row.groups.iter().map(group).collect()
    }

    pub(super) fn bytes(&self, group: GroupId) -> Option<u64> {
        self.groups.get(&group)?.bytes
    }
}
