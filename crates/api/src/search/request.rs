//! The request of a search.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A search for customers.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SearchRequest {
    /// The query, such as `anna vogt city:Berlin`. An empty one finds every customer.
    #[serde(default)]
    pub query: String,
    /// The page size, 1 to 100; by default 20.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
    /// The order: `relevance`, `last_seen`, `first_seen`, `interactions`, `orders` or `revenue`,
    /// largest first. With `:asc`, smallest first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sort: Option<String>,
    /// The fields whose values to count: `channel`, `event`, or names of traits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub facets: Vec<String>,
    /// Whether the last word is complete. By default, words that begin with it match, too, as the
    /// user may still be typing.
    #[serde(default)]
    pub complete: bool,
    /// Whether to explain the score of each customer.
    #[serde(default)]
    pub explain: bool,
    /// A position that the response must include.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

impl SearchRequest {
    /// A search for a finished text. Its last word can be the beginning of a name, but a number, an
    /// address or a filter is complete: order `Z-123` is not order `Z-1234`.
    #[must_use]
    pub fn of_text(text: &str) -> Self {
        let last = text.split_whitespace().next_back().unwrap_or_default();
        let complete = last.contains(char::is_numeric) || last.contains(['@', ':']);
        Self { query: text.trim_end().to_owned(), complete, ..Self::default() }
    }
}
