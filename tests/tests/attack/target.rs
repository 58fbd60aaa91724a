//! The node under attack: two workspaces, and one customer with an enormous profile.

use std::time::Duration;

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, client_builder, import,
};
use reqwest::RequestBuilder;
use serde_json::{Value, json};

/// The customer with the enormous profile.
pub(crate) const HUGE: &str = "user_id:huge";
/// The customers of the other workspace.
pub(crate) const CUSTOMERS: u32 = 50;

const OTHER_TOKEN: &str = "token-of-the-other-workspace";
const OTHER_KEY: &str = "write-key-of-the-other";
const OTHER: &str = r#"
[[workspace]]
name = "other"
secret = "ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100"

[[workspace.write_key]]
name = "backend"
key = "write-key-of-the-other"
trust = "server"

[[workspace.token]]
name = "reader"
token = "token-of-the-other-workspace"
scopes = ["profiles:read", "export"]
"#;

/// Traits per message, and messages that fill the rollup of a day.
const TRAITS: u32 = 14;
const MESSAGES_PER_DAY: u32 = 18;
/// The size of a trait: just below the limit of a fact.
const TRAIT_BYTES: usize = 2_000;

/// The node under attack.
pub(crate) struct Target {
    pub(crate) server: Server,
    /// The client of the other workspace. It opens a connection for each request, as new users do.
    other: reqwest::Client,
}

impl Target {
    /// Starts a node and stores its customers.
    pub(crate) async fn start(customer_days: u32) -> Self {
        let options = ServerOptions { sections: OTHER, ..ServerOptions::default() };
        let other = client_builder().pool_max_idle_per_host(0);
        let other = other.timeout(Duration::from_secs(60)).build().unwrap();
        let target = Self { server: Server::start(&options).await, other };
        let how = ImportOptions { batch_messages: 100, in_flight: 2 };
        for day in 0..customer_days {
            let messages: Vec<Value> =
                (0..MESSAGES_PER_DAY).map(|number| huge(day, number)).collect();
            import(&target.server, &messages, how).await;
        }
        for customer in 0..CUSTOMERS {
            let sent = target.other_message(customer, 0).send().await.unwrap();
            assert_eq!(sent.status().as_u16(), 200);
        }
        target
    }

    /// A lookup of a customer of the attacked workspace.
    pub(crate) fn lookup(&self, http: &reqwest::Client, key: &str) -> RequestBuilder {
        let url = self.server.url(&format!("/v1/profiles/{key}"));
        http.get(url).bearer_auth(TOKEN)
    }

    /// A batch of messages for the attacked workspace.
    pub(crate) fn batch(&self, http: &reqwest::Client, messages: &[Value]) -> RequestBuilder {
        let url = self.server.url("/v1/batch?ack=durable");
        http.post(url).basic_auth(WRITE_KEY_SERVER, Some("")).json(&json!({ "batch": messages }))
    }

    /// A lookup of a customer of the other workspace.
    pub(crate) fn other_lookup(&self, customer: u32) -> RequestBuilder {
        let url = self.server.url(&format!("/v1/profiles/user_id:customer-{customer}"));
        self.other.get(url).bearer_auth(OTHER_TOKEN)
    }

    /// A message for the other workspace.
    pub(crate) fn other_message(&self, customer: u32, number: u32) -> RequestBuilder {
        let message = json!({"messageId": format!("m-{customer}-{number}"), "event": "Seen",
            "userId": format!("customer-{customer}")});
        let url = self.server.url("/v1/track");
        self.other.post(url).basic_auth(OTHER_KEY, Some("")).json(&message)
    }

    /// The whole export of the other workspace.
    pub(crate) fn other_export(&self) -> RequestBuilder {
        self.other.get(self.server.url("/v1/export")).bearer_auth(OTHER_TOKEN)
    }

    /// A health check of the process.
    pub(crate) fn health(&self) -> RequestBuilder {
        self.other.get(self.server.url("/health/live"))
    }
}

/// A message of the customer from a device, which keeps one rollup for each day.
fn huge(day: u32, number: u32) -> Value {
    let text = "x".repeat(TRAIT_BYTES);
    let names = (0..TRAITS).map(|index| format!("trait-{}", number * TRAITS + index));
    let mut traits: serde_json::Map<String, Value> =
        names.map(|name| (name, json!(text))).collect();
    let mut message = json!({"type": "identify", "messageId": format!("huge-{day}-{number}"),
        "anonymousId": "device-of-the-huge-one",
        "timestamp": format!("2025-{:02}-{:02}T10:00:00Z", 1 + day / 28, 1 + day % 28)});
    if number == 0 {
        // One message a day says whose device it is, and belongs to the account.
        message["userId"] = json!("huge");
        traits.clear();
    }
    message["traits"] = Value::Object(traits);
    message
}
