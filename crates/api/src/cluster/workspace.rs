//! The workspaces of a cluster with their quotas.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// All workspaces.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WorkspacesBody {
    /// The workspaces, in the order of their creation.
    pub workspaces: Vec<WorkspaceBody>,
}

/// A workspace with its quotas.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WorkspaceBody {
    /// The name.
    pub name: String,
    /// The size of its interactions in bytes, before compression.
    pub stored_bytes: u64,
    /// Its quotas.
    pub quotas: QuotasBody,
    /// The group with its identity graph, such as `identity-0`.
    pub identity_group: String,
}

/// The quotas of a workspace in the whole cluster. 0 is no limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct QuotasBody {
    /// Average number of messages per second. Further ones fail with 429.
    pub messages_per_second: u32,
    /// Average number of looked-up customers per second. Further lookups fail with 429.
    pub lookups_per_second: u32,
    /// The size of all interactions in bytes, before compression. Above it, messages fail with 507.
    pub stored_bytes: u64,
}
