//! All attempts of one call are one statement, whether the first one was stored or lost.

use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use super::decision;
use crate::{Surface, TOKEN};

const ANN: &str = "email:ann@example.com";
const CONSENT: &str = "PUT /v1/profiles/email:ann@example.com/consents/ads";
const SIZE: &str = "PUT /v1/profiles/email:ann@example.com/preferences/size";
const STATEMENTS: &str = "POST /v1/profiles/email:ann@example.com/statements";
/// Longer than any test, so the call began before all others.
const LONG_AGO_MS: u32 = 600_000;

impl Surface {
    async fn attempt(&self, route: &str, call: &str, retry_ms: u32, body: &Value) -> Value {
        let (method, path) = route.split_once(' ').unwrap();
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("authorization", TOKEN)
            .header("content-type", "application/json")
            .header("idempotency-key", call)
            .header("acquaint-retry-ms", retry_ms);
        let answer = self.send(request.body(Body::from(body.to_string())).unwrap()).await;
        assert!(answer.status == 200, "{answer:?}");
        answer.json()
    }
}

#[tokio::test]
async fn a_grant_whose_response_was_lost_lifts_no_later_opt_out() {
    let surface = Surface::open().await;
    let grant = json!({"granted": true});
    // The first call creates the customer, and the second finds her.
    for call in ["first", "second"] {
        let stored = surface.attempt(CONSENT, call, 0, &grant).await;
        assert_eq!(surface.attempt(CONSENT, call, 0, &grant).await["effective"], true);
        assert_eq!(surface.granted(ANN).await, true);
        surface.decide(ANN, false).await;
        let repeated = surface.attempt(CONSENT, call, 0, &grant).await;
        assert_eq!(repeated["messageId"], stored["messageId"]);
        assert_eq!(repeated["created"], stored["created"]);
        assert_eq!(repeated["effective"], false);
        assert_eq!(surface.granted(ANN).await, false);
    }
}

#[tokio::test]
async fn a_grant_whose_request_was_lost_lifts_no_later_opt_out() {
    let surface = Surface::open().await;
    surface.decide(ANN, false).await;
    let repeated = surface.attempt(CONSENT, "call", LONG_AGO_MS, &json!({"granted": true})).await;
    assert_eq!(repeated["effective"], false);
    assert_eq!(surface.granted(ANN).await, false);

    surface.decide("user_id:bob", false).await;
    let batch = json!({"batch": [decision(true, json!({"userId": "bob", "messageId": "m"}))]});
    surface.attempt("POST /v1/batch", "call", LONG_AGO_MS, &batch).await;
    assert_eq!(surface.granted("user_id:bob").await, false);
}

#[tokio::test]
async fn an_opt_out_holds_after_a_retry_and_with_the_key_of_a_grant() {
    let surface = Surface::open().await;
    surface.attempt(CONSENT, "call", 0, &json!({"granted": true})).await;
    let stated = surface.attempt(CONSENT, "call", LONG_AGO_MS, &json!({"granted": false})).await;
    assert_eq!(stated["effective"], true);
    assert_eq!(surface.granted(ANN).await, false);
}

#[tokio::test]
async fn a_repeated_preference_replaces_no_later_one() {
    let surface = Surface::open().await;
    surface.attempt(SIZE, "stored", 0, &json!({"value": "s"})).await;
    surface.attempt(SIZE, "later", 0, &json!({"value": "m"})).await;
    for (call, retry_ms) in [("stored", 0), ("lost", LONG_AGO_MS)] {
        let repeated = surface.attempt(SIZE, call, retry_ms, &json!({"value": "s"})).await;
        assert_eq!(repeated["effective"], false, "{call}");
        assert_eq!(surface.profile(ANN).await["preferences"][0]["value"], "m", "{call}");
    }
}

#[tokio::test]
async fn a_repeated_step_of_a_matter_has_the_same_answer() {
    let surface = Surface::open().await;
    let made = json!({"event": "Promise Made", "properties": {"text": "A call"}, "create": true});
    let id = surface.attempt(STATEMENTS, "made", 0, &made).await["matterId"].take();
    assert_eq!(surface.attempt(STATEMENTS, "made", 0, &made).await["matterId"], id);
    let kept = json!({"event": "Promise Kept", "properties": {"id": id}});
    for _ in 0..2 {
        assert_eq!(surface.attempt(STATEMENTS, "kept", 0, &kept).await["matterId"], id);
    }
    assert_eq!(surface.profile(ANN).await["interactions"].as_array().unwrap().len(), 2);
}
