//! The webhooks of five systems give one right profile, in any order and with repeats.
//!
//! - No body has a login. Zendesk's tickets and Stripe's subscription have only the vendor's id,
//!   and WhatsApp has no email address.
//! - An imported export of the same order and ticket changes no total.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions, run_command, stream};
use serde_json::{Value, json};

const SECRET: &str = "the-secret-of-five-systems";
const CONNECTORS: &str = r#"connector = [
  { name = "shopify", preset = "shopify", secret = "the-secret-of-five-systems" },
  { name = "stripe", preset = "stripe", secret = "the-secret-of-five-systems" },
  { name = "zendesk", preset = "zendesk", secret = "the-secret-of-five-systems" },
  { name = "typeform", preset = "typeform", secret = "the-secret-of-five-systems" },
  { name = "whatsapp", preset = "whatsapp", secret = "the-secret-of-five-systems", verify_token = "the-token-of-the-handshake" },
]"#;
const EMAIL: &str = "ada@example.com";
const PROFILE: &str = "/v1/profiles/email:ada@example.com";
/// 2025-03-01T09:00:00Z.
const START_SECONDS: i64 = 1_740_819_600;

const ORDERS_EXPORT: &str = "\
Name,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price,Refunded Amount
#1001,ada@example.com,partially_refunded,USD,80.00,2025-03-01 09:00:00 +0000,2,Kettle,40.00,10.00
";
const TICKETS_EXPORT: &str = "\
Id,Requester,Requester id,Requester email,Assignee,Subject,Status,Via,Created at,Solved at
501,Ada Hale,900,ada@example.com,Mo,Lid,Open,Mail,2025-03-03 11:00,
";

fn seconds(hour: i64) -> i64 {
    START_SECONDS + hour * 3_600
}

fn time(hour: i64) -> String {
    jiff::Timestamp::from_second(seconds(hour)).unwrap().to_string()
}

/// The states of an order that is paid late and refunded twice, and of one that is cancelled.
fn shopify() -> Vec<Value> {
    let mut order = json!({
        "id": 1, "name": "#1001", "created_at": time(0), "total_price": "80.00", "currency": "USD",
        "line_items": [{"title": "Kettle", "price": "40.00", "quantity": 2}],
        "buyer_accepts_marketing": false,
        "customer": {
            "id": 7, "email": EMAIL, "phone": "+12025550101", "updated_at": time(0),
            "first_name": "Ada", "last_name": "Hale",
            "email_marketing_consent": {"state": "subscribed", "consent_updated_at": time(-9)},
        },
    });
    let parcel = |numbers: &[&str]| json!({"id": 2, "status": "success", "created_at": time(5), "tracking_numbers": numbers});
    let refund = |hour| {
        let money = json!({"kind": "refund", "status": "success", "amount": "10.00"});
        json!({"id": hour, "created_at": time(hour), "transactions": [money]})
    };
    let changes = [
        json!({"financial_status": "pending"}),
        json!({"financial_status": "paid"}),
        json!({"fulfillments": [parcel(&[])]}),
        json!({"fulfillments": [parcel(&["JD01"])]}),
        json!({"financial_status": "partially_refunded", "refunds": [refund(60)]}),
        json!({"refunds": [refund(60), refund(70)]}),
        json!({"id": 3, "name": "#1002", "financial_status": "paid", "refunds": [], "fulfillments": []}),
        json!({"cancelled_at": time(1)}),
    ];
    let states = changes.map(|change| {
        order.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        order.clone()
    });
    states.into()
}

fn stripe() -> Vec<Value> {
    let event = |name: &str, object: Value| json!({"id": name, "type": name, "created": seconds(2), "data": {"object": object}});
    let charge = json!({
        "id": "ch_1", "customer": "cus_1", "created": seconds(2), "captured": true,
        "amount": 8000, "currency": "usd",
    });
    let subscription = json!({"id": "sub_1", "customer": "cus_1", "status": "active"});
    vec![
        event("customer.created", json!({"id": "cus_1", "email": "Ada@Example.com"})),
        event("charge.succeeded", charge),
        event("customer.subscription.created", subscription),
    ]
}

/// A ticket that only a bot and a note follow, and one that an agent solves.
fn zendesk() -> Vec<Value> {
    let event = |hour: i64, name: &str, detail: &Value, event: Value| {
        let name = format!("zen:event-type:{name}");
        json!({"id": time(hour), "time": time(hour), "type": name, "detail": detail, "event": event})
    };
    let comment = |hour, ticket, author: &str, is_public: bool, text: &str| {
        let author = json!({"id": author, "is_staff": true, "name": "Mo"});
        let comment = json!({"body": text, "is_public": is_public, "author": author});
        event(hour, "ticket.comment_added", ticket, json!({"comment": comment}))
    };
    let ticket = |id: &str, hour, text: &str| json!({"id": id, "requester_id": "900", "created_at": time(hour), "description": text});
    let (solved, open) = (ticket("500", 10, "When?"), ticket("501", 50, "The lid leaks"));
    let user = json!({"id": "900", "role": "end-user", "email": EMAIL});
    vec![
        event(9, "user.created", &user, json!({})),
        event(10, "ticket.created", &solved, json!({})),
        comment(11, &solved, "5", true, "Tomorrow"),
        event(
            12,
            "ticket.status_changed",
            &solved,
            json!({"previous": "NEW", "current": "SOLVED"}),
        ),
        event(50, "ticket.created", &open, json!({})),
        comment(51, &open, "-1", true, "We have your request"),
        comment(52, &open, "5", false, "Ask the supplier"),
    ]
}

fn whatsapp() -> Vec<Value> {
    let change = |field: &str, value: Value| json!({"entry": [{"changes": [{"field": field, "value": value}]}]});
    let contact = json!({"wa_id": "12025550101", "user_id": "US.1", "profile": {"name": "addy"}});
    let message = json!({
        "id": "wamid.1", "from": "12025550101", "timestamp": seconds(55).to_string(),
        "type": "text", "text": {"body": "Any news?"},
    });
    let preference = |hour, value: &str| {
        let one = json!({
            "user_id": "US.1", "category": "marketing_messages", "value": value,
            "timestamp": seconds(hour),
        });
        change("user_preferences", json!({"user_preferences": [one]}))
    };
    vec![
        change("messages", json!({"contacts": [contact], "messages": [message]})),
        preference(56, "resume"),
        preference(57, "stop"),
    ]
}

fn typeform() -> Vec<Value> {
    let response = json!({
        "token": "t1", "submitted_at": time(80), "hidden": {"email": EMAIL},
        "answers": [{"type": "number", "number": 3, "field": {"id": "a", "type": "nps"}}],
    });
    vec![json!({"event_type": "form_response", "form_response": response})]
}

fn webhooks() -> Vec<Value> {
    let systems = [
        ("shopify", shopify()),
        ("stripe", stripe()),
        ("zendesk", zendesk()),
        ("whatsapp", whatsapp()),
        ("typeform", typeform()),
    ];
    let mut all = Vec::new();
    for (preset, bodies) in systems {
        all.extend(bodies.into_iter().map(|body| json!({"preset": preset, "body": body})));
    }
    all
}

async fn receive(webhooks: &[Value]) -> Server {
    let options = ServerOptions { workspace: CONNECTORS, ..ServerOptions::default() };
    let server = Server::start(&options).await;
    deliver(&server, webhooks).await;
    server
}

async fn deliver(server: &Server, webhooks: &[Value]) {
    for webhook in webhooks {
        let (preset, body) = (webhook["preset"].as_str().unwrap(), webhook["body"].to_string());
        let url = server.url(&format!("/v1/connectors/tests/{preset}"));
        let now = jiff::Timestamp::now().as_second();
        let signature = acquaint_connector::sign(preset, SECRET, &url, body.as_bytes(), now);
        let mut request = server.http().post(&url).header("x-shopify-topic", "orders/updated");
        for (name, value) in signature.unwrap() {
            request = request.header(name, value);
        }
        let response = request.body(body).send().await.unwrap();
        assert!(response.status().is_success(), "{webhook}: {:?}", response.text().await);
    }
}

async fn read(server: &Server, path: &str) -> Value {
    let (status, body) = server.get(&format!("{path}?consistency=strong")).await;
    assert_eq!(status, 200, "{path}: {body}");
    body
}

/// The profile, and the parts of its story.
async fn customer(server: &Server) -> Value {
    let mut all = json!({"profile": read(server, PROFILE).await});
    for part in ["orders", "matters", "conversations"] {
        all[part] = read(server, &format!("{PROFILE}/{part}")).await[part].take();
    }
    all
}

fn assert_right(customer: &Value) {
    let expected = json!({
        "/profile/traits/firstName": "Ada",
        "/profile/traits/nickname": "addy",
        "/profile/consents/0/purpose": "email_marketing",
        "/profile/consents/0/granted": true,
        "/profile/consents/1/purpose": "whatsapp_marketing",
        "/profile/consents/1/granted": false,
        "/profile/orders/USD/orders": 1,
        "/profile/orders/USD/revenue": "80.00",
        "/profile/orders/USD/refunded": "20.00",
        "/profile/events/Payment Charged": 1,
        "/profile/events/Subscription Started": 1,
        "/orders/0/state": "partially_refunded",
        "/orders/0/refunded": "20.00",
        "/orders/0/parcels/0/number": "JD01",
        "/orders/1/state": "cancelled",
        "/orders/2": null,
        "/matters/0/waitingSince": "2025-03-03T11:00:00.000Z",
        "/matters/0/words/1/side": "bot",
        "/matters/0/words/2": null,
        "/matters/1/state": "closed",
        "/matters/1/words/1/side": "agent",
        "/matters/2": null,
        "/conversations/0/channel": "whatsapp",
        "/conversations/0/words/0/side": "customer",
        "/conversations/1": null,
    });
    for (pointer, value) in expected.as_object().unwrap() {
        let found = customer.pointer(pointer).unwrap_or(&Value::Null);
        assert_eq!(found, value, "{pointer} of {customer}");
    }
}

#[tokio::test]
async fn five_systems_give_one_profile_in_any_order() {
    let in_order = webhooks();
    let server = receive(&in_order).await;
    let expected = customer(&server).await;
    assert_right(&expected);
    for id in ["shopify:7", "stripe:cus_1", "zendesk:900", "whatsapp:US.1"] {
        let found = read(&server, &format!("/v1/profiles/vendor_id:{id}")).await;
        assert_eq!(found["id"], expected["profile"]["id"], "{id}");
    }
    let context = read(&server, &format!("{PROFILE}/context")).await.to_string();
    for words in ["Ada Hale", "The lid leaks", "JD01", "whatsapp marketing: refused", "nps: last 3"]
    {
        assert!(context.contains(words), "{words} is missing: {context}");
    }

    let backwards: Vec<Value> = in_order.iter().rev().cloned().collect();
    let twice = [in_order, backwards.clone()].concat();
    for other in [backwards, stream::shuffled(&twice, 1)] {
        assert_eq!(customer(&receive(&other).await).await, expected);
    }
}

#[tokio::test]
async fn an_imported_history_does_not_count_twice() {
    let server = receive(&webhooks()).await;
    for (name, rows) in [("orders.csv", ORDERS_EXPORT), ("tickets.csv", TICKETS_EXPORT)] {
        let path = server.dir().join(name);
        std::fs::write(&path, rows).unwrap();
        let arguments = ["import", path.to_str().unwrap(), "--auto", "--timezone", "UTC"];
        run_command(&server, &arguments).unwrap();
    }
    assert_right(&customer(&server).await);
}

#[tokio::test]
async fn money_that_never_moved_is_in_no_total() {
    let refund = |status: &str| {
        let money = json!({"kind": "refund", "status": status, "amount": "30.00"});
        json!({"id": 1, "created_at": time(2), "transactions": [money]})
    };
    let removal = json!({"id": 2, "created_at": time(2), "refund_line_items": [{"quantity": 1}]});
    let states = [
        (1, "authorized", json!({})),
        (1, "expired", json!({})),
        (2, "pending", json!({})),
        (2, "paid", json!({"current_total_price": "40.00", "refunds": [removal]})),
        (3, "paid", json!({"refunds": [refund("pending")]})),
        (3, "paid", json!({"refunds": [refund("failure")]})),
    ];
    let mut webhooks = states.map(|(id, status, change)| {
        let mut order = shopify().remove(0);
        order.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        (order["id"], order["name"]) = (json!(id), json!(format!("#{id}")));
        order["financial_status"] = json!(status);
        json!({"preset": "shopify", "body": order})
    });
    for _ in 0..2 {
        let totals = &read(&receive(&webhooks).await, PROFILE).await["orders"]["USD"];
        assert_eq!([&totals["revenue"], &totals["refunded"]], ["120.00", "0.00"], "{totals}");
        webhooks.reverse();
    }
}

#[tokio::test]
async fn an_erasure_takes_revoked_tickets_unless_they_can_be_of_another() {
    for (email, is_kept) in [(EMAIL, false), ("bob@example.com", true)] {
        let mut user = zendesk().remove(0);
        user["detail"]["email"] = json!(email);
        let server = receive(&webhooks()).await;
        deliver(&server, &[json!({"preset": "zendesk", "body": user})]).await;
        run_command(&server, &["facts", "add", "revoke", "zendesk", "--reason", "leak"]).unwrap();
        run_command(&server, &["erase", "email:ada@example.com", "--yes", "--wait"]).unwrap();
        deliver(&server, &webhooks()).await;
        let export = String::from_utf8(server.export().await).unwrap();
        assert_eq!(export.contains("The lid leaks"), is_kept, "{export}");
    }
}
