//! The audience of a trigger follows consents and merges, and each entry gets its exit.

use std::collections::BTreeSet;

use acquaint_api::Service;
use acquaint_node::{NodeService, Timestamp};
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, consent, event, identify, now, refusal, typed};
use crate::support::{caller, lookup};

pub(super) fn gold(trigger: Value) -> Value {
    json!({"when": {"trait": "tier", "is": "gold"}, "trigger": trigger})
}

pub(super) fn tier(user: &str, tier: &str) -> Value {
    identify(user, json!({"tier": tier}))
}

#[tokio::test(flavor = "multi_thread")]
async fn the_copy_of_an_opt_out_is_news_although_it_is_not_counted() {
    let mut shop = Shop::new().await;
    let address = json!({"email": "home@example.com"});
    for (user, tier) in [("Ada", "gold"), ("Bob", "tin")] {
        let traits = json!({"firstName": user, "tier": tier, "email": address["email"]});
        shop.send(&[identify(user, traits), consent(user)]).await;
    }
    let refuses = json!({"all": [{"trait": "tier", "is": "tin"}, {"not": {"consent": "mail"}}]});
    for (when, trigger, told) in [
        (json!({"trait": "tier", "is": "gold"}), json!({"purpose": "mail"}), "audience exited!"),
        (refuses, json!({}), "entered!"),
    ] {
        shop.send(&[consent("Ada"), consent("Bob")]).await;
        shop.put("gold", json!({"when": when, "trigger": trigger})).await.unwrap();
        shop.told().await;
        let mut opt_out = refusal("mailer");
        opt_out["anonymousId"] = opt_out["userId"].take();
        opt_out["context"] = json!({"channel": "email", "traits": address});
        shop.send(&[opt_out]).await;
        assert_eq!(shop.told().await, told);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_enters_by_a_grant_and_exits_by_a_refusal() {
    let mut shop = Shop::new().await;
    shop.put("gold", gold(json!({"purpose": "mail"}))).await.unwrap();
    for (step, told) in [
        ("gold", "entered no_consent"),
        ("tin", "exited no_entry"),
        ("gold", "entered no_consent"),
        ("grant", "audience entered!"),
        ("grant", ""),
        ("refuse", "audience exited!"),
        ("grant", "audience entered!"),
        ("tin", "exited!"),
        ("refuse", ""),
        ("grant", ""),
        ("gold", "entered!"),
        ("refuse", "audience exited!"),
        ("tin", "exited no_entry"),
    ] {
        let message = match step {
            "grant" => consent("ada"),
            "refuse" => refusal("ada"),
            level => tier("ada", level),
        };
        shop.send(&[message]).await;
        assert_eq!(shop.told().await, told, "{step}");
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_gets_its_exit_whatever_ends_it() {
    let mut shop = Shop::new().await;
    shop.put("gold", gold(json!({"purpose": "mail"}))).await.unwrap();
    let end = Timestamp(now() + HOUR);
    let limited = json!({"purpose": "mail", "granted": true, "expires_at": end.to_string()});
    let users = ["expires", "imported", "redefined", "disabled"];
    shop.send(&[event(users[0], "Consent Updated", now(), limited)]).await;
    shop.send(&Vec::from_iter(users[1..].iter().copied().map(consent))).await;
    shop.send(&users.map(|user| identify(user, json!({"tier": "gold", "is": user})))).await;
    assert_eq!(shop.told().await, ["entered!"; 4].join(", "));

    shop.node.segments.simulate_time(end);
    assert_eq!(shop.news().await, "exited time!");
    let narrow = json!({"when": {"all": [{"trait": "is", "is_not": "redefined"},
        {"did_not": "Left"}]}, "trigger": {"purpose": "mail"}});
    shop.put("gold", narrow).await.unwrap();
    assert_eq!(shop.told().await, "exited!");
    shop.send(&[event("imported", "Left", now() - 48 * HOUR, json!({}))]).await;
    assert_eq!(shop.news().await, "exited import!");
    // Another purpose is a new definition of the audience.
    shop.put("gold", json!({"trigger": {}})).await.unwrap();
    assert_eq!(shop.told().await, "audience entered no_backfill");
    shop.put("gold", json!({"enabled": false})).await.unwrap();
    shop.until_told("exited disabled, exited!").await;
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_exit_has_the_profile_id_of_its_entry() {
    let mut shop = Shop::new().await;
    shop.put("gold", gold(json!({}))).await.unwrap();
    let visit = json!({"type": "identify", "anonymousId": "browser-1", "traits": {"tier": "gold"}});
    shop.send(&[visit, tier("bob", "gold")]).await;
    let browser = lookup(&shop.node, "anonymous_id:browser-1").await.unwrap().id;
    let mut entered = [browser, shop.id("bob").await];
    assert_eq!(shop.told().await, "entered!, entered!");
    shop.send(&[json!({"type": "identify", "userId": "ada", "anonymousId": "browser-1"})]).await;
    assert_eq!(shop.told().await, "ended id_changed, inherited id_changed");
    shop.link("ada", "bob").await.unwrap();
    // The rows that knew of the merges are gone.
    shop.settle().await;
    shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
    assert_eq!(shop.told().await, "ended id_changed");

    shop.send(&[tier("ada", "tin")]).await;
    let exits = shop.transitions().await.into_iter().filter(|one| one.fired);
    let mut exited = Vec::from_iter(exits.map(|one| one.profile_id));
    exited.sort();
    entered.sort();
    assert_eq!(exited, entered);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_member_has_one_entry_after_a_split() {
    for has_backlog in [false, true] {
        let mut shop = Shop::new().await;
        if has_backlog {
            shop.node.segments.simulate_short_turns();
        }
        shop.put("gold", gold(json!({}))).await.unwrap();
        let users = ["ada", "bob"];
        shop.send(&users.map(|user| tier(user, "tin"))).await;
        let mut ids = [shop.id("ada").await, shop.id("bob").await];
        ids.sort();
        // The id of the merged customer has an entry, the other id has one, or both have.
        for early in [&users[..0], &users[..1], &users[1..], &users[..]] {
            for user in early {
                shop.send(&[tier(user, "gold")]).await;
            }
            let fact = shop.link("ada", "bob").await.unwrap();
            shop.settle().await;
            shop.send(&users.map(|user| tier(user, "gold"))).await;
            shop.service.undo_fact(&fact).await.unwrap();
            let expected = |kind| ids.clone().map(|id| (id, kind));
            assert_eq!(triggers(&mut shop).await, expected("entered"), "{early:?}");
            shop.send(&users.map(|user| tier(user, "tin"))).await;
            assert_eq!(triggers(&mut shop).await, expected("exited"), "{early:?}");
        }
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_former_owner_of_a_browser_gets_an_entry_of_their_own() {
    // The browser is shared within a day, or passes on after many.
    for days in [0, 40] {
        let mut shop = Shop::new().await;
        shop.put("gold", gold(json!({"backfill": true}))).await.unwrap();
        let visit = |user: Option<&str>, days_ago: i64, traits| {
            let time = Timestamp(now() - days_ago * 24 * HOUR).to_string();
            json!({"type": "identify", "anonymousId": "tablet", "userId": user, "timestamp": time,
                "traits": traits})
        };
        shop.send(&[visit(None, days, json!({"tier": "gold"}))]).await;
        shop.send(&[visit(Some("ada"), days, json!({"tier": "gold"}))]).await;
        let mut open = BTreeSet::from_iter(triggers(&mut shop).await.into_iter().map(|one| one.0));
        assert!(open.len() == 1 && !open.contains(&shop.id("ada").await), "{open:?}");

        shop.send(&[visit(Some("bob"), 0, json!({"tier": "tin"}))]).await;
        for (id, kind) in triggers(&mut shop).await {
            assert!(if kind == "entered" { open.insert(id) } else { open.remove(&id) }, "{days}");
        }
        assert!(open.contains(&shop.id("ada").await), "{days}: {open:?}");
        assert_eq!(open, shop.members("gold").await, "{days}");
        shop.node.shutdown().await;
    }
}

/// The profile ids and kinds of the new triggers, sorted.
async fn triggers(shop: &mut Shop) -> Vec<(String, &'static str)> {
    let fired = shop.transitions().await.into_iter().filter(|one| one.fired);
    let mut triggers = Vec::from_iter(fired.map(|one| (one.profile_id, one.kind.as_str())));
    triggers.sort();
    triggers
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_that_brings_the_consent_is_an_entry() {
    let mut shop = Shop::new().await;
    shop.put("gold", gold(json!({"purpose": "mail"}))).await.unwrap();
    let visit = json!({"type": "identify", "anonymousId": "browser-1", "traits": {"tier": "gold"}});
    shop.send(&[visit, consent("ada")]).await;
    assert_eq!(shop.told().await, "entered no_consent");
    shop.send(&[json!({"type": "identify", "userId": "ada", "anonymousId": "browser-1"})]).await;
    assert_eq!(shop.told().await, "audience entered!, ended id_changed, inherited id_changed");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reader_with_the_purpose_learns_of_the_refusal() {
    let shop = Shop::new().await;
    let policy = "[purpose.ads]\nconsent = \"mail\"\nfields = [\"traits.tier\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    shop.put("gold", gold(json!({"purpose": "mail"}))).await.unwrap();
    shop.send(&[consent("ada"), tier("ada", "gold"), tier("bob", "gold")]).await;
    shop.send(&[refusal("ada"), tier("bob", "tin")]).await;
    let reader = caller(&shop.node).for_purpose(Some("ads")).unwrap();
    let reader = NodeService::new(shop.node.clone(), reader);
    let seen = reader.transitions(&typed(json!({"cursor": "start"})), AT).await.unwrap().changes;
    let seen = Vec::from_iter(seen.into_iter().map(|one| (one.profile_id, one.kind.as_str())));
    assert_eq!(seen, [(shop.id("ada").await, "exited")]);
    shop.node.shutdown().await;
}
