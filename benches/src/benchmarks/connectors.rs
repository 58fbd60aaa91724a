//! The processor time of a webhook, beside that of a single message with the same event.
//!
//! - Both take turns on one node. A turn has one request for each of its own customers, and its
//!   time counts until the node is idle. The first round creates the customers, and does not count.
//! - The bodies have unused members up to the size of real ones.

use std::time::{SystemTime, UNIX_EPOCH};

use acquaint_bench::{Expect, HttpOperation, HttpSession, post_request};
use acquaint_testing::{ServerOptions, TOKEN, binary};
use serde_json::{Value, json};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::options::{CACHE_BYTES, Options, ingest_connections};
use crate::results::row::{Figure, NODE, Row};
use crate::servers::backlog::Reading;
use crate::servers::node::{Node, call_all};
use crate::servers::nodes;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "connectors",
    heading: "Connectors",
    note: "The processor time of a webhook until the node is idle, beside that of a single message \
           with the same event. A turn has a tenth as many requests as there are profiles.",
    parts: || names(CASES.map(|case| case.preset)),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The profiles of the usual population for each request of a turn.
const SMALLER: usize = 10;
const CONNECTIONS: usize = ingest_connections(1);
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
        let mut shares = vec![Vec::new(); CONNECTIONS];
        for number in 0..options.profiles {
            let purchase = Purchase::new(self, route, number, round);
            let request = match route {
                Route::Single => self.single(&purchase),
                Route::Webhook => self.webhook(&purchase)?,
            };
            shares[number % CONNECTIONS].push(HttpOperation::new(request, Expect::Anything));
        }
        let begun = Reading::of(node.server.pid())?;
        let session = |share| (HttpSession::new(node.target.node_of(0)), share);
        call_all(shares.into_iter().map(session)).await?;
        let idle = node.idle(options.time).await?;
        check_stored(node, &Purchase::new(self, route, 0, round)).await?;
        Ok(idle.micros_each_since(begun, options.profiles as u64))
    }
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

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options.smaller(SMALLER);
    let configuration = ServerOptions { workspace: CONNECTORS, ..nodes::options(CACHE_BYTES) };
    let node = Node::start_with(&binary(), &configuration).await?;
    for case in CASES.iter().filter(|case| bench.wants(case.preset)) {
        let (mut webhooks, mut singles) = (Vec::new(), Vec::new());
        for round in 0..=options.rounds {
            singles.push(case.turn(&node, &options, Route::Single, round).await?);
            webhooks.push(case.turn(&node, &options, Route::Webhook, round).await?);
        }
        let figures = vec![
            Figure::new(NODE, webhooks.split_off(1)),
            Figure::new("a single message", singles.split_off(1)),
        ];
        let title = format!("a webhook of {} with {} bytes", case.preset, case.body_bytes);
        bench.record(Row::of(case.preset, &title, "µs", figures));
    }
    Ok(())
}
