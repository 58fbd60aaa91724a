//! Gives an identity group its rules and its facts. It has no evidence yet.
//!
//! - Every epoch keeps its number. One that was being built begins again, and one that was being
//!   removed is gone.
//! - A fact that the living resolver rejects is counted and logged.

use acquaint_access::Workspace;
use acquaint_identity::{BuildCursor, BuildingEpoch, EpochsRow, Fact, FactRow, RowKey, RowValue};
use acquaint_profile::WorkspaceId;
use acquaint_replica::FIRST_EPOCH;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::{GroupId, PartitionId};

use super::group_build::{GroupBuild, Stage};
use super::{Build, rules, unexpected};
use crate::Error;
use crate::old::identity::{OldEpochs, OldIdentityCommand, command};

/// The steps after which the remaining work of a workspace is left to the running node.
const STEPS_MAX: usize = 100_000;

pub(super) fn build(build: &Build<'_>, group: &mut GroupBuild<'_>) -> Result<(), Error> {
    let release = group.old.release();
    group.stage(Stage::Settings, |group| for_workspaces(build, group, carry_over_rules))?;
    group.stage(Stage::Facts, |group| for_workspaces(build, group, carry_over_facts))?;
    group.replay_log(|group, _, bytes| match command(release, bytes)? {
        Some(command) => replay(build, group, command),
        None => Ok(()),
    })
}

/// Does some work for each workspace of a group, from the one at the checkpoint.
pub(super) fn for_workspaces<'a>(
    build: &Build<'_>,
    group: &mut GroupBuild<'a>,
    work: impl Fn(&mut GroupBuild<'a>, &Workspace) -> Result<(), Error>,
) -> Result<(), Error> {
    let first = group.at.next;
    for workspace in build.workspaces_of(group.id).filter(|one| u64::from(one.id.0) >= first) {
        // A checkpoint within this workspace must not lead back to an earlier one.
        group.at.next = workspace.id.0.into();
        work(group, workspace)?;
        group.go_on_with(u64::from(workspace.id.0) + 1);
        group.save_if_full()?;
    }
    Ok(())
}

/// The rows that all epochs of a workspace share.
pub(super) fn inputs(group: GroupId, workspace: WorkspaceId) -> PartitionId {
    PartitionId { group, workspace, epoch: FIRST_EPOCH }
}

fn carry_over_rules(group: &mut GroupBuild<'_>, workspace: &Workspace) -> Result<(), Error> {
    let Some(OldEpochs { serving, building, last }) = group.old.epochs(group.id, workspace.id)?
    else {
        return Ok(());
    };
    let building = building.map(|epoch| BuildingEpoch { epoch, cursor: BuildCursor::START });
    let epochs = EpochsRow { serving, building, retiring: None, last };
    let mut rows = vec![(RowKey::Epochs, Some(RowValue::from(epochs)))];
    for epoch in FIRST_EPOCH..=last {
        if let Some(old) = group.old.rules(group.id, workspace.id, epoch)? {
            group.count(old.text.len());
            rows.push((RowKey::Rules { epoch }, Some(rules::living(workspace, old)?.into())));
        }
    }
    inputs(group.id, workspace.id).write(Vec::new(), rows, &mut group.batch);
    Ok(())
}

fn carry_over_facts(group: &mut GroupBuild<'_>, workspace: &Workspace) -> Result<(), Error> {
    let old = group.old;
    let after = group.at.after.clone();
    for row in old.facts(group.id, workspace.id, &after)? {
        let (key, row) = row?;
        match row.undone {
            None => state(group, workspace, row.fact)?,
            // An undone or erased fact has left only its own row.
            Some(_) => write_fact(group, workspace.id, row),
        }
        group.at.after = key;
        group.save_if_full()?;
    }
    Ok(())
}

/// Writes the row of a fact from which no other row follows.
pub(super) fn write_fact(group: &mut GroupBuild<'_>, workspace: WorkspaceId, row: FactRow) {
    let key = RowKey::Fact { fact: row.fact.id };
    inputs(group.id, workspace).write(Vec::new(), vec![(key, Some(row.into()))], &mut group.batch);
}

/// States a fact that the old release has accepted, or may have.
fn state(group: &mut GroupBuild<'_>, workspace: &Workspace, fact: Fact) -> Result<(), Error> {
    let id = fact.id;
    match group.apply(&IdentityCommand::State { workspace: workspace.id, fact })? {
        IdentityOutcome::Taken { .. } => Ok(()),
        IdentityOutcome::Refused(reason) => {
            tracing::warn!(workspace = %workspace.name, %id, %reason, "a fact is left out");
            *group.at.facts_left_out.entry(workspace.id).or_default() += 1;
            Ok(())
        }
        other => Err(unexpected(&other)),
    }
}

/// Applies an old command. The living machine rejects a fact that the old one has rejected.
fn replay(
    build: &Build<'_>,
    group: &mut GroupBuild<'_>,
    command: OldIdentityCommand,
) -> Result<(), Error> {
    let living = match command {
        // The first release had other matching keys, so it can have accepted the fact.
        OldIdentityCommand::State(workspace, fact) if group.old.is_first_release() => {
            return state(group, build.workspace(workspace)?, fact);
        }
        OldIdentityCommand::State(workspace, fact) => IdentityCommand::State { workspace, fact },
        OldIdentityCommand::UndoFact(workspace, fact, undo) => {
            IdentityCommand::UndoFact { workspace, fact, undo }
        }
        OldIdentityCommand::EraseFact(workspace, fact) => {
            IdentityCommand::EraseFact { workspace, fact }
        }
        OldIdentityCommand::DefineWorkspace(workspace, old) => {
            let rules = rules::living(build.workspace(workspace)?, old)?;
            IdentityCommand::DefineWorkspace { workspace, rules }
        }
        OldIdentityCommand::BuildRules(workspace, old) => {
            if rules::was_build_rejected(build.store, workspace, &old)? {
                return Ok(());
            }
            finish_work(group, workspace)?;
            let rules = rules::living(build.workspace(workspace)?, old)?;
            IdentityCommand::BuildRules { workspace, rules }
        }
        OldIdentityCommand::SwitchRules(workspace, epoch) => {
            if rules::was_switch_rejected(build.store, workspace, epoch)? {
                return Ok(());
            }
            finish_work(group, workspace)?;
            IdentityCommand::SwitchRules { workspace, epoch }
        }
        OldIdentityCommand::CancelRules(workspace, epoch) => {
            IdentityCommand::CancelRules { workspace, epoch }
        }
    };
    group.apply(&living).map(drop)
}

/// Does the pending work of a workspace. After a crash it goes on where it was.
pub(super) fn finish_work(group: &mut GroupBuild<'_>, workspace: WorkspaceId) -> Result<(), Error> {
    for _ in 0..STEPS_MAX {
        match group.apply(&IdentityCommand::Step { workspace })? {
            IdentityOutcome::Stepped { pending: true } => group.save_if_full()?,
            _ => break,
        }
    }
    Ok(())
}
