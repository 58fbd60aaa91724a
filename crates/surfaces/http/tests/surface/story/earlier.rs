//! Earlier values: the history of a trait, and a profile at a time.

use acquaint_http::Options;
use serde_json::{Value, json};

use super::recall::{bury, card, search, with_small_budget};
use super::{ADA, event};
use crate::statements::{PUBLIC, ago};
use crate::{BASIC, KEYS, Surface, TOKEN};

fn days_ago(days: i64) -> String {
    ago(days * 86_400).to_string()
}

fn identify(days: i64, traits: Value) -> Value {
    json!({"type": "identify", "userId": "ada", "traits": traits, "timestamp": days_ago(days)})
}

async fn as_of(surface: &Surface, days: i64) -> Value {
    surface.get(&format!("{ADA}?as_of={}", days_ago(days))).await.json()
}

/// The values of `city`, and the marks of its history.
async fn cities(surface: &Surface, query: &str) -> (Value, Value) {
    let mut body = surface.get(&format!("{ADA}/traits/city/history{query}")).await.json();
    let values = body["history"].as_array().unwrap().iter().map(|one| one["value"].clone());
    (values.collect(), body["truncated"].take())
}

#[tokio::test]
async fn a_history_has_the_changes_that_took_effect() {
    let surface = Surface::open().await;
    let stated = [
        (10, Some("Kiel")),
        (100, Some("Bonn")),
        (50, Some("Bonn")),
        (200, None),
        (300, Some("Ulm")),
    ];
    surface.batch(BASIC, &stated.map(|(days, city)| identify(days, json!({"city": city})))).await;
    surface.batch(PUBLIC, &[identify(5, json!({"city": "Fake"}))]).await;
    assert_eq!(cities(&surface, "").await, (json!(["Kiel", "Bonn", null, "Ulm"]), Value::Null));
    assert_eq!(cities(&surface, &format!("?to={}", days_ago(250))).await.0, json!(["Ulm"]));

    let page = surface.get(&format!("{ADA}/timeline?changes&limit=2")).await.json();
    let [change] = &page["changes"].as_array().unwrap()[..] else { panic!("{page}") };
    assert_eq!([&change["before"], &change["value"]], ["Bonn", "Kiel"]);
    let line =
        format!("city: Kiel (since {}, before: Bonn)", &change["time"].as_str().unwrap()[..10]);
    for topic in ["city", "Bonn", "Wo+hat+sie+vorher+gewohnt"] {
        let text = card(&surface, &format!("topic={topic}")).await;
        assert!(text.contains(&line) && !text.contains("Fake"), "{topic}: {text}");
    }
    assert!(!card(&surface, "topic=kettle").await.contains("Bonn"));

    let removed = json!({"diet": null, "city": "Hof"});
    surface.batch(BASIC, &[identify(3, json!({"diet": "halal"})), identify(2, removed)]).await;
    assert!(!card(&surface, "topic=her+earlier+city").await.contains("halal"));
    assert!(card(&surface, "topic=diet").await.contains("diet was halal (until"));
}

#[tokio::test]
async fn a_profile_at_a_time_equals_the_profile_that_was_read_then() {
    let surface = Surface::open().await;
    let steps = [
        (60, identify(60, json!({"city": "Bonn", "preferences": {"size": "m"}}))),
        (
            50,
            event(
                24 * 50,
                "Consent Updated",
                json!({"purpose": "email_marketing", "granted": true}),
            ),
        ),
        (40, event(24 * 40, "Preference Stated", json!({"topic": "size", "value": "l"}))),
        (30, event(24 * 30, "Unsubscribed", json!({}))),
        (20, identify(20, json!({"city": null, "plan": "pro"}))),
    ];
    let mut read = Vec::new();
    for (days, message) in steps {
        surface.batch(BASIC, &[message]).await;
        read.push((days - 1, surface.get(ADA).await.json()));
    }
    for (days, then) in read {
        let replayed = as_of(&surface, days).await;
        for section in ["id", "traits", "preferences", "consents", "truncated"] {
            assert_eq!(replayed[section], then[section], "{days} {section}");
        }
    }
    assert_eq!(as_of(&surface, 70).await["traits"], json!({}));
    for query in ["yesterday", "2026-01-01T00:00:00Z&fields=orders"] {
        let refused = surface.get(&format!("{ADA}?as_of={query}")).await;
        assert!(refused.status == 400 && refused.text.contains("`as_of`"), "{refused:?}");
    }
}

#[tokio::test]
async fn the_consent_of_today_decides_on_the_past() {
    let surface = Surface::open().await;
    let policy = json!({"policy": "[purpose.ads]\nconsent = 'ads'\nfields = ['traits']"});
    let stored = surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await;
    assert_eq!(stored.status, 200, "{stored:?}");
    let moves = [identify(60, json!({"city": "Bonn"})), identify(9, json!({"city": "Kiel"}))];
    surface.batch(BASIC, &moves).await;
    let then = format!("?as_of={}&", days_ago(30));
    for (days, granted) in [(50, true), (2, false)] {
        let consent = json!({"purpose": "ads", "granted": granted});
        surface.batch(BASIC, &[event(24 * days, "Consent Updated", consent)]).await;
        for path in [&then, "/traits/city/history?", "/context?topic=city&"] {
            let read = surface.get(&format!("{ADA}{path}purpose=ads")).await;
            assert!(read.status == 200 && read.text.contains("Bonn") == granted, "{path} {read:?}");
        }
    }
}

#[tokio::test]
async fn a_budget_and_retention_leave_a_mark() {
    let surface = with_small_budget().await;
    surface.batch(BASIC, &[identify(300, json!({"city": "Bonn"}))]).await;
    bury(&surface).await;
    assert_eq!(cities(&surface, "").await, (json!(["Bonn"]), json!(["budget"])));
    let cut = as_of(&surface, 1).await;
    assert_eq!([&cut["traits"]["city"], &cut["truncated"][0]], ["Bonn", "budget"]);
    assert_eq!(as_of(&surface, 250).await["truncated"], Value::Null);

    let stored = surface.ask("PUT /v1/retention", TOKEN, r#"{"interactionsDays": 200}"#).await;
    assert_eq!(stored.status, 200, "{stored:?}");
    assert_eq!(as_of(&surface, 250).await["truncated"], json!(["retention"]));
    let mut expired = event(24 * 400, "Moved", json!({"van": true}));
    expired["context"] = json!({"traits": {"city": "Ulm"}});
    surface.batch(BASIC, &[expired]).await;
    let older = cities(&surface, &format!("?to={}", days_ago(250))).await;
    assert_eq!(older, (json!(["Bonn", "Ulm"]), json!(["retention"])));
    let first = surface.get(&format!("{ADA}/traits/city/history?to={}", days_ago(350))).await;
    assert_eq!(first.json()["history"][0]["reduced"], true);
}

#[tokio::test]
async fn a_search_marks_the_changes_that_a_limit_has_left_out() {
    let surface = Surface::open().await;
    let names = |day| Value::from_iter((0..250).map(|name| (format!("n{day}-{name}"), 1)));
    surface.batch(BASIC, &Vec::from_iter((1..=8).map(|day| identify(day, names(day))))).await;
    assert_ne!(search(&surface, "kettle").await["truncated"], true);
    surface.batch(BASIC, &[identify(9, names(9))]).await;
    assert_eq!(search(&surface, "kettle").await["truncated"], true);
}

#[tokio::test]
async fn every_read_follows_the_rule_for_a_trait() {
    let rules = "trait_rules]\ncity = { sources = ['web', 'backend'], ignore_empty = true }";
    let surface = Surface::with(&format!("{KEYS}[workspace.{rules}"), Options::default()).await;
    for (key, days, city) in [
        (PUBLIC, 70, "Hof"),
        (TOKEN, 60, "Ulm"),
        (BASIC, 50, "Ulm"),
        (TOKEN, 40, "Jena"),
        (BASIC, 30, "Kiel"),
        (BASIC, 20, " "),
        (PUBLIC, 15, "Jena"),
        (TOKEN, 10, "Jena"),
    ] {
        surface.batch(key, &[identify(days, json!({"city": city, "age": days}))]).await;
    }
    assert_eq!(cities(&surface, "").await.0, json!(["Kiel", "Ulm", "Hof"]));
    assert_eq!(as_of(&surface, 35).await["traits"], json!({"city": "Ulm", "age": 40}));
    let text = card(&surface, "topic=city").await;
    assert!(text.contains("city: Kiel (since") && !text.contains("Jena"), "{text}");
    for (city, total) in [("kiel", 1), ("jena", 0)] {
        let found = surface.get(&format!("/v1/search?consistency=strong&q={city}")).await;
        assert_eq!(found.json()["total"], total, "{found:?}");
    }

    let read = async |rest: &str| surface.get(&format!("{ADA}{rest}")).await.json();
    let rule = json!({"sources": ["web", "backend"], "keep": "newest", "ignoreEmpty": true});
    assert_eq!(read("?verbose=true").await["traitRules"], json!({"city": rule}));
    assert_eq!(read("/traits/city/history").await["rule"], rule);
    let policy = json!({"policy": "[purpose.ads]\nfields = ['traits.age']"});
    assert_eq!(surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await.status, 200);
    for rest in ["", "?verbose=true&purpose=ads", "/traits/city/history?purpose=ads"] {
        let body = read(rest).await;
        assert!(body["id"].is_string() && !body.to_string().contains("newest"), "{body}");
    }
}
