//! Makes a store that of a node whose cluster begins with this state.
//!
//! - After a restore or a recovery the cluster has a new id, so nodes, positions and cursors of the
//!   old one are refused. Nothing of the old nodes and their layout stays.
//! - All logs are empty, and begin above the highest old index: strands, audit records and node ids
//!   contain indexes. Nodes that join receive snapshots.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::IdentifierId;
use acquaint_replica::members::FIRST_NODE;
use acquaint_storage::row::{
    BackupRow, FeedCursor, FeedPosition, MembersRow, MembershipRow, NodeRow, OutboxRecord,
    OutboxRow, PositionRow, SettingRow, VoteRow, WatermarkRow,
};
use acquaint_storage::{
    GroupId, Key, KeyRange, LogBatch, LogMeta, Slot, SlotMap, StateMeta, codec,
};
use data_encoding::HEXLOWER;

use super::nodes::NodeRows;
use super::{Offline, anchors_groups, overlapping};
use crate::Error;

/// A cluster with empty logs, and the node of one store.
#[derive(Clone, Debug)]
pub struct NewCluster {
    /// The id of the cluster.
    pub id: [u8; 16],
    /// The generation of its data.
    pub generation: u32,
    /// Its groups.
    pub slot_map: SlotMap,
    /// The id of this node.
    pub node: u64,
    /// The voters and learners of each group. The registry is on all nodes.
    pub members: BTreeMap<GroupId, MembersRow>,
}

/// The last indexes before a new cluster, and the evidence that it has to deliver.
#[derive(Default)]
pub struct Handover {
    /// An index that all nodes know, and above which all logs begin.
    common: u64,
    /// The same for single anchors groups. Only their hosts know it.
    applied: FeedCursor,
    outboxes: BTreeMap<GroupId, Vec<OutboxRow>>,
}

impl NewCluster {
    /// A new cluster of one node, which announces its address in the registry when it starts.
    pub fn single(slot_map: SlotMap, generation: u32) -> Self {
        let alone = MembersRow {
            voters: vec![BTreeSet::from([FIRST_NODE])],
            addresses: BTreeMap::from([(FIRST_NODE, String::new())]),
        };
        let members = slot_map.groups().into_iter().map(|group| (group, alone.clone())).collect();
        Self { id: rand::random(), generation, slot_map, node: FIRST_NODE, members }
    }

    /// The groups of this node.
    pub fn held(&self) -> Vec<GroupId> {
        let groups = self.slot_map.groups().into_iter();
        groups.filter(|group| self.members[group].addresses.contains_key(&self.node)).collect()
    }

    /// The peer addresses of all nodes.
    pub fn addresses(&self) -> &BTreeMap<u64, String> {
        &self.members[&GroupId::Registry].addresses
    }

    /// The id as users see it.
    pub fn name(&self) -> String {
        HEXLOWER.encode(&self.id)
    }
}

impl Handover {
    /// That of groups which end at these indexes, and whose evidence is delivered.
    pub fn after(indexes: &FeedCursor) -> Self {
        let common = indexes.groups().map(|(_, index)| index).max().unwrap_or(0);
        Self { common, ..Self::default() }
    }
}

impl Offline {
    /// Adds the indexes and the undelivered evidence of the current groups to their successors.
    pub(super) fn hand_over(&mut self, map: SlotMap, handover: &mut Handover) -> Result<(), Error> {
        for old in self.current.clone() {
            for new in overlapping(self.slot_map, old, map) {
                handover.applied.set(new, handover.applied.at(new).max(self.applied.at(old)));
            }
            self.for_undelivered(old, |_, rows| {
                for row in rows {
                    let new = map.group_of(Slot::of(&IdentifierId(row.evidence.anchor.0)));
                    handover.outboxes.entry(new).or_default().push(row);
                }
                Ok(())
            })?;
        }
        Ok(())
    }

    /// The new cluster inherits the backup of the old one, and has no base of its own yet.
    fn inherit_backup(&self) -> Result<(), Error> {
        let mut batch = self.store.batch(GroupId::Registry);
        if let Some(row) = BackupRow::read(&batch)? {
            batch.put(&BackupRow::key(), &SettingRow::Backup(BackupRow { has_base: false, ..row }));
        }
        Ok(batch.commit()?)
    }

    /// Gives the rows of a cluster that has ended to another one with these nodes.
    pub fn take_over(&mut self, nodes: NodeRows) -> Result<(), Error> {
        self.repeat_erasures()?;
        self.inherit_backup()?;
        self.take_nodes()?;
        self.put_nodes(nodes)
    }

    /// Gives the store its node and its logs, and makes it durable.
    pub fn form_cluster(self, cluster: &NewCluster, handover: &Handover) -> Result<(), Error> {
        let store = &self.store;
        let slot_map = cluster.slot_map;
        // The id of a later node is an index.
        let last_node = cluster.addresses().keys().next_back().copied().unwrap_or(FIRST_NODE);
        let index = handover.common.max(last_node) + 1;
        store.delete_rows(&KeyRange::local())?;
        for identity in slot_map.identities() {
            store.delete_rows(&KeyRange::watermarks(identity))?;
            let (mut rows, position) = (store.batch(identity), FeedPosition { index, seq: 0 });
            for from in anchors_groups(slot_map) {
                rows.put(&Key::Watermark { identity, from }, &WatermarkRow { position });
            }
            rows.commit()?;
        }
        for group in cluster.held() {
            let index = index.max(handover.applied.at(group) + 1);
            if let GroupId::Anchors(_) = group {
                store.delete_rows(&KeyRange::outbox(group))?;
                let mut rows = store.batch(group);
                let kept = (1..).zip(handover.outboxes.get(&group).into_iter().flatten());
                let kept = kept.map(|(seq, row)| (FeedPosition { index, seq }, row.clone()));
                OutboxRecord::write_all(kept.collect(), &mut rows);
                rows.commit()?;
            }
            self.begin_log(group, index, cluster.members[&group].clone())?;
        }
        let NewCluster { id, generation, node, .. } = *cluster;
        let mut peers = cluster.addresses().clone();
        peers.remove(&node);
        // A first node would form the groups that it does not hold.
        let is_first = peers.is_empty();
        store.set_node(&NodeRow { cluster: id, node, slot_map, peers, is_first, generation })?;
        Ok(store.flush()?)
    }

    /// Leaves a group as a snapshot at this index would.
    fn begin_log(&self, group: GroupId, index: u64, members: MembersRow) -> Result<(), Error> {
        let (term, node) =
            (1, members.voters.iter().flatten().next().copied().unwrap_or(FIRST_NODE));
        let (position, mut log) = (PositionRow { term, node, index }, LogBatch::new());
        log.truncate_from(group, 0);
        log.put(group, LogMeta::Purged, codec::encode(&position));
        log.put(group, LogMeta::Committed, codec::encode(&position));
        log.put(group, LogMeta::Vote, codec::encode(&VoteRow { term, node, committed: false }));
        self.store.write_log(log)?;
        self.store.forget_moves(group)?;
        let mut state = self.store.batch(group);
        state.put_meta(StateMeta::Applied, codec::encode(&position));
        state.put_meta(StateMeta::Installed, codec::encode(&position));
        state.put_meta(
            StateMeta::Membership,
            codec::encode(&MembershipRow { position: Some(position), members }),
        );
        Ok(state.commit()?)
    }
}
