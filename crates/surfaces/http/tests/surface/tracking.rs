//! The tracking API of the SDKs.

use std::collections::BTreeMap;

use acquaint_http::Options;
use acquaint_profile::IdentitySecret;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::{BASIC, KEYS, READER, Surface, TOKEN};

#[tokio::test]
async fn a_batch_has_one_verdict_per_message() {
    let surface = Surface::open().await;
    let batch = json!({"batch": [
        {"type": "identify", "userId": "u-1", "messageId": "m-1", "traits": {"email": "ada@example.com"}},
        {"type": "track", "userId": "u-1", "messageId": "m-2", "event": "Seen"},
        {"type": "track", "messageId": "m-3", "event": "Lost"},
    ]});
    let verdicts = |text: &serde_json::Value| -> Vec<String> {
        let list = text["verdicts"].as_array().unwrap();
        list.iter().map(|verdict| verdict["verdict"].as_str().unwrap().to_owned()).collect()
    };
    let first = surface.track("/v1/batch", &batch).await;
    assert_eq!(first.status, 200, "{first:?}");
    assert_eq!(first.json()["success"], true);
    assert_eq!(verdicts(&first.json()), ["accepted", "accepted", "rejected"]);
    assert_eq!(first.json()["verdicts"][2]["reason"], "missing_identifier");
    assert_eq!(first.json()["verdicts"][2]["messageId"], "m-3");
    let second = surface.track("/v1/import/", &batch).await;
    assert_eq!(verdicts(&second.json()), ["duplicate", "duplicate", "rejected"]);
    let position = first.json()["position"].as_str().unwrap().to_owned();
    let read = surface.get(&format!("/v1/profiles/email:ada@example.com?after={position}")).await;
    assert_eq!(read.status, 200, "{read:?}");
}

#[tokio::test]
async fn the_owner_of_a_source_sees_what_became_of_its_messages() {
    let surface = Surface::open().await;
    let batch = json!({"batch": [
        {"type": "identify", "userId": "u-1", "messageId": "m-1", "traits": {"email": "null"}},
        {"type": "track", "messageId": "m-2", "event": "Lost"},
        [],
    ]});
    assert_eq!(surface.track("/v1/batch", &batch).await.status, 200);
    // The only message of a request is counted, too.
    let single = surface.track("/v1/track", &json!({"userId": "u-1", "messageId": "m-3"})).await;
    assert_eq!(single.status, 400, "{single:?}");
    let sources = surface.get("/v1/sources").await.json();
    let [backend, web] = sources["sources"].as_array().unwrap().as_slice() else {
        panic!("two write keys: {sources}")
    };
    assert_eq!((&backend["name"], &backend["trust"]), (&json!("backend"), &json!("server")));
    let counts = ["accepted", "duplicate", "rejected"].map(|verdict| &backend[verdict]);
    assert_eq!(counts, [1, 0, 3], "{backend}");
    let reasons = backend["reasons"].as_array().unwrap();
    let reasons: Vec<_> = reasons.iter().map(|reason| reason["kind"].as_str().unwrap()).collect();
    assert_eq!(reasons, ["missing_event", "missing_identifier", "not_an_object"]);
    assert_eq!(backend["reasons"][0]["latest"][0]["messageId"], "m-3");
    assert_eq!(backend["notes"][0]["kind"], "placeholder_dropped");
    assert_eq!(backend["notes"][0]["latest"][0]["messageId"], "m-1");
    assert_eq!((&web["name"], &web["accepted"]), (&json!("web"), &json!(0)), "a silent key");
    assert!(web.get("lastSeen").is_none(), "{web}");
    assert_eq!(surface.ask("GET /v1/sources", READER, "").await.failure().0, 403);
}

#[tokio::test]
async fn equal_messages_without_ids_are_two_unless_the_request_is_a_retry() {
    let surface = Surface::open().await;
    let view = json!({"type": "page", "userId": "u-1", "name": "Start"}).to_string();
    let send = async |key: Option<&str>| {
        let mut request = Request::post("/v1/page").header("authorization", BASIC);
        if let Some(key) = key {
            request = request.header("idempotency-key", key);
        }
        let answer = surface.send(request.body(Body::from(view.clone())).unwrap()).await.json();
        let verdict = answer["verdicts"][0].clone();
        assert_eq!(verdict["notes"], json!(["id_derived"]), "{answer}");
        verdict["verdict"].as_str().unwrap().to_owned()
    };
    for (key, verdict) in [
        (None, "accepted"),
        (None, "accepted"),
        (Some("a"), "accepted"),
        (Some("a"), "duplicate"),
        (Some("b"), "accepted"),
    ] {
        assert_eq!(send(key).await, verdict, "{key:?}");
    }
    let profile = surface.get("/v1/profiles/user_id:u-1").await.json();
    assert_eq!(profile["kinds"], json!({"page": 4}));
}

#[tokio::test]
async fn one_valid_credential_is_enough() {
    let surface = Surface::open().await;
    let body = |key: &str| json!({"userId": "u", "event": "e", "writeKey": key}).to_string();
    let wrong = "Basic bm9ib2R5Og==";
    for (authorization, key, status) in [
        (BASIC, "", 200),
        ("", "browser-write-key", 200),
        ("Bearer something", "browser-write-key", 200),
        (wrong, "browser-write-key", 200),
        (TOKEN, "", 200),
        (READER, "", 403),
        ("", "", 401),
        (wrong, "nobody", 401),
        ("Bearer nobody", "", 401),
    ] {
        let answer = surface.ask("POST /v1/track", authorization, body(key)).await;
        assert_eq!(answer.status, status, "{authorization} {key}: {answer:?}");
        assert_eq!(answer.json()["success"], status == 200);
    }
}

#[tokio::test]
async fn a_single_message_fails_in_the_form_of_the_sdks() {
    let surface = Surface::open().await;
    let answer = surface.track("/v1/track", &json!({"userId": "u"})).await;
    assert_eq!(answer.failure(), (400, "invalid_message".to_owned()));
    assert_eq!(answer.json()["error"], "missing_event");
    assert!(answer.json()["message"].as_str().unwrap().contains("event"));
    let answer = surface.track("/v1/identify", &json!({"userId": "a\u{0}b"})).await;
    assert_eq!(answer.failure(), (400, "invalid_message".to_owned()), "{answer:?}");
    let answer = surface.ask("POST /v1/track", BASIC, "x".repeat(32_769)).await;
    assert_eq!(answer.failure(), (400, "too_large".to_owned()));
    let answer = surface.ask("POST /v1/batch", "", "x".repeat(512_001)).await;
    assert_eq!(answer.failure(), (400, "too_large".to_owned()));
    let answer = surface.ask("GET /v1/track", BASIC, "").await;
    assert_eq!(answer.failure(), (405, "method_not_allowed".to_owned()));
    assert_eq!(answer.headers["allow"], "POST");
    assert_eq!(answer.json()["success"], false);
}

#[tokio::test]
async fn an_alias_to_itself_is_accepted() {
    let surface = Surface::open().await;
    let answer = surface.track("/v1/a", &json!({"userId": "u2", "previousId": "u2"})).await;
    assert_eq!(answer.status, 200, "{answer:?}");
    assert_eq!(answer.json()["verdicts"][0]["verdict"], "accepted");
}

#[tokio::test]
async fn a_preflight_request_succeeds() {
    let surface = Surface::open().await;
    let request = Request::builder()
        .method("OPTIONS")
        .uri("/v1/t")
        .header("origin", "https://shop.example")
        .header("access-control-request-method", "POST")
        .header("access-control-request-headers", "authorization,content-type,x-retry-count");
    let answer = surface.send(request.body(Body::empty()).unwrap()).await;
    assert_eq!(answer.status, 200);
    let allowed = answer.headers["access-control-allow-headers"].to_str().unwrap();
    for name in ["authorization", "content-type", "x-retry-count"] {
        assert!(allowed.contains(name), "{allowed}");
    }
    for (name, value) in [
        ("access-control-allow-origin", "*"),
        ("access-control-allow-methods", "GET,POST"),
        ("access-control-max-age", "3600"),
        ("allow", "POST"),
    ] {
        assert_eq!(answer.headers[name], value, "{answer:?}");
    }
    let request = Request::post("/v1/t").header("origin", "https://shop.example");
    let answer = surface.send(request.body(Body::from("{")).unwrap()).await;
    assert_eq!(answer.status, 400);
    assert_eq!(answer.headers["access-control-allow-origin"], "*");
    assert_eq!(answer.headers["access-control-expose-headers"], "retry-after");
}

#[tokio::test]
async fn settings_exist_only_for_known_write_keys() {
    let surface = Surface::open().await;
    let request =
        Request::get("/v1/projects/browser-write-key/settings").header("host", "cdp.example");
    let answer = surface.send(request.body(Body::empty()).unwrap()).await;
    let segment = &answer.json()["integrations"]["Segment.io"];
    assert_eq!(segment, &json!({"apiKey": "browser-write-key", "apiHost": "cdp.example/v1"}));
    for path in ["/v1/projects/nobody/settings", "/v1/projects/%ff/settings"] {
        let answer = surface.ask(&format!("GET {path}"), "", "").await;
        assert_eq!(answer.failure(), (404, "not_found".to_owned()), "{path}");
    }
}

/// A page sends the hash with a message, or with the batch for all of its messages.
#[tokio::test]
async fn only_a_valid_hash_proves_a_login() {
    const OLD: &str = "old-secret-of-the-backend-of-the-shop";
    const NEW: &str = "new-secret-of-the-backend-of-the-shop";
    let secrets = format!("identity_secrets = [\"{NEW}\", \"{OLD}\"]\n[[workspace.write_key]]");
    let config = KEYS.replacen("[[workspace.write_key]]", &secrets, 1);
    let surface = Surface::with(&config, Options::default()).await;
    let hash = |user: &str| IdentitySecret::new(NEW).hash(user);
    let with_old = IdentitySecret::new(OLD).hash("ada");
    let with_other = IdentitySecret::new("another-secret-of-the-shop").hash("ada");
    let beside = |login: &str| json!({"externalIds": [{"type": "user_id", "id": login}]});
    let (web, backend) = ("browser-write-key", "server-write-key");
    let mut cases = vec![
        (web, json!({"userId": "ada"}), hash("ada"), "verified"),
        (web, json!({"userId": "ada"}), with_old, "verified"),
        (web, json!({"userId": "ada", "context": beside("ada")}), hash("ada"), "verified"),
        (web, json!({"userId": 42}), hash("42"), "verified"),
        (web, json!({"userId": "ada"}), with_other, "unverified"),
        (web, json!({"userId": "ada"}), hash("bob"), "unverified"),
        (web, json!({"userId": "ada"}), hash("ada").to_uppercase(), "unverified"),
        (web, json!({"userId": "ada", "context": beside("bob")}), hash("ada"), "unverified"),
        (web, json!({"userId": "guest", "context": beside("bob")}), hash("guest"), "unverified"),
        (web, json!({"userId": "ada"}), String::new(), "public"),
        (web, json!({"anonymousId": "a-1"}), hash("ada"), "public"),
        (backend, json!({"userId": "ada"}), hash("bob"), "server"),
    ];
    let alias = json!({"type": "alias", "userId": "ada", "previousId": "bob"});
    cases.push((web, alias, hash("ada"), "unverified"));
    let mut expected = BTreeMap::new();
    for (number, (key, members, hash, trust)) in cases.into_iter().enumerate() {
        let id = format!("m-{number:02}");
        let mut message = json!({"type": "page", "messageId": id});
        message.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
        let mut batch = json!({"writeKey": key, "context": {"identityHash": hash}});
        if number % 2 == 0 {
            batch["context"] = json!(null);
            message["context"]["identityHash"] = json!(hash);
        }
        batch["batch"] = json!([message]);
        let answer = surface.ask("POST /v1/batch", "", batch.to_string()).await;
        assert_eq!(answer.json()["verdicts"][0]["verdict"], "accepted", "{batch}: {answer:?}");
        let is_noted = answer.text.contains("identity_unverified");
        assert_eq!(is_noted, trust == "unverified", "{batch}: {answer:?}");
        expected.insert(id, if is_noted { "public" } else { trust }.to_owned());
    }
    let export = surface.get("/v1/export").await.text;
    let lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let stored = lines.filter_map(|line| {
        let interaction = line.get("interaction")?;
        let text = |member: &str| interaction[member].as_str().unwrap().to_owned();
        Some((text("messageId"), text("trust")))
    });
    assert_eq!(stored.collect::<BTreeMap<_, _>>(), expected);
    let timeline = surface.get("/v1/profiles/user_id:ada/timeline").await;
    assert_eq!(timeline.status, 200, "{timeline:?}");
    for text in [export, timeline.text] {
        for hidden in ["identityHash", &hash("ada"), &hash("bob"), NEW] {
            assert!(!text.contains(hidden), "{hidden} in {text}");
        }
    }
}
