//! The refolds of the anchors groups, as this node has applied them.

use std::time::Duration;

use acquaint_access::{Workspace, now};
use acquaint_api::profiles::RevocationBody;
use acquaint_consensus::Runtime;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::Edition;
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, ChangeHold, Command, EDITION_COMMANDS, HoldChange,
    RevokeStatements,
};
use acquaint_storage::row::{ReadingRow, RefoldsRow, Selection, Sweep};
use acquaint_storage::{GroupId, Key, Read};

use crate::proposals;
use crate::replica::Replica;

impl<R: Runtime> Replica<R> {
    /// The ids of the anchors groups.
    pub fn anchors_groups(&self) -> impl Iterator<Item = GroupId> + use<R> {
        (0..self.slot_map.anchors_groups).map(GroupId::Anchors)
    }

    /// Whether a group has a refold left, or can begin to rank consents by their certainty.
    pub fn has_refolds(&self, group: GroupId) -> Result<bool, Error> {
        Ok(match self.store.view().get::<RefoldsRow>(&Key::Refolds { group })? {
            Some(refolds) => refolds.has_work(),
            None => proposals::allowed(&self.store)? >= AnchorsCommand::Refold(None).since(),
        })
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
    /// aliases, new rules for traits or a new edition.
    pub fn is_rereading(&self, workspace: WorkspaceId) -> Result<bool, Error> {
        let has_editions = proposals::allowed(&self.store)? >= EDITION_COMMANDS;
        let is_own =
            |one: &Sweep| one.workspace == workspace && one.selection == Selection::Stories;
        let view = self.store.view();
        for group in self.anchors_groups() {
            if !self.group(group)?.is_local()
                || !view.contains(&Key::StoredBytes { group, workspace })?
            {
                continue;
            }
            let rules: ReadingRow =
                view.get(&Key::Aliases { group, workspace })?.unwrap_or_default();
            let refolds: RefoldsRow = view.get(&Key::Refolds { group })?.unwrap_or_default();
            if has_editions && rules.edition == Edition::First || refolds.sweeps.iter().any(is_own)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Has a group read a workspace by its present aliases, opt-outs and rules for traits and by the
    /// newest edition, as far as every node knows the commands.
    pub async fn index_stories(
        &self,
        group: GroupId,
        workspace: &Workspace,
        within: Duration,
    ) -> Result<(), Error> {
        let (aliases, opt_outs) = (&workspace.story.aliases, &workspace.opt_outs);
        let (workspace, trait_rules) = (workspace.id, &workspace.trait_rules);
        let known: Option<ReadingRow> =
            self.store.view().get(&Key::Aliases { group, workspace })?;
        let mut commands = Vec::new();
        if known.as_ref().is_none_or(|known| known.aliases != *aliases) {
            commands.push(AnchorsCommand::IndexStories { workspace, aliases: aliases.clone() });
        }
        if known.as_ref().is_none_or(|known| known.opt_outs.as_ref() != Some(opt_outs)) {
            commands.push(AnchorsCommand::ReadOptOuts { workspace, opt_outs: opt_outs.clone() });
        }
        let known = known.unwrap_or_default();
        if known.edition == Edition::First {
            commands.push(AnchorsCommand::ReadByEdition { workspace, edition: Edition::Second });
        }
        if known.trait_rules != *trait_rules {
            commands.push(AnchorsCommand::RankTraits { workspace, rules: trait_rules.clone() });
        }
        for command in commands {
            if proposals::allowed(&self.store)? >= command.since() {
                let committed =
                    proposals::propose_repeatable(&self.store, self.group(group)?, &command)
                        .await?;
                self.wait_applied(group, committed.index, within).await?;
            }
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
        let command = match change {
            Some(change) => AnchorsCommand::revoking(change, proposals::allowed(&self.store)?),
            None => AnchorsCommand::Refold(None),
        };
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
        source: &str,
    ) -> Result<RevocationBody, Error> {
        let view = self.store.view();
        let (mut body, mut revoked) = (RevocationBody::default(), 0);
        for group in self.anchors_groups() {
            let refolds: RefoldsRow = view.get(&Key::Refolds { group })?.unwrap_or_default();
            let mut sweeps = refolds.sweeps.iter();
            body.pending |= sweeps
                .any(|one| one.workspace == workspace && one.selection.source() == Some(source));
            if let Some(revocation) = refolds.revocation(workspace, source) {
                body.interactions += revocation.interactions;
                body.refusals_kept += revocation.refusals;
                revoked += 1;
            }
        }
        body.pending |= (1..self.slot_map.anchors_groups).contains(&revoked);
        Ok(body)
    }
}
