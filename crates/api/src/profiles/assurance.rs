//! The members of a response that give the end of its validity and the link of its key.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;
use utoipa::ToSchema;

use super::PreferencesBody;
use crate::ReadOptions;

/// The best evidence that connects the key of a request with its customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum KeyLink {
    /// Nothing but messages of a public key, which anybody can send.
    Claimed,
    /// A page has proved the login with its identity hash.
    Verified,
    /// A server has stated it.
    Server,
}

/// The members of a lookup and of preferences that say how far they can be relied on.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Assurance {
    /// The first instant at which time alone can change the response, RFC 3339. Preferences have
    /// it, and lookups with segments or computed traits. It is absent if there is no such instant.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub valid_until: Option<String>,
    /// The link of the key. An unknown customer has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = KeyLink, required = false)]
    pub link: Option<KeyLink>,
    /// Whether the key only claims a customer, so that the response has only its own messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_messages_only: bool,
    /// The ids of up to 32 profiles that only a page connects with this one. They are left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<String>,
}

/// Preferences, with the members that [`PreferencesBody`] lacks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct AssuredPreferences {
    /// The preferences, consents, segments and computed traits.
    #[serde(flatten)]
    pub body: PreferencesBody,
    /// Their time, and the link of the key.
    #[serde(flatten)]
    pub assurance: Assurance,
}

/// The text is read twice, because a flattened member would be buffered as a tree.
impl<'de> Deserialize<'de> for AssuredPreferences {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let json = Box::<RawValue>::deserialize(deserializer)?;
        Ok(Self {
            body: serde_json::from_str(json.get()).map_err(D::Error::custom)?,
            assurance: serde_json::from_str(json.get()).map_err(D::Error::custom)?,
        })
    }
}

impl From<PreferencesBody> for AssuredPreferences {
    fn from(body: PreferencesBody) -> Self {
        Self { body, assurance: Assurance::default() }
    }
}

/// The parameters of a read of preferences.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PreferencesQuery {
    /// The only topics, separated by commas.
    pub topic: Option<String>,
    /// The situation, as scopes separated by commas, narrowest first.
    pub scope: Option<String>,
    /// Whether to add the names of the segments.
    pub segments: bool,
    /// The computed traits to add, by name. An empty list stands for all.
    pub computed: Option<Vec<String>>,
    /// Whether to demand proof, whatever `at.proof` says. `false` leaves the choice to that.
    pub proof: bool,
    /// The options of every read.
    pub at: ReadOptions,
}
