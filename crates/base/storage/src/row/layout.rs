//! The layout of a cluster: the nodes that are to hold each group.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::stored;
use crate::GroupId;

/// The goal of all moves. The membership of a group says where it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LayoutRow {
    /// The number of layouts that the cluster has had, this one included.
    pub version: u64,
    /// The number of voters that the operator has chosen. 0 is full replication.
    pub replicas: u16,
    /// The limit of each transfer. With 0, that of the sender's configuration applies.
    pub bytes_per_second_max: u64,
    /// The nodes of each group. The registry and the identity groups stay on all other nodes too.
    pub groups: BTreeMap<GroupId, Hosts>,
}

/// The nodes of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hosts {
    /// The ids of the voters.
    pub voters: BTreeSet<u64>,
    /// The ids of the nodes that hold it without a vote.
    pub learners: BTreeSet<u64>,
}

/// A layout that waits for its review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LayoutPlanRow {
    /// The layout.
    pub layout: LayoutRow,
    /// The nodes from which it was chosen, by id.
    pub sites: BTreeMap<u64, SiteRow>,
}

/// The properties of a node that decide about its groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteRow {
    /// The name of the nodes that can fail together, or an empty text.
    pub zone: String,
    /// The room for its groups.
    pub capacity_bytes: u64,
    /// Whether it is to hold every group and to vote in none.
    pub is_read_replica: bool,
}

/// The log entries of a group whose changes are in the feed of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedSpan {
    /// The index before the first one.
    pub after: u64,
    /// The index of the last one.
    pub through: u64,
}

stored!(FeedSpan);

impl LayoutRow {
    /// The name of its setting.
    pub const SETTING: &'static str = "layout";

    /// Whether a node is to hold the anchors groups without a vote.
    pub fn has_read_replica(&self, node: u64) -> bool {
        self.groups.get(&GroupId::Anchors(0)).is_some_and(|hosts| hosts.learners.contains(&node))
    }
}

impl LayoutPlanRow {
    /// The name of its setting.
    pub const SETTING: &'static str = "layout-plan";
}

impl SiteRow {
    /// The name of the setting with the site of a node.
    pub fn setting(node: u64) -> String {
        format!("site-{node}")
    }
}

impl Hosts {
    /// Whether a node is a voter or a learner.
    pub fn contains(&self, node: u64) -> bool {
        self.voters.contains(&node) || self.learners.contains(&node)
    }
}
