//! Matters: promises, tickets and feedback.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::WordsBody;

/// The kind of a matter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MatterKind {
    /// A promise to the customer.
    Promise,
    /// A request of the customer.
    Ticket,
    /// A remark of the customer that deserves an answer.
    Feedback,
}

impl MatterKind {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Promise => "promise",
            Self::Ticket => "ticket",
            Self::Feedback => "feedback",
        }
    }

    /// The event of the statement that closes such a matter. Its property `id` names the matter.
    pub fn closing_event(self) -> &'static str {
        match self {
            Self::Promise => "Promise Kept",
            Self::Ticket => "Ticket Solved",
            Self::Feedback => "Feedback Addressed",
        }
    }
}

/// The state of a matter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MatterState {
    /// It waits for the business.
    Open,
    /// It is kept, solved, addressed or withdrawn.
    Closed,
}

impl MatterState {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Closed => "closed",
        }
    }
}

/// A matter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MatterBody {
    /// The id, given or made. In place of a masked id stands a pseudonym, which a statement accepts
    /// too.
    pub id: String,
    /// The kind.
    pub kind: MatterKind,
    /// The state.
    pub state: MatterState,
    /// The promise, or the subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The words of the opening.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The words or the reason of the latest further step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub update: Option<String>,
    /// The latest step in one word, such as `escalated` or `solved`.
    pub last_step: String,
    /// The due time, RFC 3339, or a UTC day such as `2026-01-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_at: Option<String>,
    /// Whether it is open and past its due time.
    pub overdue: bool,
    /// The time of the opening, RFC 3339. Absent if no message reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub opened_at: Option<String>,
    /// The time of the latest step, RFC 3339.
    pub updated_at: String,
    /// The time of its end, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<String>,
    /// The number of times that it was opened again.
    pub reopened: u64,
    /// The latest agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The channel of its first message.
    pub channel: String,
    /// The write key or import of this message.
    pub source: String,
    /// Whether this key is public, so that anybody can have sent it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// The other properties as texts, by their names in snake_case.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
    /// The thread of a ticket: the first text of the customer and the latest texts, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub words: Vec<WordsBody>,
    /// The number of other texts. The timeline has them.
    #[serde(default)]
    pub words_left_out: u64,
    /// The time since which the customer waits for a reply, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_since: Option<String>,
    /// The topic that a language model has inferred, if no message names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred_topic: Option<String>,
}
