//! The messages of each source: the write keys and imports of a workspace.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The sources of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SourcesBody {
    /// The sources in order of name, with the configured write keys that have sent nothing yet.
    pub sources: Vec<SourceBody>,
    /// Whether there are more sources than a response can list.
    pub truncated: bool,
    /// What connectors have left out on the responding node since its start, by connector, outcome
    /// and reason.
    #[serde(default)]
    pub left_out: Vec<LeftOutBody>,
}

/// The events, or parts of events, that a connector has not stored for one reason.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct LeftOutBody {
    /// The name of the connector.
    pub connector: String,
    /// The outcome of these events. With `stored`, they have had other parts too.
    pub outcome: String,
    /// The reason.
    pub reason: String,
    /// The number of events or parts.
    pub count: u64,
    /// The time of receipt of the last one.
    pub last_seen: String,
}

/// A source, with its messages since the first one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SourceBody {
    /// The name of the write key, token or import.
    pub name: String,
    /// The trust class of its key: `public` or `server`.
    pub trust: String,
    /// The number of accepted messages.
    pub accepted: u64,
    /// The number of duplicates.
    pub duplicate: u64,
    /// The number of rejected messages.
    pub rejected: u64,
    /// The rejected messages by reason, the most frequent first.
    pub reasons: Vec<RemarkBody>,
    /// The accepted messages by note, the most frequent first.
    pub notes: Vec<RemarkBody>,
    /// The time of receipt of the first message. Absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_seen: Option<String>,
    /// The time of receipt of the last message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_seen: Option<String>,
    /// The connector with this name, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connector: Option<ConnectorBody>,
}

/// A receiver of the webhooks of another system.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConnectorBody {
    /// The preset, if the connector has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preset: Option<String>,
    /// The configured URL without its query, or else the path.
    pub url: String,
    /// The events that the responding node has received since its start, by outcome.
    pub events: Vec<ConnectorEventsBody>,
}

/// The events of a connector with the same outcome.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConnectorEventsBody {
    /// `stored`, `answered`, `ignored`, `unauthorized`, `invalid`, `failed` or `deferred`.
    pub outcome: String,
    /// The number of events.
    pub count: u64,
    /// The time of receipt of the last one.
    pub last_seen: String,
    /// The reason of the last one, if it is a failure. It quotes nothing of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
}

/// The messages of a source with the same reason or note.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RemarkBody {
    /// The reason or the note, as in the verdicts.
    pub kind: String,
    /// The number of messages.
    pub messages: u64,
    /// The latest of these messages, at most three.
    pub latest: Vec<SampleBody>,
}

/// A message of which the verdict had a reason or a note.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SampleBody {
    /// The message id, if the message has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message_id: Option<String>,
    /// The time of receipt.
    pub received: String,
    /// The explanation in the verdict.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}
