//! The forms of RudderStack's messages, large and slow uploads, and batches of the clients.

use std::io::{self, Write};
use std::time::Duration;

use acquaint_api::Position;
use acquaint_api::limits::{AUTHORIZED_BATCH_BYTES_MAX, BATCH_BYTES_MAX, OBJECT_MEMBERS_MAX};
use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use flate2::Compression;
use flate2::write::GzEncoder;
use futures::stream;
use serde_json::{Value, json};

use crate::{BASIC, KEYS, Surface, TOKEN};

#[tokio::test]
async fn lists_of_consents_are_read_and_a_refusal_holds() {
    let surface = Surface::open().await;
    let own = json!({"categoryPreferences": {"a": false, "b": true}});
    let cases = [
        (json!(["a", 2, ""]), json!(["a"]), json!(null), json!({"a": false, "2": true}), false),
        (json!(["a"]), json!(["b"]), own, json!({"a": false, "b": false}), false),
        (json!("a"), json!(["b", {}]), json!({}), json!({"b": false}), true),
        (json!(null), json!(["b"]), json!("yes"), json!({}), true),
    ];
    for (number, (allowed, denied, consent, expected, has_note)) in cases.into_iter().enumerate() {
        let lists = json!({"allowedConsentIds": allowed, "deniedConsentIds": denied});
        let context = json!({"consentManagement": lists, "consent": consent});
        let message = json!({"userId": format!("u{number}"), "context": context});
        let sent = surface.track("/v1/page", &message).await;
        assert_eq!(sent.text.contains("fact_not_taken"), has_note, "{sent:?}");
        let profile = surface.get(&format!("/v1/profiles/user_id:u{number}")).await.json();
        let found = profile["consents"].as_array().unwrap().iter();
        let found = found.map(|one| (one["purpose"].as_str().unwrap(), one["granted"].clone()));
        assert_eq!(found.collect::<Value>(), expected);
    }
}

#[tokio::test]
async fn external_ids_identify_in_known_namespaces_and_not_for_groups() {
    let crm = "[[workspace.namespace]]\nname = 'crm_id'\nstrength = 'strong'\nafter = 'user_id'";
    let surface = Surface::with(&format!("{KEYS}{crm}"), Options::default()).await;
    let ids = json!([{"type": "crmID", "id": 7}, {"type": "brazeExternalId", "id": "b"},
        {"type": "loyalty_id", "id": "a\u{0}"}, {"type": "social"}, 5]);
    for (path, ids) in [("/v1/page", ids), ("/v1/group", json!([{"type": "crm_id", "id": 8}]))] {
        let message = json!({"userId": "ada", "groupId": "acme", "context": {"externalId": ids}});
        assert_eq!(surface.track(path, &message).await.status, 200);
    }
    assert_eq!(
        surface.get("/v1/profiles/crm_id:7").await.json()["identifiers"],
        json!([{"namespace": "user_id", "value": "ada"}, {"namespace": "crm_id", "value": "7"}])
    );
    assert_eq!(surface.ask("GET /sourceConfig?writeKey=wrong", "", "").await.status, 401);
}

async fn send_gzip(surface: &Surface, authorization: &str, bytes: usize) -> u16 {
    let mut body = br#"{"writeKey": "server-write-key", "batch": []}"#.to_vec();
    body.resize(bytes, b' ');
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(&body).unwrap();
    let request = Request::post("/v1/batch").header("content-encoding", "gzip");
    let request = request.header("authorization", authorization);
    surface.send(request.body(encoder.finish().unwrap().into()).unwrap()).await.status.as_u16()
}

#[tokio::test]
async fn a_large_batch_needs_its_key_in_the_header_and_counts_with_its_size() {
    let surface = Surface::open().await;
    for (authorization, max) in [("", BATCH_BYTES_MAX), (BASIC, AUTHORIZED_BATCH_BYTES_MAX)] {
        assert_eq!(send_gzip(&surface, authorization, max).await, 200);
        assert_eq!(send_gzip(&surface, authorization, max + 1).await, 400);
    }
    let wide = format!(r#"{{{}"batch": []}}"#, r#""a":0,"#.repeat(OBJECT_MEMBERS_MAX));
    assert_eq!(surface.ask("POST /v1/batch", BASIC, wide).await.failure().1, "too_large");
    let options = Options { body_bytes_in_flight_max: 100_000, ..Options::default() };
    let small = Surface::with(KEYS, options).await;
    assert_eq!(send_gzip(&small, BASIC, 100_001).await, 503);
    assert_eq!(send_gzip(&small, BASIC, 100_000).await, 200);
}

#[tokio::test]
async fn an_interrupted_upload_gets_a_status_that_sdks_retry() {
    let options = Options { body_time_max: Duration::from_millis(20), ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    let stalled = || Body::from_stream(stream::pending::<io::Result<String>>());
    let broken = Body::from_stream(stream::iter([Ok("{"), Err(io::Error::other("reset"))]));
    for body in [stalled(), broken] {
        let answer = surface.ask("POST /v1/b", BASIC, body).await;
        assert_eq!(answer.failure(), (503, "unavailable".to_owned()));
        assert_eq!(answer.headers["retry-after"], "1");
    }
    assert_eq!(surface.ask("POST /v1/profiles/lookup", TOKEN, stalled()).await.status, 408);
}

#[tokio::test]
async fn a_position_includes_the_one_that_it_extends() {
    let surface = Surface::open().await;
    let position = async |path: &str, body: Value| -> Position {
        serde_json::from_value(surface.track(path, &body).await.json()["position"].take()).unwrap()
    };
    let first = position("/v1/page", json!({"userId": "ada"})).await;
    assert_ne!(position("/v1/batch", json!({"batch": []})).await, first);
    assert_eq!(position(&format!("/v1/batch?extends={first}"), json!({"batch": []})).await, first);
    assert_eq!(surface.track("/v1/page?extends=x", &json!({"userId": "bo"})).await.status, 400);
    assert_eq!(surface.get("/v1/profiles/user_id:bo").await.status, 404);
}

#[tokio::test]
async fn a_batch_lookup_has_the_preferences_of_a_single_read() {
    let defaults = "\"shop\"\ndefault_preferences = { channel = 'email', size = 's', tea = 'no' }";
    let surface = Surface::with(&KEYS.replace("\"shop\"", defaults), Options::default()).await;
    for (topic, value) in [
        ("size", json!({"value": "m"})),
        ("size", json!({"value": "42", "scope": "shoes"})),
        ("diet", json!({"value": "vegan"})),
    ] {
        let line = format!("PUT /v1/profiles/user_id:ada/preferences/{topic}");
        surface.ask(&line, TOKEN, value.to_string()).await;
    }
    let path = "/v1/profiles/user_id:ada/preferences?topic=Size,channel&scope=shoes";
    let single = surface.get(path).await.json();
    assert_eq!(single["preferences"].as_array().unwrap().len(), 1);
    assert_eq!(single["preferences"][0]["value"], "42");
    let keys = ["user_id:ada", "user_id:new", "nonsense"];
    let request = json!({"keys": keys, "topic": "Size, channel", "scope": "shoes"});
    let batch = surface.ask("POST /v1/profiles/lookup", TOKEN, request.to_string()).await.json();
    assert_eq!(batch["answers"][0]["profile"]["preferences"], single["preferences"]);
    assert_eq!(
        json!([0, 1, 2].map(|index| &batch["answers"][index]["defaults"])),
        json!([{"channel": "email"}, {"channel": "email", "size": "s"}, null])
    );
}

#[tokio::test]
async fn a_batch_can_be_a_list_or_lines() {
    let surface = Surface::open().await;
    let [a, b] = ["a", "b"].map(|id| json!({"type": "page", "userId": "ada", "messageId": id}));
    for (body, expected) in [
        (format!("{{\"type\n{a}\n\n{b}\n"), ["rejected", "accepted", "accepted"]),
        (format!("[{a}, 7, {b}]"), ["duplicate", "rejected", "duplicate"]),
    ] {
        assert_eq!(surface.ask("POST /v1/batch", "", body.clone()).await.status, 401);
        let answer = surface.ask("POST /v1/batch", BASIC, body).await.json();
        let verdicts = answer["verdicts"].as_array().unwrap().iter().map(|one| &one["verdict"]);
        assert_eq!(verdicts.collect::<Vec<_>>(), expected);
    }
}
