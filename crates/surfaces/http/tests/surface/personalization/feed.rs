//! The feed names every customer whose segments, computed traits or accounts may have changed.

use std::collections::BTreeMap;

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::{STOREFRONT, group, shop};
use crate::disclosure::track;
use crate::{BASIC, READER, Surface, TOKEN};

/// A reader of the feed.
struct Follower<'a> {
    surface: &'a Surface,
    query: &'a str,
    cursor: String,
}

impl<'a> Follower<'a> {
    async fn start(surface: &'a Surface, query: &'a str) -> Self {
        let mut follower = Self { surface, query, cursor: String::new() };
        follower.changes().await;
        follower
    }

    /// All changes since the last call.
    async fn changes(&mut self) -> Vec<Value> {
        let mut all = Vec::new();
        loop {
            let line =
                format!("GET /v1/changes?consistency=strong&limit=2&{}{}", self.query, self.cursor);
            let answer = self.surface.ask(&line, STOREFRONT, "").await;
            assert_eq!(answer.status, 200, "{answer:?}");
            let page = answer.json();
            all.extend(page["changes"].as_array().unwrap().clone());
            self.cursor = format!("&cursor={}", page["cursor"].as_str().unwrap());
            if page["more"] == false {
                return all;
            }
        }
    }
}

/// Whether changes cover a section of a profile.
fn names(changes: &[Value], id: &Value, section: &str) -> bool {
    let has = |list: &Value, item: &Value| list.as_array().is_some_and(|all| all.contains(item));
    changes.iter().any(|one| {
        one["kind"] == "everything"
            || (has(&one["old"], id) || has(&one["new"], id))
                && (one.get("sections").is_none() || has(&one["sections"], &json!(section)))
    })
}

async fn with_colleagues() -> (Surface, [Value; 3]) {
    let surface = shop().await;
    surface.define_views("30d").await;
    surface.done("PUT /v1/segments/pro", json!({"when": {"group": "plan", "is": "pro"}})).await;
    let messages =
        [group("ada", json!({})), group("bob", json!({})), track("cy", "Seen", json!({}))];
    surface.batch(BASIC, &messages).await;
    let id =
        async |user: &str| surface.strong(TOKEN, &format!("user_id:{user}?")).await["id"].take();
    let ids = [id("ada").await, id("bob").await, id("cy").await];
    (surface, ids)
}

#[tokio::test]
async fn only_a_reader_who_asks_hears_of_derived_changes() {
    let (surface, [ada, bob, cy]) = with_colleagues().await;
    let mut derived = Follower::start(&surface, "derived=segments,computed").await;
    let mut plain = Follower::start(&surface, "").await;

    surface.batch(BASIC, &[track("cy", "Product Viewed", json!({}))]).await;
    let changes = derived.changes().await;
    assert!(names(&changes, &cy, "segments") && names(&changes, &cy, "computed"), "{changes:?}");
    assert_eq!(changes.len(), 1);

    // No condition reads the size.
    surface.batch(BASIC, &[group("bob", json!({"size": 9}))]).await;
    assert!(!names(&derived.changes().await, &ada, "segments"));
    surface.batch(BASIC, &[group("bob", json!({"plan": "pro"}))]).await;
    let changes = derived.changes().await;
    assert!(names(&changes, &ada, "segments") && !names(&changes, &cy, "segments"), "{changes:?}");
    assert_eq!(derived.changes().await, Vec::<Value>::new());

    surface.define_views("7d").await;
    assert_eq!(derived.changes().await, [json!({"kind": "everything", "old": [], "new": []})]);
    let stored = plain.changes().await;
    assert!(!names(&stored, &ada, "seen") && !names(&stored, &cy, "segments"), "{stored:?}");

    // The plan goes with the one who has stated it.
    surface.erase_key(TOKEN, "user_id:bob").await;
    let changes = derived.changes().await;
    assert!(names(&changes, &ada, "segments") && names(&changes, &bob, "segments"), "{changes:?}");
    assert!(!names(&changes, &cy, "segments"), "{changes:?}");
}

#[tokio::test]
async fn the_scope_for_changes_gives_only_ids_and_sections() {
    let (surface, _) = with_colleagues().await;
    for query in ["", "derived=true"] {
        let mut follower = Follower::start(&surface, query).await;
        surface.batch(BASIC, &[track(&format!("new {query}"), "Seen", json!({}))]).await;
        let changes = follower.changes().await;
        let members = changes.iter().flat_map(|one| one.as_object().unwrap().keys());
        assert!(!changes.is_empty());
        members.for_each(|name| {
            assert!(["kind", "old", "new", "sections"].contains(&name.as_str()), "{name}")
        });
    }
    for (path, token) in [("export", STOREFRONT), ("changes", READER)] {
        assert_eq!(surface.ask(&format!("GET /v1/{path}"), token, "").await.status, 403, "{path}");
    }
    assert_eq!(surface.get("/v1/changes?derived=traits").await.status, 400);
}

#[tokio::test]
async fn a_purpose_hears_nothing_of_a_colleague_without_its_consent() {
    let (surface, [ada, bob, _]) = with_colleagues().await;
    let policy = "[purpose.ads]\nconsent = \"ads\"\nfields = [\"groups\"]";
    surface.done("PUT /v1/privacy", json!({"policy": policy})).await;
    surface.done("PUT /v1/profiles/user_id:ada/consents/ads", json!({"granted": true})).await;
    let mut follower = Follower::start(&surface, "derived=true&purpose=ads").await;
    surface.batch(BASIC, &[group("bob", json!({"plan": "pro"}))]).await;
    let changes = follower.changes().await;
    assert!(names(&changes, &ada, "segments") && !names(&changes, &bob, "segments"), "{changes:?}");
    assert!(!names(&changes, &ada, "computed"), "{changes:?}");
}

/// A message of one of four users, or one that names only an order or a ticket.
fn random_message(random: &mut StdRng, user: &str, number: u32) -> Value {
    let (thing, plan) =
        (format!("n{}", random.random_range(0..2)), ["pro", "free"][random.random_range(0..2)]);
    let by_id = |event: &str, properties| json!({"type": "track", "event": event, "properties": properties});
    match random.random_range(0..9) {
        0 => group(user, json!({})),
        1 => group(user, json!({"plan": plan})),
        2 => {
            json!({"type": "track", "userId": user, "event": "Account Removed User", "context": {"groupId": "acme"}})
        }
        3 => {
            json!({"type": "identify", "userId": user, "traits": {"name": format!("Name {number}")}})
        }
        4 => track(user, "Order Completed", json!({"order_id": thing, "total": 5})),
        5 => by_id("Order Cancelled", json!({"order_id": thing})),
        6 => track(user, "Ticket Opened", json!({"ticket_id": thing, "subject": number})),
        7 => by_id("Ticket Closed", json!({"ticket_id": thing})),
        _ => track(user, "Product Viewed", json!({})),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_derived_section_changes_without_the_feed() {
    const SECTIONS: [&str; 3] = ["segments", "computed", "accounts"];
    let (surface, _) = with_colleagues().await;
    let orders = json!({"of": {"did": "Order Completed"}, "op": "count"});
    surface.done("PUT /v1/computed-traits/orders", orders).await;
    let mut follower = Follower::start(&surface, "derived=true").await;
    let (mut random, users) = (StdRng::seed_from_u64(102), ["ada", "bob", "cy", "di"]);
    let (mut copies, mut fact, mut differences) = (BTreeMap::new(), None::<Value>, [0; 3]);
    for step in 0..120 {
        let user = users[random.random_range(0..users.len())];
        let action = match fact.take_if(|_| step % 10 == 9) {
            Some(id) => {
                surface
                    .done(&format!("DELETE /v1/facts/{}", id.as_str().unwrap()), Value::Null)
                    .await
            }
            None if step % 20 == 5 => {
                let link = json!({"kind": "must_link", "a": "user_id:bob", "b": "user_id:cy", "author": "test", "reason": "one person"});
                fact.insert(surface.done("POST /v1/facts", link).await["id"].take()).clone()
            }
            None => {
                let message = random_message(&mut random, user, step);
                surface.batch(BASIC, std::slice::from_ref(&message)).await;
                message
            }
        };
        let changes = follower.changes().await;
        for user in users {
            let fresh = surface
                .strong(TOKEN, &format!("user_id:{user}?fields={}", SECTIONS.join(",")))
                .await;
            let Some(copy) =
                copies.insert(user, fresh.clone()).filter(|one| one.get("id").is_some())
            else {
                continue;
            };
            for (section, count) in SECTIONS.into_iter().zip(&mut differences) {
                let differs = copy[section] != fresh[section];
                *count += u32::from(differs);
                assert!(
                    !differs || names(&changes, &copy["id"], section),
                    "step {step}, {action}: {section} of {user} in {copy} became {fresh}, with {changes:?}"
                );
            }
        }
    }
    assert!(differences.iter().all(|count| *count > 5), "{differences:?}");
}
