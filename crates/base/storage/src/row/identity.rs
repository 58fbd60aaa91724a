//! The rows of an identity group.

use acquaint_identity::{ProfileChange, RowValue};
use acquaint_profile::WorkspaceId;
use serde::{Deserialize, Serialize};

use super::{FeedPosition, stored};

/// A row of a workspace's identity graph.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IdentityRow(pub RowValue);

/// A change of profile ids.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileChangeRow {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The old and the new ids, with the cause.
    pub change: ProfileChange,
}

/// The extent of the profile changes of a workspace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileFeedRow {
    /// The number of kept changes.
    pub rows: u64,
    /// The last trimmed change: its number is the index.
    pub trimmed_through: FeedPosition,
}

impl ProfileFeedRow {
    /// The number of the last trimmed change.
    pub fn trimmed(&self) -> u64 {
        self.trimmed_through.index
    }

    /// The number of the latest change.
    pub fn last(&self) -> u64 {
        self.trimmed() + self.rows
    }
}

/// The last outbox row of an anchors group that the identity group has applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct WatermarkRow {
    /// The position in the outbox.
    pub position: FeedPosition,
}

stored!(IdentityRow, ProfileChangeRow, ProfileFeedRow, WatermarkRow);
