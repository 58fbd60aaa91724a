//! The plan of a layout, with the reasons against it.

use std::collections::BTreeSet;

use crate::search::{self, Bin, Item};
use crate::zones::Zones;
use crate::{Group, Hosts, Kind, Node, Replicas};

/// The share of a capacity above which logs and compactions may lack room.
const FULL_PERCENT: u128 = 80;

/// The reason why there is no layout.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The number of replicas is 0.
    #[error("a group needs at least 1 replica")]
    NoReplicas,
    /// There are more replicas than nodes.
    #[error("{replicas} replicas need {replicas} nodes that can vote, and the cluster has {nodes}")]
    TooFewNodes {
        /// The number of replicas.
        replicas: usize,
        /// The number of nodes that can vote.
        nodes: usize,
    },
    /// The best layout that was found overfills a node.
    #[error("node {node} would hold {bytes} bytes, which exceeds its capacity of {capacity_bytes}")]
    NoRoom {
        /// The node.
        node: u64,
        /// The size of its groups.
        bytes: u64,
        /// Its capacity.
        capacity_bytes: u64,
    },
}

/// A weakness of a layout.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Warning {
    /// A group has one or two voters.
    #[error("a group with fewer than 3 voters stops when one of them fails")]
    FewVoters,
    /// The voters are in exactly two zones.
    #[error("two zones cannot survive the loss of either: a majority needs a third zone")]
    TwoZones,
    /// A zone has at least half of the voters of a group.
    #[error("the loss of zone {0} would leave a group without a majority")]
    NeededZone(String),
    /// A node has no zone, and others have one.
    #[error("node {0} has no cluster.zone, and counts as a zone of its own")]
    NoZone(u64),
    /// A node has little room left.
    #[error("the groups of node {0} take more than 80 % of its capacity")]
    NearlyFull(u64),
}

/// The hosts of each group, in the order of `groups`.
///
/// # Errors
///
/// Fails if the nodes are too few or too small.
pub fn plan(nodes: &[Node], groups: &[Group], replicas: Replicas) -> Result<Vec<Hosts>, Error> {
    let (readers, mut voting): (Vec<&Node>, Vec<&Node>) =
        nodes.iter().partition(|node| node.is_read_replica);
    voting.sort_by_key(|node| node.id);
    let replicas = match replicas {
        Replicas::Count(0) => return Err(Error::NoReplicas),
        Replicas::Count(count) => usize::from(count),
        Replicas::All => voting.len().max(1),
    };
    if replicas > voting.len() {
        return Err(Error::TooFewNodes { replicas, nodes: voting.len() });
    }
    let zones = Zones::of(&voting);
    let shared_bytes = sum(groups.iter().filter(|group| group.kind != Kind::Anchors));
    let learners = readers.iter().map(|node| node.id).collect();
    let mut hosts = vec![Hosts { voters: BTreeSet::new(), learners }; groups.len()];
    // A vote in a group that is on every node takes no room, so only their number is balanced.
    for takes_room in [true, false] {
        let bin = |node: &&Node| Bin {
            room_bytes: if takes_room {
                node.capacity_bytes.saturating_sub(shared_bytes)
            } else {
                0
            },
            is_silent: node.is_silent,
        };
        let item = |group: &Group| Item {
            bytes: if takes_room { group.bytes } else { 0 },
            count: voter_count(group.kind, replicas, voting.len(), &zones),
            before: (0..voting.len()).filter(|&at| group.voters.contains(&voting[at].id)).collect(),
        };
        let chosen: Vec<usize> = (0..groups.len())
            .filter(|&at| (groups[at].kind == Kind::Anchors) == takes_room)
            .collect();
        let bins: Vec<Bin> = voting.iter().map(bin).collect();
        let items: Vec<Item> = chosen.iter().map(|&at| item(&groups[at])).collect();
        for (at, voters) in chosen.into_iter().zip(search::voters(&zones, &bins, &items)) {
            hosts[at].voters = voters.into_iter().map(|bin| voting[bin].id).collect();
        }
    }
    for &Node { id: node, capacity_bytes, .. } in nodes {
        let bytes = held_bytes(node, groups, &hosts);
        if bytes > capacity_bytes {
            return Err(Error::NoRoom { node, bytes, capacity_bytes });
        }
    }
    Ok(hosts)
}

fn voter_count(kind: Kind, replicas: usize, nodes: usize, zones: &Zones) -> usize {
    // With zones of 3, 1 and 1 nodes, three voters survive the loss of each zone, and five do not.
    let prefers_three = || replicas < 5 && zones.limit(3) == 1 && zones.limit(5) > 2;
    match kind {
        Kind::Anchors => replicas,
        Kind::Identity => replicas.max(nodes.min(3)),
        Kind::Registry if nodes < 5 || prefers_three() => nodes.min(3),
        Kind::Registry => 5,
    }
}

/// The size of the groups of a node, with those that every node holds.
pub fn held_bytes(node: u64, groups: &[Group], hosts: &[Hosts]) -> u64 {
    let held = groups.iter().zip(hosts).filter(|(group, hosts)| {
        group.kind != Kind::Anchors
            || hosts.voters.contains(&node)
            || hosts.learners.contains(&node)
    });
    sum(held.map(|(group, _)| group))
}

fn sum<'a>(groups: impl Iterator<Item = &'a Group>) -> u64 {
    groups.map(|group| group.bytes).fold(0, u64::saturating_add)
}

/// The weaknesses of a layout.
pub fn warnings(nodes: &[Node], groups: &[Group], hosts: &[Hosts]) -> Vec<Warning> {
    let votes = |node: &&Node| hosts.iter().any(|hosts| hosts.voters.contains(&node.id));
    let (unnamed, named): (Vec<&Node>, Vec<&Node>) =
        nodes.iter().filter(votes).partition(|node| node.zone.is_empty());
    let zones: BTreeSet<&str> = named.iter().map(|node| node.zone.as_str()).collect();
    let mut warnings = Vec::new();
    if hosts.iter().any(|hosts| hosts.voters.len() < 3) {
        warnings.push(Warning::FewVoters);
    } else if zones.len() == 2 && unnamed.is_empty() {
        warnings.push(Warning::TwoZones);
    } else {
        for &zone in &zones {
            let needs = |Hosts { voters, .. }: &Hosts| {
                let inside =
                    named.iter().filter(|node| node.zone == zone && voters.contains(&node.id));
                inside.count() * 2 >= voters.len()
            };
            warnings.extend(hosts.iter().any(needs).then(|| Warning::NeededZone(zone.to_owned())));
        }
    }
    if !zones.is_empty() {
        warnings.extend(unnamed.iter().map(|node| Warning::NoZone(node.id)));
    }
    for node in nodes {
        let bytes = u128::from(held_bytes(node.id, groups, hosts));
        if bytes * 100 > u128::from(node.capacity_bytes) * FULL_PERCENT {
            warnings.push(Warning::NearlyFull(node.id));
        }
    }
    warnings
}
