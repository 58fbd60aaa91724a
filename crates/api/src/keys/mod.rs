//! The access keys of a workspace.

pub mod customer_tokens;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The access keys of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeysBody {
    /// The keys, in the order of their ids. Revoked keys are included.
    pub keys: Vec<KeyBody>,
}

/// An access key without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeyBody {
    /// The id. It is the source of messages and the author of facts from this key, and never
    /// belongs to another one.
    pub id: String,
    /// The label.
    pub name: String,
    /// The use of the key.
    pub kind: KeyKind,
    /// Whether the key is accepted.
    pub state: KeyState,
    /// The trust in messages from this key: `public` or `server`.
    pub trust: String,
    /// The scopes of a token.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<String>,
    /// The purposes for which a token may read. Without any, it reads for every purpose.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub purposes: Vec<String>,
    /// Average number of messages per second on each node. 0 is the limit of the configuration.
    pub messages_per_second: u32,
    /// The number of secrets that are accepted. It is above 1 during a rotation.
    pub secrets: usize,
    /// The time of creation of its newest secret. Missing for a key from the configuration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created: Option<String>,
    /// The time from which the key is refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires: Option<String>,
    /// The time at which the key was revoked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revoked: Option<String>,
    /// The hour of its latest use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_used: Option<String>,
}

/// The use of an access key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyKind {
    /// Sends messages through the tracking API.
    Write,
    /// Uses the rest of the API, with scopes.
    Token,
    /// Hashes the logins of public messages, in the backend of a shop.
    Identity,
}

impl KeyKind {
    /// The name, as in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Token => "token",
            Self::Identity => "identity",
        }
    }
}

/// Whether an access key is accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyState {
    /// It is.
    Valid,
    /// It was until its expiry.
    Expired,
    /// It was until it was revoked.
    Revoked,
    /// It was until it was removed from the configuration file.
    Removed,
}

impl KeyState {
    /// The name, as in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Expired => "expired",
            Self::Revoked => "revoked",
            Self::Removed => "removed",
        }
    }
}

/// A new access key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewKeyBody {
    /// The use of the key.
    pub kind: KeyKind,
    /// The label.
    pub name: String,
    /// The id. By default it is derived from the label.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// Whether only servers have a write key. By default anyone can read it, as in a page.
    #[serde(default)]
    pub server: bool,
    /// The scopes of a token.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<String>,
    /// The purposes for which a token may read. Without any, it reads for every purpose.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub purposes: Vec<String>,
    /// Average number of messages per second on each node. 0 is the limit of the configuration.
    #[serde(default)]
    pub messages_per_second: u32,
    /// The time in seconds after which the key is refused. By default it has no expiry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub valid_seconds: Option<u32>,
    /// The secret of a key that exists elsewhere. By default a new one is generated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}

/// The replacement of the secret of an access key or a webhook.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RotateKeyBody {
    /// The time in seconds for which the earlier secrets are still accepted.
    pub overlap_seconds: u32,
}

/// An access key with its new secret, which is never shown again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeySecretBody {
    /// The key.
    pub key: KeyBody,
    /// The secret. Only its digest is stored.
    pub secret: String,
    /// The token that comes with the first key of a cluster, unless that key can manage the cluster
    /// and never expires. From now on, every request needs a key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub administrator: Option<AdministratorBody>,
}

/// A token with every scope. Its secret is never shown again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AdministratorBody {
    /// The id of the token.
    pub id: String,
    /// Its secret.
    pub secret: String,
}
