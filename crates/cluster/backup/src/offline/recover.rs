//! Makes the survivor of a lost majority the first node of a new cluster.
//!
//! - Every entry in its logs is applied. One that it does not know to be committed may have been
//!   acknowledged nevertheless.
//! - The ledgers of the backup have the erasures and the ends of keys that it has missed.
//! - The work is done in a copy. The old store moves to [`BEFORE_RECOVERY`] at the end.

use std::fs;
use std::path::Path;

use acquaint_identity::RowKey;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::members::members;
use acquaint_replica::{FIRST_EPOCH, WORKSPACES_MAX, layout};
use acquaint_storage::row::{
    BackupRow, NodeRow, PositionRow, SourceRow, StoredBytesRow, WorkspaceRow,
};
use acquaint_storage::{GroupId, Key, KeyRange, LogMeta, Read, StateMeta, Store, codec};

use super::new_cluster::{Handover, NewCluster};
use super::nodes::NodeRows;
use super::staging::{DB, RESTORING, Staging, relocate};
use super::{Offline, all_rows, anchors_groups, open_store};
use crate::archive::ledger::Decisions;
use crate::archive::objects::PAGE_BYTES;
use crate::{Error, Reapplied, Target};

/// The folder of a data directory with its content from before a recovery.
pub const BEFORE_RECOVERY: &str = "before-recovery";

/// The data directory of a stopped node.
pub struct Survivor {
    store: Store,
    /// The node and its cluster.
    pub node: NodeRow,
    /// The ids and peer addresses of the other nodes.
    pub others: Vec<(u64, String)>,
    /// The end of each log.
    pub groups: Vec<SurvivorGroup>,
    /// The arrival of the last message in the counts of the sources, which lag by a few seconds.
    pub last_message: Option<Timestamp>,
    /// The backup that the cluster has recorded.
    pub backup: Option<BackupRow>,
    /// The content of the ledgers, once they are read.
    decisions: Option<Decisions>,
    /// The generation of the new cluster.
    generation: u32,
}

/// The state of a group on the survivor.
#[derive(Clone, Copy, Debug)]
pub struct SurvivorGroup {
    /// The group.
    pub group: GroupId,
    /// The last applied entry.
    pub applied: u64,
    /// The last entry.
    pub last: u64,
}

fn index_of(position: Option<Vec<u8>>) -> Result<Option<u64>, Error> {
    let position = position.map(|bytes| codec::decode::<PositionRow>(&bytes)).transpose()?;
    Ok(position.map(|position| position.index))
}

fn incomplete(lacking: &str) -> Error {
    Error::Refused(format!(
        "cannot recover this node: it has not received {lacking}; recover another node, or restore \
         a backup"
    ))
}

impl Survivor {
    /// Opens a data directory, which fails while its node runs.
    pub fn open(data_dir: &Path) -> Result<Self, Error> {
        if !data_dir.join(DB).exists() {
            let before = data_dir.join(BEFORE_RECOVERY);
            if !before.join(DB).exists() {
                return Err(acquaint_storage::Error::NoStore { path: data_dir.to_owned() }.into());
            }
            // A recovery was interrupted between its last two steps.
            relocate(DB, &before, data_dir)?;
        }
        let store = open_store(data_dir)?;
        let node = store.node()?.ok_or_else(|| incomplete("any data"))?;
        let mut groups = Vec::new();
        for group in node.slot_map.groups() {
            let applied = index_of(store.state_meta(group, StateMeta::Applied)?)?;
            if applied.is_none() && layout(&store.view())?.is_some() {
                return Err(Error::Refused(format!(
                    "cannot recover this node: the layout has put {group} on other nodes; recover a \
                     node with all groups, such as a read replica, or restore a backup"
                )));
            }
            let applied = applied.ok_or_else(|| incomplete(&group.to_string()))?;
            let last = store.last_log(group)?.map_or(applied, |(last, _)| last.max(applied));
            groups.push(SurvivorGroup { group, applied, last });
        }
        let others = members(&store.view())?.into_iter().filter(|(id, _)| id.0 != node.node);
        let others = others.map(|(id, member)| (id.0, member.peer_address)).collect();
        let mut last_message = None;
        for (_, workspace) in all_rows::<WorkspaceRow>(&store, &KeyRange::workspaces())? {
            for (_, source) in all_rows::<SourceRow>(&store, &KeyRange::sources(workspace.id))? {
                last_message = last_message.max(Some(source.totals.last_seen));
            }
        }
        let (backup, generation) = (BackupRow::read(&store.view())?, node.generation + 1);
        Ok(Self { store, node, others, groups, last_message, backup, decisions: None, generation })
    }

    /// Reads the ledgers of all generations for the recovery. Returns the reasons why parts of them
    /// were not read.
    pub async fn read_ledgers(&mut self, target: Target) -> Result<Vec<String>, Error> {
        let (decisions, generation) = Decisions::of_survivor(target, &self.node).await?;
        self.generation = generation;
        Ok(self.decisions.insert(decisions).unread.clone())
    }

    /// Recovers the node. Returns the id of its new cluster, and the effect of the ledgers.
    pub fn recover(mut self) -> Result<(String, Reapplied), Error> {
        let data_dir = self.store.path().to_owned();
        let before = data_dir.join(BEFORE_RECOVERY);
        if before.join(DB).exists() {
            return Err(Error::Refused(format!(
                "{} has the store from before an earlier recovery: move or delete it first",
                before.display()
            )));
        }
        let staging = Staging::begin(&data_dir, RESTORING)?;
        self.store.copy_to(&staging.path())?;
        let applied = self.groups.iter().map(|one| (one.group, one.applied)).collect();
        let mut offline = Offline::new(open_store(&staging.path())?, self.node.slot_map, applied)?;
        for &SurvivorGroup { group, applied, last } in &self.groups {
            // The applied entries are read too, for the revocations among them.
            let purged = index_of(self.store.log_meta(group, LogMeta::Purged)?)?;
            let installed = index_of(self.store.state_meta(group, StateMeta::Installed)?)?;
            let mut next = purged.max(installed).unwrap_or(0).min(applied) + 1;
            while next <= last {
                let entries = self.store.read_log(group, next..last + 1, PAGE_BYTES)?;
                let entries: Vec<_> = entries.into_iter().map(|(_, entry)| entry).collect();
                offline.replay(group, &entries)?;
                next += entries.len() as u64;
            }
        }
        offline.check_workspaces()?;
        offline.align_revocations()?;
        offline.align_evidence()?;
        let reapplied = offline.reapply(self.decisions.take().unwrap_or_default())?;
        let cluster = NewCluster::single(self.node.slot_map, self.generation);
        let handover = Handover::after(&offline.applied);
        offline.take_over(NodeRows::default())?;
        offline.form_cluster(&cluster, &handover)?;
        drop(self);
        fs::create_dir_all(&before).map_err(Error::io("create", &before))?;
        for name in ["search", "snapshots", "synced", "outdated", DB] {
            relocate(name, &data_dir, &before)?;
        }
        staging.finish()?;
        Ok((cluster.name(), reapplied))
    }
}

impl Offline {
    /// Fails if a group has rows of a workspace that the registry lacks. The next new workspace
    /// would get its number, and with it these rows.
    pub fn check_workspaces(&self) -> Result<(), Error> {
        let known = Vec::from_iter(self.workspaces()?.into_keys());
        let next = WorkspaceId(known.last().map_or(1, |last| last.0 + 1));
        let mut is_ahead = false;
        // New workspaces take turns among the groups, so one can have a later workspace alone.
        for identity in self.slot_map.identities() {
            for id in (next.0..).take(WORKSPACES_MAX).map(WorkspaceId) {
                let rules = Key::identity(identity, id, FIRST_EPOCH, RowKey::Epochs);
                is_ahead |= self.store.view().contains(&rules)?;
            }
        }
        for group in anchors_groups(self.slot_map) {
            for (key, _) in all_rows::<StoredBytesRow>(&self.store, &KeyRange::stored_bytes(group))?
            {
                if let Key::StoredBytes { workspace, .. } = key {
                    is_ahead |= !known.contains(&workspace);
                }
            }
        }
        if is_ahead { Err(incomplete("the definition of the newest workspace")) } else { Ok(()) }
    }
}
