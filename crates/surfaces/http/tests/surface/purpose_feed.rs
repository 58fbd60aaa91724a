//! A copy that follows the changes, and applies `expiresAt` itself, equals the export of its
//! purpose.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_http::Options;
use acquaint_profile::Timestamp;
use axum::routing::post;
use axum::{Json, Router};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use crate::disclosure::{from_now, sleep_until};
use crate::{KEYS, Surface, TOKEN};

const POLICIES: [&str; 5] = [
    "consent = 'mail'\nfields = ['identifiers', 'traits.plan', 'preferences']",
    "consent = 'mail'\nfields = ['consents', 'orders', 'traits']",
    "consent = 'mail'\nfields = ['interactions']\nevents = ['Order *', 'page']",
    "consent = 'ads'\nfields = ['consents.mail', 'preferences', 'seen']",
    "fields = ['consents', 'preferences']",
];

/// The customers by profile id. Each has the sorted ids of its interactions in `messages`.
#[derive(Clone, Debug, Default, PartialEq)]
struct Copy(BTreeMap<String, Value>);

impl Copy {
    async fn exported(surface: &Surface) -> Self {
        let export = surface.get("/v1/export?purpose=copy").await.text;
        let lines: Vec<Value> = export.lines().map(|line| line.parse().unwrap()).collect();
        let mut copy = Self::default();
        for profile in lines.iter().filter_map(|line| line.get("profile")) {
            let all = lines.iter().map(|line| &line["interaction"]);
            copy.insert(profile.clone(), all.filter(|one| one["profileId"] == profile["id"]));
        }
        copy
    }

    fn insert<'a>(&mut self, mut profile: Value, interactions: impl Iterator<Item = &'a Value>) {
        let mut messages: Vec<_> = interactions.map(|one| one["messageId"].as_str()).collect();
        messages.sort_unstable();
        profile["messages"] = json!(messages);
        for of_the_request in ["withheld", "pending", "interactions", "link"] {
            profile.as_object_mut().unwrap().remove(of_the_request);
        }
        self.0.insert(profile["id"].as_str().unwrap().to_owned(), profile);
    }

    async fn read(&mut self, surface: &Surface, id: &str) {
        let path = format!("/v1/profiles/{id}?purpose=copy&interactions=100");
        let profile = surface.get(&path).await.json();
        self.0.remove(id);
        if profile["id"] == id {
            self.insert(profile.clone(), profile["interactions"].as_array().into_iter().flatten());
        }
    }

    async fn apply(&mut self, surface: &Surface, page: &Value) {
        for change in page["changes"].as_array().unwrap() {
            if change["kind"] == "everything" {
                *self = Self::exported(surface).await;
            }
            for id in change["old"].as_array().unwrap() {
                self.0.remove(id.as_str().unwrap());
            }
            for id in change["new"].as_array().unwrap() {
                self.read(surface, id.as_str().unwrap()).await;
            }
        }
    }

    /// Reads the profiles again that have this `expiresAt` anywhere.
    async fn expire(&mut self, surface: &Surface, at: Timestamp) {
        for (id, profile) in self.0.clone() {
            if profile.to_string().contains(&format!("\"expiresAt\":\"{at}\"")) {
                self.read(surface, &id).await;
            }
        }
    }
}

async fn set_policy(surface: &Surface, purpose: &str) {
    let body = json!({"policy": format!("[purpose.copy]\n{purpose}")}).to_string();
    assert_eq!(surface.ask("PUT /v1/privacy", TOKEN, body).await.status, 200);
}

/// The page of the purpose after another one.
async fn next_page(surface: &Surface, last: &Value) -> Value {
    let cursor = last["cursor"].as_str().unwrap();
    surface.get(&format!("/v1/changes?purpose=copy&limit=3&cursor={cursor}")).await.json()
}

/// Creates a webhook, and returns its pages.
async fn webhook(surface: &Surface) -> UnboundedReceiver<Value> {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let body = json!({"url": format!("http://{}/", listener.local_addr().unwrap())}).to_string();
    let (sender, pages) = unbounded_channel();
    let receive = move |Json(mut event): Json<Value>| async move {
        // It fails only after the end of the test.
        let _ = sender.send(event["data"].take());
    };
    tokio::spawn(axum::serve(listener, Router::new().route("/", post(receive))).into_future());
    assert_eq!(surface.ask("POST /v1/webhooks", TOKEN, body).await.status, 201);
    pages
}

fn track(event: &str, properties: Value) -> Value {
    json!({"type": "track", "event": event, "properties": properties})
}

/// Sends a message, merges or separates customers, or changes the policy.
async fn step(surface: &Surface, rng: &mut StdRng, facts: &mut Vec<String>, end: Timestamp) {
    let (user, value) = (rng.random_range(0..4), rng.random_range(1..100));
    let expires = rng.random_bool(0.3).then(|| end.to_string());
    let preference = json!({"topic": "size", "value": value, "expires_at": expires});
    let mut message = match rng.random_range(0..14) {
        0 => return set_policy(surface, POLICIES.choose(rng).unwrap()).await,
        1 => {
            let fact = json!({"kind": "must_link", "author": "ops", "reason": "one person",
                "a": format!("user_id:u-{user}"), "b": format!("user_id:u-{}", (user + 1) % 4)});
            let stated = surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await.json();
            return facts.extend(stated["id"].as_str().map(str::to_owned));
        }
        2 if !facts.is_empty() => {
            let undo = format!("DELETE /v1/facts/{}", facts.remove(0));
            return assert!(surface.ask(&undo, TOKEN, "").await.status.is_success());
        }
        3 => {
            json!({"type": "identify", "anonymousId": format!("b-{user}"), "traits": {"plan": value}})
        }
        4 => json!({"type": "page"}),
        5 | 6 => track("Order Completed", json!({"revenue": value, "currency": "EUR"})),
        7 => track("Preference Stated", preference),
        8 => track("Preference Inferred", preference),
        _ => track(
            "Consent Updated",
            json!({"purpose": (["mail", "mail", "ads"].choose(rng)),
            "granted": rng.random_bool(0.7), "expires_at": expires}),
        ),
    };
    match rng.random_bool(0.8) {
        true => message["userId"] = json!(format!("u-{user}")),
        false => message["anonymousId"] = json!(format!("b-{user}")),
    }
    assert_eq!(surface.track("/v1/batch", &json!({"batch": [message]})).await.status, 200);
}

async fn check(seed: u64, policy: &str) {
    let config = format!("[changes]\nprivate_webhooks = true\n{KEYS}");
    let surface = &Surface::with(&config, Options::default()).await;
    set_policy(surface, policy).await;
    let (mut rng, mut facts) = (StdRng::seed_from_u64(seed), Vec::new());
    let mut sent = webhook(surface).await;
    let mut page = surface.get("/v1/changes?purpose=copy").await.json();
    let (mut pulled, mut pushed) = (Copy::default(), Copy::default());
    for round in 0..16 {
        let end = from_now(300);
        for _ in 0..4 {
            step(surface, &mut rng, &mut facts, end).await;
        }
        loop {
            page = next_page(surface, &page).await;
            pulled.apply(surface, &page).await;
            if page["more"] == false {
                break;
            }
        }
        sleep_until(end).await;
        pulled.expire(surface, end).await;
        let export = Copy::exported(surface).await;
        assert_eq!(pulled, export, "seed {seed}, round {round}");
        // This copy reads after the expiry of each round.
        while pushed != export || !sent.is_empty() {
            let page = tokio::time::timeout(Duration::from_secs(30), sent.recv()).await;
            assert!(page.is_ok(), "seed {seed}, round {round}: {pushed:?} is not {export:?}");
            pushed.apply(surface, &page.unwrap().unwrap()).await;
        }
    }
}

#[tokio::test]
async fn a_copy_equals_the_export_of_its_purpose() {
    futures::future::join_all((0..).zip(POLICIES).map(|(seed, policy)| check(seed, policy))).await;
}

#[tokio::test]
async fn a_customer_without_the_consent_shows_only_changes_of_consents() {
    let surface = Surface::open().await;
    set_policy(&surface, POLICIES[1]).await;
    let order = || track("Order Completed", json!({"revenue": 5, "currency": "EUR"}));
    let consent =
        |granted| track("Consent Updated", json!({"purpose": "mail", "granted": granted}));
    // The first order of a server changes every profile.
    for (mut message, expected) in [
        (order(), None),
        (order(), Some(json!([]))),
        (consent(true), Some(json!([null]))),
        (order(), Some(json!([["orders"]]))),
        (consent(false), Some(json!([null]))),
        (order(), Some(json!([]))),
    ] {
        let start = surface.get("/v1/changes").await.json();
        message["userId"] = json!("u-1");
        surface.track("/v1/track", &message).await;
        let page = next_page(&surface, &start).await;
        let changes = page["changes"].as_array().unwrap().iter();
        let sections: Value = changes.map(|change| change["sections"].clone()).collect();
        assert!(expected.is_none_or(|expected| expected == sections), "{message}: {page}");
    }
}

#[tokio::test]
async fn a_log_entry_can_have_more_customers_than_fit_into_a_read() {
    let config = format!("[read]\nbytes_max = 1048576\n{KEYS}");
    let surface = Surface::with(&config, Options::default()).await;
    set_policy(&surface, POLICIES[1]).await;
    let identify = |user: u32, traits: &Value| json!({"type": "identify", "userId": format!("u-{user}"), "traits": traits});
    let large: Value = (0..14).map(|number| (format!("t{number}"), "v".repeat(2_000))).collect();
    for user in 0..100 {
        surface.track("/v1/identify", &identify(user, &large)).await;
    }
    let start = surface.get("/v1/changes").await.json();
    let batch: Value = (0..100).map(|user| identify(user, &json!({"plan": 1}))).collect();
    surface.track("/v1/batch", &json!({"batch": batch})).await;
    let page = next_page(&surface, &start).await;
    assert_eq!((&page["changes"], &page["more"]), (&json!([]), &json!(true)), "{page}");
}
