//! The access keys that a configuration file has changed.

use acquaint_profile::WorkspaceId;
use serde::{Deserialize, Serialize};

use crate::KeyDigest;
use crate::row::AccessKeyRow;

/// Keys as a configuration file has them. Other keys are not affected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfiguredKeys {
    /// The keys.
    pub keys: Vec<ConfiguredKey>,
    /// The time of the command, in milliseconds since 1970.
    pub at_ms: i64,
}

/// One key of a configuration file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfiguredKey {
    /// Its workspace.
    pub workspace: WorkspaceId,
    /// Its id.
    pub id: String,
    /// Its secrets with their rights. A key that was removed from the file has none.
    pub secrets: Vec<(KeyDigest, AccessKeyRow)>,
}
