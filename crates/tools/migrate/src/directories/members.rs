//! The old stores of some members of a cluster, and the copy of each group that counts.
//!
//! An acknowledged entry is in the logs of a majority of its group's voters. Among the copies of
//! any majority, the one with the latest last entry therefore has all of them. Raft elects a leader
//! by the same argument.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use acquaint_backup::NewCluster;
use acquaint_storage::row::{MembersRow, NodeRow};
use acquaint_storage::{GroupId, SlotMap};

use crate::Error;
use crate::old::{OldReplica, OldStore};

/// The file of a data directory that has lost entries which it had confirmed.
const OUTDATED: &str = "outdated";

/// The data directory of a stopped node, which cannot start while this exists.
pub(super) struct Member {
    pub(super) directory: PathBuf,
    pub(super) node: NodeRow,
    /// The groups of which it has a whole copy.
    pub(super) replicas: BTreeMap<GroupId, OldReplica>,
    store: OldStore,
}

/// Members of one cluster, which together have every group.
pub(super) struct Members {
    /// At least one, in the order of their ids.
    pub(super) all: Vec<Member>,
    pub(super) slot_map: SlotMap,
    /// The place in `all` of the member with the most advanced copy of each group.
    sources: BTreeMap<GroupId, usize>,
}

fn refused(directory: &Path, reason: &str) -> Error {
    Error::Refused(format!("cannot convert {}: {reason}", directory.display()))
}

impl Member {
    pub(super) fn open(directory: &Path) -> Result<Self, Error> {
        let store = OldStore::open(directory)?;
        let unjoined = || refused(directory, "it belongs to no cluster and has no data: empty it");
        let node = store.node()?.ok_or_else(unjoined)?;
        let mut replicas = BTreeMap::new();
        for group in node.slot_map.groups() {
            replicas.extend(store.replica(group)?.map(|replica| (group, replica)));
        }
        Ok(Self { directory: directory.to_owned(), node, replicas, store })
    }

    /// Fails if the cluster has other nodes.
    pub(super) fn check_alone(&self) -> Result<(), Error> {
        let is_own = |node: &u64| *node == self.node.node;
        let is_alone = self.replicas.contains_key(&GroupId::Registry)
            && self.replicas.values().all(|one| one.members.addresses.keys().all(is_own));
        if !is_alone {
            return Err(Error::Refused(format!(
                "cannot start: {} has the data of an earlier release, and its cluster has other \
                 nodes; stop all of them, and run `acquaint convert` once with all their data \
                 directories",
                self.directory.display()
            )));
        }
        Ok(())
    }

    /// Whether it has every entry of a group that it has ever confirmed.
    fn vouches_for(&self, group: GroupId) -> bool {
        self.replicas.contains_key(&group) && !self.directory.join(OUTDATED).exists()
    }
}

impl Members {
    pub(super) fn open(directories: &[PathBuf]) -> Result<Self, Error> {
        let all = directories.iter().map(|directory| Member::open(directory));
        let mut all = all.collect::<Result<Vec<_>, _>>()?;
        all.sort_by_key(|member| member.node.node);
        check_distinct_members(&all)?;
        let registry = &all[most_advanced(&all, GroupId::Registry)?];
        let slot_map = registry.store.slot_map()?.unwrap_or(registry.node.slot_map);
        // Only the row of a node has the identity groups that were added later.
        let slot_map = slot_map.with_identity_groups(registry.node.slot_map.identity_groups);
        let mut sources = BTreeMap::new();
        for group in slot_map.groups() {
            sources.insert(group, most_advanced(&all, group)?);
        }
        let members = Self { all, slot_map, sources };
        let known = &members.membership(GroupId::Registry).addresses;
        if let Some(other) = members.all.iter().find(|one| !known.contains_key(&one.node.node)) {
            let reason = "its node was removed from the cluster, or never added: leave it out";
            return Err(refused(&other.directory, reason));
        }
        Ok(members)
    }

    /// The store from which each group is read.
    pub(super) fn copies(&self) -> BTreeMap<GroupId, &OldStore> {
        self.sources.iter().map(|(group, place)| (*group, &self.all[*place].store)).collect()
    }

    /// Fails unless a majority of the voters of every group is among the members.
    pub(super) fn check_majority(&self) -> Result<(), Error> {
        for group in self.slot_map.groups() {
            // During a change of the voters, an entry needs a majority of both sets.
            for voters in &self.membership(group).voters {
                let mut missing = voters.clone();
                for member in self.all.iter().filter(|member| member.vouches_for(group)) {
                    missing.remove(&member.node.node);
                }
                if missing.len() * 2 >= voters.len() {
                    return Err(self.without_majority(group, &missing));
                }
            }
        }
        Ok(())
    }

    fn without_majority(&self, group: GroupId, missing: &BTreeSet<u64>) -> Error {
        let name = |node: &u64| {
            let address = self.membership(group).addresses.get(node);
            match self.all.iter().any(|member| member.node.node == *node) {
                true => format!("node {node} (its copy is incomplete or outdated)"),
                false => format!("node {node} ({})", address.map_or("", String::as_str)),
            }
        };
        Error::Refused(format!(
            "cannot convert without a majority of the voters of {group}: it lacks {}; add their \
             directories, or else --accept-data-loss makes a single node, which may lack \
             acknowledged writes",
            Vec::from_iter(missing.iter().map(name)).join(", ")
        ))
    }

    /// The converted cluster, as a member sees it.
    pub(super) fn cluster_of(&self, member: &Member) -> NewCluster {
        let settled = |group| {
            let MembersRow { voters, addresses } = self.membership(group).clone();
            // A change of the voters ends with its goal. The others remain as learners.
            (group, MembersRow { voters: voters.last().cloned().into_iter().collect(), addresses })
        };
        NewCluster {
            id: member.node.cluster,
            generation: member.node.generation,
            slot_map: self.slot_map,
            node: member.node.node,
            members: self.slot_map.groups().into_iter().map(settled).collect(),
        }
    }

    /// The ids and peer addresses of the nodes of the cluster other than these.
    pub(super) fn without(&self, members: &[Member]) -> Vec<(u64, String)> {
        let mut addresses = self.membership(GroupId::Registry).addresses.clone();
        addresses.retain(|node, _| members.iter().all(|member| member.node.node != *node));
        addresses.into_iter().collect()
    }

    fn membership(&self, group: GroupId) -> &MembersRow {
        &self.all[self.sources[&group]].replicas[&group].members
    }
}

/// Fails unless these nodes, in the order of their ids, are different members of one cluster.
fn check_distinct_members(all: &[Member]) -> Result<(), Error> {
    for (one, next) in all.iter().zip(all.iter().skip(1)) {
        let other = one.directory.display();
        if (one.node.cluster, one.node.generation) != (next.node.cluster, next.node.generation) {
            return Err(refused(&next.directory, &format!("{other} belongs to another cluster")));
        }
        if one.node.node == next.node.node {
            let reason = format!("{other} is a directory of node {} too", one.node.node);
            return Err(refused(&next.directory, &reason));
        }
    }
    Ok(())
}

/// The place of the member whose copy of a group ends with the latest entry.
fn most_advanced(all: &[Member], group: GroupId) -> Result<usize, Error> {
    let ends = all.iter().enumerate().filter_map(|(place, member)| {
        let last = member.replicas.get(&group)?.last;
        // The order of Raft: by the leader that wrote the entry, then by its index.
        Some(((last.term, last.node, last.index), place))
    });
    ends.max().map(|(_, place)| place).ok_or_else(|| {
        Error::Refused(format!(
            "cannot convert: no directory has {group}; add that of a node that holds it, or restore \
             a backup"
        ))
    })
}
