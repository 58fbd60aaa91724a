//! The identity rules of a workspace and their epochs.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The rules of a new epoch: a file, or the rules of a previous epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RulesRequest {
    /// The text of the rules file. Missing keys have their standard values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules: Option<String>,
    /// The previous epoch whose rules to use again, instead of a file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub epoch: Option<u32>,
    /// The author of the change.
    pub author: String,
    /// The reason for the change.
    pub reason: String,
}

/// An epoch of the identity rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct EpochBody {
    /// The number of the epoch. It increases with each change.
    pub epoch: u32,
    /// The version of the algorithm that applies its rules.
    pub algorithm: u32,
    /// The author of the change.
    pub author: String,
    /// The reason for the change.
    pub reason: String,
    /// The time of the change, RFC 3339.
    pub time: String,
}

/// An epoch that is being built.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BuildingBody {
    /// The epoch.
    #[serde(flatten)]
    pub rules: EpochBody,
    /// The processed part of the evidence, in thousandths.
    pub per_mille: u32,
    /// Whether the epoch is complete and can serve.
    pub ready: bool,
}

/// The epochs of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RulesBody {
    /// The epoch that lookups use.
    pub serving: EpochBody,
    /// The epoch that is being built.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub building: Option<BuildingBody>,
    /// The epoch whose rows are being removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leaving: Option<u32>,
    /// The previous epochs whose rules are still stored, latest first.
    pub earlier: Vec<EpochBody>,
}

/// The rules file of an epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RulesTextBody {
    /// The epoch.
    #[serde(flatten)]
    pub epoch: EpochBody,
    /// The text of the file.
    pub rules: String,
}
