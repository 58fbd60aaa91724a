//! Changes of the identity rules of a workspace.
//!
//! ```text
//!            build                    switch                     last row removed
//! serving 1 ──────► serving 1         ──────► serving 2           ──────► serving 2
//!                   building 2 ─┐              retiring 1 ─┐
//!                               └ steps, cancel            └ steps: report profiles with a new id
//! ```
//!
//! - One epoch serves, at most one is being built, and at most one is being removed. The old epoch
//!   serves until the switch, which moves no data: it only names another epoch.
//! - A rollback is a new build from an earlier epoch's rules.

use std::collections::BTreeSet;

use acquaint_consensus::At;
use acquaint_identity::{
    BuildCursor, BuildingEpoch, Cause, EpochBuild, EpochsRow, ProfileChange, ProfileRow, Reader,
    Resolver, RetiringEpoch, RowKey, RowPrefix, RowValue, RulesRow, Stage, Vertex,
};
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{IdentityOutcome, RulesRefusal};
use acquaint_storage::row::IdentityRow;
use acquaint_storage::{
    Batch, Error, Graph, GroupId, Key, KeyRange, Order, PartitionId, Read, codec,
};

use super::writing::Writing;
use crate::serving_rules::{Epochs, FIRST_EPOCH, ServingRules, rules_key};

/// Epochs whose rules are kept for a rollback.
const RULES_KEPT_MAX: u32 = 64;
/// Records of an old epoch that one step deletes.
const LEAVING_ROWS_MAX: usize = 512;
/// Vertices of old profiles that one step looks up in the new partition.
const LEAVING_NODES_MAX: usize = 8_192;
/// Pending rows that a switch searches for unfinished work on sources.
const SOURCES_SEARCHED_MAX: usize = 1_024;

/// Defines the first rules of a workspace. Repeating this changes nothing.
pub(super) fn define(
    at: At,
    workspace: WorkspaceId,
    rules: RulesRow,
    batch: &mut Batch<'_>,
) -> Result<IdentityOutcome, Error> {
    let partition = PartitionId { group: at.group, workspace, epoch: FIRST_EPOCH };
    if !batch.contains(&partition.key(RowKey::Epochs))? {
        put_rules(partition, rules, batch);
        let epochs =
            EpochsRow { serving: FIRST_EPOCH, building: None, retiring: None, last: FIRST_EPOCH };
        put_epochs(partition, epochs, batch);
    }
    Ok(IdentityOutcome::Defined)
}

/// Creates an epoch with new rules, whose partition is still empty.
pub(super) fn build(
    serving_rules: ServingRules,
    rules: RulesRow,
    batch: &mut Batch<'_>,
) -> IdentityOutcome {
    let (partition, mut epochs) = (serving_rules.partition, serving_rules.epochs);
    if let Some(BuildingEpoch { epoch, .. }) = epochs.building {
        return IdentityOutcome::NotNow(RulesRefusal::Building { epoch });
    }
    if let Some(RetiringEpoch { epoch, .. }) = epochs.retiring {
        return IdentityOutcome::NotNow(RulesRefusal::Leaving { epoch });
    }
    let epoch = epochs.last + 1;
    epochs.last = epoch;
    epochs.building = Some(BuildingEpoch { epoch, cursor: BuildCursor::START });
    put_rules(PartitionId { epoch, ..partition }, rules, batch);
    match epoch.checked_sub(RULES_KEPT_MAX) {
        Some(old) if old != epochs.serving => {
            batch.delete(&partition.key(RowKey::Rules { epoch: old }))
        }
        _ => {}
    }
    put_epochs(partition, epochs, batch);
    IdentityOutcome::Building { epoch }
}

/// Makes the built partition the serving one, if it is complete.
pub(super) fn switch(
    serving_rules: ServingRules,
    epoch: u32,
    known: &Epochs,
    batch: &mut Batch<'_>,
) -> Result<IdentityOutcome, Error> {
    let (partition, mut epochs) = (serving_rules.partition, serving_rules.epochs);
    if epochs.serving == epoch {
        return Ok(IdentityOutcome::Settled);
    }
    let Some(next) = epochs.building.filter(|next| next.epoch == epoch) else {
        return Ok(IdentityOutcome::NotNow(RulesRefusal::NotBuilding { epoch }));
    };
    let next_partition = PartitionId { epoch, ..partition };
    let rules = known.rules(batch, next_partition)?;
    let is_ready =
        EpochBuild::new(&Graph::new(&*batch, next_partition), &rules, next.cursor).is_ready()?;
    if !is_ready || moves_sources(&Graph::new(&*batch, partition))? {
        return Ok(IdentityOutcome::NotNow(RulesRefusal::NotReady { epoch }));
    }
    epochs.retiring = Some(RetiringEpoch { epoch: epochs.serving, served: true });
    epochs.serving = epoch;
    epochs.building = None;
    put_epochs(partition, epochs, batch);
    Ok(IdentityOutcome::Settled)
}

/// Whether the serving partition may be in the middle of withholding a source. This work changes
/// inputs, so it must not be lost with the pending rows.
fn moves_sources<R: Reader>(serving: &R) -> Result<bool, R::Error> {
    let rows = serving.scan(&RowPrefix::Pending, None, SOURCES_SEARCHED_MAX)?;
    let is_source = |key: &RowKey| matches!(key, RowKey::Pending { stage: Stage::SOURCE, .. });
    Ok(rows.len() == SOURCES_SEARCHED_MAX || rows.iter().any(|(key, _)| is_source(key)))
}

/// Cancels the build of a partition.
pub(super) fn cancel(
    serving_rules: ServingRules,
    epoch: u32,
    batch: &mut Batch<'_>,
) -> IdentityOutcome {
    let (partition, mut epochs) = (serving_rules.partition, serving_rules.epochs);
    if epochs.building.is_none_or(|next| next.epoch != epoch) {
        return IdentityOutcome::NotNow(RulesRefusal::NotBuilding { epoch });
    }
    if let Some(RetiringEpoch { epoch, .. }) = epochs.retiring {
        return IdentityOutcome::NotNow(RulesRefusal::Leaving { epoch });
    }
    epochs.building = None;
    epochs.retiring = Some(RetiringEpoch { epoch, served: false });
    put_epochs(partition, epochs, batch);
    IdentityOutcome::Settled
}

/// Builds a part of the next partition, or deletes a part of an old one.
pub(super) fn advance(
    serving_rules: &ServingRules,
    known: &Epochs,
    writing: &mut Writing,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let (partition, mut epochs) = (serving_rules.partition, serving_rules.epochs.clone());
    if let Some((next, cursor)) = serving_rules.building() {
        let rules = known.rules(batch, next)?;
        let (serving, building) = (Graph::new(&*batch, partition), Graph::new(&*batch, next));
        let advance = EpochBuild::new(&building, &rules, cursor).advance(&serving)?;
        next.write(advance.effects.vertices, advance.effects.writes, batch);
        if cursor != advance.cursor {
            epochs.building = Some(BuildingEpoch { epoch: next.epoch, cursor: advance.cursor });
            put_epochs(partition, epochs, batch);
        }
    } else if let Some(leaving) = epochs.retiring
        && remove(serving_rules, leaving, writing, batch)?
    {
        epochs.retiring = None;
        put_epochs(partition, epochs, batch);
    }
    Ok(())
}

/// Deletes rows of an old epoch, and reports the new ids of its profiles. True when no row is left.
fn remove(
    serving_rules: &ServingRules,
    leaving: RetiringEpoch,
    writing: &mut Writing,
    batch: &mut Batch<'_>,
) -> Result<bool, Error> {
    let PartitionId { group, workspace, .. } = serving_rules.partition;
    let old = KeyRange::identity_epoch(group, workspace, leaving.epoch);
    let rows = batch.scan_bytes(&old, Order::Ascending, LEAVING_ROWS_MAX)?;
    let is_more = rows.len() == LEAVING_ROWS_MAX;
    let mut asked = 0;
    for (key, value) in rows {
        if asked >= LEAVING_NODES_MAX {
            return Ok(false);
        }
        let key = Key::decode(&key)?;
        if let Key::Vertex { .. } = key
            && leaving.served
            && let Some(profile) = codec::decode::<Vertex>(&value)?.profile()
        {
            asked += profile.vertices.len();
            if let Some(change) = moved(serving_rules, profile, batch)? {
                writing.change(workspace, change);
            }
        }
        batch.delete(&key);
    }
    Ok(!is_more)
}

/// The change of a profile's id between two epochs. None if the profile kept its id and is whole.
fn moved(
    serving_rules: &ServingRules,
    old: &ProfileRow,
    batch: &Batch<'_>,
) -> Result<Option<ProfileChange>, Error> {
    let graph = Graph::new(batch, serving_rules.partition);
    let new = Resolver::new(&graph, &serving_rules.rules).profiles_of(&old.vertices)?;
    let old = BTreeSet::from([old.canonical]);
    let cause = Cause::Rules(serving_rules.partition.epoch);
    Ok((new != old).then_some(ProfileChange { old, new, cause }))
}

/// The first rows that describe deferred work, with its progress: of the serving partition, of the
/// one that is being built, and of the one that is being removed.
pub(crate) fn left<R: Read>(
    rows: &R,
    known: &Epochs,
    group: GroupId,
    workspace: WorkspaceId,
    limit: usize,
) -> Result<Vec<(Key, RowValue)>, Error> {
    let Some(serving_rules) = known.serving_rules(rows, group, workspace)? else {
        return Ok(Vec::new());
    };
    let mut left = pending(rows, serving_rules.partition, limit)?;
    let epochs = &serving_rules.epochs;
    let mut is_taking = false;
    if let Some((next, cursor)) = serving_rules.building() {
        left.extend(pending(rows, next, limit)?);
        is_taking = cursor != BuildCursor::All;
    }
    if epochs.retiring.is_some() || is_taking {
        let key = serving_rules.partition.key(RowKey::Epochs);
        left.push((key, epochs.clone().into()));
    }
    if let Some(RetiringEpoch { epoch, .. }) = epochs.retiring {
        // The first row of an old epoch. It changes with each step that deletes rows.
        let old = KeyRange::identity_epoch(group, workspace, epoch);
        for key in rows.scan_keys(&old, Order::Ascending, 1)? {
            left.push((Key::decode(&key)?, RowValue::Mark));
        }
    }
    Ok(left)
}

fn pending<R: Read>(
    rows: &R,
    partition: PartitionId,
    limit: usize,
) -> Result<Vec<(Key, RowValue)>, Error> {
    let found = Graph::new(rows, partition).scan(&RowPrefix::Pending, None, limit)?;
    let found = found.into_iter();
    Ok(found.map(|(key, value)| (partition.key(key), value)).collect())
}

fn put_rules(partition: PartitionId, rules: RulesRow, batch: &mut Batch<'_>) {
    batch.put(&rules_key(partition), &IdentityRow(rules.into()));
}

fn put_epochs(partition: PartitionId, epochs: EpochsRow, batch: &mut Batch<'_>) {
    let key = partition.key(RowKey::Epochs);
    batch.put(&key, &IdentityRow(epochs.into()));
}
