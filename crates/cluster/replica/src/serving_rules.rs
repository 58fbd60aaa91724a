//! The serving rules of a workspace in a view of the store.
//!
//! Compiling the patterns of rules costs more than most commands, so decoded rules are cached by
//! epoch. The rules of an epoch never change, and its number is never used again, so the cache is
//! always valid.
//!
//! Every lookup needs the serving rules first. They are cached with the footprint of their rows,
//! and are read again if one of these rows has changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_identity::{BuildCursor, BuildingEpoch, EpochsRow, RowKey, RowValue, Rules, RulesRow};
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::IdentityRow;
use acquaint_storage::{
    Error, Footprint, GroupId, Key, PartitionId, Read, ReadBudget, Store, View,
};
use parking_lot::{Mutex, RwLock};

use crate::matching;

/// The first epoch of a workspace.
pub const FIRST_EPOCH: u32 = 1;
/// Cached rules. With more workspaces, some are decoded again.
const KEPT_MAX: usize = 1_024;

/// The serving rules of a workspace.
#[derive(Clone, Debug)]
pub struct ServingRules {
    /// The serving partition.
    pub partition: PartitionId,
    /// The rules of this partition.
    pub rules: Arc<Rules>,
    /// The epochs that are being built and removed.
    pub epochs: EpochsRow,
}

impl ServingRules {
    /// The partition that is being built, with its progress.
    pub fn building(&self) -> Option<(PartitionId, BuildCursor)> {
        let BuildingEpoch { epoch, cursor } = self.epochs.building?;
        let partition = PartitionId { epoch, ..self.partition };
        Some((partition, cursor))
    }
}

/// The serving rules of a workspace, and the amount of pending work in its graph. Every lookup
/// needs both.
#[derive(Debug)]
pub struct ServingState {
    /// The serving rules.
    pub rules: ServingRules,
    /// The number of pending rows.
    pub pending_rows: u64,
    /// The rows that this depends on.
    footprint: Option<Footprint>,
}

impl ServingState {
    /// The rows that this depends on.
    pub fn footprint(&self) -> Option<&Footprint> {
        self.footprint.as_ref()
    }
}

/// Caches decoded rules by group, workspace and epoch, and the last serving state of each
/// workspace.
#[derive(Default)]
pub struct Epochs {
    decoded: Mutex<BTreeMap<(GroupId, WorkspaceId, u32), Arc<Rules>>>,
    serving: RwLock<BTreeMap<(GroupId, WorkspaceId), Arc<ServingState>>>,
}

impl Epochs {
    /// A view of the store that records its reads, and the serving state of a workspace in it. None
    /// if the workspace is not defined. `budget` limits all reads through the view.
    pub(crate) fn serving<'a>(
        &self,
        store: &'a Store,
        group: GroupId,
        workspace: WorkspaceId,
        budget: Option<ReadBudget>,
    ) -> Result<(View<'a>, Option<Arc<ServingState>>), Error> {
        let mut view = store.recording_view();
        if let Some(budget) = budget {
            view.limit(budget);
        }
        let known = self.serving.read().get(&(group, workspace)).map(Arc::clone);
        if let Some(known) = known
            && known.footprint.as_ref().is_some_and(|footprint| view.reuse(footprint))
        {
            return Ok((view, Some(known)));
        }
        let Some(serving_rules) = self.serving_rules(&view, group, workspace)? else {
            return Ok((view, None));
        };
        let pending = view.get(&serving_rules.partition.key(RowKey::PendingCount))?;
        let serving = Arc::new(ServingState {
            pending_rows: match pending {
                Some(IdentityRow(RowValue::PendingCount(rows))) => rows,
                _ => 0,
            },
            rules: serving_rules,
            footprint: view.footprint(),
        });
        let mut kept = self.serving.write();
        if kept.len() >= KEPT_MAX {
            kept.clear();
        }
        kept.insert((group, workspace), Arc::clone(&serving));
        Ok((view, Some(serving)))
    }

    /// The serving rules in these rows. None if the workspace is not defined.
    pub fn serving_rules<R: Read>(
        &self,
        rows: &R,
        group: GroupId,
        workspace: WorkspaceId,
    ) -> Result<Option<ServingRules>, Error> {
        let partition = PartitionId { group, workspace, epoch: FIRST_EPOCH };
        let Some(IdentityRow(RowValue::Epochs(epochs))) =
            rows.get(&partition.key(RowKey::Epochs))?
        else {
            return Ok(None);
        };
        let partition = PartitionId { epoch: epochs.serving, ..partition };
        let rules = self.rules(rows, partition)?;
        Ok(Some(ServingRules { partition, rules, epochs: Arc::unwrap_or_clone(epochs) }))
    }

    /// The rules of an epoch that another row refers to, so a missing row is an error.
    pub fn rules<R: Read>(&self, rows: &R, partition: PartitionId) -> Result<Arc<Rules>, Error> {
        let key = (partition.group, partition.workspace, partition.epoch);
        if let Some(rules) = self.decoded.lock().get(&key) {
            return Ok(Arc::clone(rules));
        }
        let row = rules_row(rows, partition)?
            .ok_or_else(|| Error::MissingRow { key: rules_key(partition).to_string() })?;
        let matching = matching::function(&row.matching)?;
        let rules = Arc::new(Rules { matching, ..row.rules });
        let mut decoded = self.decoded.lock();
        if decoded.len() >= KEPT_MAX {
            decoded.clear();
        }
        decoded.insert(key, Arc::clone(&rules));
        Ok(rules)
    }
}

/// The key of the rules of an epoch.
pub(crate) fn rules_key(partition: PartitionId) -> Key {
    partition.key(RowKey::Rules { epoch: partition.epoch })
}

/// The rules of an epoch, with their text.
pub fn rules_row<R: Read>(rows: &R, partition: PartitionId) -> Result<Option<RulesRow>, Error> {
    Ok(match rows.get(&rules_key(partition))? {
        Some(IdentityRow(RowValue::Rules(row))) => Some(Arc::unwrap_or_clone(row)),
        _ => None,
    })
}
