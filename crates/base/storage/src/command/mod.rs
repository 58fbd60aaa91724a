//! Commands in the logs of the groups, and the outcomes of applying them.
//!
//! - A command contains everything that does not follow from the state, so that applying it gives
//!   the same rows on every replica.
//! - A refusal is an outcome and is the same on every replica. Any other failure (an IO error)
//!   stops the node.
//! - Commands and outcomes are stored types. A command that a later release adds has a version, and
//!   is proposed only when every node can apply it.

mod anchors;
mod annotate;
mod annotator;
mod configured_keys;
mod identity;
mod joined;
mod lifecycle;
mod registry;

pub use anchors::{
    AnchorsCommand, AnchorsOutcome, IngestBatch, IngestMessage, MessageOutcome, NotRevoked,
    REEMIT_STRANDS_MAX, REVOCATIONS_MAX, REVOKE_FACTS_MAX, REVOKE_INTERACTIONS_MAX, ReemitStrands,
    RevokeMessage, RevokeStatements, StrandPlace,
};
pub use annotate::{Annotate, Original};
pub use annotator::{AnnotatorChange, AnnotatorReport, AnnotatorRow, HistoryPass, TextCounts};
pub use configured_keys::{ConfiguredKey, ConfiguredKeys};
pub use identity::{IdentityCommand, IdentityOutcome, ObserveRow, RulesRefusal};
pub use joined::{JoinedBatches, OutcomePlaces};
pub use lifecycle::{ChangeHold, Edit, HoldChange, LifecycleCommand, Revise, Revision, Trace};
pub use registry::{
    AuditLimits, AuditRecord, DeliveryChange, NODES_MAX, RegistryCommand, RegistryOutcome,
    WebhookReport,
};

use crate::codec::Stored;

/// The command version that every program with this store format can apply.
pub const FIRST_COMMANDS: u16 = 12;
/// The newest command version that this program can apply. New commands are proposed only when
/// every node of the cluster can apply them: see [`Command::since`] and
/// [`RegistryCommand::AllowCommands`].
pub const COMMANDS: u16 = 12;

/// A command in the log of a group.
pub trait Command: Stored {
    /// The outcome of applying the command.
    type Outcome: Stored;

    /// The command version that introduced this command. Every program with that version can apply
    /// it. A command that gets an additional meaning counts as a new one.
    fn since(&self) -> u16 {
        FIRST_COMMANDS
    }
}
