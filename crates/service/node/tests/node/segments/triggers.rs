//! The transitions that fire, and those that do not.

use acquaint_api::{ErrorCode, Service};
use acquaint_node::Timestamp;
use serde_json::json;

use super::{AT, HOUR, Shop, consent, event, identify, now, typed};
use crate::support::ingest;

#[tokio::test(flavor = "multi_thread")]
async fn only_news_fire() {
    let mut shop = Shop::new().await;
    let call = |user, ago| event(user, "Called", now() - ago, json!({}));
    shop.send(&[call("early", 0)]).await;
    shop.put("callers", json!({"when": {"did": "Called"}})).await.unwrap();
    assert_eq!(shop.news().await, "entered definition");
    shop.send(&[call("live", 0), identify("imported", json!({}))]).await;
    assert_eq!(shop.news().await, "entered message!");
    shop.send(&[call("imported", 48 * HOUR), call("stranger", 48 * HOUR)]).await;
    assert_eq!(shop.news().await, "entered import, entered import");
    shop.put("callers", json!({"when": {"did": "Called", "within": "24h"}})).await.unwrap();
    assert_eq!(shop.news().await, "exited definition, exited definition");
    // The first order of a server changes every profile.
    let order = event("buyer", "Order Completed", now(), json!({"order_id": "1", "total": 5}));
    shop.send(&[order, call("buyer", 0)]).await;
    assert_eq!(shop.news().await, "entered message!");

    shop.node.stop_workers().await;
    ingest(&shop.node, &[call("before-a-crash", 0)]).await;
    shop = shop.restart(drop).await;
    assert_eq!(shop.news().await, "entered message!");
    shop.node.stop_workers().await;
    ingest(&shop.node, &[call("before-a-rebuild", 0)]).await;
    shop = shop.restart(|folder| std::fs::write(folder.join("CURRENT"), "damaged").unwrap()).await;
    assert_eq!(shop.news().await, "entered rebuild");

    let asked = json!({"when": {"did": "Called"}, "trigger": {"backfill": true}});
    shop.put("callers", asked).await.unwrap();
    assert_eq!(shop.news().await, "entered definition!, entered definition!");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_window_ends_at_its_millisecond() {
    let (mut shop, time) = (Shop::new().await, now());
    shop.put("recent", json!({"when": {"did": "Called", "within": "24h"}})).await.unwrap();
    shop.send(&[event("ada", "Called", time, json!({}))]).await;
    assert_eq!(shop.news().await, "entered message!");
    for (offset, news, members) in [(-1, "", 1), (0, "exited time!", 0), (1, "", 0)] {
        shop.node.segments.simulate_time(Timestamp(time + 24 * HOUR + offset));
        assert_eq!(shop.news().await, news, "{offset}");
        assert_eq!(shop.members("recent").await.len(), members);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trigger_needs_its_consent_and_keeps_its_cooldown() {
    let mut shop = Shop::new().await;
    let trigger = json!({"purpose": "mail", "cooldown": "7d"});
    shop.put("gold", json!({"when": {"trait": "tier", "is": "gold"}, "trigger": trigger}))
        .await
        .unwrap();
    shop.send(&[consent("ada")]).await;
    let first = shop.service.transitions(&Default::default(), AT).await.unwrap().cursor;
    for (day, user, tier, news) in [
        (0, "bob", "gold", "entered no_consent"),
        (0, "ada", "gold", "entered!"),
        (1, "ada", "tin", "exited!"),
        (6, "ada", "gold", "entered cooldown"),
        (6, "ada", "tin", "exited no_entry"),
        (8, "ada", "gold", "entered!"),
    ] {
        shop.node.segments.simulate_time(Timestamp(now() + day * 24 * HOUR));
        shop.send(&[identify(user, json!({"tier": tier}))]).await;
        assert_eq!(shop.told().await, news, "day {day}");
    }
    let expired = shop.service.transitions(&typed(json!({"cursor": first})), AT).await;
    assert_eq!(expired.unwrap_err().code(), ErrorCode::CursorExpired);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trigger_with_once_fires_no_second_entry() {
    let mut shop = Shop::new().await;
    let definition = json!({"when": {"trait": "tier", "is": "gold"}, "trigger": {"once": true}});
    shop.put("gold", definition).await.unwrap();
    for (tier, news) in [("gold", "entered!"), ("tin", "exited!"), ("gold", "entered once")] {
        shop.send(&[identify("ada", json!({"tier": tier}))]).await;
        assert_eq!(shop.told().await, news);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_fires_only_real_changes() {
    let mut shop = Shop::new().await;
    shop.put("twice", json!({"when": {"did": "Called", "times": {"is": 2}}})).await.unwrap();
    let call = |user| event(user, "Called", now(), json!({}));
    shop.send(&[call("ada"), call("bob")]).await;
    let fact = shop.link("ada", "bob").await.unwrap();
    assert_eq!(shop.news().await, "entered identity!");
    shop.service.undo_fact(&fact).await.unwrap();
    assert_eq!(shop.news().await, "exited identity, exited identity!");

    let visit = |id| json!({"type": "track", "messageId": id, "anonymousId": "browser-1", "event": "Called"});
    shop.send(&[visit("v1"), visit("v2")]).await;
    assert_eq!(shop.news().await, "entered message!");
    shop.send(&[json!({"type": "identify", "userId": "eve", "anonymousId": "browser-1"})]).await;
    assert_eq!(shop.news().await, "ended identity, inherited identity");
    assert_eq!(shop.members("twice").await, [shop.id("eve").await].into());
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_definition_changes_nothing() {
    let shop = Shop::new().await;
    shop.put("two_bad", json!({"enabled": true})).await.unwrap();
    shop.put("user", json!({"when": {"in_segment": "two_bad"}})).await.unwrap();
    let before = shop.service.segments(AT).await.unwrap();
    for (name, definition, part) in [
        ("user", json!({"when": {"measure": "rsik", "is": 1}}), "nearest name is `risk`"),
        ("user", json!({"trigger": {"cooldown": "soon"}}), "/trigger/cooldown"),
        ("two_bad", json!({"when": {"in_segment": "user"}}), "cycle"),
        ("two_bad", json!({"enabled": false}), "`user` uses"),
        ("new", json!({"when": {"not": {"identifier": "emial", "exists": true}}}), "`email`"),
        ("new", json!({}), "/when"),
        ("a b", json!({"when": {"seen": true}}), "invalid name"),
    ] {
        let error = shop.put(name, definition).await.unwrap_err();
        assert_eq!(error.code(), ErrorCode::InvalidSegment);
        assert!(error.to_string().contains(part), "{error}");
    }
    shop.service.delete_segment("two_bad").await.unwrap_err();
    assert_eq!(shop.service.segments(AT).await.unwrap(), before);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_segment_gives_each_entry_its_exit() {
    let mut shop = Shop::new().await;
    let definition = json!({"when": {"did": "Called"}});
    shop.put("callers", definition.clone()).await.unwrap();
    let listed = shop.service.segments(AT).await.unwrap().segments.len();
    shop.send(&[event("ada", "Called", now(), json!({}))]).await;
    shop.until_told("entered!").await;
    let cursor = shop.cursor.clone();
    shop.service.delete_segment("callers").await.unwrap();
    shop.until_told("exited!").await;
    assert_eq!(shop.service.segments(AT).await.unwrap().segments.len(), listed - 1);
    let query = typed(json!({"segment": "callers", "cursor": cursor}));
    let exits = shop.service.transitions(&query, AT).await.unwrap().changes;
    assert_eq!((exits.len(), exits[0].segment.as_str()), (1, "callers"));
    shop.put("callers", definition).await.unwrap();
    shop.until_told("entered no_backfill").await;
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_address_selects_all_its_customers() {
    let shop = Shop::new().await;
    let staff = json!({"identifier": "email", "ends_with": "@shop.example"});
    shop.put("customers", json!({"when": {"not": staff}})).await.unwrap();
    shop.send(&[identify("buyer", json!({"email": "kim@post.example"}))]).await;
    for days in [9, 5, 1] {
        let logins = ["qa-1", "qa-2"].map(|user| {
            let mut message = identify(user, json!({"email": "Pat@shop.example"}));
            message["timestamp"] = Timestamp(now() - days * 24 * HOUR).to_string().into();
            message
        });
        shop.send(&logins).await;
    }
    assert_eq!(shop.members("customers").await, [shop.id("buyer").await].into());
    shop.node.shutdown().await;
}
