//! The webhooks of a workspace, and the messages that they could not deliver.

use std::fmt;

use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

use super::{FeedCursor, stored};

/// A webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookRow {
    /// The address that receives the messages.
    pub url: String,
    /// The secret that signs them.
    pub secret: WebhookSecret,
    /// The time of creation.
    pub created: Timestamp,
    /// The end of the changes that need no further attempt.
    pub sent: FeedCursor,
    /// The failure of the last message. `None` after a success.
    pub failure: Option<WebhookFailure>,
    /// The number of the last dead letter. Numbers begin with 1.
    pub dead_letters: u64,
    /// The dead letters up to this number are to be sent again.
    pub replay_through: u64,
}

/// The secret of a webhook.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookSecret(pub [u8; 24]);

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WebhookSecret(…)")
    }
}

/// A series of failed attempts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookFailure {
    /// The time of the first one.
    pub since: Timestamp,
    /// The reason of the last one.
    pub error: String,
}

/// A message that an address did not accept in time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeadLetterRow {
    /// The id of the message.
    pub id: String,
    /// The time at which it was given up.
    pub time: Timestamp,
    /// The reason of the last failure.
    pub error: String,
    /// The body, which is JSON.
    pub body: String,
}

/// The state of the deliveries to a webhook.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryRow {
    /// The message that is being sent.
    pub pending: Option<PendingMessage>,
    /// The secrets from before a rotation, each with the time until which it signs too.
    pub earlier_secrets: Vec<(WebhookSecret, Timestamp)>,
    /// Whether the receiver has asked for no further messages.
    pub is_disabled: bool,
}

/// A message that its receiver has not accepted yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingMessage {
    /// The id.
    pub id: String,
    /// The body, which is JSON.
    pub body: String,
    /// The end of its changes.
    pub end: FeedCursor,
}

/// The latest attempts to send a message to a webhook, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptsRow(pub Vec<WebhookAttempt>);

/// An attempt to send a message. It has no data of a customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookAttempt {
    /// The time at which it began.
    pub time: Timestamp,
    /// The id of the message.
    pub id: String,
    /// The type of the message.
    pub kind: String,
    /// The number of its changes or triggers.
    pub changes: u64,
    /// The reason of the failure. `None` after a success.
    pub error: Option<String>,
}

stored!(WebhookRow, DeadLetterRow, DeliveryRow, AttemptsRow);
