//! The erasure of a person, with its preview and its receipt.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// The treatment of later messages of an erased person.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ErasureMode {
    /// Messages about the time before the erasure are rejected. Others begin a new profile.
    #[default]
    Forget,
    /// All messages are rejected until the suppression is lifted.
    Suppress,
}

impl ErasureMode {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Forget => "forget",
            Self::Suppress => "suppress",
        }
    }
}

/// The person to erase.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ErasureRequest {
    /// 1 to 16 identifiers or profile ids of one person. The profile of each is erased.
    pub keys: Vec<String>,
    /// The mode; by default `forget`.
    #[serde(default)]
    pub mode: ErasureMode,
}

/// The preview of an erasure.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ErasurePreviewBody {
    /// The ids of the profiles.
    pub profiles: Vec<String>,
    /// Their identifiers and those in their messages that stay, strongest first. Empty unless the
    /// caller has `profiles:read` and no purposes.
    pub identifiers: Vec<ErasedIdentifierBody>,
    /// The keys of the request without a profile. Their later messages are rejected too.
    pub unknown: Vec<String>,
    /// The amounts.
    pub counts: ErasureCounts,
    /// The data that would stay, and what the amounts lack.
    #[serde(default)]
    pub exceptions: Vec<String>,
    /// The first 100 safeguards that keep others from merging, or from gaining interactions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub safeguards: Vec<crate::profiles::SafeguardBody>,
}

/// An identifier of the person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ErasedIdentifierBody {
    /// The identifier, as `namespace:value`.
    pub key: String,
    /// The treatment of its later messages. A shared identifier has none, and stays.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<ErasureMode>,
    /// Whether it stays in an operator fact, such as a block.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_fact: bool,
}

/// The amounts in the plan of an erasure.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ErasureCounts {
    /// The profiles.
    pub profiles: u64,
    /// The identifiers of the person alone.
    pub identifiers: u64,
    /// The identifiers that others use too. Only the person's interactions under them are removed.
    pub shared_identifiers: u64,
    /// The interactions.
    pub interactions: u64,
}

/// The status of an erasure, as OpenDSR names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ErasureStatus {
    /// The request is stored, and messages are rejected. Answers can still show the person.
    Pending,
    /// The profile is gone from answers. Other messages, files or backups can have the person.
    InProgress,
    /// Other messages, files and backups are free of the person too.
    Completed,
}

impl ErasureStatus {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::InProgress => "in_progress",
            Self::Completed => "completed",
        }
    }
}

/// The receipt of an erasure. It contains no identifier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ErasureBody {
    /// The id that the caller chose.
    pub id: String,
    /// The name of the workspace.
    pub workspace: String,
    /// The requested mode.
    pub mode: ErasureMode,
    /// The status.
    pub status: ErasureStatus,
    /// Whether a step has missed its deadline, also if it has ended since.
    pub overdue: bool,
    /// The time of the request.
    pub requested: String,
    /// The time at which the suppression was lifted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lifted: Option<String>,
    /// The amounts.
    pub counts: ErasureCounts,
    /// The removal of the profile and its interactions from answers.
    pub answers: ErasureStepBody,
    /// The removal of the person's addresses and numbers from all other messages.
    #[serde(default)]
    #[schema(required = true)]
    pub search: ErasureStepBody,
    /// The removal from the files of all nodes.
    pub files: ErasureStepBody,
    /// The removal from the backup. Without a backup, it ends with the removal of the rows.
    pub backups: ErasureStepBody,
    /// The scrub of each node.
    pub nodes: Vec<ErasureNodeBody>,
    /// The data that is out of reach.
    pub exceptions: Vec<String>,
    /// A compact JWS (EdDSA) whose payload is this receipt without the signature.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub signature: String,
}

/// A step of an erasure.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ErasureStepBody {
    /// The deadline.
    pub due: String,
    /// The time of its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub done: Option<String>,
}

/// A node that had the data of the person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ErasureNodeBody {
    /// The id of the node.
    pub node: u64,
    /// The end of its scrub.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scrubbed: Option<String>,
    /// Whether it left the cluster before a scrub.
    pub removed: bool,
}

/// The page of erasures to return.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ErasuresQuery {
    /// The `next` of the previous page.
    pub page: Option<String>,
    /// The only status.
    pub status: Option<ErasureStatus>,
    /// The number of erasures, 1 to 1,000; by default 100.
    pub limit: Option<usize>,
}

/// A page of erasures, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ErasuresBody {
    /// The receipts.
    pub erasures: Vec<ErasureBody>,
    /// The `page` of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The Ed25519 key that verifies the receipts of the workspace, in base64url. It never changes.
    pub public_key: String,
}
