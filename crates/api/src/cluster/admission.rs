//! The requests that change the membership and the leaderships of a cluster.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The addresses of a new node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmitBody {
    /// The host and port for the other nodes.
    pub peer_address: String,
    /// The address of the HTTP API of the node.
    pub http_address: String,
}

/// The admission of a new node, which it needs to join the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmissionBody {
    /// The cluster id, 32 hexadecimal digits.
    pub cluster: String,
    /// The generation of the data of the cluster. A restore from a backup begins the next one.
    #[serde(default)]
    pub generation: u32,
    /// The id of the new node. Node ids are never reused.
    pub node: u64,
    /// The number of anchors groups.
    pub anchors_groups: u16,
    /// The number of identity groups, if there are several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity_groups: Option<u16>,
    /// The command version that the cluster writes. An older program cannot join.
    pub commands: u16,
    /// Whether the cluster has no access keys. Only a node without keys can join it.
    pub open: bool,
    /// The token with which the new node proves to the cluster that it was admitted. It is valid
    /// once, and for an hour.
    pub token: String,
    /// The host and port of each member, by node id.
    pub peers: BTreeMap<u64, String>,
}

/// The new leader of a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TransferBody {
    /// The id of a node that votes in the group.
    pub to: u64,
}

/// Whether a node is drained.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DrainBody {
    /// `true` to move all leaderships away from the node, `false` to allow it to lead again.
    pub draining: bool,
}
