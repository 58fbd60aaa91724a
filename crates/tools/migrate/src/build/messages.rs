//! Turns old interactions into messages for the living machine of one anchors group.
//!
//! A message keeps its id, its anchor, its strand, its flags and the trust of its contribution.
//! An amendment changes that trust, and only the first release needs other strands.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Workspace;
use acquaint_identity::{Contribution, FactId, RowKey};
use acquaint_ingest::accepted_message;
use acquaint_profile::{Flags, Interaction, Strength, WorkspaceId};
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, Edit, IngestBatch, IngestMessage, Revise, Revision,
};
use acquaint_storage::row::{Causes, InteractionRow};
use acquaint_storage::{InteractionId, Key, MessageHash, Read, Slot};

use super::group_build::GroupBuild;
use super::identity::inputs;
use super::imported_orders::is_order_of_server;
use super::{Build, first_release, unexpected};
use crate::Error;
use crate::amend::Amendments;
use crate::old::anchors::OldMessage;

/// The messages of one group.
pub(super) struct Messages<'a> {
    build: &'a Build<'a>,
    /// Each group has its own, so that no result depends on the pace of another thread.
    amendments: BTreeMap<WorkspaceId, Amendments>,
}

impl<'a> Messages<'a> {
    pub(super) fn new(build: &'a Build<'a>) -> Self {
        Self { build, amendments: BTreeMap::new() }
    }

    /// Stores interactions that the old group had stored, with the facts that revoke them.
    pub(super) fn store(
        &mut self,
        group: &mut GroupBuild<'_>,
        stored: Vec<OldMessage>,
    ) -> Result<(), Error> {
        let mut batches = BTreeMap::<_, Vec<_>>::new();
        let mut revoked = Vec::new();
        for mut old in stored {
            let workspace = old.workspace;
            let facts = self.known_facts(workspace, std::mem::take(&mut old.revoked_by))?;
            let message = self.living(group, old)?;
            if !facts.is_empty() {
                revoked.push((key_of(workspace, &message), facts));
            }
            batches.entry(workspace).or_default().push(message);
        }
        match ingest(group, batches)? {
            None | Some(AnchorsOutcome::Ingested(_)) => {}
            Some(other) => return Err(unexpected(&other)),
        }
        revoked.into_iter().try_for_each(|(key, facts)| revoke(group, &key, facts))
    }

    /// Applies the messages of a log entry. The living machine rejects those that the old one has
    /// rejected: duplicates, those behind the fence, and those of other groups.
    pub(super) fn replay(
        &mut self,
        group: &mut GroupBuild<'_>,
        logged: Vec<OldMessage>,
    ) -> Result<(), Error> {
        let mut batches = BTreeMap::<_, Vec<_>>::new();
        let mut in_entry = BTreeSet::new();
        for old in logged {
            let workspace = self.build.workspace(old.workspace)?;
            // A duplicate of the first release can have another strand than its original now.
            if self.build.first_release.is_some() {
                let id = MessageHash::of(old.interaction.message_id.as_str());
                let stored =
                    first_release::new_strand(&group.batch, workspace, old.anchor, old.strand, id)?;
                if stored.is_some() || !in_entry.insert((id, old.strand)) {
                    continue;
                }
            }
            batches.entry(workspace.id).or_default().push(self.living(group, old)?);
        }
        ingest(group, batches).map(drop)
    }

    /// Shows the amendments an interaction that an interrupted build has stored.
    pub(super) fn recall(&mut self, mut old: OldMessage) -> Result<(), Error> {
        self.amend(self.build.workspace(old.workspace)?, &mut old.interaction);
        Ok(())
    }

    /// Treats the new content of an interaction as a stored one is treated.
    pub(super) fn amend_replacement(
        &mut self,
        workspace: WorkspaceId,
        row: &mut InteractionRow,
    ) -> Result<(), Error> {
        if let Some(amended) = self.amend(self.build.workspace(workspace)?, &mut row.interaction) {
            row.contribution = amended;
        }
        row.revoked_by = self.known_facts(workspace, std::mem::take(&mut row.revoked_by))?;
        Ok(())
    }

    /// Whether identity has a fact, which can be undone or erased.
    pub(super) fn has_fact(&self, workspace: WorkspaceId, fact: FactId) -> Result<bool, Error> {
        let rows = inputs(self.build.workspace(workspace)?.identity_group, workspace);
        Ok(self.build.store.view().contains(&rows.key(RowKey::Fact { fact }))?)
    }

    /// Leaves out the facts that identity has not received. Nobody could undo them.
    fn known_facts(
        &self,
        workspace: WorkspaceId,
        facts: BTreeSet<FactId>,
    ) -> Result<BTreeSet<FactId>, Error> {
        let mut known = BTreeSet::new();
        for fact in facts {
            known.extend(self.has_fact(workspace, fact)?.then_some(fact));
        }
        Ok(known)
    }

    /// Amends an interaction. Returns its new contribution if it has changed.
    fn amend(
        &mut self,
        workspace: &Workspace,
        interaction: &mut Interaction,
    ) -> Option<Contribution> {
        if self.build.switched_back.contains(&workspace.id)
            && is_order_of_server(workspace, interaction)
        {
            interaction.flags |= Flags::ORDER_SOURCE;
        }
        let amendments = match self.amendments.entry(workspace.id) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(Amendments::new(self.build.config, &workspace.name)),
        };
        let is_changed = amendments.interaction(interaction);
        is_changed.then(|| accepted_message(workspace, interaction.clone()).contribution)
    }

    fn living(
        &mut self,
        group: &mut GroupBuild<'_>,
        old: OldMessage,
    ) -> Result<IngestMessage, Error> {
        let OldMessage { workspace, anchor, strand, mut interaction, contribution, .. } = old;
        let workspace = self.build.workspace(workspace)?;
        let amended = self.amend(workspace, &mut interaction);
        if let Some(first_release) = &self.build.first_release {
            let tally = group.at.tallies.entry(workspace.id).or_default();
            return first_release.message(workspace, interaction, tally);
        }
        let Some(contribution) = amended.or(contribution) else {
            return Err(Error::Refused(format!(
                "cannot convert {}: different releases have written it and the registry",
                group.id
            )));
        };
        let namespace =
            workspace.namespaces.get(interaction.identifiers.anchor().namespace.as_str());
        Ok(IngestMessage {
            by_day: namespace.is_some_and(|(_, spec)| spec.strength == Strength::Weak),
            strand,
            anchor,
            identifiers: workspace.evidence_identifiers(&interaction),
            contribution,
            causes: Causes::MAINTENANCE,
            interaction,
        })
    }
}

/// Applies messages as one command, if there are any.
fn ingest(
    group: &mut GroupBuild<'_>,
    batches: BTreeMap<WorkspaceId, Vec<IngestMessage>>,
) -> Result<Option<AnchorsOutcome>, Error> {
    if batches.is_empty() {
        return Ok(None);
    }
    let batches =
        batches.into_iter().map(|(workspace, messages)| IngestBatch { workspace, messages });
    group.apply(&AnchorsCommand::Ingest(batches.collect())).map(Some)
}

fn key_of(workspace: WorkspaceId, message: &IngestMessage) -> Key {
    let IngestMessage { interaction, anchor, strand, .. } = message;
    let row = InteractionId::of(MessageHash::of(interaction.message_id.as_str()), strand)
        .with_sequence(interaction.sequence);
    let slot = Slot::of(anchor);
    Key::Interaction { slot, workspace, anchor: *anchor, time: interaction.time, row }
}

/// Takes a message out of the evidence. It is a revision and no revocation, because the strand may
/// have outgrown the limit of one.
fn revoke(group: &mut GroupBuild<'_>, key: &Key, facts: BTreeSet<FactId>) -> Result<(), Error> {
    let (&Key::Interaction { workspace, anchor, time, row, .. }, Some(stored)) =
        (key, group.batch.get::<InteractionRow>(key)?)
    else {
        return Err(acquaint_storage::Error::MissingRow { key: key.to_string() }.into());
    };
    let edit = Edit::Replace(Box::new(InteractionRow { revoked_by: facts, ..stored }));
    let revisions = vec![Revision { anchor, time, row, edit }];
    let revise = Revise { workspace, revisions, retracted: Vec::new() };
    group.apply(&AnchorsCommand::Revise(revise)).map(drop)
}
