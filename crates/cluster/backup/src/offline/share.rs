//! The share of one node in a restored cluster with a layout.
//!
//! - Each node computes the layout, the cluster id and its rows from the backup and the options
//!   alone. Replicas are equal because no step reads a clock, or a group that another host lacks.
//! - The registry and the identity groups therefore get no evidence here. It stays in the outboxes,
//!   and the running cluster delivers it.
//! - The cluster id is a hash of all inputs, so nodes that have restored different data refuse each
//!   other.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_placement::{self as placement, Kind, Replicas};
use acquaint_replica::members::FIRST_NODE;
use acquaint_replica::version::PROGRAM;
use acquaint_storage::command::NODES_MAX;
use acquaint_storage::row::{Hosts, LayoutRow, MembersRow};
use acquaint_storage::{GroupId, SlotMap};
use ring::digest::{SHA256, digest};

use super::new_cluster::NewCluster;
use super::nodes::NodeRows;
use crate::Error;

/// The capacity of nodes without one. Only proportions matter.
const EQUAL_CAPACITY_BYTES: u64 = 1 << 40;

/// A new cluster, and the node whose share is restored.
#[derive(Clone, Debug)]
pub struct Share {
    /// A text that tells the cluster from other restores of the same point.
    pub name: String,
    /// All its nodes, in any order.
    pub nodes: Vec<NewNode>,
    /// The number of voters of each anchors group.
    pub replicas: u16,
    /// The peer address of this node.
    pub address: String,
}

/// A node of a new cluster.
#[derive(Clone, Debug, Default)]
pub struct NewNode {
    /// Its peer address.
    pub address: String,
    /// Its zone, if it has one.
    pub zone: String,
    /// Its room, in proportion to which it gets groups.
    pub capacity_bytes: Option<u64>,
}

/// A new cluster with a layout.
pub struct PlacedCluster {
    /// The cluster, as the node of the share sees it.
    pub cluster: NewCluster,
    /// Its nodes and its layout, for the registry.
    pub nodes: NodeRows,
    /// The weaknesses of the layout.
    pub warnings: Vec<String>,
}

/// The result of the restore of a share.
#[derive(Clone, Debug)]
pub struct RestoredShare {
    /// The id of the node.
    pub node: u64,
    /// Its groups.
    pub groups: Vec<GroupId>,
    /// Its peer address.
    pub address: String,
    /// Its folder in the directory of the restore, if that has several shares.
    pub folder: Option<String>,
}

impl RestoredShare {
    /// The share of the node of this cluster.
    pub fn of(cluster: &NewCluster) -> Self {
        let address = cluster.addresses()[&cluster.node].clone();
        Self { node: cluster.node, groups: cluster.held(), address, folder: None }
    }
}

fn refused(reason: impl std::fmt::Display) -> Error {
    Error::Refused(format!("cannot restore a share: {reason}"))
}

impl Share {
    /// Plans the cluster. `content` identifies the restored data.
    pub fn plan(
        &self,
        slot_map: SlotMap,
        generation: u32,
        content: &[u8],
    ) -> Result<PlacedCluster, Error> {
        let (mut addresses, mut nodes) = (BTreeMap::new(), Vec::new());
        for (id, NewNode { address, zone, capacity_bytes }) in (FIRST_NODE..).zip(self.sorted()?) {
            let capacity_bytes = capacity_bytes.unwrap_or(EQUAL_CAPACITY_BYTES);
            addresses.insert(id, address);
            nodes.push(placement::Node { id, zone, capacity_bytes, ..placement::Node::default() });
        }
        let Some((&node, _)) = addresses.iter().find(|(_, address)| **address == self.address)
        else {
            return Err(refused(format!("no --node has the address `{}`", self.address)));
        };
        let groups = Vec::from_iter(slot_map.groups().into_iter().map(unplaced));
        let hosts =
            placement::plan(&nodes, &groups, Replicas::Count(self.replicas)).map_err(refused)?;
        let warnings = placement::warnings(&nodes, &groups, &hosts);
        let hosts =
            hosts.into_iter().map(|one| Hosts { voters: one.voters, learners: one.learners });
        let groups = slot_map.groups().into_iter().zip(hosts).collect();
        let layout =
            LayoutRow { version: 1, replicas: self.replicas, bytes_per_second_max: 0, groups };
        let inputs = format!("{:?}", (PROGRAM, generation, &self.name, &addresses, &layout));
        let hash = digest(&SHA256, &[inputs.as_bytes(), content].concat());
        let id = *hash.as_ref().first_chunk().expect("a hash has 32 bytes");
        let members = layout.groups.iter();
        let members = members.map(|(&group, hosts)| (group, members_of(group, hosts, &addresses)));
        Ok(PlacedCluster {
            cluster: NewCluster { id, generation, slot_map, node, members: members.collect() },
            nodes: NodeRows::of_layout(&addresses, layout),
            warnings: warnings.iter().map(ToString::to_string).collect(),
        })
    }

    /// The nodes in the order of their ids.
    fn sorted(&self) -> Result<Vec<NewNode>, Error> {
        if self.nodes.len() > NODES_MAX {
            return Err(refused(format!("number of nodes exceeds limit {NODES_MAX}")));
        }
        let mut nodes = self.nodes.clone();
        nodes.sort_by(|one, other| one.address.cmp(&other.address));
        for (one, next) in nodes.iter().zip(nodes.iter().skip(1)) {
            if one.address == next.address {
                return Err(refused(format!("two nodes have the address {}", one.address)));
            } else if one.capacity_bytes.is_some() != next.capacity_bytes.is_some() {
                return Err(refused("give a capacity for every node, or for none"));
            }
        }
        Ok(nodes)
    }
}

/// The nodes that do not vote in the registry or in an identity group are its learners.
fn members_of(group: GroupId, hosts: &Hosts, addresses: &BTreeMap<u64, String>) -> MembersRow {
    let is_on_all_nodes = !matches!(group, GroupId::Anchors(_));
    let mut addresses = addresses.clone();
    addresses.retain(|node, _| is_on_all_nodes || hosts.voters.contains(node));
    MembersRow { voters: vec![hosts.voters.clone()], addresses }
}

/// Slots are hashes, so the anchors groups count as equal in size.
fn unplaced(group: GroupId) -> placement::Group {
    let kind = match group {
        GroupId::Registry => Kind::Registry,
        GroupId::Identity(_) => Kind::Identity,
        GroupId::Anchors(_) => Kind::Anchors,
    };
    placement::Group { kind, bytes: 0, voters: BTreeSet::new() }
}
