//! The explanation of an identity decision.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::WithheldBody;

/// The relation between two identifiers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ExplanationVerdict {
    /// They belong to the same customer. `path` has the reasons.
    SameProfile,
    /// They belong to different customers, although some evidence links them. `refusals` has the
    /// reasons.
    Refused,
    /// They belong to different customers, and no evidence links them.
    Unconnected,
    /// At least one of them is unknown.
    Unknown,
    /// The purpose of the read does not include the relation.
    Withheld,
}

/// The relation between two identifiers, and its reasons.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExplanationBody {
    /// The first key, as in the request.
    pub a: String,
    /// The second key, as in the request.
    pub b: String,
    /// The relation between the two.
    pub verdict: ExplanationVerdict,
    /// A summary in one sentence.
    pub summary: String,
    /// The accepted links from the first to the second identifier.
    pub path: Vec<LinkBody>,
    /// The refused links between the two customers.
    pub refusals: Vec<RefusalBody>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// Whether identity work on one of the customers is pending.
    pub pending: bool,
}

/// An accepted link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LinkBody {
    /// The first identifier, `namespace:value`.
    pub a: String,
    /// The second identifier.
    pub b: String,
    /// The rule that accepted the link.
    pub rule: String,
    /// The number of days with evidence.
    pub days: u64,
    /// The first day, such as `2026-01-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_day: Option<String>,
    /// The last day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_day: Option<String>,
    /// The write keys and imports that sent the evidence.
    pub sources: Vec<String>,
    /// The ids of some messages with the evidence.
    pub sample_message_ids: Vec<String>,
    /// The shared asset, such as a device, if the two never occurred in the same message.
    /// `days` then counts the days of the less frequent pair.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<String>,
    /// The id of the operator fact that states the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
    /// Whether this is the weakest link of the path.
    pub weakest: bool,
    /// The time from which on the link holds, and the message that made it.
    #[serde(default)]
    pub since: SinceBody,
    /// Whether only messages of public keys, which anybody can send, make the link.
    #[serde(default)]
    pub claimed: bool,
}

/// The beginning of a link: its earliest stored message, or the fact that states it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SinceBody {
    /// The time of the message or of the fact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<String>,
    /// The time at which the message was received.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received: Option<String>,
    /// The id of the message. Of a link over an asset, it is the one that brought the second end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message_id: Option<String>,
    /// The write key or import that sent the message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// Whether the link can be older, because earlier messages may be gone or were not searched.
    #[serde(default)]
    pub or_earlier: bool,
    /// The reason why the message is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<UnknownMessage>,
}

/// The reason why the message of a link is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum UnknownMessage {
    /// Retention has left only the statements and identifiers of a message.
    Expired,
    /// An erasure or retention has removed it, and a safeguard keeps the link.
    Erased,
    /// The purpose of the read does not include it.
    Withheld,
    /// The search for it has reached a limit.
    Limit,
}

impl UnknownMessage {
    /// The reason in words.
    pub fn says(self) -> &'static str {
        match self {
            Self::Expired => "it has expired",
            Self::Erased => "it was erased or has expired",
            Self::Withheld => "the purpose does not include it",
            Self::Limit => "the search for it has reached its limit",
        }
    }
}

/// A refused link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RefusalBody {
    /// The first identifier, `namespace:value`.
    pub a: String,
    /// The second identifier.
    pub b: String,
    /// The rule that refused the link.
    pub rule: String,
    /// The reason in words.
    pub detail: String,
    /// The two contradictory values, such as names, birth dates or logins. The value of the first
    /// identifier comes first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub values: Option<[String; 2]>,
    /// The number of days with evidence.
    pub days: u64,
    /// The first day, such as `2026-01-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_day: Option<String>,
    /// The last day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_day: Option<String>,
    /// The write keys and imports that sent the evidence.
    #[serde(default)]
    pub sources: Vec<String>,
    /// The ids of some messages with the evidence.
    pub sample_message_ids: Vec<String>,
    /// The shared asset, such as a device, if the two never occurred in the same message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<String>,
    /// The id of the operator fact that refuses the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
}
