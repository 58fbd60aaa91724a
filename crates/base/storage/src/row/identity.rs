//! The rows of an identity group.

use acquaint_identity::{RowValue, Vertex};
use serde::{Deserialize, Serialize};

use super::{FeedPosition, stored};

/// A loose row of a workspace's identity graph.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IdentityRow(pub RowValue);

/// The last outbox row of an anchors group that the identity group has applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct WatermarkRow {
    /// The position in the outbox.
    pub position: FeedPosition,
}

stored!(Vertex, IdentityRow, WatermarkRow);
