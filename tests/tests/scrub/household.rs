//! Ada and Bob, who share a tablet and a mailbox. Every field of theirs has a text of its own.

use std::collections::BTreeSet;

use acquaint_testing::{Server, TOKEN};
use serde_json::{Value, json};

use crate::agents::track;
use crate::backup::{call, until};
use crate::story_surfaces::output;

/// The start of all planted texts of a person.
pub(super) const ADA: &str = "qzadaq";
pub(super) const BOB: &str = "xwbobx";
/// The other values of Ada.
const ADAS: [&str; 2] = ["2055228041", "1985-03-04"];
pub(super) const ADA_KEY: &str = "email:qzadaqmail@example.com";
pub(super) const BOB_KEY: &str = "user_id:xwbobx1login";

/// The events of a person. `~` stands for the start of their texts.
fn events() -> Value {
    json!({
        "Order Completed": {"order_id": "~order", "total": 40, "currency": "EUR", "coupon": "~coupon",
            "products": [{"name": "~product", "sku": "~sku", "category": "~category", "price": 40}]},
        "Order Shipped": {"order_id": "~order", "tracking_number": "~parcel", "carrier": "~carrier"},
        "Live Chat Message Sent": {"message_body": "<b>~words</b>", "conversation_id": "~chat"},
        "Ticket Opened": {"id": "~ticket", "subject": "~subject"},
        "Promise Made": {"id": "~promise", "what": "~what", "due": "2026-03-09"},
        "Survey Answered": {"survey": "nps", "score": 2, "text": "~comment", "touchpoint": "~till"},
        "Consent Updated": {"purpose": "~purpose", "granted": true},
        "Preference Stated": {"topic": "~topic", "value": "~liking", "scope": "~scope"},
        // The invalid sentiment makes it a sample of its source.
        "~event": {"~name": [{"~inner": "~nested"}], "sentiment": 5, "text": "~note"},
    })
}

fn messages(phone: &str, birthday: &str) -> Vec<Value> {
    let mut messages = vec![
        json!({"type": "identify", "anonymousId": "~browser",
            "traits": {"firstName": "~first", "lastName": "~last", "email": "~mail@example.com",
                "phone": phone, "birthday": birthday, "address": {"street": "~street"},
                "~trait": "~overwritten", "one": "~overflow ".repeat(130),
                "two": "~more ".repeat(180), "three": "~most ".repeat(180)},
            "context": {"device": {"id": "~device"}, "userAgent": "~agent",
                "externalIds": [{"type": "loyalty_id", "id": "~card"}]}}),
        json!({"type": "identify", "traits": {"~trait": "~value"}}),
        json!({"type": "identify", "traits": {"firstName": "~first", "email": "family@example.com"}}),
        json!({"type": "group", "groupId": "~group", "traits": {"plan": "~plan"}}),
        json!({"type": "alias", "previousId": "~earlier"}),
        json!({"type": "screen", "name": "~screen", "channel": "~channel"}),
        json!({"type": "page", "userId": null, "anonymousId": "~browser", "name": "~page",
            "properties": {"url": "https://example.com/~path"}}),
        json!({"type": "page", "anonymousId": "tablet", "name": "~account"}),
        json!({"type": "page", "userId": null, "anonymousId": "tablet", "name": "~inferred"}),
    ];
    for (event, properties) in events().as_object().unwrap() {
        messages.push(json!({"type": "track", "event": event, "properties": properties}));
    }
    messages
}

/// Stores both people with all that a node derives from them. Returns the texts of Ada.
pub(super) async fn plant(server: &Server) -> Vec<String> {
    call(server, "PUT /v1/segments/owed", json!({"when": {"did": "Promise Made"}})).await;
    // The node refuses each delivery, so a message stays pending.
    call(server, "POST /v1/webhooks", json!({"url": server.url("/no-receiver")})).await;
    let mut sent = String::new();
    for (person, day, [phone, birthday]) in
        [(ADA, 10, ADAS), (BOB, 20, ["2055229152", "1979-11-12"])]
    {
        for (number, mut message) in (10..).zip(messages(phone, birthday)) {
            message.as_object_mut().unwrap().entry("userId").or_insert(json!("~1login"));
            message["messageId"] = json!(format!("~message{number}"));
            // On the same day, the address of the family would replace the person's own.
            let day = day + i32::from(message["traits"]["email"] == "family@example.com");
            message["timestamp"] = json!(format!("2026-01-{day}T10:{number}:00Z"));
            let text = message.to_string().replace('~', person);
            track(server, &text.parse().unwrap()).await;
            sent += &text;
        }
    }
    let apart = json!({"kind": "never_link", "a": ADA_KEY, "b": BOB_KEY,
        "author": "clerk", "reason": "qzadaqfirst and xwbobxfirst are married"});
    let undone =
        json!({"kind": "split", "key": ADA_KEY, "author": "clerk", "reason": "qzadaqundone"});
    call(server, "POST /v1/facts", apart).await;
    let fact = call(server, "POST /v1/facts", undone).await;
    call(server, &format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap()), json!({})).await;
    output(server, &format!("lookup {ADA_KEY} --reason qzadaqreason"), 0);
    until(server, "the derived data", async || {
        server.get("/v1/search?q=qzadaqlast&consistency=strong").await.1["total"] == 1
            && server.get("/v1/segments/owed/members?consistency=strong").await.1["total"] == 2
    })
    .await;
    let words = sent.split(|c: char| !c.is_alphanumeric()).filter(|word| word.starts_with(ADA));
    let texts: BTreeSet<_> = words.chain(ADAS).chain(["qzadaqundone", "qzadaqreason"]).collect();
    texts.into_iter().map(str::to_owned).collect()
}

/// Sends a message of Ada that is rejected, so that only the samples of its source have it.
pub(super) async fn plant_sample(server: &Server) -> String {
    let message = json!({"type": "track", "userId": "qzadaq1login", "messageId": "qzadaqrejected"});
    let request = server.http().post(server.url("/v1/batch")).bearer_auth(TOKEN);
    request.json(&json!({"batch": [message]})).send().await.unwrap();
    "qzadaqrejected".to_owned()
}
