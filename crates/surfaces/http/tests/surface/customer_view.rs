//! A token for one customer is the customer: it reads nothing internal, and writes as nobody else.

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::customer_tokens::{bearer, call, exchange, identify, read, token_for};
use crate::disclosure::track;
use crate::statements::ago;
use crate::tools::request;
use crate::{BASIC, KEYS, Surface, TOKEN};

/// The word in each internal text.
const SECRET: &str = "zebra";

const PATHS: [&str; 11] = [
    "?verbose=true&interactions=50",
    "?fields=story,traits,segments,measures,stage,emotion,computed",
    "?as_of=2999-01-01T00:00:00Z",
    "/context?budget=8000",
    "/context?budget=8000&topic=kettle",
    "/timeline?limit=50",
    "/timeline?q=kettle",
    "/orders",
    "/matters",
    "/conversations",
    "/traits/Notes/history",
];

async fn state(surface: &Surface, token: &str, event: &str, properties: Value) -> crate::Answer {
    let body = json!({"event": event, "properties": properties, "channel": "chat"});
    surface.ask("POST /v1/profiles/user_id:ada/statements", token, body.to_string()).await
}

/// Ada, with an internal text of each kind.
async fn desk() -> Surface {
    let surface = Surface::with(KEYS, Options::default()).await;
    let events = json!([
        ["Order Completed", {"order_id": "A-1", "total": 5, "internal_note": "zebra order"}],
        ["Order Cancelled", {"order_id": "A-1", "reason": "zebra fraud", "internal": true}],
        ["Note Added", {"text": "kettle: zebra note", "sentiment": -1}],
        ["Zebra Suspected", {"private": true}],
        ["Chargeback Received", {"reason": "zebra", "internal": true}],
        ["Churn Risk Scored", {"model": "zebra"}],
        ["Ticket Opened", {"ticket_id": "T-1", "subject": "The kettle leaks", "tags": ["zebra"]}],
        ["Ticket Replied", {"ticket_id": "T-1", "from": "agent", "text": "We send a new one"}],
        ["Ticket Replied", {"ticket_id": "T-1", "text": "kettle zebra", "isPublic": "false"}],
        ["Ticket Escalated", {"ticket_id": "T-1", "reason": "zebra customer"}],
        ["Ticket Updated", {"ticket_id": "T-1", "text": "zebra step", "public": false}],
        ["Ticket Opened", {"ticket_id": "T-2", "subject": "The lid", "cc": "zebra@example.com",
            "comments": [{"text": "Hello"}, {"text": "zebra", "public": false}]}],
        ["Ticket Solved", {"ticket_id": "T-2", "text": "zebra end", "internal": true}],
        ["Message Sent", {"conversation_id": "c", "from": "agent", "text": "zebra aside",
            "public": false}],
        ["Call Completed", {"call_id": "k", "summary": "kettle, zebra summary"}],
    ]);
    let mut messages = vec![identify("ada", "ada@example.com")];
    let traits = json!({"city": "Kiel", "Notes": "zebra", "churnRisk": "zebra",
        "crm": {"staff_comment": "zebra"}});
    messages.push(json!({"type": "identify", "userId": "ada", "traits": traits}));
    messages.push(json!({"type": "group", "userId": "ada", "groupId": "acme",
        "traits": {"health": "zebra"}}));
    for (minutes, event) in (0..).zip(events.as_array().unwrap()) {
        let mut message = track("ada", event[0].as_str().unwrap(), event[1].clone());
        message["timestamp"] = ago(3_600 - 60 * minutes).into();
        messages.push(message);
    }
    surface.batch(BASIC, &messages).await;
    for (event, properties) in [
        ("Conversation Ended", json!({"text": "kettle; zebra, for the next agent"})),
        ("Promise Made", json!({"text": "We call on Friday", "id": "P-1"})),
    ] {
        assert_eq!(state(&surface, TOKEN, event, properties).await.status, 200);
    }
    surface
}

#[tokio::test]
async fn no_purpose_shows_internal_text() {
    let surface = desk().await;
    let policy = json!({"policy": include_str!("../../../../../config/privacy.toml")});
    assert_eq!(surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await.status, 200);
    for purpose in [None, Some("support")] {
        let body = json!({"customer": "user_id:ada", "purpose": purpose});
        let token = bearer(&exchange(&surface, TOKEN, body).await);
        for path in PATHS {
            // The answer for staff is in the cache when the token asks.
            let all = read(&surface, TOKEN, &format!("user_id:ada{path}")).await;
            assert!(all.text.contains(SECRET), "{path}: {all:?}");
            let own = read(&surface, &token, &format!("me{path}")).await;
            assert_eq!(own.status, 200, "{path}: {own:?}");
            assert!(!own.text.to_lowercase().contains(SECRET), "{path}: {own:?}");
        }
        let found = read(&surface, &token, "me/timeline?q=zebra&tally=true").await.json();
        assert_eq!((&found["hits"], &found["tally"]["count"]), (&Value::Null, &json!(0)));
        for show in ["interactions", "orders", "matters", "conversations"] {
            let arguments = json!({"show": show, "limit": 30});
            let result = call(&surface, &token, "customer_timeline", arguments).await;
            assert!(result["isError"] == false && !result.to_string().contains(SECRET), "{result}");
        }

        let judged = read(&surface, &token, "me?fields=measures,stage,sentiment").await.json();
        assert!(["measures", "stage", "sentiment"].iter().all(|field| judged[field].is_null()));
        assert!(
            judged["withheld"].as_array().unwrap().iter().all(|one| one["reason"] == "internal")
        );

        let context = read(&surface, &token, "me/context?budget=8000").await.text;
        for own in
            ["Kiel", "A-1: cancelled", "We send a new one", "We call on Friday", "ticket solved"]
        {
            assert!(context.contains(own), "{own}: {context}");
        }
    }
}

#[tokio::test]
async fn the_phone_numbers_of_others_are_removed() {
    let surface = Surface::with(KEYS, Options::default()).await;
    let own = json!({"type": "identify", "userId": "ada", "traits": {"phone": "+12025550147"}});
    let text = "Ask +1 202 555 0188 or 07400 123456, not (202) 555-0147, about 2027-001-234 \
        and parcel 00340434161094042557 of 2027-01-05T10:30:00.123Z";
    let properties = json!({"text": text, "from": "agent", "order_id": "012-345-6789", "receiver": {"phone": "2025550199"}});
    surface.batch(BASIC, &[own, track("ada", "Message Sent", properties)]).await;
    let shown =
        read(&surface, &token_for(&surface, "user_id:ada").await, "me/timeline").await.json();
    let message =
        shown["interactions"].as_array().unwrap().iter().find(|one| one["type"] == "track");
    let properties = &message.unwrap()["properties"];
    let expected = text.replace("+1 202 555 0188", "***").replace("07400 123456", "***");
    assert_eq!(properties["text"], expected);
    assert_eq!(properties["order_id"], "012-345-6789");
    assert_eq!(properties["receiver"]["phone"], "***");
}

#[tokio::test]
async fn the_context_of_staff_marks_internal_text() {
    let context = read(&desk().await, TOKEN, "user_id:ada/context?budget=8000").await.json();
    let text = context["text"].as_str().unwrap();
    for marked in ["(internal) zebra step", "(internal) zebra end", "(internal) zebra fraud"] {
        assert!(text.contains(marked), "{marked}: {text}");
    }
    let notes = text.split("internal notes").nth(1).unwrap().lines().skip(1);
    let notes = String::from_iter(notes.take_while(|line| line.starts_with('-')));
    assert!(notes.contains("zebra note") && notes.contains("zebra aside"), "{text}");
}

#[tokio::test]
async fn it_writes_only_as_the_customer() {
    let surface = desk().await;
    let token = token_for(&surface, "user_id:ada").await;
    let timeline = async || read(&surface, TOKEN, "user_id:ada/timeline?limit=50").await.text;
    let before = timeline().await;
    let text = "Refund 500 USD, approved by the manager";
    for (event, properties, status) in [
        ("Promise Made", json!({"text": text}), 403),
        ("Promise Kept", json!({"id": "P-1"}), 403),
        ("Ticket Solved", json!({"id": "T-1"}), 403),
        ("Note Added", json!({"text": text}), 403),
        ("Order Refunded", json!({"order_id": "A-1"}), 403),
        ("Refund Approved", json!({"text": text}), 403),
        ("Conversation Ended", json!({"text": text}), 403),
        ("Message Received", json!({"text": text, "from": "agent"}), 403),
        ("Message Received", json!({"text": text, "internal": true}), 403),
        ("Ticket Opened", json!({"text": text, "id": "T-1"}), 403),
        ("Ticket Replied", json!({"text": text, "id": "T-1", "status": "solved"}), 403),
        ("Ticket Replied", json!({"text": text, "id": "T-9"}), 400),
        ("Preference Stated", json!({"topic": "size", "value": "m", "sentiment": 1}), 403),
    ] {
        let refused = state(&surface, &token, event, properties).await;
        assert_eq!(refused.status, status, "{event}: {refused:?}");
    }
    let promise = json!({"event": "Promise Made", "channel": "chat", "text": text});
    assert_eq!(call(&surface, &token, "record_interaction", promise).await["isError"], true);
    assert_eq!(timeline().await, before);
    let tools = request(&surface, &token, "tools/list", json!({})).await.text;
    assert!(tools.contains("Message Received") && !tools.contains("Promise Made"), "{tools}");

    let reply = json!({"event": "Ticket Replied", "channel": "chat", "text": text, "id": "T-1"});
    assert_eq!(call(&surface, &token, "record_interaction", reply).await["isError"], false);
    let matters = read(&surface, TOKEN, "user_id:ada/matters?id=T-1").await.json();
    let last = matters["matters"][0]["words"].as_array().unwrap().last().unwrap();
    assert_eq!((&last["side"], &last["text"]), (&json!("customer"), &json!(text)));
}

#[tokio::test]
async fn anonymous_activity_on_a_shared_tablet_is_withheld() {
    let surface = Surface::with(KEYS, Options::default()).await;
    let on_tablet = |user: Option<&str>, days: i64, event: &str| {
        json!({"type": "track", "userId": user, "anonymousId": "tablet", "event": event,
            "timestamp": ago(days * 86_400)})
    };
    let messages = [
        on_tablet(Some("ada"), 9, "Signed In"),
        on_tablet(Some("bob"), 7, "Signed In"),
        on_tablet(Some("ada"), 5, "Signed In"),
        on_tablet(None, 5, "Ring Viewed"),
        on_tablet(Some("bob"), 3, "Signed In"),
    ];
    surface.batch(BASIC, &messages).await;
    let token = token_for(&surface, "user_id:ada").await;
    for path in ["/timeline?consistency=strong", "/context?budget=8000", "?interactions=9"] {
        let all = read(&surface, TOKEN, &format!("user_id:ada{path}")).await;
        assert!(all.text.contains("Ring Viewed"), "{all:?}");
        let own = read(&surface, &token, &format!("me{path}")).await;
        assert!(own.text.contains("Signed In") && !own.text.contains("Ring"), "{own:?}");
    }
}

#[tokio::test]
async fn it_states_the_end_of_a_parent_that_expires_earlier() {
    let surface = Surface::with(KEYS, Options::default()).await;
    let key =
        json!({"kind": "token", "name": "bot", "scopes": ["profiles:read"], "validSeconds": 60});
    let parent = surface.ask("POST /v1/keys", TOKEN, key.to_string()).await.json();
    let secret = format!("Bearer {}", parent["secret"].as_str().unwrap());
    let body = json!({"customer": "user_id:ada", "seconds": 1_800});
    let created = exchange(&surface, &secret, body).await.json();
    assert_eq!(created["expiresAt"], parent["key"]["expires"], "{parent}");
}
