//! Single attempts to send a message, their record, and tests.
//!
//! - The registry has the latest attempts, so every node lists the same ones.
//! - A record has no data of a customer, and its failure stops no delivery.
//! - A test changes neither the progress nor the state of its webhook.

use acquaint_access::{Action, Caller, now};
use acquaint_api::changes::{DeliveriesBody, DeliveryBody};
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::delivery_of;
use acquaint_storage::command::{DeliveryChange, RegistryCommand};
use acquaint_storage::row::{AttemptsRow, DeliveryRow, WebhookAttempt, WebhookRow};
use acquaint_storage::{Key, Read};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::json;

use crate::Webhooks;
use crate::client::{Message, Refused, Secret};

/// The longest reason in a record.
const REASON_CHARS_MAX: usize = 200;

/// The part of a message that its record describes.
#[derive(Default, Deserialize)]
struct Outline {
    #[serde(rename = "type")]
    kind: String,
    data: OutlineData,
}

#[derive(Default, Deserialize)]
struct OutlineData {
    #[serde(default)]
    changes: Vec<IgnoredAny>,
}

impl Webhooks {
    /// The latest attempts of a webhook, newest first.
    pub async fn deliveries(&self, caller: &Caller, id: &str) -> Result<DeliveriesBody, Error> {
        let list = async {
            let key = Key::Attempts {
                workspace: caller.workspace,
                webhook: self.webhook_id(caller, id)?,
            };
            let AttemptsRow(attempts) = self.local.store().view().get(&key)?.unwrap_or_default();
            Ok(DeliveriesBody { deliveries: attempts.into_iter().rev().map(body).collect() })
        };
        self.audit.audited_read(caller, Action::ListDeliveries, list).await
    }

    /// Sends a message without changes from this node.
    pub async fn test_webhook(&self, caller: &Caller, id: &str) -> Result<DeliveryBody, Error> {
        let test = async {
            let (workspace, id) = (caller.workspace, self.webhook_id(caller, id)?);
            let webhook = self.local.store().view().get(&Key::Webhook { workspace, id })?;
            let webhook = webhook.ok_or_else(|| Error::conflict("the webhook was deleted"))?;
            let state = delivery_of(workspace, id, &self.local.store().view())?;
            let (_, attempt) = self.send(&webhook, &state, &test_message()).await;
            self.record(workspace, id, attempt.clone()).await;
            Ok(body(attempt))
        };
        self.audit.audited_change(caller, Action::TestWebhook.on(id), test).await
    }

    /// Sends a message once. Returns the result, and the attempt to record.
    pub(crate) async fn send(
        &self,
        webhook: &WebhookRow,
        state: &DeliveryRow,
        message: &Message,
    ) -> (Result<(), Refused>, WebhookAttempt) {
        let time = now();
        let mut secrets = vec![Secret::new(webhook.secret.0)];
        let earlier = state.earlier_secrets.iter().filter(|(_, until)| time < *until);
        secrets.extend(earlier.map(|(secret, _)| Secret::new(secret.0)));
        let sent = self.sender.send(&webhook.url, &secrets, message).await;
        self.count(if sent.is_ok() { "accepted" } else { "refused" });

        let Outline { kind, data } = serde_json::from_str(&message.body).unwrap_or_default();
        let refused = sent.as_ref().err();
        let error = refused.map(|refused| refused.reason.chars().take(REASON_CHARS_MAX).collect());
        let changes = data.changes.len() as u64;
        (sent, WebhookAttempt { time, id: message.id.clone(), kind, changes, error })
    }

    pub(crate) async fn record(&self, workspace: WorkspaceId, id: u64, attempt: WebhookAttempt) {
        if let Err(error) =
            self.change_delivery(workspace, id, DeliveryChange::Record(attempt)).await
        {
            tracing::warn!(webhook = id, %error, "cannot record an attempt of a webhook");
        }
    }

    /// Proposes a change of the deliveries to a webhook.
    pub(crate) async fn change_delivery(
        &self,
        workspace: WorkspaceId,
        id: u64,
        change: DeliveryChange,
    ) -> Result<(), Error> {
        self.local.register(RegistryCommand::ChangeDelivery { workspace, id, change }).await?;
        Ok(())
    }

    pub(crate) fn count(&self, result: &str) {
        self.metrics.messages.with_label_values(&[result]).inc();
    }
}

/// It has the lists of the other messages, so that a receiver needs no case for it.
fn test_message() -> Message {
    let body = json!({
        "type": "webhook.test",
        "timestamp": now().to_string(),
        "data": {"changes": []},
        "batch": [],
    });
    Message { id: format!("msg_{:032x}", rand::random::<u128>()), body: body.to_string() }
}

fn body(attempt: WebhookAttempt) -> DeliveryBody {
    let WebhookAttempt { time, id, kind, changes, error } = attempt;
    DeliveryBody { id, time: time.to_string(), kind, changes, error }
}
