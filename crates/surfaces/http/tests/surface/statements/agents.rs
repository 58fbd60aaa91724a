//! An agent cannot do lasting harm.

use serde_json::{Value, json};

use super::{PUBLIC, with};
use crate::{BASIC, Surface, TOKEN};

fn note(customer: &str, event: &str) -> Value {
    json!({"customer": customer, "event": event, "channel": "chat", "text": "a free kettle"})
}

#[tokio::test]
async fn a_refused_write_stores_nothing() {
    let surface = Surface::open().await;
    surface.identify("ada", json!({})).await;
    let before = surface.get("/v1/export").await.text;
    for (arguments, cause) in [
        (with(note("user_id:ada", "Promise Made"), json!({"sentiment": 5})), "`sentiment`"),
        (note("user_id:ada", "Consent Updated"), "record_opt_out"),
        (note("email:adda@example.com", "Promise Made"), "is unknown"),
        (with(note("email:noreply@example.com", "Call"), json!({"create": true})), "is blocked"),
        (note("shoe:42", "Call"), "invalid_key"),
    ] {
        let error = surface.tool("record_interaction", arguments).await.unwrap_err();
        assert!(error.contains(cause), "{error}");
    }
    for (path, body) in [
        ("user_id:ada/preferences/size", json!({"value": "x".repeat(3_000)})),
        ("user_id:new/consents/ads", json!({"granted": true, "expiresAt": "soon"})),
    ] {
        assert_eq!(surface.put(TOKEN, path, body).await.status, 400);
    }
    assert_eq!(surface.get("/v1/export").await.text, before);
    let new = with(note("email:bo@example.com", "Call"), json!({"create": true}));
    assert!(surface.tool("record_interaction", new).await.unwrap().contains("a new customer"));
    assert_eq!(surface.profile("email:bo@example.com").await["events"]["Call"], 1);
}

#[tokio::test]
async fn a_note_is_never_an_order() {
    let surface = Surface::open().await;
    let order = json!({"type": "track", "userId": "a", "event": "Order Completed",
        "properties": {"revenue": 100, "currency": "EUR"}});
    surface.batch(PUBLIC, &[order]).await;
    let before = surface.profile("user_id:a").await["orders"].take();
    assert_eq!(before["EUR"]["orders"], 1);
    for event in ["Order Completed", "order_completed", "Order Refunded"] {
        let text = surface.tool("record_interaction", note("user_id:a", event)).await.unwrap();
        assert!(text.contains("never an order"), "{text}");
        assert_eq!(surface.profile("user_id:a").await["orders"], before);
    }
}

#[tokio::test]
async fn statements_are_taken_back_and_refusals_stay() {
    let surface = Surface::open().await;
    let ada = "email:ada@example.com";
    surface.identify("ada", json!({"email": "ada@example.com"})).await;
    surface.put(BASIC, "user_id:ada/preferences/size", json!({"value": "small"})).await;
    for purpose in ["ads", "calls"] {
        surface
            .put(BASIC, &format!("user_id:ada/consents/{purpose}"), json!({"granted": true}))
            .await;
    }
    let size = json!({"customer": "user_id:ada", "topic": "size", "value": "huge", "stated": true});
    assert!(
        surface.tool("set_preference", size.clone()).await.unwrap().contains("replaced: \"small\"")
    );
    surface.tool("record_interaction", note(ada, "Promise Made")).await.unwrap();
    let text =
        surface.tool("record_opt_out", json!({"customer": ada, "purpose": "Ads"})).await.unwrap();
    assert!(text.contains("still granted: calls") && !text.contains("granted: ads"), "{text}");
    let shown = async || {
        let context = surface.get("/v1/profiles/user_id:ada/context").await.text;
        let timeline = surface.get("/v1/profiles/user_id:ada/timeline").await.text;
        let found = surface.get("/v1/search?q=kettle&consistency=strong").await.json();
        assert_eq!(surface.granted(ada).await, false);
        [
            context.contains("kettle"),
            !context.contains("size: small"),
            timeline.contains("huge"),
            found["total"] == 1,
        ]
    };
    assert_eq!(shown().await, [true; 4]);
    let before = surface.get("/v1/export").await.text;

    let fact = json!({"kind": "revoke_statements", "source": "everything", "author": "ops", "reason": "misled"});
    let revoke = async || surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await.json();
    let undo = async |fact: &Value| {
        let line = format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap());
        assert_eq!(surface.ask(&line, TOKEN, "").await.status, 204);
    };
    let (first, second) = (revoke().await, revoke().await);
    assert_eq!(first["effect"], json!({"interactions": 2, "refusalsKept": 1, "pending": false}));
    assert_eq!(surface.get("/v1/facts").await.json()["facts"][1]["effect"], first["effect"]);
    undo(&first).await;
    assert_eq!(shown().await, [false; 4]);
    undo(&second).await;
    assert_eq!(shown().await, [true; 4]);
    assert_eq!(surface.get("/v1/export").await.text, before);

    revoke().await;
    assert!(surface.tool("set_preference", size).await.unwrap().contains("has no effect"));
    assert_eq!(surface.decide(ada, true).await.json()["notes"], json!(["revoked"]));
    assert_eq!(shown().await, [false; 4]);
}
