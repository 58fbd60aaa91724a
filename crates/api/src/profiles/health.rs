//! The health of a node.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The health of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HealthBody {
    /// Whether the node accepts reads.
    pub ready: bool,
    /// Whether the node accepts writes.
    pub writable: bool,
    /// The node id.
    pub node_id: u64,
    /// The reasons why the node is not ready or not writable. A node that is ready lists cut links
    /// and groups without a majority here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<String>,
    /// The groups with a replica on the node.
    pub groups: Vec<GroupBody>,
    /// The disk with the data directory.
    pub disk: DiskBody,
}

/// The state of a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct GroupBody {
    /// The group, such as `registry`, `identity-0` or `anchors-3`.
    pub group: String,
    /// The leader, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leader: Option<u64>,
    /// The last applied log index.
    pub applied: u64,
}

/// The state of the disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskBody {
    /// The free space, in bytes.
    pub free_bytes: u64,
    /// The minimum of free space. Below it, the node rejects writes.
    pub free_bytes_min: u64,
}
