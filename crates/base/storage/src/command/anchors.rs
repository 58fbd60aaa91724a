//! The commands of an anchors group, and their outcomes.

use acquaint_identity::{Contribution, EvidenceIdentifier, FactId};
use acquaint_profile::{IdentifierId, Interaction, StrandId, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::{Annotate, Command};
use crate::{
    MessageHash, Slot, SlotMap,
    codec::{self, Stored},
    row::{Causes, FeedPosition, FenceRow, ReadingRow, RevokedScope, stored},
};

/// A command of an anchors group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnchorsCommand {
    /// Adds the interactions of one workspace or of several. The outcomes have the same order.
    Ingest(Vec<IngestBatch>),
    /// Deletes outbox rows that the identity group has applied, except the record with the last of
    /// them: it says how far the group has to be.
    TrimOutbox {
        /// The last row that the group has applied.
        applied: FeedPosition,
    },
    /// Derives the evidence of a strand again, with or without one of its messages.
    Revoke(RevokeMessage),
    /// Puts the evidence of strands into the outbox again, unchanged.
    Reemit(ReemitStrands),
    /// Sets the slot map of the group. An older version than the current one is ignored.
    SetSlots(SlotMap),
    /// Computes the next page of rollups again, after an optional change of the revoked sources.
    Refold(Option<RevokeStatements>),
    /// Reads the interactions of a workspace by other rules: new ones at once, and stored ones by a
    /// sweep. A repeated command changes nothing.
    SetReading {
        /// The workspace.
        workspace: WorkspaceId,
        /// Its rules.
        rules: ReadingRow,
    },
    /// Adds marks of erased identifiers, for messages that were checked before the erasure.
    Fence(FenceRow),
    /// Removes or replaces interactions, and computes a page of their rollups and evidence again.
    Revise(super::Revise),
    /// Adds annotations to stored interactions. A repeated command changes nothing.
    Annotate(Annotate),
    /// Holds the refolds of an anchor back, or releases them.
    Hold(super::ChangeHold),
}

/// A change of the operator facts that revoke the statements of a source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokeStatements {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The interactions that the fact covers.
    pub scope: RevokedScope,
    /// The operator fact that is stated or undone.
    pub fact: FactId,
    /// Whether the fact is stated. The statements count again when all such facts are undone.
    pub revoked: bool,
}

/// The maximum number of facts of a workspace that revoke statements.
pub const REVOCATIONS_MAX: usize = 256;

/// Interactions of one workspace, for anchors of one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IngestBatch {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The interactions. The outcomes have the same order.
    pub messages: Vec<IngestMessage>,
}

/// A normalized interaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IngestMessage {
    /// The interaction.
    pub interaction: Interaction,
    /// Whether the anchor also has a rollup for each UTC day.
    pub by_day: bool,
    /// The exact set of identifiers.
    pub strand: StrandId,
    /// The strongest identifier.
    pub anchor: IdentifierId,
    /// The identifiers, as the identity evidence needs them.
    pub identifiers: Vec<EvidenceIdentifier>,
    /// The message's contribution to the identity evidence.
    pub contribution: Contribution,
    /// The reason for its arrival.
    pub causes: Causes,
}

/// A change of the operator facts that revoke a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokeMessage {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The anchor.
    pub anchor: IdentifierId,
    /// The strand of the message.
    pub strand: StrandId,
    /// The message.
    pub message: MessageHash,
    /// The operator fact that is stated or undone.
    pub fact: FactId,
    /// Whether the fact is stated. The message contributes no identity evidence until all such
    /// facts are undone.
    pub revoked: bool,
}

/// One page of a workspace's strands, ordered by slot, anchor and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReemitStrands {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The first slot of the group.
    pub first: Slot,
    /// The last slot of the group.
    pub last: Slot,
    /// The last strand of the previous page.
    pub after: Option<StrandPlace>,
}

/// The maximum number of strands that one command puts into the outbox again.
pub const REEMIT_STRANDS_MAX: usize = 1_000;

/// A strand of an anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StrandPlace {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The strand.
    pub strand: StrandId,
}

/// The outcome of a command of an anchors group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnchorsOutcome {
    /// One outcome per message.
    Ingested(Vec<MessageOutcome>),
    /// Rows were deleted.
    Trimmed,
    /// The evidence was derived again, by this command or an earlier one.
    Revoked {
        /// The last outbox row with evidence of the strand.
        outbox: Option<FeedPosition>,
    },
    /// The message cannot be revoked.
    NotRevoked(NotRevoked),
    /// The evidence of some strands was put into the outbox again.
    Reemitted {
        /// The number of strands.
        strands: u32,
        /// The last outbox row. `None` if there was no strand.
        outbox: Option<FeedPosition>,
        /// The last strand, if more may follow.
        next: Option<StrandPlace>,
    },
    /// The group uses this slot map or a later one.
    SlotsSet,
    /// The group does not own a slot of the command. No part of the command was applied.
    NotOwner {
        /// The version of the group's slot map. 0 if it has none.
        version: u64,
    },
    /// A page of rollups was computed again, if there was one.
    Refolded,
    /// The workspace has [`REVOCATIONS_MAX`] facts that revoke statements.
    TooManyRevocations,
    /// The group has the marks.
    Fenced,
    /// The number of annotations that were stored.
    Annotated(u64),
}

/// The reason why a message cannot be revoked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum NotRevoked {
    /// The anchor has no such message with this strand.
    #[error("unknown message")]
    Unknown,
    /// Deriving the evidence again would have to read too many interactions in one command.
    #[error(
        "more than {REVOKE_INTERACTIONS_MAX} interactions have the same identifiers: revoke the source instead"
    )]
    TooManyInteractions,
    /// Too many operator facts revoke the message.
    #[error("the message is already revoked by {REVOKE_FACTS_MAX} facts")]
    TooManyFacts,
}

/// The maximum number of interactions of a strand that one revocation reads.
pub const REVOKE_INTERACTIONS_MAX: usize = 10_000;
/// The maximum number of operator facts that revoke one message.
pub const REVOKE_FACTS_MAX: usize = 16;

/// The outcome of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageOutcome {
    /// The anchor already had the message.
    pub duplicate: bool,
    /// The anchor already had the message id with other identifiers.
    pub id_reused: bool,
    /// A fact of the message has no effect, because a server's statement in the rollup of the
    /// anchor takes precedence, or because the statements of its source are revoked.
    pub kept_apart: bool,
    /// The last outbox row with evidence of the strand. The reply waits until the identity group
    /// has applied it.
    pub outbox: Option<FeedPosition>,
}

stored!(AnchorsOutcome);

impl Stored for AnchorsCommand {
    const NAME: &'static str = "AnchorsCommand";
    const VERSION: u8 = 3;
}

impl Command for AnchorsCommand {
    type Outcome = AnchorsOutcome;
}

impl AnchorsCommand {
    /// Whether an encoded command adds interactions. The cost of such a command grows with its
    /// size.
    pub fn is_ingest(bytes: &[u8]) -> bool {
        codec::variant(bytes) == Some(0)
    }

    /// The causes of what it changes in customers.
    pub fn causes(&self) -> Causes {
        match self {
            Self::Ingest(batches) => {
                let messages = batches.iter().flat_map(|batch| &batch.messages);
                messages.fold(Causes::NONE, |all, message| all.with(message.causes))
            }
            Self::Annotate(Annotate { annotations, .. })
                if annotations.iter().any(|(_, annotation)| !annotation.is_history) =>
            {
                Causes::LIVE
            }
            Self::Revoke(_) => Causes::OPERATOR,
            // A page of a sweep can be that of any earlier command, also after a revocation.
            Self::Annotate(_)
            | Self::Reemit(_)
            | Self::Refold(_)
            | Self::Hold(_)
            | Self::Revise(_) => Causes::MAINTENANCE,
            Self::TrimOutbox { .. }
            | Self::SetSlots(_)
            | Self::SetReading { .. }
            | Self::Fence(_) => Causes::NONE,
        }
    }
}
