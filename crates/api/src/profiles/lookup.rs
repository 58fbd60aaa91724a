//! Batch lookups.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use super::ProfileBody;
use crate::ErrorDetail;

/// A batch lookup of up to 1,000 keys with the same options.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LookupRequest {
    /// The keys, each `namespace:value` or a profile id.
    pub keys: Vec<String>,
    /// The sections to return; by default all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fields: Option<Vec<String>>,
    /// Whether to return the source and time of each trait.
    #[serde(default)]
    pub verbose: bool,
    /// The number of latest interactions to return with each profile.
    #[serde(default)]
    pub interactions: usize,
    /// The only topics of the preferences, separated by commas.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// The situation, as scopes separated by commas, narrowest first. Each topic of the preferences
    /// then has only the values in force.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// A position that the response must include.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// The purpose of the read. It can also be a parameter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
    /// Whether a key needs proof. It can also be a parameter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<bool>,
}

/// The result of a batch lookup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LookupBody {
    /// One answer per key, in the order of the request.
    pub answers: Vec<LookupAnswer>,
}

/// The profile or the error of one key. Exactly one of them is present.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LookupAnswer {
    /// The key, as in the request.
    pub key: String,
    /// The profile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub profile: Option<ProfileBody>,
    /// The error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<ErrorDetail>,
    /// The values of the workspace for topics without a preference. They need `preferences` in
    /// `fields`, or a `topic` or `scope`. An unknown customer has them, too.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub defaults: BTreeMap<String, Value>,
}
