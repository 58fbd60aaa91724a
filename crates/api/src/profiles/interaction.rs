//! Interactions and timelines.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use super::{HitBody, Thousandths, TraitChangeBody, WithheldBody};
use crate::PageToken;
use crate::story::TallyBody;
use crate::tracking::Note;

/// An interaction.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct InteractionBody {
    /// The message id, given or derived.
    pub message_id: String,
    /// The type: `identify`, `track`, `page`, `screen`, `group` or `alias`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The name of the event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The channel, such as `web`, `store` or `call`.
    pub channel: String,
    /// The time of the interaction, RFC 3339.
    pub time: String,
    /// The place among the interactions of this time, as a decimal number of up to 20 digits. The
    /// greater one is later. Only exports have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sequence: Option<String>,
    /// The time of receipt, RFC 3339. Absent in exports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received: Option<String>,
    /// The day of receipt, `2026-01-31`. Only exports have it, for messages with a public key: the
    /// day counts as evidence of identity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received_on: Option<String>,
    /// The identifiers, each `namespace:value`.
    pub identifiers: Vec<String>,
    /// The traits.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub traits: BTreeMap<String, Value>,
    /// The properties.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub properties: BTreeMap<String, Value>,
    /// The context.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub context: BTreeMap<String, Value>,
    /// The write key or import that sent the message.
    pub source: String,
    /// The trust in the message: `public`, `verified` (a public message that proved its login) or
    /// `server`.
    pub trust: String,
    /// Whether an order or refund counts because its source is in the list of order sources.
    /// Without such a list, it is `true` for an imported order, and absent otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order_source: Option<bool>,
    /// Corrections that the node made to the message.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
    /// The members that the caller may not see, or sees in part. Only exports have it: elsewhere,
    /// the page or the profile has the list.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// The values that a language model has inferred from its words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annotation: Option<AnnotationBody>,
}

/// The answer of a language model about an interaction. It has the time, the identifiers and the
/// trust of that. A value counts only if the interaction has no property of its name.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AnnotationBody {
    /// Its own message id, which is derived.
    pub message_id: String,
    /// The model, as `model:NAME`.
    pub source: String,
    /// The time of receipt, RFC 3339. Absent in exports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received: Option<String>,
    /// The sentiment, from -1 to 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub sentiment: Option<Thousandths>,
    /// The emotion.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emotion: Option<String>,
    /// The topic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// Whether the customer means to leave.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub leaving: bool,
    /// Whether its source is revoked. Only exports and subject access have such annotations.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub revoked: bool,
}

/// A page of a timeline, latest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TimelinePage {
    /// The canonical profile id.
    pub id: String,
    /// The interactions, latest first. In a search, best first.
    pub interactions: Vec<InteractionBody>,
    /// In a search, a hit for each of the interactions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hits: Vec<HitBody>,
    /// With `changes` or `q`, the traits that these interactions changed, latest first. A search
    /// adds the changes that it asks for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<TraitChangeBody>,
    /// Whether a limit has kept older interactions out of the search or of `changes`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// The token for `page` that continues a truncated search in the older interactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub older: Option<PageToken>,
    /// The token of the next page, for the parameter `page`. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub next: Option<PageToken>,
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
    /// With `tally`, the count and the sums of all pages. Only the first page has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = TallyBody, required = false)]
    pub tally: Option<TallyBody>,
    /// The time zone of the workspace, unless it is UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}
