//! A cluster as the planner sees it.

use std::collections::BTreeSet;

/// A node that is to hold groups.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Node {
    /// Its id.
    pub id: u64,
    /// The name of the nodes that can fail together. Without one, the node is a zone of its own.
    pub zone: String,
    /// The room for all its groups.
    pub capacity_bytes: u64,
    /// Whether it holds every group and votes in none.
    pub is_read_replica: bool,
    /// Whether it does not respond. It then receives only what no other node can take.
    pub is_silent: bool,
}

/// The kind of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The registry, which is on every node.
    Registry,
    /// An identity group, which is on every node.
    Identity,
    /// An anchors group, which is only on its hosts.
    Anchors,
}

/// A group before the plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// Its kind.
    pub kind: Kind,
    /// The size of one replica.
    pub bytes: u64,
    /// Its voters. Those that are not among the nodes of the plan are replaced.
    pub voters: BTreeSet<u64>,
}

/// The number of voters of each anchors group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replicas {
    /// This number.
    Count(u16),
    /// All nodes that can vote.
    All,
}

/// The nodes of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hosts {
    /// The voters.
    pub voters: BTreeSet<u64>,
    /// The read replicas.
    pub learners: BTreeSet<u64>,
}
