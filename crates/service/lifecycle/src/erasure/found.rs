//! The changes of interactions that one read of an erasure has found.

use std::collections::BTreeSet;

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_profile::{Identifier, WorkspaceId};
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, Edit, IngestBatch, IngestMessage, StrandPlace,
};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{InteractionId, Key, MessageHash, Slot};

use super::mention;
use crate::Lifecycle;
use crate::reviser::Revisions;

/// The changes that one view has found.
#[derive(Default)]
pub(super) struct Found {
    pub(super) revisions: Revisions,
    /// The messages of others, without the person.
    moved: Vec<IngestMessage>,
}

impl Found {
    /// Takes these identifiers out of a message of others. With other identifiers, it moves.
    pub(super) fn strip(
        &mut self,
        workspace: &Workspace,
        key: &Key,
        old: &InteractionRow,
        erased: &[&Identifier],
    ) {
        let Some(rest) = mention::without(workspace, old, erased) else {
            return self.revisions.push(key, old.strand, Edit::Erase);
        };
        let IngestMessage { anchor, strand, interaction, .. } = rest.clone();
        let row = InteractionId::of(MessageHash::of(interaction.message_id.as_str()), &strand)
            .with_sequence(interaction.sequence);
        let (slot, workspace, time) = (Slot::of(&anchor), workspace.id, interaction.time);
        let new_key = Key::Interaction { slot, workspace, anchor, time, row };
        if new_key != *key {
            self.revisions.push(key, old.strand, Edit::Erase);
            self.moved.push(rest);
        }
        // Ingest would flag the id as reused, and knows no revocations of the message.
        let exact = InteractionRow { interaction, strand, ..old.clone() };
        self.revisions.push(&new_key, strand, Edit::Replace(Box::new(exact)));
    }
}

impl Lifecycle {
    /// Applies changes. Returns their strands, for [`Self::finish_revisions`].
    pub(super) async fn apply(
        &self,
        workspace: WorkspaceId,
        found: Found,
    ) -> Result<BTreeSet<StrandPlace>, Error> {
        // The copy comes first. After a crash it is a duplicate.
        for (group, messages) in self.by_group(found.moved, |message| message.anchor) {
            let command = AnchorsCommand::Ingest(vec![IngestBatch { workspace, messages }]);
            if !matches!(self.local.propose(group, &command).await?, AnchorsOutcome::Ingested(_)) {
                let message = format!("{group} has refused a moved message");
                return Err(Error::Unavailable { message });
            }
        }
        self.revise(workspace, found.revisions).await
    }
}
