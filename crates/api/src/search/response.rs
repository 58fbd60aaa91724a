//! The response of a search.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::SearchPage;
use crate::Position;

/// A page of the customers that a search found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SearchBody {
    /// The customers in the requested order.
    pub customers: Vec<CustomerMatch>,
    /// The position that the search includes: it finds everything that was written before. Absent
    /// while whole workspaces are indexed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub position: Option<Position>,
    /// The number of all customers that match.
    pub total: u64,
    /// How closely the customers match the words of the query.
    pub matching: Matching,
    /// Remarks on the query: a filter that no customer has, or a query that was read as plain text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The most frequent values of each requested facet.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub facets: BTreeMap<String, Vec<FacetValue>>,
    /// The token of the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub next: Option<SearchPage>,
    /// The time zone of the workspace, unless it is UTC.
    #[serde(default, rename = "timeZone", skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}

/// How closely customers match the words of a query.
///
/// A search is repeated with more tolerance if it finds fewer than ten customers. With four words,
/// one customer is enough.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Matching {
    /// Each word matches as it is written.
    Exact,
    /// Each word matches, some of them with a typing error or by their sound.
    Similar,
    /// Not all words match.
    Partial,
}

impl Matching {
    /// The text of the value.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Exact => "exact",
            Self::Similar => "similar",
            Self::Partial => "partial",
        }
    }
}

/// A customer that a search found.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CustomerMatch {
    /// The profile id, with which the profile can be read.
    pub id: String,
    /// The names, most important first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// Some identifiers as `namespace:value`, strongest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub identifiers: Vec<String>,
    /// The time of the last interaction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_seen: Option<String>,
    /// The number of orders. Absent if there are none, or they are not visible.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orders: Option<u64>,
    /// Their revenue as a decimal number, in the most used currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revenue: Option<String>,
    /// This currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// The words of the query that this customer does not match, in a partial search.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unmatched: Vec<String>,
    /// The values that match the query.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub highlights: Vec<Highlight>,
    /// The explanation of the score, if it was requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<ScoreExplanation>,
}

/// A value that matches the query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Highlight {
    /// The field, such as `name`, `email` or `traits.city`.
    pub field: String,
    /// The value in pieces. A long one is shortened around the first match.
    pub fragments: Vec<Fragment>,
}

/// A piece of a value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Fragment {
    /// The text.
    pub text: String,
    /// Whether it matches the query.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub matches: bool,
}

/// A value of a facet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FacetValue {
    /// The value.
    pub value: String,
    /// The number of matching customers with this value.
    pub count: u64,
}

/// The explanation of a score: ten times the points of the words, and the recency.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ScoreExplanation {
    /// The score.
    pub score: u64,
    /// The recency of the last interaction: 100 now, 50 after 30 days.
    pub recency: u64,
    /// The words of the query that match.
    pub words: Vec<WordMatch>,
}

/// A match of a word of the query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WordMatch {
    /// The text in the query.
    pub word: String,
    /// The field that matches best.
    pub field: String,
    /// The text that matches.
    pub text: String,
    /// The kind of the match: `exact`, `identifier`, `digits`, `phrase`, `script`, `compound`,
    /// `nickname`, `prefix`, `typo` or `sound`.
    pub kind: String,
    /// The points: the weight of the field, reduced by the kind of the match.
    pub points: u64,
}
