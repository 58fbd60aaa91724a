//! The preferences and consents of a customer, read and stated one by one.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

use super::{ConsentBody, KeyLink, PreferenceBody, WithheldBody};
use crate::tracking::Note;
use crate::{Position, ReadOptions};

/// The parameters of a read of preferences.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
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

/// The preferences and consents in force.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PreferencesBody {
    /// The profile id. Absent for a customer that is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The preferences by topic and scope.
    #[serde(default)]
    #[schema(required = true)]
    pub preferences: Vec<PreferenceBody>,
    /// The granted and refused purposes.
    #[serde(default)]
    #[schema(required = true)]
    pub consents: Vec<ConsentBody>,
    /// The names of the segments, if they were requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub segments: Option<Vec<String>>,
    /// The computed traits by name, if they were requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub computed: Option<BTreeMap<String, Value>>,
    /// The values of the workspace for topics without a preference.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub defaults: BTreeMap<String, Value>,
    /// The names of the sections of the profile that are incomplete because they reached a limit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truncated: Vec<String>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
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

/// A preference that a customer has, or seems to have.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PreferenceRequest {
    /// The preferred value.
    pub value: Value,
    /// The brand, channel or category to which the preference applies. Without one it applies
    /// everywhere.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// Whether the preference was inferred. By default the customer has stated it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inferred: bool,
    /// Whether the customer can have several values of this topic, such as hobbies. The value is
    /// then added to the others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub several: bool,
    /// The confidence, from 0 to 1; by default 1, or 0.5 if inferred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub confidence: Option<super::Thousandths>,
    /// The time of expiry, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
}

/// The decision of a customer on a purpose.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ConsentRequest {
    /// Whether the consent is granted.
    pub granted: bool,
    /// The time at which a grant ends, RFC 3339. A refusal does not end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
}

/// The question for the consent purposes of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ConsentPurposesQuery {
    /// A purpose that somebody has typed. It is an error unless the response lists it in some
    /// spelling, or a customer has granted it.
    pub check: Option<String>,
}

/// The consent purposes of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ConsentPurposesBody {
    /// The built-in purposes, and then those of the configuration and of the privacy policy.
    pub purposes: Vec<String>,
}

/// A statement about a customer: a note, a preference or a consent. It is never an order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StatementRequest {
    /// The name of the event, such as `Promise Made` or `Consent Updated`.
    pub event: String,
    /// The properties of the event, as in a tracking message.
    #[serde(default)]
    pub properties: BTreeMap<String, Value>,
    /// The channel; by default `server`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// Whether an unknown identifier becomes a new customer. By default it is an error.
    #[serde(default)]
    pub create: bool,
}

/// A statement about a customer that was stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StatedBody {
    /// The id of the interaction that has the statement.
    pub message_id: String,
    /// The position that a read must include to see the statement.
    #[schema(value_type = String)]
    pub position: Position,
    /// Whether the statement is in force. If not, `detail` has the reason.
    #[serde(default = "yes")]
    pub effective: bool,
    /// The reason why the statement has no effect, or the change that the node made to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// `kept_apart` if a server's statement takes precedence, `revoked` if the source is revoked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
    /// Whether the identifier was unknown. A public key is not told.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub created: bool,
    /// The number of profiles that a refusal has reached, if its address is shared or claimed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customers: Option<u32>,
    /// The preferences that the statement has replaced or removed, if the caller may read them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaced: Vec<PreferenceBody>,
    /// The id of the matter that the statement has opened, or that it names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matter_id: Option<String>,
}

fn yes() -> bool {
    true
}
