//! Revokes the identity evidence of a single message.
//!
//! ```text
//! put_fact ─► locations of the message ─► fact stored ─► anchors recompute evidence ─► identity
//! ```
//!
//! - The fact is stored first, so that it can be undone by its id after a crash.
//! - Lookups that begin after the return show the effect.

use std::collections::BTreeSet;

use acquaint_access::Workspace;
use acquaint_api::ErrorCode;
use acquaint_error::Error;
use acquaint_identity::{EvidenceIdentifier, FactId, Reader, RowPrefix};
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, RevokeMessage};
use acquaint_storage::row::SeenRow;
use acquaint_storage::{Anchor, Graph, GroupId, MessageHash, Slot};

use crate::Node;

/// Evidence rows of an identifier that are searched for a message.
const EVIDENCE_SEARCHED_MAX: usize = 10_000;
/// Strands in which one message id is searched.
const STRANDS_MAX: usize = 16;

/// An anchor and a strand under it.
type StrandLocation = (acquaint_identity::IdentifierId, acquaint_identity::StrandId);

impl Node {
    /// The locations of a message that contained this identifier.
    pub(crate) fn find_message(
        &self,
        workspace: &Workspace,
        identifier: &EvidenceIdentifier,
        message_id: &str,
    ) -> Result<BTreeSet<StrandLocation>, Error> {
        let (view, serving) = self.local.serving(workspace)?;
        let message = MessageHash::of(message_id);
        let strands_of = |id| Anchor::new(workspace.id, id).marks(message, STRANDS_MAX, &view);
        let mut locations = BTreeSet::new();
        for row in strands_of(IdentifierId(identifier.id.0))? {
            locations.insert((identifier.id, strand(&row)));
        }
        let graph = Graph::new(&view, serving.rules.partition);
        let matching = &serving.rules.rules.matching;
        let key = matching.key_of(identifier.rank, &identifier.canonical);
        let prefix = RowPrefix::VertexEvidence(key.vertex);
        let found = graph.scan(&prefix, None, EVIDENCE_SEARCHED_MAX)?;
        let mut anchors = BTreeSet::new();
        let mut strands = BTreeSet::new();
        for (key, _) in &found {
            if let Some(evidence) = graph.indexed_evidence(key)? {
                anchors.insert(evidence.anchor);
                strands.insert(evidence.strand);
            }
        }
        for anchor in anchors {
            for row in strands_of(IdentifierId(anchor.0))? {
                locations.extend(strands.get(&strand(&row)).map(|strand| (anchor, *strand)));
            }
        }
        if locations.is_empty() {
            let advice = if found.len() == EVIDENCE_SEARCHED_MAX {
                "; it has too much evidence for a complete search, so use the strongest identifier of the message"
            } else {
                ""
            };
            let message = format!("no message with this id contains this identifier{advice}");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        Ok(locations)
    }

    /// Excludes a message from the evidence on behalf of a fact, or ends the exclusion by this
    /// fact.
    pub(crate) async fn revoke_message(
        &self,
        workspace: &Workspace,
        (anchor, strand): StrandLocation,
        message_id: &str,
        fact: FactId,
        revoked: bool,
    ) -> Result<(), Error> {
        let anchor = IdentifierId(anchor.0);
        let id = self.local.slot_map().group_of(Slot::of(&anchor));
        let command = AnchorsCommand::Revoke(RevokeMessage {
            workspace: workspace.id,
            anchor,
            strand: StrandId(strand.0),
            message: MessageHash::of(message_id),
            fact,
            revoked,
        });
        match self.local.propose(id, &command).await? {
            AnchorsOutcome::Revoked { outbox } => {
                if let (GroupId::Anchors(number), Some(position)) = (id, outbox) {
                    self.local.wait_evidence(workspace.id, number, position).await?;
                }
                Ok(())
            }
            AnchorsOutcome::NotRevoked(reason) => {
                Err(Error::refused(ErrorCode::InvalidRequest, reason.to_string()))
            }
            other => {
                Err(Error::Inconsistent(format!("unexpected outcome of a revocation: {other:?}")))
            }
        }
    }
}

fn strand(row: &SeenRow) -> acquaint_identity::StrandId {
    acquaint_identity::StrandId(row.strand.0)
}
