//! The state of a cluster and its nodes.

use std::fmt;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::ReplicaBody;

/// The state of a cluster, as one node sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClusterBody {
    /// The cluster id, 32 hexadecimal digits. Absent if the node belongs to no cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The id of the responding node. Absent if the node belongs to no cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<u64>,
    /// The host and port of the responding node for other nodes. Absent for a single node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peer_address: Option<String>,
    /// The address of the HTTP API of the responding node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http_address: Option<String>,
    /// The program version of the responding node.
    pub program: String,
    /// Whether the node belongs to a cluster.
    pub formed: bool,
    /// Whether the node accepts requests.
    pub ready: bool,
    /// The command version that the cluster writes.
    pub commands: u16,
    /// Whether the responding node is configured as a read replica.
    #[serde(default)]
    pub read_replica: bool,
    /// The version of the layout. Absent if the cluster has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<u64>,
    /// Problems that need attention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<String>,
    /// The nodes of the cluster.
    pub nodes: Vec<NodeBody>,
    /// The replicas on the responding node.
    pub groups: Vec<ReplicaBody>,
}

/// A node of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct NodeBody {
    /// The node id, which is never reused.
    pub node: u64,
    /// The host and port for the other nodes.
    pub peer_address: String,
    /// The address of the HTTP API.
    pub http_address: String,
    /// The program version.
    pub program: String,
    /// The role in the groups.
    pub role: NodeRole,
    /// Whether the node is to hold every group and to vote in none.
    #[serde(default)]
    pub read_replica: bool,
    /// The zone, if the node has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// Whether the node is drained, so that it leads no group.
    pub draining: bool,
    /// The number of groups that the node leads.
    pub leads: u32,
    /// Whether the node has caught up with the leaders. Absent if the responding node does not
    /// know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caught_up: Option<bool>,
    /// The milliseconds since the last message from the node. Absent if the responding node does
    /// not know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub silent_ms: Option<u64>,
}

impl NodeBody {
    /// The role in words, which tell a read replica from another learner.
    pub fn role_name(&self) -> &'static str {
        match self.role {
            NodeRole::Learner if self.read_replica => "read replica",
            role => role.as_str(),
        }
    }
}

/// The role of a node in the groups.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum NodeRole {
    /// The node has an id but no replicas yet.
    Admitted,
    /// The node receives log entries but does not vote.
    Learner,
    /// The node votes and can lead: in every group, or under a layout in at least one.
    Voter,
}

impl NodeRole {
    /// The text of the role.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Admitted => "admitted",
            Self::Learner => "learner",
            Self::Voter => "voter",
        }
    }
}

impl fmt::Display for NodeRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
