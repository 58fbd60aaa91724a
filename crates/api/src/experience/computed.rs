//! Computed traits: values that follow from the events of a customer.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// The name of the computed traits in `fields`, `truncated` and `withheld`.
pub const COMPUTED_FIELD: &str = "computed";
/// The name in `fields` for only those that are marked for the context.
pub const COMPUTED_CONTEXT_FIELD: &str = "computed.context";

/// The definition of a computed trait.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ComputedTraitRequest {
    /// The events, selected as in a condition: `did`, with `where`, `channel`, `within`, `between`,
    /// `before` and `after`. `unless` leaves out those whose value other events have too.
    pub of: Value,
    /// The operator: `count`, `sum`, `mean`, `min`, `max`, `first`, `last`, `most_frequent`,
    /// `unique`, `unique_count` or `recent`.
    pub op: String,
    /// The property of the events. Without one, `first` and `last` give the time of the event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub property: Option<String>,
    /// The most items of a list, 1 to 100; by default 5 for `recent`, and 100 for `unique`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// The description.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
    /// Whether the context of a customer has the value.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub context: bool,
}

/// A computed trait of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ComputedTraitBody {
    /// The name.
    pub name: String,
    /// The selection of events.
    pub of: Value,
    /// The operator.
    pub op: String,
    /// The property of the events.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub property: Option<String>,
    /// The most items of a list, if the definition states it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// The description.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
    /// Whether the context of a customer has the value.
    pub context: bool,
    /// The segments whose conditions name it.
    pub segments: Vec<String>,
    /// After a `PUT`, the reasons why it reads nothing in a sample of the customers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// The computed traits that the caller may read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ComputedTraitsBody {
    /// The traits, sorted by name.
    pub traits: Vec<ComputedTraitBody>,
}
