//! The commands of erasure, scrub, retention and the undo of imports.
//!
//! They name each row that they change. The rules that select the rows are therefore no part of the
//! state machines, and can change without a new command version.

use std::collections::BTreeSet;

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::StrandPlace;
use crate::row::{ErasureRow, InteractionRow, RetentionRow, UndoRow};
use crate::{AuditClass, InteractionId};

/// A command of the registry. Each can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LifecycleCommand {
    /// Stores those erasures that have the next revision. It is refused if any has another.
    SaveErasures(Vec<ErasureRow>),
    /// Removes the traces of erased people from rows of a workspace.
    Blank(WorkspaceId, Vec<Trace>),
    /// Begins a round of the scrub at this time.
    BeginScrub(Timestamp),
    /// Records that a node has completed a round.
    ReportScrub {
        /// The node.
        node: u64,
        /// The round.
        round: u64,
        /// The time of the end.
        time: Timestamp,
    },
    /// Replaces the retention of a workspace with its next revision.
    SaveRetention(WorkspaceId, RetentionRow),
    /// Records that the undo of an import is at work in a workspace.
    AnnounceUndo(WorkspaceId, UndoRow),
}

/// A trace of an erased person in the registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Trace {
    /// The message ids and details in the samples of all sources, up to this time.
    Samples(Timestamp),
    /// The reason in the audit record with this class, time and id.
    AuditReason(AuditClass, Timestamp, u64),
    /// The cooldowns of a profile id.
    Standings(IdentifierId),
    /// The transitions of these profile ids in the row with this number.
    Transitions(u64, BTreeSet<IdentifierId>),
    /// A part of an undelivered message.
    WebhookMessage {
        /// The id of the webhook.
        webhook: u64,
        /// The number of the dead letter. `None` for the pending message.
        number: Option<u64>,
        /// The id of the message.
        id: String,
        /// The body without the trace.
        body: String,
    },
}

/// Changes of stored interactions. Rollups and evidence follow in pages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revise {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The changes. One of a missing interaction has no effect.
    pub revisions: Vec<Revision>,
    /// The strands whose retraction identity has applied. Their empty rows are deleted.
    pub retracted: Vec<StrandPlace>,
}

/// A change of the [hold](crate::row::Hold) of an anchor. It can be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeHold {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The anchor.
    pub anchor: IdentifierId,
    /// The change.
    pub change: HoldChange,
}

/// The kind of a change of a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HoldChange {
    /// Begins or renews it at this time.
    Begin(Timestamp),
    /// Begins it without an expiry, retracts the evidence of the anchor and empties its total.
    Vacate,
    /// Ends it, unless the anchor is vacated.
    Release,
    /// Ends it in any case. The interactions that are left count again.
    ReleaseVacated,
}

/// A change of one interaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The time in the interaction's key.
    pub time: Timestamp,
    /// The id in the interaction's key.
    pub row: InteractionId,
    /// The change.
    pub edit: Edit,
}

/// The kind of a change of an interaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Edit {
    /// Deletes it. Its dedup mark stays, without the time.
    Erase,
    /// Deletes it with its dedup mark.
    Expire,
    /// Replaces its content. Id, time, strand, source and trust must be the same.
    Replace(Box<InteractionRow>),
    /// Deletes it as if it had never arrived. Unlike `Expire`, it leaves no trace of a reused id.
    Withdraw,
    /// Removes a run of an import from its mark, unless that is its only one.
    Unmark(i64),
}
