//! Makes a store that of a node of a new cluster: of its first one, or of one with a share.
//!
//! - The cluster has a new id, so nodes, positions and cursors of the old one are refused. Nothing
//!   of the old nodes and their layout stays.
//! - All logs are empty, and begin above the highest old index: strands, audit records and node ids
//!   contain indexes. Nodes that join receive snapshots.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::IdentifierId;
use acquaint_replica::members::{self, FIRST_NODE};
use acquaint_replica::version::PROGRAM;
use acquaint_storage::command::COMMANDS;
use acquaint_storage::row::{
    BackupRow, FeedCursor, FeedPosition, LayoutPlanRow, LayoutRow, MemberRow, MembersRow,
    MembershipRow, NodeRow, OutboxRow, PeerProofRow, PositionRow, SettingRow, SiteRow, VoteRow,
    WatermarkRow,
};
use acquaint_storage::{
    GroupId, Key, KeyRange, LogBatch, LogMeta, Slot, SlotMap, StateMeta, codec,
};
use data_encoding::HEXLOWER;

use super::{Offline, anchors_groups, overlapping};
use crate::Error;

/// A new cluster, and the node of this store.
pub(super) struct NewCluster {
    pub(super) id: [u8; 16],
    pub(super) generation: u32,
    pub(super) slot_map: SlotMap,
    pub(super) node: u64,
    /// The peer addresses of all nodes.
    pub(super) addresses: BTreeMap<u64, String>,
    pub(super) layout: Option<LayoutRow>,
}

/// The last indexes before a new cluster, and the evidence that it has to deliver.
#[derive(Default)]
pub(super) struct Handover {
    /// An index that all nodes know, and above which all logs begin.
    common: u64,
    /// The same for single anchors groups. Only their hosts know it.
    applied: FeedCursor,
    outboxes: BTreeMap<GroupId, Vec<OutboxRow>>,
}

impl NewCluster {
    /// A cluster of one node, which announces its address in the registry when it starts.
    pub(super) fn single(slot_map: SlotMap, generation: u32) -> Self {
        let (node, addresses) = (FIRST_NODE, BTreeMap::from([(FIRST_NODE, String::new())]));
        Self { id: rand::random(), generation, slot_map, node, addresses, layout: None }
    }

    /// The groups of this node.
    pub(super) fn held(&self) -> Vec<GroupId> {
        let groups = self.slot_map.groups().into_iter();
        groups.filter(|group| self.members(*group).addresses.contains_key(&self.node)).collect()
    }

    fn members(&self, group: GroupId) -> MembersRow {
        let hosts = self.layout.as_ref().and_then(|layout| layout.groups.get(&group));
        let voters =
            hosts.map_or_else(|| BTreeSet::from([self.node]), |hosts| hosts.voters.clone());
        let mut addresses = self.addresses.clone();
        addresses.retain(|node, _| voters.contains(node) || !matches!(group, GroupId::Anchors(_)));
        MembersRow { voters: vec![voters], addresses }
    }
}

impl Handover {
    /// That of groups which end at these indexes, and whose evidence is delivered.
    pub(super) fn after(indexes: &FeedCursor) -> Self {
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

    /// Closes the store, and returns the id of its cluster.
    pub(super) fn form_cluster(
        mut self,
        cluster: NewCluster,
        handover: &Handover,
    ) -> Result<String, Error> {
        self.repeat_erasures()?;
        self.inherit_backup()?;
        self.replace_nodes(&cluster)?;
        let (store, slot_map) = (&self.store, cluster.slot_map);
        // The id of a later node is an index.
        let index = handover.common.max(cluster.addresses.len() as u64) + 1;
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
                for (seq, row) in (1..).zip(handover.outboxes.get(&group).into_iter().flatten()) {
                    rows.put(&Key::Outbox { group, index, seq }, row);
                }
                rows.commit()?;
            }
            self.begin_log(group, index, cluster.members(group))?;
        }
        let NewCluster { id, generation, node, addresses: mut peers, .. } = cluster;
        peers.remove(&node);
        // A first node would form the groups that it does not hold.
        let is_first = peers.is_empty();
        store.set_node(&NodeRow { cluster: id, node, slot_map, peers, is_first, generation })?;
        store.flush()?;
        Ok(HEXLOWER.encode(&id))
    }

    fn replace_nodes(&self, cluster: &NewCluster) -> Result<(), Error> {
        let setting = |name: &str| Key::Setting { name: name.to_owned() };
        let mut rows = self.store.batch(GroupId::Registry);
        for (old, _) in members::members(&self.store.view())? {
            rows.delete(&Key::Node { node: old.0 });
            rows.delete(&setting(&PeerProofRow::setting(old.0)));
            rows.delete(&setting(&SiteRow::setting(old.0)));
        }
        rows.delete(&setting(LayoutRow::SETTING));
        rows.delete(&setting(LayoutPlanRow::SETTING));
        if let Some(layout) = &cluster.layout {
            rows.put(&setting(LayoutRow::SETTING), &SettingRow::Layout(layout.clone()));
            rows.put(&setting(members::COMMANDS), &SettingRow::Commands(COMMANDS));
            for (&node, address) in &cluster.addresses {
                // It counts as started, because it has data and owes its scrubs.
                let member = MemberRow {
                    peer_address: address.clone(),
                    http_address: String::new(),
                    program: PROGRAM.to_owned(),
                    commands: COMMANDS,
                    draining: false,
                };
                rows.put(&Key::Node { node }, &member);
            }
        }
        Ok(rows.commit()?)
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
