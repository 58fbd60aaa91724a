//! The processor time of a webhook, beside that of a single message with the same event.
//!
//! - Both take turns on one node. A turn has one request for each of its own customers, and its
//!   time counts until the node is idle. The first round creates the customers, and does not count.
//! - The bodies have unused members up to the size of real ones.

use std::time::{SystemTime, UNIX_EPOCH};

use acquaint_bench::{BenchError, HttpSession, post_request};
use acquaint_testing::{ServerOptions, TOKEN, binary};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::backlog::Reading;
use super::contender::reason;
use super::ingests::SINGLES_CONNECTIONS;
use super::node::Node;
use super::options::{CACHE_BYTES, Options};
use super::results::Spread;
use crate::nodes;

const HOST: &str = "localhost";
const SECRET: &str = "the-secret-of-the-benchmark";
const CONNECTORS: &str = r#"connector = [
  { name = "stripe", preset = "stripe", secret = "the-secret-of-the-benchmark" },
  { name = "shopify", preset = "shopify", secret = "the-secret-of-the-benchmark" },
]"#;
const TIME: &str = "2025-03-01T09:00:00Z";
const TIME_SECONDS: u64 = 1_740_819_600;

/// A webhook of a system, and the event that its preset makes of it.
struct Case {
    preset: &'static str,
    event: &'static str,
    body_bytes: usize,
    body: fn(&Purchase) -> Value,
    properties: fn(&Purchase) -> Value,
}

const CASES: [Case; 2] = [
    Case {
        preset: "stripe",
        event: "Payment Charged",
        body_bytes: 3_000,
        body: Purchase::stripe_event,
        properties: Purchase::payment,
    },
    Case {
        preset: "shopify",
        event: "Order Completed",
        body_bytes: 7_500,
        body: Purchase::shopify_order,
        properties: Purchase::order,
    },
];

#[derive(Clone, Copy, Debug)]
enum Route {
    Single,
    Webhook,
}

struct Purchase {
    id: String,
    customer: String,
    email: String,
}

impl Purchase {
    fn new(case: &Case, route: Route, number: usize, round: usize) -> Self {
        let customer = format!("{}-{route:?}-{number}", case.preset);
        let email = format!("{customer}@example.com");
        Self { id: format!("{customer}-{round}"), customer, email }
    }

    fn stripe_event(&self) -> Value {
        let charge = json!({
            "id": self.id, "created": TIME_SECONDS, "customer": self.customer,
            "receipt_email": self.email, "captured": true, "amount": 4950, "currency": "usd",
        });
        json!({"id": self.id, "type": "charge.succeeded", "data": {"object": charge}})
    }

    fn payment(&self) -> Value {
        json!({"payment_id": self.id, "amount": 49.5, "currency": "USD"})
    }

    /// The record of the customer is a second message: a duplicate after the first round.
    fn shopify_order(&self) -> Value {
        json!({
            "id": self.id, "name": self.id, "created_at": TIME, "financial_status": "paid",
            "total_price": "49.50", "currency": "USD",
            "customer": {"id": self.customer, "email": self.email, "updated_at": TIME},
            "line_items": [{"title": "Kettle", "price": "49.50", "quantity": 1}],
        })
    }

    fn order(&self) -> Value {
        json!({
            "order_id": self.id, "revenue": 49.5, "currency": "USD", "payment_status": "paid",
            "products": [{"name": "Kettle", "price": "49.50", "quantity": 1}],
        })
    }
}

impl Case {
    fn single(&self, purchase: &Purchase) -> Vec<u8> {
        let message = json!({
            "messageId": purchase.id, "userId": purchase.customer, "timestamp": TIME,
            "event": self.event, "properties": (self.properties)(purchase),
            "context": {"traits": {"email": purchase.email}},
        });
        post_request(HOST, "/v1/track", Some(TOKEN), message.to_string().as_bytes())
    }

    fn webhook(&self, purchase: &Purchase) -> Result<Vec<u8>, String> {
        let mut body = (self.body)(purchase);
        let unused = json!({"presentment_amount": "0.00", "currency_code": "USD", "note": null});
        let missing = self.body_bytes.saturating_sub(body.to_string().len());
        let count = missing / unused.to_string().len();
        body["unused"] = vec![unused; count].into();
        let body = body.to_string();

        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs() as i64;
        let signature = acquaint_connector::sign(self.preset, SECRET, "", body.as_bytes(), now)
            .map_err(|error| error.to_string())?;
        let mut lines = vec![
            format!("POST /v1/connectors/tests/{} HTTP/1.1", self.preset),
            format!("host: {HOST}"),
            format!("content-length: {}", body.len()),
            "content-type: application/json".to_owned(),
            "x-shopify-topic: orders/updated".to_owned(),
        ];
        lines.extend(signature.iter().map(|(name, value)| format!("{name}: {value}")));
        Ok(format!("{}\r\n\r\n{body}", lines.join("\r\n")).into_bytes())
    }

    /// The microseconds of the processor for each request of a turn.
    async fn turn(
        &self,
        node: &Node,
        options: &Options,
        route: Route,
        round: usize,
    ) -> Result<f64, String> {
        let mut shares = vec![Vec::new(); SINGLES_CONNECTIONS];
        for number in 0..options.profiles {
            let purchase = Purchase::new(self, route, number, round);
            shares[number % SINGLES_CONNECTIONS].push(match route {
                Route::Single => self.single(&purchase),
                Route::Webhook => self.webhook(&purchase)?,
            });
        }
        let begun = Reading::of(node.server.pid())?;
        send(node, shares).await.map_err(reason)?;
        let used = node.idle(options.time).await?.used.saturating_sub(begun.used);
        check_stored(node, &Purchase::new(self, route, 0, round)).await?;
        Ok(used.as_micros() as f64 / options.profiles as f64)
    }
}

/// Sends each list of requests on a connection of its own.
async fn send(node: &Node, shares: Vec<Vec<Vec<u8>>>) -> Result<(), BenchError> {
    let mut connections = JoinSet::new();
    for requests in shares {
        let mut session = HttpSession::new(node.target.node_of(0));
        connections.spawn(async move {
            for request in requests {
                session.send(&request).await?;
            }
            Ok::<(), BenchError>(())
        });
    }
    connections.join_all().await.into_iter().collect()
}

/// An ignored event is acknowledged too, and would be cheap.
async fn check_stored(node: &Node, purchase: &Purchase) -> Result<(), String> {
    let path = format!("/v1/profiles/email:{}/timeline?limit=100", purchase.email);
    let (_, timeline) = node.server.get(&path).await;
    match timeline.to_string().contains(&purchase.id) {
        true => Ok(()),
        false => Err(format!("cannot find the purchase {}: {timeline}", purchase.id)),
    }
}

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let configuration = ServerOptions { workspace: CONNECTORS, ..nodes::options(CACHE_BYTES) };
    let node = Node::start_with(&binary(), &configuration).await?;
    println!("| preset | bytes | webhook, µs | single, µs | ratio | lowest | highest |");
    println!("|---|--:|--:|--:|--:|--:|--:|");
    for case in &CASES {
        let (mut webhooks, mut singles, mut ratios) = (Vec::new(), Vec::new(), Vec::new());
        for round in 0..=options.rounds {
            let single = case.turn(&node, options, Route::Single, round).await?;
            let webhook = case.turn(&node, options, Route::Webhook, round).await?;
            webhooks.push(webhook);
            singles.push(single);
            ratios.push(webhook / single);
        }
        let counted = |rounds: &[f64]| Spread::of(&rounds[1..]).ok_or("no round was measured");
        let (webhook, single) = (counted(&webhooks)?.median, counted(&singles)?.median);
        let Spread { median, min, max } = counted(&ratios)?;
        println!(
            "| {} | {} | {webhook:.0} | {single:.0} | {median:.2} | {min:.2} | {max:.2} |",
            case.preset, case.body_bytes
        );
    }
    Ok(())
}
