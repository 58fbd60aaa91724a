//! Repeats the history of a workspace's identity rules on its empty graph, so that every epoch
//! keeps its number.

use acquaint_access::Workspace;
use acquaint_config::names;
use acquaint_error::Error;
use acquaint_identity::{Algorithm, Rules, RulesRow};
use acquaint_profile::WorkspaceId;
use acquaint_replica::{FIRST_EPOCH, matching};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::legacy::LegacyIdentity;

use super::unexpected;
use crate::Node;

/// The steps after which the remaining work is left to the running node.
const STEPS_MAX: usize = 100_000;

pub(super) async fn repeat(
    node: &Node,
    workspace: WorkspaceId,
    old: &LegacyIdentity,
) -> Result<(), Error> {
    let settings = node.local.workspace(workspace)?;
    for epoch in FIRST_EPOCH..=old.last {
        let rules = compiled(&settings, old, epoch)?;
        if epoch == FIRST_EPOCH {
            change(node, workspace, IdentityCommand::DefineWorkspace { workspace, rules }).await?;
            continue;
        }
        change(node, workspace, IdentityCommand::BuildRules { workspace, rules }).await?;
        if epoch <= old.serving {
            change(node, workspace, IdentityCommand::SwitchRules { workspace, epoch }).await?;
        } else if old.building != Some(epoch) {
            change(node, workspace, IdentityCommand::CancelRules { workspace, epoch }).await?;
        }
    }
    Ok(())
}

/// An epoch whose rules were too old to be kept gets later ones, which are deleted in the same way.
fn compiled(workspace: &Workspace, old: &LegacyIdentity, epoch: u32) -> Result<RulesRow, Error> {
    let invalid = |reason: String| {
        let name = &workspace.name;
        Error::Inconsistent(format!("cannot convert epoch {epoch} of workspace `{name}`: {reason}"))
    };
    let kept = old.rules.range(epoch..).next();
    let (_, old) = kept.ok_or_else(|| invalid("its rules are missing".to_owned()))?;
    let rules = Rules::parse_as(Algorithm::First, &old.text, &names(&workspace.namespaces));
    Ok(RulesRow {
        rules: rules.map_err(|error| invalid(error.to_string()))?,
        matching: matching::of(workspace, Algorithm::First),
        text: old.text.clone(),
        author: old.author.clone(),
        reason: old.reason.clone(),
        at_ms: old.at_ms,
    })
}

async fn change(
    node: &Node,
    workspace: WorkspaceId,
    command: IdentityCommand,
) -> Result<(), Error> {
    match node.local.propose(node.local.workspace(workspace)?.identity_group, &command).await? {
        IdentityOutcome::Defined | IdentityOutcome::Building { .. } | IdentityOutcome::Settled => {
            finish_work(node, workspace).await
        }
        other => Err(unexpected(&other)),
    }
}

/// Does the pending identity work of a workspace.
pub(super) async fn finish_work(node: &Node, workspace: WorkspaceId) -> Result<(), Error> {
    let group = node.local.workspace(workspace)?.identity_group;
    for _ in 0..STEPS_MAX {
        let outcome = node.local.propose(group, &IdentityCommand::Step { workspace }).await?;
        if !matches!(outcome, IdentityOutcome::Stepped { pending: true }) {
            break;
        }
    }
    Ok(())
}
