//! The past of a customer: hits of a search in the timeline, and earlier values of traits.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use super::WithheldBody;
use crate::ReadOptions;
use crate::story::Side;

/// The parameters of the history of a trait.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraitHistoryQuery {
    /// Only values that were stated before this time, RFC 3339.
    pub to: Option<String>,
    /// The options of every read.
    pub at: ReadOptions,
}

/// A hit of a search in a timeline.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HitBody {
    /// The relevance, in percent of that of the best hit.
    pub score: u32,
    /// The interaction that was found.
    pub passage: PassageBody,
    /// Its replies, and the interactions that share an id with it, oldest first.
    pub related: Vec<PassageBody>,
}

/// An interaction in a readable form. Long texts are cut to the part that fits the search.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PassageBody {
    /// The message id.
    pub message_id: String,
    /// The time, RFC 3339.
    pub time: String,
    /// The name of the event, or else the type of the message.
    pub event: String,
    /// The channel.
    pub channel: String,
    /// The write key or import.
    pub source: String,
    /// Whether this key is public, so that anybody can have sent it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// Whether it is a note that the customer has not seen.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub internal: bool,
    /// The side whose own words `text` has. A note or a summary has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speaker: Option<Side>,
    /// The agent, unless the customer speaks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The id of the conversation or ticket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conversation: Option<String>,
    /// The text, without markup and quoted mails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Other properties and traits as texts, by their names in snake_case.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
    /// The names of the details that have a word of the search.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matched: Vec<String>,
}

/// A change of the value of a trait.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TraitChangeBody {
    /// The name of the trait.
    pub name: String,
    /// The new value. Null if the trait was removed.
    pub value: Value,
    /// The value until then. Absent if none is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Value>,
    /// The time of the change, RFC 3339.
    pub time: String,
    /// Whether it can have been earlier: of equal statements, retention keeps only the latest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reduced: bool,
    /// The write key or import.
    pub source: String,
    /// The id of the message, if the caller may see this message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message_id: Option<String>,
}

/// The values that a trait has had.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TraitHistoryBody {
    /// The canonical profile id.
    pub id: String,
    /// The changes, latest first.
    pub history: Vec<TraitChangeBody>,
    /// The rule for the trait, if it has one. A statement that it rejects is no change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<super::TraitRuleBody>,
    /// The causes for which older values can be missing: `budget` or `retention`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truncated: Vec<String>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
    /// Whether the key only claims a customer, so that the response has only its own messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_messages_only: bool,
    /// The ids of up to 32 profiles that only a page connects with this one. They are left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<String>,
}
