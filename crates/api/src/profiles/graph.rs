//! The identity graph of a customer.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{LinkBody, RefusalBody, WithheldBody};

/// The identifiers of a customer with their accepted and refused links.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct GraphBody {
    /// The profile id.
    pub id: String,
    /// The identifiers, strongest namespace first, at most 64 per namespace. Different spellings of
    /// an identifier count once.
    pub nodes: Vec<GraphNodeBody>,
    /// The links that form the profile, then those to its assets. Both ends are in `nodes`.
    pub links: Vec<LinkBody>,
    /// The refused links. `a` belongs to the customer, and both ends are in `nodes`.
    pub refusals: Vec<RefusalBody>,
    /// The numbers of omitted identifiers, by namespace.
    pub omitted: Vec<OmittedBody>,
    /// The number of omitted refused links.
    pub refusals_omitted: u64,
    /// Whether the profile is too large to count all identifiers or to compute all links.
    pub truncated: bool,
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

/// An identifier in a graph.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct GraphNodeBody {
    /// The key `namespace:value`, as in the links.
    pub key: String,
    /// The namespace.
    pub namespace: String,
    /// The matching key of the value.
    pub value: String,
    /// The layer: 0 for people, 1 for phones and cards, 2 for devices, 3 for browsers.
    pub layer: u8,
    /// The share of its interactions that belongs to the customer.
    pub share: Share,
}

/// The share of the interactions of an identifier that belongs to a customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Share {
    /// All interactions.
    All,
    /// The interactions on some days, as the asset changes owners.
    Days,
    /// The interactions with other identifiers of the customer, as many customers share this one.
    Strands,
    /// None. The identifier belongs to another customer.
    None,
}

/// The omitted identifiers of a namespace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OmittedBody {
    /// The namespace.
    pub namespace: String,
    /// The layer.
    pub layer: u8,
    /// The number of identifiers.
    pub count: u64,
}
