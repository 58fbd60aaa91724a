//! The link of a key, and what a browser gives under a demand for proof.

use acquaint_profile::IdentitySecret;
use serde_json::{Value, json};

use super::{SECRET, STOREFRONT, shop};
use crate::disclosure::track;
use crate::statements::{PUBLIC, ago};
use crate::{BASIC, READER, Surface, TOKEN};

pub(super) fn login(browser: &str, user: &str, is_proved: bool) -> Value {
    let context = match is_proved {
        true => json!({"identityHash": IdentitySecret::new(SECRET).hash(user)}),
        false => json!({}),
    };
    json!({"type": "identify", "anonymousId": browser, "userId": user, "context": context})
}

fn of_browser(browser: &str, event: &str, properties: Value) -> Value {
    json!({"type": "track", "anonymousId": browser, "event": event, "properties": properties, "timestamp": ago(60)})
}

fn prefers(browser: &str) -> Value {
    of_browser(browser, "Preference Stated", json!({"topic": "theme", "value": "dark"}))
}

fn grants(browser: &str) -> Value {
    of_browser(browser, "Consent Updated", json!({"purpose": "ads", "granted": true}))
}

/// A shop whose customer Ada has a secret in each part of her profile.
async fn with_ada() -> Surface {
    let surface = shop().await;
    surface.define_views("30d").await;
    let traits = json!({"email": "secret@example.org", "plan": "secret"});
    let messages = [
        json!({"type": "identify", "userId": "ada", "traits": traits}),
        track("ada", "Preference Stated", json!({"topic": "street", "value": "secret"})),
        track("ada", "Consent Updated", json!({"purpose": "secret", "granted": true})),
        track("ada", "Product Viewed", json!({"name": "secret"})),
        track("ada", "Order Completed", json!({"order_id": "secret", "total": 5})),
        track("ada", "Ticket Opened", json!({"ticket_id": "T-1", "subject": "secret"})),
    ];
    surface.batch(BASIC, &messages).await;
    surface
}

/// The preferences of a browser for a backend that follows claims.
async fn followed(surface: &Surface, browser: &str) -> Value {
    let path = "preferences?segments=true&computed=true&proof=false";
    surface.strong(READER, &format!("anonymous_id:{browser}/{path}")).await
}

async fn preferences(surface: &Surface, token: &str, browser: &str) -> Value {
    let path = format!("anonymous_id:{browser}/preferences?segments=true&computed=true");
    surface.strong(token, &path).await
}

#[tokio::test]
async fn a_link_is_as_strong_as_its_weakest_step() {
    let surface = with_ada().await;
    let device = json!({"device": {"id": "d-1"}});
    let of_servers = [
        login("stated", "ada", false),
        json!({"type": "page", "anonymousId": "seen-by-a-server"}),
        json!({"type": "page", "anonymousId": "in-the-app", "context": device}),
        json!({"type": "page", "userId": "ada", "context": device}),
        json!({"type": "identify", "anonymousId": "of-the-victim", "traits": {"email": "victim@example.org"}}),
    ];
    surface.batch(BASIC, &of_servers).await;
    let mut with_address = login("typed-an-address", "eve", true);
    with_address["traits"] = json!({"email": "victim@example.org"});
    let of_pages = [
        login("proved", "ada", true),
        login("claimed", "ada", false),
        login("seen-by-a-server", "ada", false),
        login("only-pages", "bob", false),
        login("proved-to-no-server", "cy", true),
        with_address,
    ];
    surface.batch(PUBLIC, &of_pages).await;
    for (browser, link) in [
        ("stated", "server"),
        ("in-the-app", "server"),
        ("proved", "verified"),
        ("proved-to-no-server", "verified"),
        ("claimed", "claimed"),
        ("seen-by-a-server", "claimed"),
        ("only-pages", "claimed"),
        ("typed-an-address", "claimed"),
    ] {
        let (open, demanded) =
            (followed(&surface, browser).await, preferences(&surface, STOREFRONT, browser).await);
        assert_eq!((&open["link"], &demanded["link"]), (&json!(link), &json!(link)), "{browser}");
        assert_eq!(open == demanded, link != "claimed", "{browser}: {demanded}");
    }
    // A later proof ends the cached response.
    surface.batch(PUBLIC, &[login("claimed", "ada", true)]).await;
    assert_eq!(preferences(&surface, STOREFRONT, "claimed").await["segments"], json!(["viewers"]));
}

#[tokio::test]
async fn a_claimed_browser_gives_only_its_own_messages_on_every_route() {
    let surface = with_ada().await;
    surface
        .batch(PUBLIC, &[prefers("b7"), login("b7", "ada", false), login("b8", "ada", false)])
        .await;
    let open = followed(&surface, "b7").await;
    assert!(open.to_string().contains("secret"), "a backend can follow the claim: {open}");
    let customer = open["id"].as_str().unwrap();

    let own = preferences(&surface, STOREFRONT, "b7").await;
    let members = Vec::from_iter(own.as_object().unwrap().keys().map(String::as_str));
    assert_eq!(members.len(), 5, "{own}");
    assert_eq!(
        (&own["ownMessagesOnly"], &own["preferences"][0]["value"]),
        (&json!(true), &json!("dark"))
    );
    let own_id = surface.strong(STOREFRONT, "anonymous_id:b7?fields=traits").await["id"].take();
    let as_of = format!("?as_of={}", ago(0));
    for key in ["anonymous_id:b7", "anonymous_id:b8", own_id.as_str().unwrap()] {
        for path in [
            "?verbose=true&interactions=50",
            "?fields=story,segments,computed,measures,stage,accounts",
            &as_of,
            "/preferences?topic=street,theme",
            "/context?",
            "/timeline?",
            "/timeline?q=ticket",
            "/orders?",
            "/matters?",
            "/identifiers?",
            "/traits/plan/history?",
            "/graph?",
        ] {
            for (token, demand) in [(STOREFRONT, ""), (READER, "&proof=true")] {
                let line = format!("GET /v1/profiles/{key}{path}{demand}");
                let answer = surface.ask(&line, token, "").await;
                assert_eq!(
                    answer.status,
                    if path == "/graph?" { 403 } else { 200 },
                    "{line}: {answer:?}"
                );
                for hidden in ["secret", "viewers", "\"ada\"", customer] {
                    assert!(!answer.text.contains(hidden), "{line}: {}", answer.text);
                }
            }
        }
    }
    let batch =
        json!({"keys": ["anonymous_id:b7", "user_id:ada"], "fields": ["preferences", "segments"]});
    let answers =
        surface.ask("POST /v1/profiles/lookup?proof=true", READER, batch.to_string()).await.json();
    assert!(!answers["answers"][0].to_string().contains("secret"), "{answers}");
    assert_eq!(answers["answers"][1]["profile"]["segments"], json!(["viewers"]));

    surface.erase_key(STOREFRONT, "anonymous_id:b7").await;
    assert_eq!(surface.get("/v1/profiles/user_id:ada").await.status, 200);
}

#[tokio::test]
async fn a_visitor_who_has_named_nobody_is_personalized() {
    let surface = with_ada().await;
    surface.batch(PUBLIC, &[of_browser("new", "Product Viewed", json!({}))]).await;
    let own = preferences(&surface, STOREFRONT, "new").await;
    assert_eq!((&own["computed"]["views"], own.get("ownMessagesOnly")), (&json!(1), None));
}

#[tokio::test]
async fn a_shared_browser_gives_its_own_messages_and_no_grant() {
    let surface = with_ada().await;
    surface.batch(BASIC, &[track("bob", "Signed Up", json!({}))]).await;
    let logins = [login("kiosk", "ada", true), login("kiosk", "bob", true)];
    surface.batch(PUBLIC, &[&logins[..], &[prefers("kiosk"), grants("kiosk")]].concat()).await;
    assert_eq!(preferences(&surface, READER, "kiosk").await["error"]["code"], "identifier_shared");
    let own = preferences(&surface, STOREFRONT, "kiosk").await;
    assert_eq!((&own["link"], &own["consents"]), (&json!("claimed"), &json!([])), "{own}");
    assert_eq!((own["preferences"].as_array().unwrap().len(), own.get("id")), (1, None), "{own}");
}

#[tokio::test]
async fn a_claimed_browser_neither_outlives_nor_lifts_a_refusal() {
    let surface = with_ada().await;
    surface.batch(PUBLIC, &[grants("b7"), login("b7", "ada", false)]).await;
    let state = async |granted: bool| {
        let body = json!({"granted": granted}).to_string();
        surface.ask("PUT /v1/profiles/anonymous_id:b7/consents/ads", STOREFRONT, body).await.status
    };
    // The second read comes from the cache, and the next one continues its entry.
    for _ in 0..2 {
        assert_eq!(preferences(&surface, STOREFRONT, "b7").await["consents"][0]["granted"], true);
    }
    // It is stored under the login, and names the browser.
    assert_eq!(state(false).await, 200);
    for _ in 0..2 {
        assert_eq!(preferences(&surface, STOREFRONT, "b7").await["consents"][0]["granted"], false);
        surface.batch(PUBLIC, &[prefers("b7")]).await;
    }
    assert_eq!(state(true).await, 403);
    let of_ada = surface.strong(TOKEN, "user_id:ada?fields=consents").await;
    assert_eq!(
        (&of_ada["consents"][0]["purpose"], &of_ada["consents"][0]["granted"]),
        (&json!("ads"), &json!(false))
    );
}

#[tokio::test]
async fn a_claim_brings_no_grant_that_lifts_a_refusal() {
    let surface = with_ada().await;
    surface.done("PUT /v1/profiles/user_id:ada/consents/ads", json!({"granted": false})).await;
    tokio::time::sleep(std::time::Duration::from_millis(5)).await;
    surface.done("PUT /v1/profiles/anonymous_id:b7/consents/ads", json!({"granted": true})).await;
    // With the proof, the later grant is her own.
    for is_proved in [false, true] {
        surface.batch(PUBLIC, &[login("b7", "ada", is_proved)]).await;
        for query in ["fields=consents".to_owned(), format!("as_of={}", ago(0))] {
            let of_ada = surface.strong(TOKEN, &format!("user_id:ada?{query}")).await;
            assert_eq!(of_ada["consents"][0]["granted"], is_proved, "{query}: {of_ada}");
        }
    }
}

#[tokio::test]
async fn the_grant_of_a_page_enters_a_segment_only_with_the_proof_of_its_browser() {
    let surface = with_ada().await;
    surface.done("PUT /v1/segments/reachable", json!({"when": {"consent": "ads"}})).await;
    surface.batch(PUBLIC, &[grants("b7")]).await;
    for is_proved in [false, true] {
        surface.batch(PUBLIC, &[login("b7", "ada", is_proved)]).await;
        let members = surface.get("/v1/segments/reachable/members?consistency=strong").await.json();
        assert_eq!(
            members["members"].as_array().unwrap().len(),
            usize::from(is_proved),
            "{members}"
        );
    }
}
