//! Conversations.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::profiles::Thousandths;

/// The side that speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Side {
    /// The customer.
    Customer,
    /// An employee.
    Agent,
    /// A program.
    Bot,
    /// The message does not tell, or is a summary.
    Unknown,
}

impl Side {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Agent => "agent",
            Self::Bot => "bot",
            Self::Unknown => "unknown",
        }
    }
}

/// A conversation: the messages with one id, or those on one channel without a long pause.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConversationBody {
    /// The conversation id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The channel.
    pub channel: String,
    /// The name of its latest event.
    pub event: String,
    /// The write key or import of its first message.
    pub source: String,
    /// The subject or topic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The time of the first message, RFC 3339.
    pub started_at: String,
    /// The time of the latest message, RFC 3339.
    pub updated_at: String,
    /// The time of its end, RFC 3339, if a message reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    /// The number of messages by side: `customer`, `agent`, `bot` or `unknown`.
    pub messages: BTreeMap<String, u64>,
    /// The time from the customer's first message to the next one of an employee.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_response_seconds: Option<u64>,
    /// The agents, in the order in which they took part.
    pub agents: Vec<String>,
    /// The number of changes from a bot to an employee, or between employees.
    pub handovers: u64,
    /// The first text of the customer and the latest texts, oldest first.
    pub words: Vec<WordsBody>,
    /// The number of other texts. The timeline has them.
    pub words_left_out: u64,
    /// The sentiment, if a message has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sentiment: Option<PeakEndBody>,
    /// The other properties as texts, by their names in snake_case.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
    /// The time since which the customer waits for a reply, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_since: Option<String>,
    /// The topic that a language model has inferred, if no message names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred_topic: Option<String>,
}

/// A text in a conversation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WordsBody {
    /// The time, RFC 3339.
    pub time: String,
    /// The name of the event.
    pub event: String,
    /// The side that speaks.
    pub side: Side,
    /// The agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The text, without markup and quoted mails.
    pub text: String,
    /// The write key or import.
    pub source: String,
    /// Whether this key is public, so that anybody can have sent it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// Whether the text is a summary, a note or a transcript, and not the words of this side.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reported: bool,
}

/// The sentiment of a conversation, from -1 to 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PeakEndBody {
    /// The score of the greatest strength. Of two, the negative one.
    #[schema(value_type = f64)]
    pub peak: Thousandths,
    /// The last score.
    #[schema(value_type = f64)]
    pub end: Thousandths,
    /// The mean of both.
    #[schema(value_type = f64)]
    pub peak_end: Thousandths,
    /// Whether a language model has inferred one of the scores.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inferred: bool,
}
