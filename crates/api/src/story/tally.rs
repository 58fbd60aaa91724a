//! Periods, and the count and the sums of all that a request matches.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The `q` of a search with a tally that matches every interaction, the notable ones first.
pub const EVERYTHING: &str = "*";

/// A period. Each end is a time in RFC 3339, or a day in the time zone of the workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Period {
    /// The first day, or the earliest time.
    pub from: Option<String>,
    /// The last day, or the first time after the period.
    pub to: Option<String>,
}

impl Period {
    /// Whether it has neither end.
    pub fn is_unbounded(&self) -> bool {
        self.from.is_none() && self.to.is_none()
    }
}

/// The count and the sums of all matches.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TallyBody {
    /// The number of matches. An order, a matter or a conversation is one, whatever its messages.
    pub count: u64,
    /// Up to 32 kinds of matches, events last.
    pub kinds: Vec<TallyKindBody>,
    /// In a search, the number of further hits. They lack a word, and are not counted.
    #[serde(default)]
    pub partial: u64,
    /// In a search, the number of the match of each of the first hits. The other hits are partial.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub of_hits: Vec<u64>,
    /// Whether a limit has kept older messages out of the count and the sums.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
}

/// The matches of one kind.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TallyKindBody {
    /// `order`, `ticket`, `promise`, `feedback`, `conversation` or `event`.
    pub kind: String,
    /// The name of the event, or else the type of the message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The number of matches.
    pub count: u64,
    /// The sums of their amounts by currency, such as `360.00`. `XXX` stands for none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub totals: BTreeMap<String, String>,
    /// The refunds of these orders by currency. They are not subtracted from the totals.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub refunded: BTreeMap<String, String>,
    /// The number of matches that the totals lack, by reason, such as `cancelled`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub not_summed: BTreeMap<String, u64>,
}
