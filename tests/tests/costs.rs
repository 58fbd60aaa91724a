//! A click decodes as many stored interactions after a long history as after a short one.
//!
//! The counter belongs to the process, so the node has one of its own.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::backup::{call, metric, until};

fn event(user: &str, number: i64, name: &str, properties: Value) -> Value {
    let time = Timestamp::now() - SignedDuration::from_hours(3 * number.max(0));
    json!({"type": "track", "userId": user, "messageId": format!("{user}{number}"), "event": name,
        "timestamp": format!("{time:.3}"), "properties": properties})
}

fn click(user: &str, number: i64) -> Value {
    event(user, number, "Product Viewed", json!({"category": "tents"}))
}

/// A member of an account with an order, a ticket and clicks.
fn history(user: &str, length: i64) -> Vec<Value> {
    let mut all = vec![
        json!({"type": "group", "userId": user, "groupId": user, "traits": {"plan": "pro"}}),
        event(user, length, "Order Completed", json!({"order_id": user, "total": 5})),
        event(user, length - 1, "Ticket Opened", json!({"ticket_id": user, "text": "It leaks"})),
    ];
    all.extend((1..length - 2).map(|number| click(user, number)));
    all
}

/// Waits for the search and the segments. Returns the number of decoded interactions.
async fn settled(server: &Server) -> f64 {
    for path in ["/v1/search?q=missing&", "/v1/segments/viewers/members?"] {
        let is_done = async || {
            let (status, body) = server.get(&format!("{path}consistency=strong")).await;
            status == 200 && body["building"].is_null()
        };
        until(server, path, is_done).await;
    }
    metric(server, "acquaint_store_decoded_interactions_total").await
}

#[tokio::test]
async fn a_click_decodes_only_itself() {
    let server = Server::start(&ServerOptions::default()).await;
    let views = json!({"of": {"did": "Product Viewed"}, "op": "count"});
    call(&server, "PUT /v1/computed-traits/views", views).await;
    for (name, when) in [
        (
            "viewers",
            json!({"did": "Product Viewed", "where": {"category": "tents"}, "within": "1h"}),
        ),
        ("frequent", json!({"computed": "views", "at_least": 2})),
        ("paying", json!({"group": "plan", "is": "pro"})),
    ] {
        call(&server, &format!("PUT /v1/segments/{name}"), json!({"when": when})).await;
    }
    for (user, length) in [("short", 4), ("long", 2_000)] {
        for batch in history(user, length).chunks(500) {
            call(&server, "POST /v1/batch", json!({"batch": batch})).await;
        }
        let before = settled(&server).await;
        call(&server, "POST /v1/batch", json!({"batch": [click(user, 0)]})).await;
        let after = settled(&server).await;
        assert_eq!(after - before, 1.0, "{user}");

        let path = format!("/v1/profiles/user_id:{user}?fields=segments,computed");
        let profile = server.get(&path).await.1;
        assert_eq!(profile["segments"], json!(["frequent", "paying", "viewers"]), "{profile}");
        assert_eq!(profile["computed"]["views"], length - 2);
        let decoded = settled(&server).await - after;
        assert!(decoded <= 5.0, "{user}: a lookup has decoded {decoded}");
        let (_, found) = server.get(&format!("/v1/search?q=interactions:{}", length + 1)).await;
        assert_eq!(found["total"], 1, "{found}");
    }
}
