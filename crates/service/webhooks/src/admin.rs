//! The webhooks of a workspace, which receive the changes of its customers.

use acquaint_access::{Action, Caller, now};
use acquaint_api::ErrorCode;
use acquaint_api::changes::{
    DeadLetterBody, DeadLettersBody, NewWebhookBody, WebhookBody, WebhookSecretBody, WebhooksBody,
};
use acquaint_api::keys::RotateKeyBody;
use acquaint_api::limits::{WEBHOOK_DEAD_LETTERS_MAX, WEBHOOK_URL_BYTES_MAX, WEBHOOKS_MAX};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::delivery_of;
use acquaint_replica::proposals::accepted;
use acquaint_storage::command::{DeliveryChange, RegistryCommand};
use acquaint_storage::row::{DeadLetterRow, SubscriptionRow, WebhookRow, WebhookSecret};
use acquaint_storage::{Key, KeyRange, Order, Read};
use rand::RngExt;

use crate::Webhooks;
use crate::client::Secret;

impl Webhooks {
    /// The webhooks of the caller's workspace, without their secrets.
    pub async fn list_webhooks(&self, caller: &Caller) -> Result<WebhooksBody, Error> {
        let webhooks = async {
            let range = KeyRange::webhooks(caller.workspace);
            let rows = self.local.store().view().scan::<WebhookRow>(
                &range,
                Order::Ascending,
                WEBHOOKS_MAX,
            )?;
            let webhooks = rows.into_iter().filter_map(|(key, row)| match key {
                Key::Webhook { id, .. } => Some(self.webhook_body(caller, id, &row)),
                _ => None,
            });
            Ok(WebhooksBody { webhooks: webhooks.collect::<Result<_, _>>()? })
        };
        self.audit.audited_read(caller, Action::ListWebhooks, webhooks).await
    }

    /// Creates a webhook. It receives the changes from now on, or the triggers of its segments.
    pub async fn create_webhook(
        &self,
        caller: &Caller,
        request: &NewWebhookBody,
    ) -> Result<WebhookSecretBody, Error> {
        let subscription = SubscriptionRow(request.segments.iter().cloned().collect());
        let (workspace, has_segments) = (caller.workspace, !subscription.0.is_empty());
        if has_segments {
            // Another node can have stored the segment a moment ago.
            self.local.barrier().await?;
        }
        for name in subscription.0.iter().filter(|name| *name != "*") {
            self.segments.require_segment(caller, name)?;
        }
        let invalid = |message: String| Error::refused(ErrorCode::InvalidRequest, message);
        if request.url.len() > WEBHOOK_URL_BYTES_MAX {
            let message = format!("`url` exceeds the limit of {WEBHOOK_URL_BYTES_MAX} bytes");
            return Err(invalid(message));
        }
        self.sender.check(&request.url).map_err(|error| invalid(format!("`url`: {error}")))?;
        self.local.replica().wait_feed(self.local.wait_max()).await?;
        let (id, secret) = {
            let mut rng = rand::rng();
            (rng.random(), rng.random())
        };
        let webhook = WebhookRow {
            url: request.url.clone(),
            secret: WebhookSecret(secret),
            created: now(),
            sent: match has_segments {
                true => self.segments.end_of_transitions(workspace)?,
                false => self.local.replica().feed.end(&self.local.store().view())?,
            },
            failure: None,
            dead_letters: 0,
            replay_through: 0,
        };
        let segments = subscription.0.iter().cloned().collect();
        let body = WebhookBody { segments, ..self.webhook_body(caller, id, &webhook)? };
        let command = match has_segments {
            true => RegistryCommand::SubscribeWebhook { workspace, id, webhook, subscription },
            false => RegistryCommand::CreateWebhook { workspace, id, webhook },
        };
        let create = async { accepted(self.local.register(command).await?) };
        self.audit.audited_change(caller, Action::CreateWebhook.on(&body.id), create).await?;
        Ok(WebhookSecretBody { webhook: body, secret: Secret::new(secret).text() })
    }

    /// Deletes a webhook with its dead letters.
    pub async fn delete_webhook(&self, caller: &Caller, id: &str) -> Result<(), Error> {
        let workspace = caller.workspace;
        let delete = |id| RegistryCommand::DeleteWebhook { workspace, id };
        self.change_webhook(caller, Action::DeleteWebhook, id, delete).await
    }

    /// Gives a webhook a new secret. The earlier ones sign too for a time.
    pub async fn rotate_webhook(
        &self,
        caller: &Caller,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<WebhookSecretBody, Error> {
        self.local.clock().check("rotate the secret of a webhook")?;
        let (workspace, secret, at) = (caller.workspace, rand::rng().random(), now());
        let until = Timestamp(at.0 + i64::from(rotation.overlap_seconds) * 1_000);
        let change = DeliveryChange::Rotate { secret: WebhookSecret(secret), at, until };
        let rotate = |id| RegistryCommand::ChangeDelivery { workspace, id, change };
        self.change_webhook(caller, Action::RotateWebhook, id, rotate).await?;
        let id = self.webhook_id(caller, id)?;
        let row = self.local.store().view().get(&Key::Webhook { workspace, id })?;
        let row = row.ok_or_else(|| Error::conflict("the webhook was deleted"))?;
        let webhook = self.webhook_body(caller, id, &row)?;
        Ok(WebhookSecretBody { webhook, secret: Secret::new(secret).text() })
    }

    /// Sends the dead letters of a webhook again, and enables a disabled one.
    pub async fn replay_webhook(&self, caller: &Caller, id: &str) -> Result<(), Error> {
        let workspace = caller.workspace;
        let replay = |id| RegistryCommand::ReplayWebhook { workspace, id };
        self.change_webhook(caller, Action::ReplayWebhook, id, replay).await
    }

    /// The messages that a webhook did not deliver in time.
    pub async fn dead_letters(&self, caller: &Caller, id: &str) -> Result<DeadLettersBody, Error> {
        let letters = async {
            let range = KeyRange::dead_letters(caller.workspace, self.webhook_id(caller, id)?);
            let view = self.local.store().view();
            let rows = view.scan(&range, Order::Ascending, WEBHOOK_DEAD_LETTERS_MAX)?;
            let letters = rows.into_iter().map(|(_, row): (_, DeadLetterRow)| {
                let body = serde_json::from_str(&row.body).map_err(|error| {
                    Error::Inconsistent(format!("a dead letter is not JSON: {error}"))
                })?;
                let DeadLetterRow { id, time, error, .. } = row;
                Ok(DeadLetterBody { id, time: time.to_string(), error, body })
            });
            Ok(DeadLettersBody { dead_letters: letters.collect::<Result<_, Error>>()? })
        };
        self.audit.audited_read(caller, Action::ReadDeadLetters, letters).await
    }

    async fn change_webhook(
        &self,
        caller: &Caller,
        action: Action,
        id: &str,
        command: impl FnOnce(u64) -> RegistryCommand,
    ) -> Result<(), Error> {
        let change =
            async { accepted(self.local.register(command(self.webhook_id(caller, id)?)).await?) };
        self.audit.audited_change(caller, action.on(id), change).await
    }

    /// The number of a webhook of the caller's workspace.
    pub(crate) fn webhook_id(&self, caller: &Caller, text: &str) -> Result<u64, Error> {
        let digits = text.strip_prefix(WebhookBody::ID_PREFIX);
        let id = digits.and_then(|digits| u64::from_str_radix(digits, 16).ok());
        let known = id.map(|id| Key::Webhook { workspace: caller.workspace, id });
        let known = known.map(|key| self.local.store().view().contains(&key)).transpose()?;
        id.filter(|_| known == Some(true)).ok_or_else(|| {
            let message = format!("unknown webhook `{text}`: GET /v1/webhooks lists the webhooks");
            Error::refused(ErrorCode::WebhookNotFound, message)
        })
    }

    fn webhook_body(
        &self,
        caller: &Caller,
        id: u64,
        row: &WebhookRow,
    ) -> Result<WebhookBody, Error> {
        let letters = KeyRange::dead_letters(caller.workspace, id);
        let view = self.local.store().view();
        let letters = view.scan_keys(&letters, Order::Ascending, WEBHOOK_DEAD_LETTERS_MAX)?;
        let subscription = Key::Subscription { workspace: caller.workspace, webhook: id };
        let SubscriptionRow(segments) = view.get(&subscription)?.unwrap_or_default();
        Ok(WebhookBody {
            segments: segments.into_iter().collect(),
            id: WebhookBody::id_of(id),
            url: row.url.clone(),
            created: row.created.to_string(),
            failing_since: row.failure.as_ref().map(|failure| failure.since.to_string()),
            last_error: row.failure.as_ref().map(|failure| failure.error.clone()),
            dead_letters: letters.len(),
            disabled: delivery_of(caller.workspace, id, &view)?.is_disabled,
        })
    }
}
