//! The refolds of the anchors groups, as this node has applied them.

use std::time::Duration;

use acquaint_access::{Workspace, now};
use acquaint_api::profiles::RevocationBody;
use acquaint_consensus::Runtime;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, ChangeHold, HoldChange, RevokeStatements,
};
use acquaint_storage::row::{ReadingRow, RefoldsRow, RevokedScope, Selection, Sweep};
use acquaint_storage::{GroupId, Key, Read};

use crate::proposals;
use crate::replica::Replica;
use crate::rollups::reading_of;

impl<R: Runtime> Replica<R> {
    /// The ids of the anchors groups.
    pub fn anchors_groups(&self) -> impl Iterator<Item = GroupId> + use<R> {
        (0..self.slot_map.anchors_groups).map(GroupId::Anchors)
    }

    /// Whether a group has a refold left.
    pub fn has_refolds(&self, group: GroupId) -> Result<bool, Error> {
        let refolds: Option<RefoldsRow> = self.store.view().get(&Key::Refolds { group })?;
        Ok(refolds.is_some_and(|refolds| refolds.has_work()))
    }

    /// Releases the anchors of a group whose revisions nobody continues.
    pub(crate) async fn release_expired_holds(&self, group: GroupId) -> Result<(), Error> {
        let refolds: RefoldsRow =
            self.store.view().get(&Key::Refolds { group })?.unwrap_or_default();
        let expired = refolds.holds().filter(|(.., hold)| hold.is_expired(now()));
        let releases = Vec::from_iter(expired.map(|(workspace, anchor, _)| {
            AnchorsCommand::Hold(ChangeHold { workspace, anchor, change: HoldChange::Release })
        }));
        for command in releases {
            proposals::propose_repeatable(&self.store, self.group(group)?, &command).await?;
        }
        Ok(())
    }

    /// Whether a group of this node has yet to read the stored interactions of a workspace by new
    /// aliases or new rules for traits.
    pub fn is_rereading(&self, workspace: WorkspaceId) -> Result<bool, Error> {
        let is_own =
            |one: &Sweep| one.workspace == workspace && one.selection == Selection::Stories;
        let view = self.store.view();
        for group in self.anchors_groups() {
            if !self.group(group)?.is_local() {
                continue;
            }
            let refolds: RefoldsRow = view.get(&Key::Refolds { group })?.unwrap_or_default();
            if refolds.sweeps.iter().any(is_own) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Has a group read a workspace by its present aliases, opt-outs and rules for traits.
    pub async fn set_reading(
        &self,
        group: GroupId,
        workspace: &Workspace,
        within: Duration,
    ) -> Result<(), Error> {
        let rules = reading_of(workspace);
        let key = Key::Aliases { group, workspace: workspace.id };
        let known: ReadingRow = self.store.view().get(&key)?.unwrap_or_default();
        if known != rules {
            let command = AnchorsCommand::SetReading { workspace: workspace.id, rules };
            let committed =
                proposals::propose_repeatable(&self.store, self.group(group)?, &command).await?;
            self.wait_applied(group, committed.index, within).await?;
        }
        Ok(())
    }

    /// Proposes a page of a group's refolds, and returns once this node has applied it.
    pub async fn refold(
        &self,
        group: GroupId,
        change: Option<RevokeStatements>,
        within: Duration,
    ) -> Result<AnchorsOutcome, Error> {
        let command = AnchorsCommand::Refold(change);
        let committed =
            proposals::propose_repeatable(&self.store, self.group(group)?, &command).await?;
        self.wait_applied(group, committed.index, within).await?;
        match committed.outcome {
            AnchorsOutcome::NotOwner { .. } => {
                Err(Error::Unavailable { message: format!("{group} has no slots yet") })
            }
            outcome => Ok(outcome),
        }
    }

    /// The progress of taking back the statements of a source, or of restoring them.
    pub fn revocation(
        &self,
        workspace: WorkspaceId,
        scope: &RevokedScope,
    ) -> Result<RevocationBody, Error> {
        let view = self.store.view();
        let (mut body, mut revoked) = (RevocationBody::default(), 0);
        for group in self.anchors_groups() {
            let refolds: RefoldsRow = view.get(&Key::Refolds { group })?.unwrap_or_default();
            let mut sweeps = refolds.sweeps.iter();
            body.pending |= sweeps
                .any(|one| one.workspace == workspace && one.selection.scope() == Some(scope));
            if let Some(revocation) = refolds.revocation(workspace, scope) {
                body.interactions += revocation.interactions;
                body.refusals_kept += revocation.refusals;
                revoked += 1;
            }
        }
        body.pending |= (1..self.slot_map.anchors_groups).contains(&revoked);
        Ok(body)
    }
}
