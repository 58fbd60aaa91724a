//! Messages that name nobody follow the ids of orders, tickets and conversations.

use acquaint_api::experience::QueueName;
use acquaint_api::tracking::{Message, RejectReason, VerdictKind};
use acquaint_api::{NdjsonStream, ProfileQuery, Service};
use acquaint_node::{IngestOptions, NodeService};
use futures::TryStreamExt;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::queues::texts;
use super::{AT, HOUR, Shop, event, now, typed};
use crate::support::{caller, ingest};

const DAY: i64 = 24 * HOUR;

/// A message of some days ago. Without a user, it names nobody.
fn did(user: &str, days_ago: i64, name: &str, properties: Value) -> Value {
    let mut message = event(user, name, (now() / DAY - days_ago) * DAY, properties);
    if user.is_empty() {
        message.as_object_mut().unwrap().remove("userId");
    }
    message
}

fn asks(user: &str, days_ago: i64, thread: &str) -> Value {
    did(user, days_ago, "Message Received", json!({"conversation_id": thread, "text": user}))
}

fn reply(days_ago: i64, thread: &str, text: &str) -> Value {
    did("", days_ago, "Email Sent", json!({"conversation_id": thread, "text": text}))
}

async fn waiting(shop: &Shop) -> String {
    shop.settle().await;
    texts(&shop.service, QueueName::Waiting).await
}

async fn story(service: &NodeService, user: &str) -> Value {
    let query = ProfileQuery { fields: vec!["story".into()], ..Default::default() };
    json!(service.profile(&format!("user_id:{user}"), &query).await.unwrap().story)
}

async fn text(stream: NdjsonStream) -> String {
    String::from_utf8(stream.try_collect::<Vec<_>>().await.unwrap().concat()).unwrap()
}

async fn export(shop: &Shop) -> String {
    text(shop.service.export(AT).await.unwrap()).await
}

fn life() -> Vec<Value> {
    let moved = json!({"ticket_id": 2, "moved": true});
    vec![
        did("ada", 9, "Order Completed", json!({"order_id": 1, "total": 80})),
        did("ada", 8, "Order Refunded", json!({"order_id": 1, "total": 80})),
        did("", 7, "Refund Failed", json!({"order_id": 1, "reason": "closed card"})),
        did("ada", 9, "Ticket Opened", json!({"ticket_id": 1, "text": "ada"})),
        did("", 6, "Ticket Solved", json!({"ticket_id": 1})),
        asks("bob", 5, "t"),
        asks("cy", 4, "t"),
        reply(3, "t", "To both"),
        asks("cy", 2, "t"),
        did("dee", 6, "Ticket Opened", json!({"ticket_id": 2, "text": "dee"})),
        did("", 5, "Ticket Closed", moved),
        did("eve", 5, "Ticket Opened", json!({"ticket_id": 2, "text": "eve"})),
        did("", 4, "Ticket Updated", json!({"ticket_id": 2, "from": "bot", "text": "For Eve"})),
    ]
}

async fn check_life(shop: &Shop) {
    assert_eq!(waiting(shop).await, "eve cy");
    let ada = story(&shop.service, "ada").await;
    assert_eq!([&ada["orders"][0]["state"], &ada["matters"][0]["state"]], ["placed", "closed"]);
    assert_eq!(ada["orders"][0]["note"], "a refund that has failed is left out");
    let page = shop.service.orders("user_id:ada", &Default::default()).await.unwrap();
    assert_eq!(json!(page.orders), ada["orders"]);
    for (user, words, has_them) in
        [("bob", "To both", true), ("eve", "For Eve", true), ("dee", "For Eve", false)]
    {
        let own = story(&shop.service, user).await.to_string();
        let all = shop.service.export_subject(&format!("user_id:{user}"), Default::default()).await;
        let all = text(all.unwrap()).await;
        assert_eq!([own.contains(words), all.contains(words)], [has_them; 2], "{user}: {own}");
    }
    let profiles = export(shop).await.lines().filter(|one| one.starts_with("{\"profile")).count();
    assert_eq!(profiles, 5, "a thing is no customer, and joins none");
}

#[tokio::test(flavor = "multi_thread")]
async fn steps_find_their_customers_in_any_order_and_after_a_restore() {
    for seed in 0..3 {
        let (shop, mut messages) = (Shop::new().await, life());
        messages.extend_from_within(..);
        if seed > 0 {
            messages.shuffle(&mut StdRng::seed_from_u64(seed));
        }
        // Each is evaluated alone, so a step must find the customers who were evaluated before.
        for message in messages {
            shop.send(&[message]).await;
        }
        check_life(&shop).await;
        if seed == 0 {
            let (restored, export) = (Shop::new().await, export(&shop).await);
            let lines = export.lines().filter_map(|line| Message::from_export(line.as_bytes()));
            let (node, options) = (&restored.node, IngestOptions::default());
            node.ingest.ingest(&caller(node), Vec::from_iter(lines), &options).await.unwrap();
            check_life(&restored).await;
            restored.node.shutdown().await;
        }
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn erasure_follows_the_ids_and_leaves_the_replies_of_others() {
    let shop = Shop::new().await;
    shop.send(&[life(), vec![reply(5, "t", "Only to Bob")]].concat()).await;
    let link = shop.link("ada", "eve").await.unwrap();
    assert_eq!(waiting(&shop).await, "eve cy");
    shop.service.undo_fact(&link).await.unwrap();
    check_life(&shop).await;

    shop.erase(&["ada", "bob"]).await;
    let rest = export(&shop).await;
    let kept =
        ["closed card", "Ticket Solved", "Only to Bob", "To both"].map(|one| rest.contains(one));
    assert_eq!(kept, [false, false, false, true], "{rest}");
    assert!(story(&shop.service, "cy").await.to_string().contains("To both"));

    shop.erase(&["cy", "dee", "eve"]).await;
    assert_eq!(export(&shop).await, "");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_fires_a_segment_and_ends_with_its_source_or_its_period() {
    let mut shop = Shop::new().await;
    shop.put("delivered", json!({"when": {"did": "Order Delivered"}})).await.unwrap();
    let placed = |user| did(user, 3, "Order Completed", json!({"order_id": user}));
    shop.send(&[placed("ada"), placed("bob"), asks("cy", 20, "t"), reply(19, "t", "Hi")]).await;
    assert_eq!(story(&shop.service, "ada").await["orders"][0]["state"], "placed");
    let mut delivery = event("", "Order Delivered", now(), json!({"order_id": "ada"}));
    delivery.as_object_mut().unwrap().remove("userId");
    shop.send(&[delivery]).await;
    shop.until_told("entered!").await;
    assert_eq!(shop.members("delivered").await, [shop.id("ada").await].into());
    assert_eq!(story(&shop.service, "ada").await["orders"][0]["state"], "delivered");

    let (lifecycle, caller) = (&shop.node.lifecycle, caller(&shop.node));
    lifecycle.set_retention(&caller, typed(json!({"interactionsDays": 10}))).await.unwrap();
    while lifecycle.retention(&caller).await.unwrap().sweeping {
        shop.settle().await;
    }
    assert!(!export(&shop).await.contains("Email Sent"));
    assert_eq!(story(&shop.service, "ada").await["orders"][0]["state"], "delivered");

    let revoke = json!({"kind": "revoke", "source": caller.source, "author": "test",
        "reason": "wrong"});
    let fact = shop.service.state_fact(&typed(revoke)).await.unwrap();
    shop.service.undo_fact(&fact.id).await.unwrap();
    shop.settle().await;
    let rest = export(&shop).await;
    assert_eq!(rest.matches("{\"profile\":").count(), 2, "{rest}");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_later_step_of_a_server_needs_no_customer() {
    let shop = Shop::new().await;
    let mut addressed = did("", 1, "Ticket Solved", json!({"ticket_id": 1}));
    addressed["context"] = json!({"traits": {"email": "ada@example.com"}});
    let messages = [
        did("", 1, "Order Completed", json!({"order_id": 1})),
        did("", 1, "Song Played", json!({"order_id": 1})),
        did("", 1, "Order Shipped", json!({"order_id": "x".repeat(600)})),
        addressed,
    ];
    for verdict in ingest(&shop.node, &messages).await.verdicts {
        assert_eq!(verdict.reason, Some(RejectReason::MissingIdentifier), "{verdict:?}");
    }
    let step = || vec![Message::from_json(reply(1, "t", "Hi"), None)];
    let (node, options) = (&shop.node, IngestOptions::default());
    let public =
        acquaint_access::Caller { trust: acquaint_identity::Trust::Public, ..caller(node) };
    for (caller, expected) in
        [(public, VerdictKind::Rejected), (caller(node), VerdictKind::Accepted)]
    {
        let report = node.ingest.ingest(&caller, step(), &options).await.unwrap();
        assert_eq!(report.verdicts[0].verdict, expected);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purpose_shows_a_step_like_one_that_names_its_customer() {
    let shop = Shop::new().await;
    let policy = "[purpose.parcels]\nevents = [\"Order Delivered\"]\nfields = [\"interactions\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    shop.send(&[
        order("ada", 1, 80),
        did("", 2, "Order Delivered", json!({"order_id": 1})),
        did("", 1, "Order Cancelled", json!({"order_id": 1})),
        order("bob", 2, 80),
        did("bob", 2, "Order Delivered", json!({"order_id": 2})),
        did("bob", 1, "Order Cancelled", json!({"order_id": 2})),
    ])
    .await;
    let caller = caller(&shop.node).for_purpose(Some("parcels")).unwrap();
    let limited = NodeService::new(shop.node.clone(), caller);
    assert_eq!(events(&limited, "ada").await, events(&limited, "bob").await);
    assert!(!events(&limited, "ada").await.contains("Cancelled"));
    shop.node.shutdown().await;
}

fn order(user: &str, id: u32, total: u32) -> Value {
    did(user, 9, "Order Completed", json!({"order_id": id, "total": total, "currency": "EUR"}))
}

/// The events in the timeline of a customer, latest first.
async fn events(service: &NodeService, user: &str) -> String {
    let page = service.timeline(&format!("user_id:{user}"), &Default::default()).await.unwrap();
    Vec::from_iter(page.interactions.into_iter().filter_map(|one| one.event)).join(", ")
}

/// The revenue and the refunds in a plain lookup.
async fn money(shop: &Shop, user: &str) -> [u32; 2] {
    let profile = shop.service.profile(&format!("user_id:{user}"), &Default::default()).await;
    let totals = &json!(profile.unwrap())["orders"]["EUR"];
    let whole = |amount: &str| amount.split('.').next().unwrap().parse().unwrap();
    ["revenue", "refunded"].map(|name| totals[name].as_str().map_or(0, whole))
}

/// The message of the doctor about ids that reach nobody.
async fn ambiguous_ids(shop: &Shop) -> Option<String> {
    let warnings = shop.service.doctor().await.unwrap().warnings;
    warnings.into_iter().find(|one| one.code == "ambiguous_id").map(|one| one.message)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_step_of_an_order_counts_once_or_not_at_all() {
    let shop = Shop::new().await;
    let refund = json!({"order_id": 1, "total": 20, "currency": "EUR"});
    shop.send(&[order("ada", 1, 50), order("ada", 2, 100)]).await;
    assert_eq!(money(&shop, "ada").await, [150, 0]);
    shop.send(&[
        did("", 5, "Order Refunded", refund),
        did("", 4, "Order Cancelled", json!({"order_id": 2})),
        did("cy", 8, "Order Shipped", json!({"order_id": 1})),
    ])
    .await;
    assert_eq!(money(&shop, "ada").await, [50, 20]);
    assert!(events(&shop.service, "ada").await.starts_with("Order Cancelled, Order Refunded"));
    assert_eq!(events(&shop.service, "cy").await, "Order Shipped", "she has only got the parcel");
    assert_eq!(ambiguous_ids(&shop).await, None);
    let (lines, ada) = (export(&shop).await, shop.id("ada").await);
    let is_refund = |line: &&str| line.starts_with("{\"interaction") && line.contains("Refunded");
    assert!(lines.lines().find(is_refund).unwrap().contains(&ada), "{lines}");

    shop.send(&[order("bob", 1, 30)]).await;
    assert_eq!([money(&shop, "ada").await, money(&shop, "bob").await], [[50, 0], [30, 0]]);
    assert!(ambiguous_ids(&shop).await.unwrap().ends_with("/1"));
    shop.erase(&["bob"]).await;
    assert_eq!(money(&shop, "ada").await, [50, 20]);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_id_with_many_holders_reaches_nobody() {
    let shop = Shop::new().await;
    shop.put("answered", json!({"when": {"did": "Email Sent"}})).await.unwrap();
    let holders = Vec::from_iter((0..8).map(|number| asks(&format!("u{number}"), 5, "t")));
    shop.send(&[holders, vec![reply(3, "t", "Your parcel")]].concat()).await;
    assert_eq!(shop.members("answered").await.len(), 8);
    assert_eq!(events(&shop.service, "u0").await, "Email Sent, Message Received");

    shop.send(&[asks("u8", 4, "t")]).await;
    assert_eq!(shop.members("answered").await.len(), 0);
    assert_eq!(events(&shop.service, "u0").await, "Message Received");
    assert!(ambiguous_ids(&shop).await.unwrap().ends_with("/t"));
    shop.erase(&["u8"]).await;
    assert_eq!(shop.members("answered").await.len(), 8);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_a_shop_moves_counts_for_its_last_customer() {
    let shop = Shop::new().await;
    shop.put("buyers", json!({"when": {"did": "Order Completed"}})).await.unwrap();
    let placed = |user| {
        let mut message = order(user, 1, 80);
        message["messageId"] = format!("{}:order:1", caller(&shop.node).source).into();
        message
    };
    shop.send(&[placed("ada"), did("ada", 8, "Order Shipped", json!({"order_id": 1}))]).await;
    shop.send(&[did("ada", 10, "Song Played", json!({}))]).await;
    assert_eq!(money(&shop, "ada").await, [80, 0]);
    shop.send(&[placed("bob")]).await;
    assert_eq!([money(&shop, "ada").await, money(&shop, "bob").await], [[0, 0], [80, 0]]);
    assert_eq!(shop.members("buyers").await, [shop.id("bob").await].into());

    shop.send(&[did("", 2, "Order Delivered", json!({"order_id": 1}))]).await;
    assert_eq!(events(&shop.service, "ada").await, "Song Played");
    assert_eq!(events(&shop.service, "bob").await, "Order Delivered, Order Completed");

    let mut other = order("cy", 1, 30);
    other["messageId"] = format!("{}:order:2", caller(&shop.node).source).into();
    shop.send(&[other]).await;
    let both = [money(&shop, "bob").await, money(&shop, "cy").await];
    assert_eq!(both, [[80, 0], [30, 0]], "another order with the same number moves nothing");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_has_the_steps_of_a_case_from_an_own_message_until_it_moves() {
    let shop = Shop::new().await;
    // One letter for each day: opened, solved, moved, and without a customer, replied and moved.
    let table = [("rOr", 2), ("OSr", 3), ("OrMr", 3), ("OmrmOr", 4)];
    for (letters, _) in table {
        let messages = (0_i64..).zip(letters.chars()).map(|(day, letter)| {
            let (name, mut properties) = match letter {
                'O' => ("Ticket Opened", json!({})),
                'S' => ("Ticket Solved", json!({})),
                'r' => ("Ticket Replied", json!({"from": "agent"})),
                _ => ("Ticket Closed", json!({"moved": true})),
            };
            properties["ticket_id"] = letters.into();
            did(if letter.is_uppercase() { letters } else { "" }, 9 - day, name, properties)
        });
        shop.send(&Vec::from_iter(messages)).await;
    }
    for (user, count) in table {
        let found = events(&shop.service, user).await;
        assert_eq!(found.split(", ").count(), count, "{user}: {found}");
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_of_an_own_message_counts_once() {
    let shop = Shop::new().await;
    let sent = |user, mut properties: Value| {
        (properties["conversation_id"], properties["from"]) = ("t".into(), "agent".into());
        did(user, 2, "Message Sent", properties)
    };
    let copied = [sent("bob", json!({"text": "Hello"})), sent("", json!({}))];
    shop.send(&[[asks("ada", 4, "t"), asks("bob", 3, "t")], copied].concat()).await;
    for user in ["ada", "bob"] {
        assert_eq!(events(&shop.service, user).await, "Message Sent, Message Received");
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_expires_with_the_last_message_that_gives_it_a_customer() {
    let shop = Shop::new().await;
    let (lost, kept) = (reply(2, "a", "Dan of Elm Street"), reply(2, "b", "Still open"));
    shop.send(&[asks("dan", 20, "a"), asks("dan", 20, "b"), asks("dan", 3, "b"), lost, kept]).await;
    let (lifecycle, caller) = (&shop.node.lifecycle, caller(&shop.node));
    lifecycle.set_retention(&caller, typed(json!({"interactionsDays": 10}))).await.unwrap();
    while lifecycle.retention(&caller).await.unwrap().sweeping {
        shop.settle().await;
    }
    let rest = export(&shop).await;
    assert!(!rest.contains("Elm Street") && rest.contains("Still open"), "{rest}");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_leaves_the_step_of_a_customer_who_has_just_arrived() {
    let shop = Shop::new().await;
    let opened = |user| did(user, 5, "Ticket Opened", json!({"ticket_id": 1}));
    shop.send(&[opened("bea"), did("", 2, "Ticket Solved", json!({"ticket_id": 1}))]).await;
    ingest(&shop.node, &[opened("cyd")]).await;
    shop.erase(&["bea"]).await;
    assert_eq!(story(&shop.service, "cyd").await["matters"][0]["state"], "closed");
    shop.node.shutdown().await;
}
