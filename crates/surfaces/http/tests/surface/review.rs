//! The review of identities: previews equal their facts, pages lose nothing, and scopes apply.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::review::{PreviewedProfileBody, ReviewQuery};
use acquaint_api::{ErrorCode, ReadOptions, Service};
use acquaint_sample::{Options, generate};
use serde_json::{Value, json};

use crate::service::{in_process, over_http};
use crate::{Surface, TOKEN};

async fn with_sample() -> Surface {
    let surface = Surface::open().await;
    let sample = generate(&Options { customers: 200, interactions: 5_000, ..Options::default() });
    for messages in sample.lines().collect::<Vec<_>>().chunks(500) {
        in_process(&surface, "token-of-all-scopes").ingest(messages).await.unwrap();
    }
    surface
}

/// All items of a list, in pages of this size.
pub(crate) async fn all(surface: &Surface, list: &str, limit: usize) -> Vec<Value> {
    let (mut items, mut page) = (Vec::new(), String::new());
    loop {
        let body = surface.get(&format!("/v1/identity/{list}?limit={limit}{page}")).await.json();
        items.extend(body[list].as_array().unwrap().iter().cloned());
        let Some(next) = body["next"].as_str() else { return items };
        page = format!("&page={next}");
    }
}

/// The identifiers of every profile in the export, by profile id.
async fn partition(surface: &Surface) -> BTreeMap<String, Value> {
    let export = surface.get("/v1/export").await.text;
    let lines = export.lines().filter(|line| line.starts_with(r#"{"profile""#));
    let profiles = lines.map(|line| serde_json::from_str::<Value>(line).unwrap()["profile"].take());
    profiles
        .map(|one| (one["id"].as_str().unwrap().to_owned(), one["identifiers"].clone()))
        .collect()
}

async fn assert_present(service: &impl Service, profiles: &[PreviewedProfileBody]) {
    // A preview has whole profiles, with the browsers in which their mails were opened.
    let whole = ReadOptions { proof: Some(false), ..ReadOptions::default() };
    for profile in profiles {
        match service.identifiers(&profile.id, &whole).await {
            Ok(found) => {
                let keys = found.identifiers.into_iter().map(|one| {
                    format!("{}:{}", one.namespace, one.matching_key.unwrap_or(one.value))
                });
                let previewed: BTreeSet<String> = profile.identifiers.iter().cloned().collect();
                assert_eq!((&found.id, keys.collect()), (&profile.id, previewed));
            }
            // Shared and blocked identifiers have a profile that no lookup returns.
            Err(error) => assert_eq!(error.code().status(), 409, "{error}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_equals_the_effect_of_its_fact() {
    let surface = with_sample().await;
    let service = over_http(&surface, "token-of-all-scopes").await;
    let few = ReviewQuery { limit: Some(4), ..ReviewQuery::default() };
    let at = ReadOptions::default();
    let mut statements = Vec::new();
    for candidate in service.merge_candidates(&few, &at).await.unwrap().candidates {
        let (a, b) = (candidate.refusal.a, candidate.refusal.b);
        statements.extend([
            FactStatement::MustLink { a: a.clone(), b: b.clone() },
            FactStatement::NeverLink { a: a.clone(), b: b.clone() },
            FactStatement::Split { key: a },
            FactStatement::Block { key: b },
        ]);
    }
    let (mut before, mut changes) = (partition(&surface).await, 0);
    for statement in statements {
        let preview = service.preview_fact(&statement, &at).await.unwrap();
        assert!(preview.complete, "{statement:?}");
        assert_present(&service, &preview.before).await;
        let fact = FactRequest { statement, author: "test".into(), reason: "test".into() };
        service.state_fact(&fact).await.unwrap();
        assert_present(&service, &preview.after).await;
        let after = partition(&surface).await;
        for (these, others, listed) in
            [(&before, &after, &preview.before), (&after, &before, &preview.after)]
        {
            for id in these.keys().filter(|id| these.get(*id) != others.get(*id)) {
                assert!(
                    listed.iter().any(|one| one.id == *id),
                    "{fact:?} changed {id}: {preview:?}"
                );
                changes += 1;
            }
        }
        before = after;
    }
    assert!(changes > 10, "{changes}");
    let everything = FactStatement::Revoke { source: "everything".into() };
    match Service::preview_fact(&service, &everything, &at).await {
        Ok(preview) => assert!(!preview.complete),
        Err(error) => assert_eq!(error.code(), ErrorCode::TooLarge),
    }
    assert_eq!(partition(&surface).await, before, "a preview writes nothing");
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_lose_nothing_and_decisions_empty_the_queues() {
    let surface = with_sample().await;
    let guest = |n| {
        json!({"type": "identify", "userId": format!("guest-{n}"),
        "anonymousId": format!("kiosk-{}", n % 3)})
    };
    surface.track("/v1/batch", &json!({"batch": Vec::from_iter((0..60).map(guest))})).await;
    for list in ["candidates", "hubs", "merges"] {
        let whole = all(&surface, list, 100).await;
        assert!(whole.len() > 1, "{list}");
        assert_eq!(all(&surface, list, 1).await, whole, "{list}");
        let damaged = surface.get(&format!("/v1/identity/{list}?page=1-x")).await;
        assert_eq!(damaged.failure().1, "invalid_token");
    }
    for (list, kind) in [("candidates", "never_link"), ("hubs", "block")] {
        for item in all(&surface, list, 100).await {
            let fact = json!({"kind": kind, "key": item["key"], "a": item["refusal"]["a"],
                "b": item["refusal"]["b"], "author": "test", "reason": "test"});
            assert_eq!(surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await.status, 201);
        }
        assert_eq!(json!(all(&surface, list, 100).await), json!([]), "{list}");
    }
}

#[tokio::test]
async fn the_review_needs_two_scopes() {
    let surface = Surface::open().await;
    for (scopes, status) in [
        (&["facts:read"][..], 403),
        (&["profiles:read"], 403),
        (&["facts:read", "profiles:masked"], 200),
    ] {
        let key = json!({"kind": "token", "name": scopes.join(" "), "scopes": scopes});
        let key = surface.ask("POST /v1/keys", TOKEN, key.to_string()).await.json();
        let token = format!("Bearer {}", key["secret"].as_str().unwrap());
        for route in ["GET candidates", "GET hubs", "GET merges", "POST preview"] {
            let line = route.replace(' ', " /v1/identity/");
            let answer =
                surface.ask(&line, &token, r#"{"kind": "block", "key": "user_id:u-1"}"#).await;
            assert_eq!(answer.status, status, "{scopes:?}: {line}: {answer:?}");
        }
    }
}
