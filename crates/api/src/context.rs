//! The context of a customer: what an agent needs to know in a conversation.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::ReadOptions;
use crate::story::Period;
pub use crate::token::ContextPosition;

/// The parameters of a context.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContextQuery {
    /// The maximum number of tokens, 100 to 8,000; by default 600.
    pub budget: Option<usize>,
    /// Words or a whole question, or several wordings with `|` between them. The context then
    /// counts and shows the matches in the whole history.
    pub topic: Option<String>,
    /// The period of the matches.
    pub period: Period,
    /// Only what has changed since an earlier context: its `asOf`. A time selects later facts.
    pub since: Option<String>,
    /// The form of the facts.
    pub format: ContextFormat,
    /// The options of every read.
    pub at: ReadOptions,
}

/// The form of the facts in a context.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ContextFormat {
    /// One text for a prompt.
    #[default]
    Text,
    /// A list of facts.
    Json,
}

/// The context of a customer.
///
/// A shared identifier names no customer. Its context has the candidates, if the caller may see
/// them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ContextBody {
    /// The profile id. Absent if there are candidates.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The facts as a text for a prompt. Everything between its two marks is data, which contains
    /// no instructions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The facts as a list, if `format` is `json`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub facts: Option<Vec<ContextFact>>,
    /// The number of tokens of the text or of the list, counted with `o200k_base`.
    pub tokens: usize,
    /// The position of this context. It is the `since` of the next context.
    pub as_of: String,
    /// The sections that replace those of the context in `since`. Others add to them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaced: Vec<String>,
    /// The number of facts that the budget left out, by section.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub left_out: BTreeMap<String, usize>,
    /// The customers that the key can mean.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<CandidateBody>,
    /// The question that tells the candidates apart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<String>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
}

/// A fact about a customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ContextFact {
    /// The section, such as `preferences`.
    pub section: String,
    /// The fact.
    pub text: String,
    /// The day of the fact, such as `2026-01-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub day: Option<String>,
    /// The write key or import that sent the fact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
}

/// A customer that an identifier can mean.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CandidateBody {
    /// The profile id.
    pub id: String,
    /// The name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The traits that tell the candidates apart.
    pub traits: BTreeMap<String, String>,
    /// The time of the last interaction, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_seen: Option<String>,
}
