//! The changes of customers: pages, streams and webhooks.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use http_body_util::BodyExt;
use serde_json::{Value, json};

use crate::profiles::with_ada;
use crate::{BASIC, KEYS, READER, Surface, TOKEN};

#[tokio::test]
async fn changes_have_pages() {
    let surface = with_ada().await;
    let start = surface.get("/v1/changes").await.json();
    assert_eq!((&start["changes"], &start["more"]), (&json!([]), &json!(false)));
    let ada = surface.get("/v1/profiles/user_id:u-1").await.json()["id"].clone();
    let browser = json!({"type": "page", "anonymousId": "a-9", "messageId": "m-8"});
    let login =
        json!({"type": "identify", "anonymousId": "a-9", "userId": "u-1", "messageId": "m-9"});
    for message in [&browser, &login] {
        let path = format!("/v1/{}", message["type"].as_str().unwrap());
        assert_eq!(surface.track(&path, message).await.status, 200);
    }
    let request =
        json!({"kind": "split", "key": "anonymous_id:a-9", "author": "ops", "reason": "a test"});
    let fact = surface.ask("POST /v1/facts", TOKEN, request.to_string()).await;
    let fact = fact.json()["id"].clone();

    let mut cursor = start["cursor"].as_str().unwrap().to_owned();
    let mut changes = Vec::new();
    loop {
        let path = format!("/v1/changes?limit=1&cursor={cursor}");
        let page = surface.get(&path).await.json();
        changes.extend(page["changes"].as_array().unwrap().clone());
        cursor = page["cursor"].as_str().unwrap().to_owned();
        if page["more"] == false {
            break;
        }
    }
    // Interactions update the profiles that have them, in pages of their own.
    changes.retain(|change| change["kind"] != "updated");
    let kinds: Vec<&str> = changes.iter().map(|one| one["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["created", "merged", "split"], "{changes:?}");
    let browser_id = changes[0]["new"][0].clone();
    let both = |change: &serde_json::Value| {
        let ids = change.as_array().unwrap();
        ids.len() == 2 && ids.contains(&ada) && ids.contains(&browser_id)
    };
    assert!(both(&changes[1]["old"]) && changes[1]["new"] == json!([ada]), "{changes:?}");
    assert_eq!(changes[1]["cause"], "message");
    assert_eq!(changes[1]["sampleMessageIds"], json!(["m-9"]));
    assert!(both(&changes[2]["new"]) && changes[2]["old"] == json!([ada]), "{changes:?}");
    assert_eq!((&changes[2]["cause"], &changes[2]["fact"]), (&json!("fact"), &fact));

    for (path, token, status, code) in [
        ("/v1/changes", READER, 403, "forbidden"),
        ("/v1/changes?limit=0", TOKEN, 400, "invalid_request"),
        ("/v1/changes?wait=31", TOKEN, 400, "invalid_request"),
        ("/v1/changes?cursor=x", TOKEN, 400, "invalid_token"),
        ("/v1/changes?cursor=now", TOKEN, 400, "invalid_token"),
    ] {
        let answer = surface.ask(&format!("GET {path}"), token, "").await;
        assert_eq!(answer.failure(), (status, code.to_owned()), "{path}");
    }
}

/// Opens a stream, which continues after its last event.
async fn stream(surface: &Surface, token: &str, last: Option<&str>) -> Body {
    let mut request = Request::builder().uri("/v1/changes").header("authorization", token);
    request = request.header("accept", "text/event-stream");
    if let Some(last) = last {
        request = request.header("last-event-id", last);
    }
    let response =
        tower::ServiceExt::oneshot(surface.router.clone(), request.body(Body::empty()).unwrap());
    let response = response.await.unwrap();
    assert_eq!(response.headers()["content-type"], "text/event-stream");
    response.into_body()
}

/// The next event of a stream: its id and its data.
async fn next_event(body: &mut Body) -> (String, Value) {
    let frame = body.frame().await.unwrap().unwrap().into_data().unwrap();
    let text = String::from_utf8(frame.to_vec()).unwrap();
    let line = |name: &str| text.lines().find_map(|line| line.strip_prefix(name));
    let data = line("data: ").map(|data| serde_json::from_str(data).unwrap());
    (line("id: ").unwrap().to_owned(), data.unwrap_or_default())
}

#[tokio::test]
async fn a_stream_continues_after_its_last_event() {
    let surface = with_ada().await;
    let mut body = stream(&surface, TOKEN, None).await;
    let (start, data) = next_event(&mut body).await;
    assert_eq!(data, Value::Null, "a stream begins with its position");
    let message = json!({"userId": "u-1", "event": "Seen", "messageId": "m-7"});
    assert_eq!(surface.track("/v1/track", &message).await.status, 200);
    let (end, data) = next_event(&mut body).await;
    assert_eq!(data["changes"][0]["kind"], "updated", "{data}");
    assert_eq!(data["cursor"], end);
    let sections = data["changes"][0]["sections"].as_array().unwrap();
    assert!(sections.contains(&json!("events")) && !sections.contains(&json!("traits")), "{data}");
    drop(body);
    // The logs can advance after the change, so its repetition can have a later cursor.
    let (cursor, again) = next_event(&mut stream(&surface, TOKEN, Some(&start)).await).await;
    assert_eq!(again["cursor"], cursor);
    assert_ne!(cursor, start);
    for member in ["kind", "new"] {
        assert_eq!(again["changes"][0][member], data["changes"][0][member], "{again}");
    }
    // The tasks of the dropped streams end on this thread.
    tokio::task::yield_now().await;
}

#[tokio::test]
async fn a_stream_ends_with_its_token() {
    let surface = with_ada().await;
    let key = json!({"kind": "token", "name": "copy", "scopes": ["changes:read"]});
    let key = surface.ask("POST /v1/keys", TOKEN, key.to_string()).await.json();
    let token = format!("Bearer {}", key["secret"].as_str().unwrap());
    let mut body = stream(&surface, &token, None).await;
    next_event(&mut body).await;
    assert_eq!(surface.ask("DELETE /v1/keys/copy", TOKEN, "").await.status, 204);
    let message = json!({"userId": "u-1", "event": "Seen"});
    assert_eq!(surface.track("/v1/track", &message).await.status, 200);
    while let Some(frame) = body.frame().await {
        let event = frame.unwrap().into_data().unwrap();
        assert!(!String::from_utf8_lossy(&event).contains("data:"), "{event:?}");
    }
}

#[tokio::test]
async fn a_stream_ends_when_its_node_stops() {
    let surface = with_ada().await;
    let mut body = stream(&surface, TOKEN, None).await;
    next_event(&mut body).await;
    surface.node.hand_over().await;
    let rest = tokio::time::timeout(std::time::Duration::from_secs(10), body.collect()).await;
    assert!(rest.is_ok(), "the stream goes on");
}

#[tokio::test]
async fn too_many_waiting_requests_are_refused() {
    let options = Options { waits_in_flight_max: 1, ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    let cursor = surface.get("/v1/changes").await.json()["cursor"].as_str().unwrap().to_owned();
    let path = format!("/v1/changes?wait=30&cursor={cursor}");
    let (refused, ()) = tokio::join!(
        async {
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
            let refused = surface.get(&path).await;
            let message = json!({"userId": "u-1", "event": "Seen"});
            assert_eq!(surface.track("/v1/track", &message).await.status, 200);
            refused
        },
        async { assert_eq!(surface.get(&path).await.json()["changes"][0]["kind"], "created") }
    );
    assert_eq!(refused.failure(), (503, "overloaded".to_owned()));
}

#[tokio::test]
async fn webhooks_are_created_listed_and_deleted() {
    let surface = Surface::open().await;
    let create = async |url: &str| {
        surface.ask("POST /v1/webhooks", TOKEN, json!({"url": url}).to_string()).await
    };
    for url in ["http://shop.example.com/", "https://127.0.0.1/", "https://[::1]/", "shop"] {
        assert_eq!(create(url).await.failure(), (400, "invalid_request".to_owned()), "{url}");
    }
    let created = create("https://shop.invalid/hooks").await;
    assert_eq!(created.status, 201, "{created:?}");
    let created = created.json();
    assert!(created["secret"].as_str().unwrap().starts_with("whsec_"), "{created}");
    let listed = surface.get("/v1/webhooks").await;
    assert_eq!(listed.json()["webhooks"][0]["id"], created["webhook"]["id"]);
    assert!(!listed.text.contains("whsec_"), "{listed:?}");

    // The address does not exist, which the list reports.
    let batch = json!({"userId": "u-1", "event": "Seen"});
    assert_eq!(surface.ask("POST /v1/track", BASIC, batch.to_string()).await.status, 200);
    let begun = std::time::Instant::now();
    while surface.get("/v1/webhooks").await.json()["webhooks"][0]["lastError"].is_null() {
        assert!(begun.elapsed().as_secs() < 30, "no failure is reported");
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    let path = format!("/v1/webhooks/{}", created["webhook"]["id"].as_str().unwrap());
    let letters = surface.get(&format!("{path}/dead-letters")).await.json();
    assert_eq!(letters, json!({"deadLetters": []}));
    for (status, code) in [(204, ""), (404, "webhook_not_found")] {
        let deleted = surface.ask(&format!("DELETE {path}"), TOKEN, "").await;
        assert_eq!(deleted.status, status, "{deleted:?}");
        assert!(deleted.text.contains(code));
    }
    for _ in 0..acquaint_api::limits::WEBHOOKS_MAX {
        assert_eq!(create("https://shop.invalid/hooks").await.status, 201);
    }
    assert_eq!(create("https://shop.invalid/hooks").await.status, 409);
}
