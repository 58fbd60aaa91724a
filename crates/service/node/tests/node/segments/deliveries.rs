//! A webhook gets only the triggers that are still true at each attempt.

use acquaint_api::changes::NewWebhookBody;
use acquaint_node::Timestamp;
use acquaint_storage::command::{RegistryCommand, WebhookReport};
use acquaint_storage::row::WebhookFailure;
use acquaint_testing::{ProxyFault, RecordingProxy};
use serde_json::{Value, json};

use super::audiences::{gold, tier};
use super::{HOUR, Shop, consent, now, refusal};
use crate::support::{caller, until};

/// A webhook for all segments, and its receiver.
struct Hook {
    id: String,
    receiver: RecordingProxy,
}

impl Hook {
    async fn new(shop: &Shop, faults: &[ProxyFault]) -> Self {
        shop.put("gold", gold(json!({"purpose": "mail"}))).await.unwrap();
        let receiver = RecordingProxy::start(None, faults).await;
        let request = NewWebhookBody { url: receiver.host(), segments: vec!["*".into()] };
        let created = shop.node.webhooks.create_webhook(&caller(&shop.node), &request).await;
        Self { id: created.unwrap().webhook.id, receiver }
    }

    /// Waits until the receiver's 410 has disabled it, or a message is a dead letter.
    async fn stalled(&self, shop: &Shop) {
        for _ in 0..1_500 {
            let listed = shop.node.webhooks.list_webhooks(&caller(&shop.node)).await.unwrap();
            if listed.webhooks.iter().any(|one| one.disabled || one.dead_letters > 0) {
                return;
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
        panic!("the webhook has not stalled");
    }

    async fn replay(&self, shop: &Shop) {
        shop.node.webhooks.replay_webhook(&caller(&shop.node), &self.id).await.unwrap();
    }

    /// The accepted events, once there are so many.
    async fn events(&self, count: usize) -> Vec<Value> {
        let events = || {
            let accepted = self.receiver.recorded().into_iter().filter(|one| one.status < 300);
            Vec::from_iter(accepted.flat_map(|one| {
                let body = one.json();
                let batch = body["batch"].as_array().unwrap().clone();
                assert_eq!(body["data"]["changes"].as_array().unwrap().len(), batch.len());
                batch
            }))
        };
        until("the delivery", || events().len() >= count).await;
        events()
    }

    /// The same as sorted text.
    async fn heard(&self, count: usize) -> String {
        let text = |one: &Value| {
            let sign = if one["event"] == "Audience Entered" { '+' } else { '-' };
            format!("{sign}{}", one["userId"].as_str().unwrap_or("?"))
        };
        let mut texts = Vec::from_iter(self.events(count).await.iter().map(text));
        texts.sort();
        texts.join(" ")
    }
}

async fn admit(shop: &Shop, users: &[&str]) {
    shop.send(&Vec::from_iter(users.iter().copied().map(consent))).await;
    shop.send(&Vec::from_iter(users.iter().map(|user| tier(user, "gold")))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_message_loses_the_entry_of_who_has_withdrawn() {
    let shop = Shop::new().await;
    let hook = Hook::new(&shop, &[ProxyFault::Gone]).await;
    admit(&shop, &["ada", "bob"]).await;
    hook.stalled(&shop).await;
    shop.send(&[refusal("ada")]).await;
    hook.replay(&shop).await;
    assert_eq!(hook.heard(2).await, "+bob -ada");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_letter_loses_the_entries_that_are_no_longer_true() {
    let shop = Shop::new().await;
    let hook = Hook::new(&shop, &[ProxyFault::LoseResponse]).await;
    let failure = WebhookFailure { since: Timestamp(now() - 24 * HOUR), error: "down".into() };
    let id = u64::from_str_radix(hook.id.strip_prefix("wh_").unwrap(), 16).unwrap();
    let report = WebhookReport { failure: Some(failure), ..WebhookReport::default() };
    let workspace = caller(&shop.node).workspace;
    let failing = RegistryCommand::ReportWebhook { workspace, id, report };
    shop.node.local.register(failing).await.unwrap();
    // One definition makes one message of all three.
    shop.put("gold", json!({"enabled": false})).await.unwrap();
    admit(&shop, &["ada", "bob", "eve"]).await;
    shop.put("gold", gold(json!({"purpose": "mail", "backfill": true}))).await.unwrap();
    hook.stalled(&shop).await;
    shop.send(&[refusal("ada"), tier("bob", "tin")]).await;
    assert_eq!(hook.heard(2).await, "-ada -bob");
    hook.replay(&shop).await;
    assert_eq!(hook.heard(3).await, "+eve -ada -bob");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_exit_of_an_erased_member_has_only_the_profile_id() {
    let shop = Shop::new().await;
    let hook = Hook::new(&shop, &[ProxyFault::None, ProxyFault::Gone]).await;
    shop.put("gold", json!({"enabled": false})).await.unwrap();
    let users = ["pending", "recorded", "member"];
    admit(&shop, &users).await;
    shop.put("gold", gold(json!({"purpose": "mail", "backfill": true}))).await.unwrap();
    let mut ids = Vec::from_iter(hook.events(3).await.iter().map(|one| one["profileId"].clone()));
    // At the erasure, one exit is in a message, one only in the log, and one is still to come.
    shop.send(&[refusal(users[0])]).await;
    hook.stalled(&shop).await;
    shop.send(&[tier(users[1], "tin")]).await;
    shop.erase(&users).await;
    // Under the same profile id.
    shop.send(&[tier(users[2], "tin")]).await;
    hook.replay(&shop).await;

    assert_eq!(hook.heard(6).await, "+member +pending +recorded -? -? -?");
    for exit in &hook.events(6).await[3..] {
        assert_eq!(exit["anonymousId"], Value::Null);
        ids.retain(|id| *id != exit["profileId"]);
    }
    assert_eq!(ids, Vec::<Value>::new());
    shop.node.shutdown().await;
}
