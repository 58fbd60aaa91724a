//! Webhooks, which send changes to other systems.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The webhooks of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WebhooksBody {
    /// The webhooks, in the order of their ids.
    pub webhooks: Vec<WebhookBody>,
}

/// A webhook without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WebhookBody {
    /// The id.
    pub id: String,
    /// The address that receives the messages.
    pub url: String,
    /// The time of creation.
    pub created: String,
    /// The time since which the address has accepted no message, if the last one failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failing_since: Option<String>,
    /// The reason of the last failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// The number of messages that the address did not accept in time. They can be sent again.
    pub dead_letters: usize,
    /// Whether the address has responded with 410. It receives nothing until a replay.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
    /// The segments whose triggers it receives. Without any, it receives the changes of customers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub segments: Vec<String>,
}

impl WebhookBody {
    /// The beginning of each id.
    pub const ID_PREFIX: &str = "wh_";

    /// The id of the webhook with this number.
    pub fn id_of(number: u64) -> String {
        format!("{}{number:016x}", Self::ID_PREFIX)
    }
}

/// A new webhook.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewWebhookBody {
    /// The address that receives the messages, such as `https://shop.example.com/hooks/customers`.
    pub url: String,
    /// The segments whose triggers it receives, or `*` for all. Without any, it receives the
    /// changes of customers instead.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub segments: Vec<String>,
}

/// A webhook with its secret, which is never shown again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WebhookSecretBody {
    /// The webhook.
    pub webhook: WebhookBody,
    /// The secret that signs the messages, in the form of the Standard Webhooks libraries.
    pub secret: String,
}

/// The dead letters of a webhook.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeadLettersBody {
    /// The dead letters, oldest first.
    pub dead_letters: Vec<DeadLetterBody>,
}

/// A message that an address did not accept in time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeadLetterBody {
    /// The id in the header `webhook-id`.
    pub id: String,
    /// The time at which it was given up.
    pub time: String,
    /// The reason of the last failure.
    pub error: String,
    /// The body of the message.
    pub body: serde_json::Value,
}

/// The latest attempts to send a message to a webhook.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeliveriesBody {
    /// Up to 50 attempts, newest first.
    pub deliveries: Vec<DeliveryBody>,
}

/// An attempt to send a message to a webhook. It names no customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeliveryBody {
    /// The id in the header `webhook-id`. Repeated attempts have the same one.
    pub id: String,
    /// The time at which it began.
    pub time: String,
    /// The `type` of the message, such as `customers.changed` or `webhook.test`.
    pub kind: String,
    /// The number of changes or triggers in the message.
    pub changes: u64,
    /// The reason of the failure. Missing if the receiver has accepted the message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}
