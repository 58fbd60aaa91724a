//! The layout of a cluster: the nodes of each group, and the moves to them.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The layout in force, and the planned one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LayoutsBody {
    /// The layout in force.
    pub current: LayoutBody,
    /// The last plan, until it is applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<LayoutBody>,
    /// The reason why the plan can no longer be applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outdated: Option<String>,
}

/// A layout, compared with the present members of the groups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LayoutBody {
    /// A hash of the version and the hosts. A plan keeps it when it is applied.
    pub id: String,
    /// The version. With 0, the cluster has no layout, and every node holds every group.
    pub version: u64,
    /// The number of voters of each anchors group. Absent for full replication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<u16>,
    /// The limit of each transfer. With 0, that of the sender's configuration applies.
    pub bytes_per_second_max: u64,
    /// Whether every group has a leader, and no move is left.
    pub settled: bool,
    /// The approximate bytes that are still to be copied.
    pub move_bytes: u64,
    /// The nodes.
    pub nodes: Vec<LayoutNodeBody>,
    /// The groups.
    pub groups: Vec<LayoutGroupBody>,
    /// The moves that are left.
    pub moves: Vec<MoveBody>,
    /// Weaknesses of the layout, and obstacles to its moves.
    pub warnings: Vec<String>,
}

/// The share of a node in a layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LayoutNodeBody {
    /// The node id.
    pub node: u64,
    /// Its zone, or an empty text.
    pub zone: String,
    /// Its capacity. 0 until the node has reported it.
    pub capacity_bytes: u64,
    /// Whether it holds every group and votes in none.
    pub read_replica: bool,
    /// The number of its anchors groups.
    pub anchors_groups: u32,
    /// Their approximate size, with that of the registry and the identity groups.
    pub bytes: u64,
}

/// The nodes of a group in a layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LayoutGroupBody {
    /// The group, such as `anchors-3`. The registry and the identity groups are on every node.
    pub group: String,
    /// The approximate size of one replica. Absent if no host responds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// The ids of the voters.
    pub voters: Vec<u64>,
    /// The ids of the read replicas.
    pub learners: Vec<u64>,
}

/// A change of one node's part in a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MoveBody {
    /// The group.
    pub group: String,
    /// The node id.
    pub node: u64,
    /// The next step.
    pub step: MoveStep,
    /// The received bytes of a running snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copied_bytes: Option<u64>,
}

/// A step of a move.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MoveStep {
    /// The node receives the group, or waits for it.
    Copy,
    /// The node receives the log entries that it lacks.
    CatchUp,
    /// The node becomes a voter.
    Promote,
    /// The node gives up its vote, and keeps the group.
    Demote,
    /// The node leaves the group, and deletes it.
    Drop,
}

impl MoveStep {
    /// The words that precede the node in a description of the step.
    pub fn phrase(self) -> &'static str {
        match self {
            Self::Copy => "copy to",
            Self::CatchUp => "catch up on",
            Self::Promote => "promote",
            Self::Demote => "demote",
            Self::Drop => "drop from",
        }
    }
}

/// The request for a plan.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PlanLayoutBody {
    /// The number of voters of each anchors group. By default that of the layout, or else 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 32)]
    pub replicas: Option<u16>,
    /// Whether every node is to hold every group. It excludes `replicas`.
    #[serde(default)]
    pub full: bool,
}

/// The request to carry out a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ApplyLayoutBody {
    /// The id of the reviewed plan. With that of the layout in force, only the limit changes.
    pub id: String,
    /// The limit of each transfer: at least 1,024, or 0 for that of the sender's configuration.
    /// By default it does not change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes_per_second_max: Option<u64>,
}
