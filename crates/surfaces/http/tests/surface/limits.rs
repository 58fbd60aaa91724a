//! The limits of the server, and the protection of a node without access keys.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::json;

use crate::{BASIC, KEYS, Surface, TOKEN};

#[tokio::test]
async fn each_write_key_has_its_own_rate_limit() {
    let config = format!("[ingest]\nkey_messages_per_second_max = 1\n{KEYS}");
    let surface = Surface::with(&config, Options::default()).await;
    let message = json!({"userId": "u", "event": "e"});
    let batch = json!({"batch": vec![json!({"type": "track", "userId": "u", "event": "e"}); 400]});
    assert_eq!(surface.track("/v1/batch", &batch).await.status, 200);
    let refused = surface.track("/v1/track", &message).await;
    assert_eq!(refused.failure(), (429, "rate_limited".to_owned()));
    let wait: u64 = refused.headers["retry-after"].to_str().unwrap().parse().unwrap();
    assert!((1..=300).contains(&wait), "{wait}");
    let other = json!({"userId": "u", "event": "e", "writeKey": "browser-write-key"});
    let answer = surface.ask("POST /v1/track", "", other.to_string()).await;
    assert_eq!(answer.status, 200, "another key is not limited: {answer:?}");
}

/// Only new combinations of identifiers count, and only with a public key.
#[tokio::test]
async fn a_public_key_invents_visitors_at_a_limited_rate() {
    let config = format!(
        "[ingest]\nkey_new_strands_per_minute_max = 6\nanchor_new_strands_per_minute_max = 2\n{KEYS}"
    );
    let surface = Surface::with(&config, Options::default()).await;
    let send = async |key: &str, user: &str, devices: &[&str]| {
        let message =
            |device: &&str| json!({"type": "page", "userId": user, "anonymousId": device});
        let batch: Vec<_> = devices.iter().map(message).collect();
        let body = json!({"writeKey": key, "batch": batch}).to_string();
        surface.ask("POST /v1/batch", "", body).await
    };
    let (web, backend) = ("browser-write-key", "server-write-key");
    for (key, user, devices, expected) in [
        // The batch is larger than the limit, and is accepted as a whole.
        (web, "ada", &["a-1", "a-2", "a-3"][..], 200),
        (web, "ada", &["a-1", "a-4"], 429),
        (web, "ada", &["a-1", "a-2", "a-3"], 200),
        (web, "bob", &["b-1"], 200),
        (web, "ada", &["a-4"], 429),
        (backend, "ada", &["a-4", "a-5", "a-6"], 200),
        (backend, "ada", &["a-7"], 200),
        (web, "cy", &["c-1"], 200),
        (web, "cy", &["c-1", "c-2"], 200),
        (web, "di", &["d-1"], 429),
        (web, "cy", &["c-1"], 200),
        (backend, "di", &["d-1"], 200),
    ] {
        let answer = send(key, user, devices).await;
        assert_eq!(answer.status, expected, "{key} {user} {devices:?}: {answer:?}");
        if expected == 429 {
            assert_eq!(answer.failure().1, "rate_limited");
            let wait: u64 = answer.headers["retry-after"].to_str().unwrap().parse().unwrap();
            assert!((1..=61).contains(&wait), "{wait}");
        }
    }
    let metrics = surface.get("/metrics").await.text;
    for (limit, count) in
        [("anchor_new_strands_per_minute_max", 2), ("key_new_strands_per_minute_max", 1)]
    {
        let line = format!(
            "acquaint_ingest_rate_refusals_total{{key=\"web\",limit=\"{limit}\",workspace=\"shop\"}} {count}"
        );
        assert!(metrics.contains(&line), "{line}: {metrics}");
    }
}

#[tokio::test]
async fn a_workspace_has_quotas_that_change_at_run_time() {
    let config = format!("{KEYS}\n[workspace.quotas]\nmessages_per_second = 1\n");
    let surface = Surface::with(&config, Options::default()).await;
    let set = async |messages: u64, lookups: u64, bytes: u64| {
        let quotas = json!({"messagesPerSecond": messages, "lookupsPerSecond": lookups, "storedBytes": bytes});
        let line = "PUT /v1/cluster/workspaces/shop/quotas";
        assert_eq!(surface.ask(line, TOKEN, quotas.to_string()).await.status, 204);
    };
    let message = json!({"userId": "u", "event": "e"});
    let batch = json!({"batch": vec![json!({"type": "track", "userId": "u", "event": "e"}); 100]});
    assert_eq!(surface.track("/v1/batch", &batch).await.status, 200);
    let refused = surface.track("/v1/track", &message).await;
    assert_eq!(refused.failure(), (429, "rate_limited".to_owned()));
    assert!(refused.text.contains("messages_per_second"), "{refused:?}");
    assert!(refused.headers.contains_key("retry-after"));

    set(0, 1, 0).await;
    assert_eq!(surface.track("/v1/track", &message).await.status, 200);
    assert_eq!(surface.get("/v1/profiles/user_id:u").await.status, 200);
    let refused = surface.get("/v1/profiles/user_id:u").await;
    assert_eq!(refused.failure(), (429, "rate_limited".to_owned()));
    assert!(refused.text.contains("lookups_per_second"), "{refused:?}");

    set(0, 0, 1).await;
    let refused = surface.track("/v1/track", &message).await;
    assert_eq!(refused.failure(), (507, "storage_quota".to_owned()));
    assert_eq!(surface.get("/v1/profiles/user_id:u").await.status, 200);
    let known = surface.get("/v1/cluster/workspaces").await.json();
    assert_eq!(known["workspaces"][0]["quotas"]["storedBytes"], 1);
    assert!(known["workspaces"][0]["storedBytes"].as_u64() > Some(10_000), "{known}");
    let metrics = surface.get("/metrics").await.text;
    for quota in ["messages_per_second", "lookups_per_second", "stored_bytes"] {
        let line =
            format!("acquaint_quota_refusals_total{{quota=\"{quota}\",workspace=\"shop\"}} 1");
        assert!(metrics.contains(&line), "{line}: {metrics}");
    }
    assert!(metrics.contains("acquaint_workspace_stored_bytes{workspace=\"shop\"}"));
}

#[tokio::test]
async fn an_overloaded_node_remains_observable() {
    let options = Options { body_bytes_in_flight_max: 1_024, ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    let answer = surface.ask("POST /v1/batch", BASIC, vec![b' '; 2_000]).await;
    assert_eq!(answer.failure(), (503, "overloaded".to_owned()));
    assert_eq!(answer.headers["retry-after"], "1");
    assert_eq!(surface.get("/health/ready").await.status, 200);
    let metrics = surface.get("/metrics").await.text;
    let line = "acquaint_http_refused_total{bound=\"body_bytes_in_flight_max\"} 1";
    assert!(metrics.contains(line), "{metrics}");
}

#[tokio::test]
async fn an_open_node_needs_no_credential() {
    let surface = Surface::with("", Options::default()).await;
    let message = json!({"userId": "u", "event": "e"}).to_string();
    assert_eq!(surface.ask("POST /v1/track", "", message).await.status, 200);
    assert_eq!(surface.ask("GET /v1/profiles/user_id:u", "", "").await.status, 200);
}

/// A web page must not reach an open node through a browser on the same machine.
#[tokio::test]
async fn an_open_node_rejects_foreign_pages() {
    let surface = Surface::with("", Options::default()).await;
    for (host, origin, expected) in [
        ("127.0.0.1:8080", "", 404),
        ("localhost:8080", "http://localhost:3000", 404),
        ("rebound.example:8080", "", 403),
        ("127.0.0.1:8080", "https://page.example", 403),
        ("127.0.0.1:8080", "null", 403),
    ] {
        let mut request =
            Request::builder().uri("/v1/profiles/user_id:nobody").header("host", host);
        if !origin.is_empty() {
            request = request.header("origin", origin);
        }
        let answer = surface.send(request.body(Body::empty()).unwrap()).await;
        assert_eq!(answer.status, expected, "{host} {origin}: {answer:?}");
    }
    // With access keys, the host name does not matter.
    let surface = Surface::open().await;
    let request =
        Request::builder().uri("/v1/profiles/user_id:nobody").header("host", "crm.example");
    let request = request.header("authorization", TOKEN).body(Body::empty()).unwrap();
    assert_eq!(surface.send(request).await.status, 404);
}

#[tokio::test]
async fn an_export_that_nobody_reads_loses_its_place() {
    use http_body_util::BodyExt;
    use tower::ServiceExt;

    let stall_time_max = std::time::Duration::from_millis(500);
    let options = Options { exports_in_flight_max: 1, stall_time_max, ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    surface.track("/v1/track", &json!({"userId": "ada", "event": "Viewed"})).await;
    let request = Request::get("/v1/export?consistency=strong");
    let request = request.header("authorization", TOKEN).body(Body::empty());
    let unread = surface.router.clone().oneshot(request.unwrap()).await.unwrap();
    assert_eq!(unread.status(), 200);
    while surface.get("/v1/export").await.status == 503 {
        tokio::time::sleep(stall_time_max / 10).await;
    }
    assert!(unread.into_body().collect().await.is_err(), "a part must not look like the whole");
}
