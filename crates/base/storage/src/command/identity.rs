//! The commands of an identity group, and their outcomes.

use acquaint_identity::{Evidence, Fact, FactId, Refusal, RulesRow, Undo};
use acquaint_profile::WorkspaceId;
use serde::{Deserialize, Serialize};

use super::Command;
use crate::{
    GroupId,
    codec::{self, Stored},
    row::{Causes, FeedPosition, stored},
};

/// A command of an identity group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum IdentityCommand {
    /// Adds a workspace with its rules.
    DefineWorkspace {
        /// The workspace.
        workspace: WorkspaceId,
        /// Its rules.
        rules: RulesRow,
    },
    /// Applies outbox rows of an anchors group.
    Observe {
        /// The anchors group.
        from: GroupId,
        /// The rows in order. Rows up to the watermark are skipped.
        rows: Vec<ObserveRow>,
    },
    /// Adds an operator fact.
    State {
        /// The workspace.
        workspace: WorkspaceId,
        /// The fact.
        fact: Fact,
    },
    /// Undoes an operator fact.
    UndoFact {
        /// The workspace.
        workspace: WorkspaceId,
        /// The fact.
        fact: FactId,
        /// The author, the time and the reason.
        undo: Undo,
    },
    /// Processes a bounded part of the pending work.
    Step {
        /// The workspace.
        workspace: WorkspaceId,
    },
    /// Starts building a partition under new rules, beside the serving one.
    BuildRules {
        /// The workspace.
        workspace: WorkspaceId,
        /// The new rules.
        rules: RulesRow,
    },
    /// Makes the partition of an epoch the serving one.
    SwitchRules {
        /// The workspace.
        workspace: WorkspaceId,
        /// The epoch.
        epoch: u32,
    },
    /// Stops building an epoch.
    CancelRules {
        /// The workspace.
        workspace: WorkspaceId,
        /// The epoch.
        epoch: u32,
    },
    /// Applies outbox rows of an anchors group, of which some overtake those of other workspaces.
    Overtake {
        /// The anchors group.
        from: GroupId,
        /// The rows. Those of one workspace are in order and leave none out.
        rows: Vec<ObserveRow>,
        /// The new watermark: every row up to this position is in this command or an earlier one.
        through: FeedPosition,
    },
    /// Undoes an operator fact, and keeps only its id.
    EraseFact {
        /// The workspace.
        workspace: WorkspaceId,
        /// The fact.
        fact: FactId,
    },
}

/// An outbox row with its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObserveRow {
    /// The position in the outbox.
    pub position: FeedPosition,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The complete evidence of one strand and source.
    pub evidence: Evidence,
    /// The causes of its change.
    pub causes: Causes,
}

/// The outcome of a command of an identity group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum IdentityOutcome {
    /// The workspace exists.
    Defined,
    /// The outbox rows were applied.
    Observed {
        /// The watermark of the anchors group.
        watermark: FeedPosition,
        /// Whether work is pending.
        pending: bool,
    },
    /// The operator fact was added or undone.
    Taken {
        /// Whether work is pending.
        pending: bool,
    },
    /// The operator fact was not added or undone.
    Refused(Refusal),
    /// The group has no such workspace.
    UnknownWorkspace,
    /// A part of the pending work is done.
    Stepped {
        /// Whether more work is pending.
        pending: bool,
    },
    /// The partition of a new epoch is being built.
    Building {
        /// The number of the epoch.
        epoch: u32,
    },
    /// The epoch serves, or is no longer being built.
    Settled,
    /// The rules cannot be changed at the moment.
    NotNow(RulesRefusal),
}

/// The reason why the rules cannot be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum RulesRefusal {
    /// Another epoch is being built.
    #[error("epoch {epoch} is being built: switch to it, or cancel it first")]
    Building {
        /// The epoch.
        epoch: u32,
    },
    /// The rows of an earlier epoch are still being removed.
    #[error("the rows of epoch {epoch} are still being removed: try again soon")]
    Leaving {
        /// The epoch.
        epoch: u32,
    },
    /// The epoch is not being built.
    #[error("epoch {epoch} is not being built")]
    NotBuilding {
        /// The requested epoch.
        epoch: u32,
    },
    /// The partition of the epoch is not complete.
    #[error("epoch {epoch} is not ready: its partition is still being built")]
    NotReady {
        /// The epoch.
        epoch: u32,
    },
}

stored!(IdentityOutcome);

impl Stored for IdentityCommand {
    const NAME: &'static str = "IdentityCommand";
    const VERSION: u8 = 3;
}

impl Command for IdentityCommand {
    type Outcome = IdentityOutcome;
}

impl IdentityCommand {
    /// Whether an encoded command applies outbox rows.
    pub fn is_observe(bytes: &[u8]) -> bool {
        matches!(codec::variant(bytes), Some(1 | 8))
    }

    /// The causes of what it changes in customers.
    pub fn causes(&self) -> Causes {
        match self {
            Self::Observe { rows, .. } | Self::Overtake { rows, .. } => {
                rows.iter().fold(Causes::NONE, |all, row| all.with(row.causes))
            }
            Self::State { fact: Fact { id: fact, .. }, .. } | Self::UndoFact { fact, .. }
                if !fact.is_of_safeguard() =>
            {
                Causes::OPERATOR
            }
            // For a step, this holds unless the group knows which command has left its work.
            Self::Step { .. }
            | Self::State { .. }
            | Self::UndoFact { .. }
            | Self::EraseFact { .. }
            | Self::SwitchRules { .. } => Causes::MAINTENANCE,
            Self::DefineWorkspace { .. } | Self::BuildRules { .. } | Self::CancelRules { .. } => {
                Causes::NONE
            }
        }
    }
}
