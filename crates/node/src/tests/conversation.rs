//! Lookups after each message reuse parts of the response before, and equal those of a new fold.

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::profiles::{ProfileBody, Section};
use acquaint_profile::Timestamp;
use acquaint_storage::command::RegistryCommand;
use acquaint_telemetry::{RequestId, Trace};
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::support::{caller, config, ingest, key, lookup};
use crate::clock::now;
use crate::{LookupOptions, Node};

const BROWSERS: usize = 8;

/// A node with a cache of responses and one without, which receive the same messages.
struct Pair {
    nodes: Vec<Arc<Node>>,
    messages: usize,
    _directory: TempDir,
}

impl Pair {
    /// Both have a customer with a login and several browsers as anchors.
    async fn open() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let mut nodes = Vec::new();
        for (name, bytes) in [("cached", 64 << 20), ("plain", 0)] {
            let mut config = config(&directory.path().join(name), 2);
            (config.answers_bytes_max, config.read.bytes_max) = (bytes, 1 << 20);
            nodes.push(Node::open(config).await.unwrap());
        }
        let mut pair = Self { nodes, messages: 0, _directory: directory };
        for browser in 0..BROWSERS {
            pair.log_in("u-1", browser, 1).await;
            pair.identify(browser, json!({"note": "x".repeat(1_000)})).await;
        }
        pair
    }

    async fn send(&mut self, mut message: Value, day: usize) {
        self.messages += 1;
        message["messageId"] = json!(format!("m{:04}", self.messages));
        message["timestamp"] = json!(format!("2026-01-{day:02}T10:00:00Z"));
        for node in &self.nodes {
            ingest(node, std::slice::from_ref(&message)).await;
        }
    }

    async fn log_in(&mut self, user: &str, browser: usize, day: usize) {
        let browser = format!("browser-{browser}");
        self.send(json!({"type": "page", "userId": user, "anonymousId": browser}), day).await;
    }

    async fn identify(&mut self, browser: usize, traits: Value) {
        let browser = format!("browser-{browser}");
        self.send(json!({"type": "identify", "anonymousId": browser, "traits": traits}), 1).await;
    }

    async fn track(&mut self, browser: usize, event: &str, properties: Value) {
        let browser = format!("browser-{browser}");
        let message = json!({"type": "track", "anonymousId": browser, "event": event,
            "properties": properties});
        self.send(message, 1).await;
    }

    /// Compares the responses of the nodes. Returns it, and the bytes that each node has read.
    async fn compare(
        &self,
        purpose: Option<&str>,
        options: &LookupOptions,
    ) -> (ProfileBody, Vec<u64>) {
        let (mut bodies, mut bytes) = (Vec::new(), Vec::new());
        for node in &self.nodes {
            let (caller, key) = (caller(node).for_purpose(purpose).unwrap(), key("user_id:u-1"));
            let trace = Trace::of([RequestId::random()]);
            let json = trace.clone().scope(node.lookup(&caller, &key, options)).await.unwrap();
            bytes.push(trace.read_bytes().saturating_sub(json.len() as u64));
            bodies.push(json);
        }
        assert_eq!(bodies[0], bodies[1], "after {} messages", self.messages);
        (serde_json::from_slice(&bodies[0]).unwrap(), bytes)
    }

    async fn shutdown(self) {
        for node in self.nodes {
            node.shutdown().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn any_anchor_can_change_between_lookups() {
    let mut pair = Pair::open().await;
    let mut random = StdRng::seed_from_u64(11);
    let mut browser = 0;
    for step in 0..200 {
        match step {
            100 => pair.log_in("u-1", BROWSERS, 1).await,
            // From now on, only some days of this browser belong to the customer.
            150 => pair.log_in("u-2", 0, 20).await,
            _ => {}
        }
        for _ in 0..[1, 1, 1, 2, 12][random.random_range(0..5)] {
            if random.random_bool(0.4) {
                browser = random.random_range(0..BROWSERS);
            }
            let name = format!("t{}", step % 7);
            let preference = json!({"topic": name, "value": step});
            let consent = json!({"purpose": name, "granted": step % 2 == 0});
            match random.random_range(0..6) {
                0 => pair.identify(browser, json!({name: step})).await,
                1 => pair.track(browser, "Preference Stated", preference).await,
                2 => pair.track(browser, "Consent Updated", consent).await,
                _ => pair.track(browser, "Message Sent", json!({})).await,
            }
        }
        let only = |section| Some([section].into());
        for (verbose, sections) in [(false, None), (true, None), (false, only(Section::Seen))] {
            pair.compare(None, &LookupOptions { verbose, sections, interactions: 0 }).await;
        }
    }
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preference_expires_between_messages_that_change_only_counts() {
    let (mut pair, options) = (Pair::open().await, LookupOptions::default());
    let expires = Timestamp(now().0 + 2_000);
    let preference = json!({"topic": "size", "value": "M", "expires_at": expires.to_string()});
    pair.track(0, "Preference Stated", preference).await;
    for browser in 0..3 {
        // No comparison, because the preference could expire between the two lookups.
        let node = Arc::clone(&pair.nodes[0]);
        let preferences = lookup(&node, "user_id:u-1").await.unwrap().preferences.unwrap();
        assert!(preferences.len() == 1 || now() >= expires);
        pair.track(browser, "Message Sent", json!({})).await;
    }
    while now() < expires {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(pair.compare(None, &options).await.0.preferences, Some(Vec::new()));
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_changed_anchor_is_read_again() {
    let mut pair = Pair::open().await;
    let mut saving = 0;
    for step in 0..20 {
        pair.identify(step % BROWSERS, json!({"step": step})).await;
        let (_, bytes) = pair.compare(None, &LookupOptions::default()).await;
        saving += usize::from(bytes[0] * 4 < bytes[1]);
    }
    // The first two lookups read everything. Rarely, another row has the same cell.
    assert!(saving >= 14, "{saving}");
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fold_that_outgrows_its_limit_leaves_out_the_same_anchors() {
    for browser in 0..3 {
        let mut pair = Pair::open().await;
        let options =
            LookupOptions { sections: Some([Section::Seen].into()), ..LookupOptions::default() };
        for step in 0..3 {
            pair.identify(browser, json!({"step": step})).await;
            pair.compare(None, &options).await;
        }
        for part in 0..10 {
            let traits = (0..14).map(|number| (format!("t{part}-{number}"), "v".repeat(2_000)));
            pair.identify(browser, traits.collect()).await;
        }
        assert_eq!(pair.compare(None, &options).await.0.truncated, ["fold"]);
        pair.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn cached_identifiers_are_hidden_when_the_consent_ends() {
    let mut pair = Pair::open().await;
    for node in &pair.nodes {
        let text = "[purpose.desk]\nfields = [\"identifiers\"]\nconsent = \"support\"\n".to_owned();
        let workspace = caller(node).workspace;
        node.register(RegistryCommand::SetPrivacyPolicy { workspace, text }).await.unwrap();
    }
    for granted in [false, false, true, true, true, false, true] {
        let message = json!({"type": "track", "userId": "u-1", "event": "Consent Updated",
            "properties": {"purpose": "support", "granted": granted}});
        pair.send(message, 1).await;
        let (body, _) = pair.compare(Some("desk"), &LookupOptions::default()).await;
        assert_eq!(body.identifiers.is_some(), granted);
    }
    pair.shutdown().await;
}
