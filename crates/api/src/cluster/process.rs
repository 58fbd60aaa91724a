//! The process of one node, and its configuration.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::WarningBody;

/// The process of the node that responds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProcessBody {
    /// The version of the program.
    pub version: String,
    /// The commit of the program, or `unknown`.
    pub commit: String,
    /// The operating system and the processor, such as `linux x86_64`.
    pub platform: String,
    /// The settings in force. Workspaces are left out, because they have secrets.
    pub settings: Vec<SettingBody>,
    /// The latest lines of the log with a warning or an error, oldest first.
    pub recent_problems: Vec<String>,
}

/// One key of a configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SettingBody {
    /// The key with its section, such as `log.level`.
    pub key: String,
    /// The value as TOML.
    pub value: String,
    /// `default`, a file with the line, a variable or a flag.
    pub origin: String,
}

/// The result of a reload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReloadBody {
    /// The differences between the settings that were in force and the file.
    pub changes: Vec<SettingChange>,
    /// The secrets that are published, or differ between the file and the cluster.
    #[serde(default)]
    pub warnings: Vec<WarningBody>,
}

/// A key with different values in two configurations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SettingChange {
    /// The key with its section.
    pub key: String,
    /// The earlier value as TOML.
    pub from: String,
    /// The new value as TOML.
    pub to: String,
    /// The step with which the new value takes effect.
    pub takes_effect: TakesEffect,
}

/// The step with which a new value takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TakesEffect {
    /// A reload.
    Reload,
    /// A restart of the node.
    Restart,
    /// None: the value is fixed when the data directory is created.
    Never,
}
