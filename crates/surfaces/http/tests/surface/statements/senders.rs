//! An opt-out holds from any sender, and an unproved grant binds only its browser.

use acquaint_http::Options;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::{DAY, PUBLIC, ago, decision, with};
use crate::{BASIC, KEYS, Surface, TOKEN};

const ANN: &str = "user_id:ann";

/// A decision of some minutes ago on a browser, with or without a login.
fn banner(granted: bool, minutes: i64, user: Option<&str>, browser: &str) -> Value {
    decision(
        granted,
        json!({"userId": user, "anonymousId": browser, "timestamp": ago(60 * minutes)}),
    )
}

fn claim(user: &str, browser: &str) -> Value {
    json!({"type": "identify", "userId": user, "anonymousId": browser})
}

#[tokio::test]
async fn the_opt_out_of_a_page_holds_until_its_browser_or_a_server_grants() {
    for login in [Some("ann"), None] {
        let surface = Surface::open().await;
        surface.grant("ann").await;
        surface.batch(PUBLIC, &[claim("ann", "own"), claim("ann", "other")]).await;
        let verdicts = surface.batch(PUBLIC, &[banner(false, 9, login, "own")]).await;
        assert!(!verdicts.to_string().contains("kept_apart"), "{verdicts}");
        assert_eq!(surface.granted(ANN).await, false, "{login:?}");

        let others = [banner(true, 8, Some("ann"), "other"), banner(true, 8, None, "other")];
        surface.batch(PUBLIC, &others).await;
        let answer =
            surface.put(PUBLIC, "user_id:ann/consents/ads", json!({"granted": true})).await;
        assert_eq!(answer.json()["effective"], false, "{answer:?}");
        assert_eq!(surface.granted(ANN).await, false, "{login:?}");

        surface.batch(PUBLIC, &[banner(true, 7, login, "own")]).await;
        assert_eq!(surface.granted(ANN).await, true, "{login:?}");
        assert_eq!(surface.granted("anonymous_id:own").await, true, "{login:?}");
        surface.batch(PUBLIC, &[banner(false, 6, login, "own")]).await;
        assert_eq!(surface.granted(ANN).await, false, "{login:?}");
        assert_eq!(surface.granted("anonymous_id:own").await, false, "{login:?}");
        surface.decide(ANN, true).await;
        assert_eq!(surface.granted(ANN).await, true, "{login:?}");
    }
}

#[tokio::test]
async fn a_page_grants_nothing_for_a_customer_who_was_never_asked() {
    let surface = Surface::open().await;
    surface.identify("bob", json!({"email": "bob@example.com"})).await;
    let by_address =
        json!({"anonymousId": "c", "context": {"traits": {"email": "bob@example.com"}}});
    let grants = [
        banner(true, 9, Some("bob"), "a"),
        banner(true, 9, None, "b"),
        claim("bob", "b"),
        decision(true, by_address),
        banner(true, 9, Some("only-on-pages"), "d"),
    ];
    surface.batch(PUBLIC, &grants).await;
    surface.decide("anonymous_id:b", true).await;
    assert_eq!(surface.granted("user_id:bob").await, Value::Null);
    assert_eq!(surface.granted("user_id:only-on-pages").await, Value::Null);
    let then = surface.get(&format!("/v1/profiles/user_id:bob?as_of={}", ago(0))).await;
    assert_eq!(then.json()["consents"], json!([]));
    for browser in ["a", "b", "d"] {
        assert_eq!(surface.granted(&format!("anonymous_id:{browser}")).await, true, "{browser}");
    }
}

#[tokio::test]
async fn trusted_pages_grant_but_lift_no_opt_out_of_a_server() {
    let keys = KEYS.replacen("\"shop\"", "\"shop\"\ntrust_pages = true", 1);
    let surface = Surface::with(&keys, Options::default()).await;
    let pages = [banner(false, 9, Some("ann"), "a"), banner(true, 8, Some("ann"), "b")];
    surface.batch(PUBLIC, &pages).await;
    assert_eq!(surface.granted(ANN).await, true);
    surface.batch(BASIC, &[banner(false, 7, Some("ann"), "a")]).await;
    surface.batch(PUBLIC, &[banner(true, 6, Some("ann"), "a")]).await;
    assert_eq!(surface.granted(ANN).await, false);
}

#[tokio::test]
async fn the_banner_of_a_backend_binds_a_claiming_cookie_both_ways() {
    let (surface, cookie) = (Surface::open().await, "anonymous_id:cookie");
    surface.grant("ann").await;
    surface.batch(PUBLIC, &[claim("ann", "cookie"), claim("ann", "other")]).await;
    let both = async || [surface.granted(ANN).await, surface.granted(cookie).await];
    surface.decide(cookie, false).await;
    surface.decide("anonymous_id:other", true).await;
    surface.batch(PUBLIC, &[decision(true, json!({"anonymousId": "cookie"}))]).await;
    assert_eq!(both().await, [false, false]);
    surface.decide(cookie, true).await;
    assert_eq!(both().await, [true, true]);

    surface.decide(ANN, false).await;
    assert_eq!(both().await, [json!(false), Value::Null]);
    let answer = surface.decide(cookie, true).await;
    assert!(answer.text.contains("under this key alone"), "{answer:?}");
    assert_eq!(both().await, [false, true]);
}

#[tokio::test]
async fn a_preference_for_a_claiming_cookie_replaces_none_of_the_customer() {
    let (surface, cookie) = (Surface::open().await, "anonymous_id:cookie");
    surface.put(TOKEN, "user_id:ann/preferences/size", json!({"value": "s"})).await;
    surface.batch(PUBLIC, &[claim("ann", "cookie")]).await;
    for value in ["m", "l"] {
        surface.put(TOKEN, &format!("{cookie}/preferences/size"), json!({"value": value})).await;
        assert_eq!(surface.profile(cookie).await["preferences"][0]["value"], value);
        assert_eq!(surface.profile(ANN).await["preferences"][0]["value"], "s");
    }
}

#[tokio::test]
async fn a_grant_by_a_claimed_address_lifts_no_opt_out() {
    let surface = Surface::open().await;
    surface.batch(BASIC, &[decision(false, json!({"userId": "ann", "timestamp": ago(DAY)}))]).await;
    let traits = json!({"traits": {"email": "mallory@example.com", "phone": "+12025550188"}});
    surface.batch(PUBLIC, &[with(claim("ann", "m"), traits)]).await;
    for key in ["email:mallory@example.com", "phone:+12025550188"] {
        surface.decide(key, true).await;
        assert_eq!(surface.granted(ANN).await, false, "{key}");
    }
}

#[tokio::test]
async fn every_order_of_decisions_and_claims_gives_the_same_consents() {
    let surface = Surface::open().await;
    for seed in 0..12 {
        let [lifted, refused, unasked] =
            ["lifted", "refused", "unasked"].map(|one| format!("{one}{seed}"));
        let mut messages = Vec::new();
        for user in [&lifted, &refused, &unasked] {
            let (own, other) = (format!("own-{user}"), format!("other-{user}"));
            messages.extend([
                (BASIC, json!({"type": "identify", "userId": user})),
                (PUBLIC, claim(user, &own)),
                (PUBLIC, banner(true, 7, Some(user), &other)),
                (BASIC, banner(true, 6, None, &other)),
            ]);
            if *user != unasked {
                let granted = decision(true, json!({"userId": user, "timestamp": ago(DAY)}));
                messages.extend([(BASIC, granted), (PUBLIC, banner(false, 9, None, &own))]);
            }
            if *user == lifted {
                messages.push((PUBLIC, banner(true, 8, Some(user), &own)));
            }
        }
        messages.shuffle(&mut StdRng::seed_from_u64(seed));
        for (key, message) in messages {
            surface.batch(key, &[message]).await;
        }
        for (user, granted) in
            [(lifted, json!(true)), (refused, json!(false)), (unasked, Value::Null)]
        {
            assert_eq!(
                surface.granted(&format!("user_id:{user}")).await,
                granted,
                "seed {seed}: {user}"
            );
        }
    }
}

#[tokio::test]
async fn an_opt_out_before_a_login_stays_when_its_link_is_taken_away() {
    let facts = [
        json!({"kind": "revoke", "source": "web"}),
        json!({"kind": "revoke_message", "key": ANN, "message": "login"}),
        json!({"kind": "block", "key": "anonymous_id:own"}),
    ];
    for fact in facts {
        let surface = Surface::open().await;
        surface.grant("ann").await;
        surface.batch(PUBLIC, &[banner(false, 9, None, "own")]).await;
        surface.batch(PUBLIC, &[with(claim("ann", "own"), json!({"messageId": "login"}))]).await;
        surface.fact(fact.clone()).await;
        let profile = surface.profile(ANN).await;
        assert!(!profile["identifiers"].to_string().contains("own"), "{fact}: {profile}");
        assert_eq!(surface.granted(ANN).await, false, "{fact}");
    }
}

#[tokio::test]
async fn an_operator_takes_back_the_unproved_opt_outs_of_a_period() {
    let surface = Surface::open().await;
    let users = ["before", "abused", "backdated", "proved", "after"];
    for user in users {
        surface.grant(user).await;
    }
    let moment = async || {
        let pause = || tokio::time::sleep(std::time::Duration::from_millis(5));
        pause().await;
        let now = ago(0);
        pause().await;
        now
    };
    surface.batch(PUBLIC, &[banner(false, 0, Some("before"), "a")]).await;
    let from = moment().await;
    let abuse = [
        claim("abused", "m1"),
        banner(false, 0, None, "m1"),
        banner(false, 900, Some("backdated"), "m2"),
        banner(false, 0, Some("proved"), "m3"),
    ];
    surface.batch(PUBLIC, &abuse).await;
    surface.decide("user_id:proved", false).await;
    moment().await;

    let fact = json!({"kind": "revoke_opt_outs", "source": "web", "from": from,
        "to": ago(-DAY), "author": "ops", "reason": "abuse"});
    let preview = surface.ask("POST /v1/identity/preview", TOKEN, fact.to_string()).await.json();
    assert_eq!(preview["consents"].as_array().unwrap().len(), 2, "{preview}");
    let stated = surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await.json();
    assert_eq!(stated["effect"], json!({"interactions": 3, "refusalsKept": 1, "pending": false}));
    assert_eq!(surface.get("/v1/facts").await.json()["facts"][0], stated);
    // The period has ended with the fact.
    surface.batch(PUBLIC, &[decision(false, json!({"userId": "after"}))]).await;
    let granted = async || {
        let mut granted = Vec::new();
        for user in users {
            granted.push(surface.granted(&format!("user_id:{user}")).await);
        }
        granted
    };
    assert_eq!(granted().await, [false, true, true, false, false]);

    let undo = format!("DELETE /v1/facts/{}", stated["id"].as_str().unwrap());
    assert!(surface.ask(&undo, TOKEN, "").await.status.is_success());
    assert_eq!(granted().await, [false; 5]);
    for from in ["yesterday".to_owned(), ago(-DAY)] {
        let invalid = with(fact.clone(), json!({"from": from})).to_string();
        assert_eq!(surface.ask("POST /v1/facts", TOKEN, invalid).await.status, 400, "{from}");
    }
}
