//! Commands in the logs of the groups, and the outcomes of applying them.
//!
//! - A command contains everything that does not follow from the state, so that applying it gives
//!   the same rows on every replica.
//! - A refusal is an outcome and is the same on every replica. Any other failure (an IO error)
//!   stops the node.
//! - Commands and outcomes are stored types: a newer program must read older logs.

mod anchors;
mod annotate;
mod annotator;
mod caused;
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
pub use annotate::{ANNOTATION_COMMANDS, Annotate, Original};
pub use annotator::{AnnotatorChange, AnnotatorReport, AnnotatorRow, HistoryPass, TextCounts};
pub use caused::{CAUSE_COMMANDS, Caused};
pub use configured_keys::{ConfiguredKey, ConfiguredKeys};
pub use identity::{
    IdentityCommand, IdentityOutcome, ObserveRow, RulesRefusal, SAFEGUARD_COMMANDS,
};
pub use joined::{JOINED_COMMANDS, JoinedBatches, OutcomePlaces};
pub use lifecycle::{ChangeHold, Edit, HoldChange, LifecycleCommand, Revise, Revision, Trace};
pub use registry::{
    AUDIENCE_COMMANDS, AuditLimits, AuditRecord, CLAIMANT_COMMANDS, CLAIMS_COMMANDS, COMMANDS,
    COMPUTED_COMMANDS, CONNECTOR_COMMANDS, DeliveryChange, EDITION_COMMANDS, LAYOUT_COMMANDS,
    NODES_MAX, PERSONALIZATION_COMMANDS, RegistryCommand, RegistryOutcome, THING_COMMANDS,
    TRAIT_RULE_COMMANDS, UNDO_COMMANDS, WebhookReport,
};

use crate::codec::Stored;
use crate::row::CauseList;

/// A command in the log of a group.
pub trait Command: Stored {
    /// The outcome of applying the command.
    type Outcome: Stored;

    /// The command version that introduced this command. Every program with that version can apply
    /// it. A command that gets an additional meaning counts as a new one.
    fn since(&self) -> u16;

    /// The causes of what it changes in customers. A log has them from [`CAUSE_COMMANDS`] on.
    fn causes(&self) -> CauseList {
        CauseList::default()
    }
}
