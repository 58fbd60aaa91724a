//! The use cases that administer a workspace: rules, privacy, webhooks and access keys.

use acquaint_api::changes::{
    DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody, WebhookSecretBody, WebhooksBody,
};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{EpochBody, RebuildBody, RebuildRequest, RulesBody, RulesRequest};

use super::Authorized;
use super::authorized::Running;
use super::forwarding::calls;
use super::scopes::{Admin, KeysAdmin};

impl Authorized<Admin> {
    calls! {
        /// Begins to build an epoch of the identity rules.
        build_rules(request: &RulesRequest) -> EpochBody = build_rules;
        /// Does a step of a rebuild of the identity graph.
        rebuild_identity(request: &RebuildRequest) -> RebuildBody = rebuild_identity;
        /// The privacy policy.
        privacy_policy() -> PolicyBody = privacy_policy;
        /// Replaces the privacy policy.
        set_privacy_policy(request: &PolicyRequest) -> PolicyBody = set_privacy_policy;
        /// The webhooks, without their secrets.
        webhooks() -> WebhooksBody = webhooks.list_webhooks;
        /// Creates a webhook.
        create_webhook(request: &NewWebhookBody) -> WebhookSecretBody = webhooks.create_webhook;
        /// Deletes a webhook.
        delete_webhook(id: &str) -> () = webhooks.delete_webhook;
        /// Gives a webhook a new secret.
        rotate_webhook(id: &str, rotation: &RotateKeyBody) -> WebhookSecretBody
            = webhooks.rotate_webhook;
        /// Sends the dead letters of a webhook again.
        replay_webhook(id: &str) -> () = webhooks.replay_webhook;
        /// The latest attempts to send to a webhook.
        webhook_deliveries(id: &str) -> DeliveriesBody = webhooks.deliveries;
        /// Sends a test to a webhook.
        test_webhook(id: &str) -> DeliveryBody = webhooks.test_webhook;
        /// The messages that a webhook did not deliver.
        dead_letters(id: &str) -> DeadLettersBody = webhooks.dead_letters;
    }

    /// Lets an epoch serve, and returns the epochs.
    pub fn switch_rules(&self, epoch: u32) -> Running<'_, RulesBody> {
        Box::pin(async move {
            self.node.switch_rules(&self.caller, epoch).await?;
            self.node.rules(&self.caller).await
        })
    }

    /// Cancels an epoch that does not serve yet.
    pub fn cancel_rules(&self, epoch: u32) -> Running<'_, ()> {
        Box::pin(self.node.cancel_rules(&self.caller, epoch))
    }
}

impl Authorized<KeysAdmin> {
    calls! {
        /// The access keys, without their secrets.
        keys() -> KeysBody = list_keys;
        /// Creates an access key.
        create_key(key: &NewKeyBody) -> KeySecretBody = create_key;
        /// Gives an access key a new secret.
        rotate_key(id: &str, rotation: &RotateKeyBody) -> KeySecretBody = rotate_key;
        /// Revokes an access key.
        revoke_key(id: &str) -> () = revoke_key;
    }
}
