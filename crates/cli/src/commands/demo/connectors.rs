//! The part of the demo that arrives as webhooks: a purchase, its payment, a ticket and an opt-out.
//!
//! The bodies have the forms of their systems and are signed as these would. None has a login.

use std::net::SocketAddr;

use acquaint_node::config::WorkspaceConfig;
use acquaint_sample::Showcase;
use anyhow::{Context, ensure};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

/// Each connector has the name of its preset.
const PRESETS: [&str; 4] = ["shopify", "stripe", "zendesk", "twilio"];
/// It protects nothing: the node of the demo has no keys.
const SECRET: &str = "the-signing-secret-of-the-demo";
/// The age of the order at the end of the sample.
const AGE: SignedDuration = SignedDuration::from_hours(12 * 24);
/// A key of the customer that only a connector has sent.
pub(super) const KEY: &str = "vendor_id:zendesk:900";

struct Webhook {
    preset: &'static str,
    body: String,
}

impl Webhook {
    fn json(preset: &'static str, body: &Value) -> Self {
        Self { preset, body: body.to_string() }
    }
}

fn url(node: &str, preset: &str) -> String {
    format!("{node}/v1/connectors/default/{preset}")
}

/// The default workspace with the connectors. The shop has the last word on an email address.
pub(super) fn workspace(address: SocketAddr) -> anyhow::Result<WorkspaceConfig> {
    let node = format!("http://{address}");
    let connectors = PRESETS.map(|preset| {
        json!({"name": preset, "preset": preset, "secret": SECRET, "url": url(&node, preset)})
    });
    let rules = json!({"email": {"sources": ["shopify"], "ignore_empty": true}});
    let workspace = json!({"name": "default", "connector": connectors, "trait_rules": rules});
    Ok(serde_json::from_value(workspace)?)
}

/// Sends the webhooks about a customer to the node at this URL. Returns their number.
pub(super) async fn send(node: &str, customer: &Showcase, end: Timestamp) -> anyhow::Result<usize> {
    let value_of = |prefix| customer.keys.iter().find_map(|key| key.strip_prefix(prefix));
    let email = value_of("email:").context("the customer has no email address")?.to_lowercase();
    let phone = value_of("phone:").context("the customer has no phone number")?;
    let mut webhooks = Vec::from(purchase(&email, end - AGE));
    webhooks.extend(ticket(&email, end - AGE / 2));
    webhooks.push(opt_out(phone));

    let http = reqwest::Client::builder().no_proxy().build()?;
    for Webhook { preset, body } in &webhooks {
        let (url, now) = (url(node, preset), Timestamp::now().as_second());
        let mut request = match *preset {
            "shopify" => http.post(&url).header("x-shopify-topic", "orders/updated"),
            _ => http.post(&url),
        };
        for (name, value) in acquaint_connector::sign(preset, SECRET, &url, body.as_bytes(), now)? {
            request = request.header(name, value);
        }
        let status = request.body(body.clone()).send().await?.status();
        ensure!(status.is_success(), "the connector {preset} answered with {status}");
    }
    Ok(webhooks.len())
}

fn purchase(email: &str, placed: Timestamp) -> [Webhook; 2] {
    let after = |hours| (placed + SignedDuration::from_hours(hours)).to_string();
    let order = json!({
        "id": 5001, "name": "#1001", "created_at": after(0), "financial_status": "paid",
        "total_price": "49.00", "currency": "USD",
        "customer": {"id": 7001, "email": email, "updated_at": after(0)},
        "line_items": [{"title": "Water filter", "price": "49.00", "quantity": 1}],
        "fulfillments": [{
            "id": 6001, "status": "success", "shipment_status": "delivered",
            "created_at": after(20), "updated_at": after(70),
            "tracking_company": "Parcel Express", "tracking_numbers": ["PX20C4A1B7"],
        }],
    });
    let charge = json!({
        "id": "ch_1", "created": placed.as_second(), "customer": "cus_1", "receipt_email": email,
        "captured": true, "amount": 4900, "currency": "usd",
    });
    let payment = json!({"id": "evt_1", "type": "charge.succeeded", "data": {"object": charge}});
    [Webhook::json("shopify", &order), Webhook::json("stripe", &payment)]
}

fn ticket(email: &str, opened: Timestamp) -> [Webhook; 4] {
    let after = |minutes| (opened + SignedDuration::from_mins(minutes)).to_string();
    let event = |name: &str, minutes, detail: &Value, event: Value| {
        let body = json!({
            "id": name, "type": format!("zen:event-type:{name}"), "time": after(minutes),
            "detail": detail, "event": event,
        });
        Webhook::json("zendesk", &body)
    };
    let user = json!({"id": "900", "role": "end-user", "email": email});
    let ticket = json!({
        "id": "501", "requester_id": "900", "created_at": after(0), "via": {"channel": "mail"},
        "subject": "Care of the water filter", "description": "Can I store the filter in frost?",
    });
    let reply = json!({
        "body": "No, frost breaks its fibres. Please keep it indoors.", "is_public": true,
        "author": {"id": "5", "is_staff": true, "name": "Miguel"},
    });
    [
        event("user.created", 0, &user, json!({})),
        event("ticket.created", 0, &ticket, json!({})),
        event("ticket.comment_added", 25, &ticket, json!({"comment": reply})),
        event(
            "ticket.status_changed",
            26,
            &ticket,
            json!({"previous": "NEW", "current": "SOLVED"}),
        ),
    ]
}

fn opt_out(phone: &str) -> Webhook {
    let digits: String = phone.chars().filter(char::is_ascii_digit).collect();
    let body = format!("MessageSid=SM1&SmsStatus=received&From=%2B{digits}&Body=STOP");
    Webhook { preset: "twilio", body }
}
