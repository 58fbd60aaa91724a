//! The continuous backup of a cluster.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The backup, as the responding node knows it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupBody {
    /// The setting `backup.url`. Empty without a backup.
    pub url: String,
    /// The setting `backup.key_file`.
    pub key_file: String,
    /// Whether the cluster was restored, and writes nothing until a base is requested.
    pub paused: bool,
    /// The time of this response.
    pub time: String,
    /// Everything that was acknowledged before this time can be restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_point: Option<String>,
    /// The time of the newest complete base.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub base: Option<String>,
    /// The base that this node is writing, or is about to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writing: Option<BaseProgressBody>,
    /// The reason why the last base of this node failed, or why the present one waits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub base_error: Option<String>,
    /// The reason why a restore would now fail, or lack erasures or recent writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// The time at which the backup began anew, because its target was empty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restarted: Option<String>,
    /// Whether the writes of this node show that the bucket keeps versions of pruned objects.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub versioned: bool,
}

/// The uploaded part of a base.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BaseProgressBody {
    /// The number of rows.
    pub rows: u64,
    /// Their size after compression.
    pub bytes: u64,
}
