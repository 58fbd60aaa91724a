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
    /// The number of voters that the operator has chosen.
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
}

impl Hosts {
    /// Whether a node is a voter or a learner.
    pub fn contains(&self, node: u64) -> bool {
        self.voters.contains(&node) || self.learners.contains(&node)
    }
}
