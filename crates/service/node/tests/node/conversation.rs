//! Lookups after each message reuse parts of the response before, and equal those of a new fold.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Disclosure, now};
use acquaint_api::cluster::Consistency;
use acquaint_api::profiles::{ProfileBody, Section};
use acquaint_customer_view::ReadContext;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_query::LookupOptions;
use acquaint_replica::ReadGuarantee;
use acquaint_storage::command::RegistryCommand;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::cluster::Cluster;
use super::support::{caller, config, counter, ingest, key, lookup, track};

const BROWSERS: usize = 8;
const KEY: &str = "user_id:u-1";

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
        // A grant lifts only an earlier refusal.
        let ms = if message["event"] == "Consent Updated" { self.messages } else { 0 };
        message["timestamp"] = json!(format!("2026-01-{day:02}T10:00:00.{ms:03}Z"));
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

    /// Compares the responses of the nodes, and returns one of them.
    async fn compare(&self, purpose: Option<&str>, options: &LookupOptions) -> ProfileBody {
        let mut bodies = Vec::new();
        for node in &self.nodes {
            let caller = caller(node).for_purpose(purpose).unwrap();
            let json = node.query.lookup(&caller, &key(KEY), options).await.unwrap();
            let mut text = String::from_utf8(json.into()).unwrap();
            // The nodes receive a message at different times.
            let body: ProfileBody = serde_json::from_str(&text).unwrap();
            for interaction in body.interactions.iter().flatten() {
                text = text.replace(interaction.received.as_deref().unwrap(), "");
            }
            bodies.push((text, body));
        }
        assert_eq!(bodies[0].0, bodies[1].0, "after {} messages", self.messages);
        bodies.swap_remove(0).1
    }

    /// Defines the purpose `desk`, which shows identifiers with the consent `support`.
    async fn define_purpose(&self) {
        for node in &self.nodes {
            let text = "[purpose.desk]\nfields = [\"identifiers\"]\nconsent = \"support\"\n".into();
            let workspace = caller(node).workspace;
            node.local
                .register(RegistryCommand::SetPrivacyPolicy { workspace, text })
                .await
                .unwrap();
        }
    }

    async fn consent(&mut self, granted: bool) {
        let consent = json!({"purpose": "support", "granted": granted});
        self.track(0, "Consent Updated", consent).await;
    }

    async fn shutdown(self) {
        for node in self.nodes {
            node.shutdown().await;
        }
    }
}

/// The disclosure of a default read.
fn of_reader(node: &Node) -> Disclosure {
    let caller = caller(node);
    Disclosure::to(&caller, &node.local.workspace(caller.workspace).unwrap()).unwrap()
}

/// Whether the next lookup of the customer would find its response in the cache.
fn is_cached(node: &Node, disclosure: &Disclosure, options: &LookupOptions) -> bool {
    let workspace = node.local.workspace(caller(node).workspace).unwrap();
    let answers = node.query.answers();
    let last = answers.last(answers.question(&workspace, disclosure, &key(KEY), options));
    last.is_some_and(|last| last.is_current(node.local.store()))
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
            pair.compare(
                None,
                &LookupOptions {
                    verbose,
                    sections,
                    interactions: 0,
                    story: verbose,
                    ..Default::default()
                },
            )
            .await;
        }
    }
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preference_expires_between_messages_that_change_only_counts() {
    let (mut pair, options) = (Pair::open().await, LookupOptions::default());
    let node = Arc::clone(&pair.nodes[0]);
    let mut lifetime_ms = 1_000;
    // On a slow machine, the preference can expire before it is in a cached response.
    let expires = loop {
        let expires = Timestamp(now().0 + lifetime_ms);
        let preference = json!({"topic": "size", "value": "M", "expires_at": expires.to_string()});
        pair.track(0, "Preference Stated", preference).await;
        let mut shown = 0;
        for browser in 0..3 {
            // No comparison, because the preference could expire between the two lookups.
            shown += lookup(&node, KEY).await.unwrap().preferences.unwrap().len();
            pair.track(browser, "Message Sent", json!({})).await;
        }
        if now() < expires {
            assert_eq!(shown, 3);
            break expires;
        }
        lifetime_ms *= 2;
    };
    while now() < expires {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(pair.compare(None, &options).await.preferences, Some(Vec::new()));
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
        assert_eq!(pair.compare(None, &options).await.truncated, ["fold"]);
        pair.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn cached_identifiers_are_hidden_when_the_consent_ends() {
    let mut pair = Pair::open().await;
    pair.define_purpose().await;
    for granted in [false, false, true, true, true, false, true] {
        pair.consent(granted).await;
        let body = pair.compare(Some("desk"), &LookupOptions::default()).await;
        assert_eq!(body.identifiers.is_some(), granted);
    }
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cached_response_is_that_of_its_purpose_and_options() {
    let mut pair = Pair::open().await;
    pair.define_purpose().await;
    let node = Arc::clone(&pair.nodes[0]);
    let all_hits = || counter(&node, "acquaint_answer_cache_hits_total");
    for (purpose, interactions) in [(None, 0), (Some("desk"), 0), (None, 3)] {
        let options = LookupOptions { interactions, ..LookupOptions::default() };
        let caller = caller(&node).for_purpose(purpose).unwrap();
        let disclosure = Disclosure::to(&caller, &node.local.workspace(caller.workspace).unwrap());
        let disclosure = disclosure.unwrap();
        let hits = all_hits();
        for step in 0..12 {
            pair.consent(step % 3 > 0).await;
            assert!(!is_cached(&node, &disclosure, &options));
            // The second lookup gets the response of the first.
            for _ in 0..2 {
                pair.compare(purpose, &options).await;
            }
        }
        // Rarely, another row has the same cell.
        assert!(all_hits() - hits >= 8);
    }
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_small_profile_takes_less_of_the_cache_than_its_json_until_it_changes() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(config(directory.path(), 2)).await.unwrap();
    let (caller, options) = (caller(&node), LookupOptions::default());
    for is_packed in [true, false] {
        let order = json!({"type": "track", "userId": "u-1", "event": "Order Completed",
            "properties": {"total": 20, "currency": "EUR"}});
        let login = json!({"type": "identify", "userId": "u-1", "anonymousId": "browser-1",
            "traits": {"email": "ada@example.com", "firstName": "Ada"}});
        ingest(&node, &[login, order]).await;
        let computed = node.query.lookup(&caller, &key(KEY), &options).await.unwrap();
        assert!(is_cached(&node, &of_reader(&node), &options));
        assert_eq!(node.query.lookup(&caller, &key(KEY), &options).await.unwrap(), computed);
        assert_eq!(node.query.answers().bytes() < computed.len() as u64, is_packed);
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_read_does_not_replace_the_response_of_a_later_one() {
    let mut pair = Pair::open().await;
    let (node, options) = (Arc::clone(&pair.nodes[0]), LookupOptions::default());
    let workspace = node.local.workspace(caller(&node).workspace).unwrap();
    let all = of_reader(&node);
    let slow = ReadContext::new(&node.local, &workspace, all.clone(), None).unwrap();
    pair.track(0, "Message Sent", json!({})).await;
    pair.compare(None, &options).await;
    acquaint_query::one(&slow, node.query.answers(), &key(KEY), &options).unwrap();
    assert!(is_cached(&node, &all, &options));
    drop(slow);
    pair.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_folds_again_after_the_messages_of_another_one() {
    let cluster = Cluster::start(2).await;
    let (disclosure, options) = (of_reader(&cluster.nodes[0]), LookupOptions::default());
    let strong = ReadGuarantee { consistency: Consistency::Strong, ..ReadGuarantee::default() };
    for step in 1..=4 {
        ingest(&cluster.nodes[0], &[track(&format!("m{step}"), "u-1", "Seen")]).await;
        for node in &cluster.nodes {
            node.local.ensure_fresh(&strong).await.unwrap();
            assert!(!is_cached(node, &disclosure, &options));
            assert_eq!(lookup(node, KEY).await.unwrap().seen.unwrap().interactions, step);
        }
    }
    cluster.shutdown().await;
}
