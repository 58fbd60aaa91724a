//! A client that writes and reads at every consistency level.
//!
//! A write is repeated on other nodes until it is acknowledged, as clients do. It takes effect
//! once.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_api::Position;
use acquaint_history::{Outcome, SetInput, SetOutput, Stepped};
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::observations::{CUSTOMERS, Key, Observations, ReadResult};
use crate::nodes::{TOKEN, WRITE_KEY_SERVER};

/// The request timeout. A write may still take effect after it.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
const RETRY_PAUSE: Duration = Duration::from_millis(20);
/// The consistency of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Strong,
    Session,
    Local,
    Bounded(Duration),
}

/// A client with a session.
pub struct Observer {
    number: u64,
    rng: ChaCha8Rng,
    http: reqwest::Client,
    nodes: Vec<String>,
    observations: Arc<Observations>,
    /// The position that the session has written or read.
    position: Position,
}

/// An HTTP response.
#[derive(Debug)]
struct Response {
    status: u16,
    /// The `Acquaint-Position` header of a read.
    position: Option<Position>,
    body: Value,
}

impl Observer {
    /// A client of the nodes at `nodes` (`http://host:port`).
    pub fn new(
        number: u64,
        seed: u64,
        nodes: Vec<String>,
        observations: Arc<Observations>,
    ) -> Self {
        let http = crate::client_builder().timeout(REQUEST_TIMEOUT).build();
        Self {
            number,
            rng: ChaCha8Rng::seed_from_u64(seed.wrapping_add(number)),
            http: http.expect("a client can be built"),
            nodes,
            observations,
            position: Position::default(),
        }
    }

    /// Writes and reads until `stop` is set. A pending write is then retried for up to `patience`.
    pub async fn run(mut self, stop: Arc<AtomicBool>, patience: Duration) {
        while !stop.load(Ordering::Relaxed) {
            match self.rng.random_range(0..8) {
                0..3 => self.write(&stop, patience).await,
                3..5 => self.read(Level::Strong).await,
                5 => self.read(Level::Session).await,
                6 => self.read(Level::Local).await,
                _ => {
                    let bound = Duration::from_millis(self.rng.random_range(500..3_000));
                    self.read(Level::Bounded(bound)).await;
                }
            }
        }
    }

    async fn write(&mut self, stop: &AtomicBool, patience: Duration) {
        let index = self.rng.random_range(0..CUSTOMERS);
        let (customer, number) = self.observations.next_message(index);
        let id = format!("m-{customer}-{number}");
        let message = json!({
            "type": "track", "event": "Seen", "messageId": id,
            "userId": customer, "anonymousId": format!("a-{customer}-{number}"),
            "timestamp": "2026-01-01T10:00:00.000Z",
        });
        self.observations.send(&id);
        let begun = self.observations.begin(self.number, &customer, SetInput::Add(number));
        let mut stopped_at: Option<Instant> = None;
        loop {
            if let Some(position) = self.try_write(&message).await {
                self.observations.end(begun, |_| Outcome::Done(SetOutput::Added));
                self.observations.acknowledge(&customer, number, &id);
                self.position.merge(&position);
                self.observations.step(
                    self.number,
                    &customer,
                    |_| Stepped::Wrote(number),
                    &position,
                );
                return;
            }
            if stop.load(Ordering::Relaxed)
                && stopped_at.get_or_insert_with(Instant::now).elapsed() > patience
            {
                return;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    async fn try_write(&mut self, message: &Value) -> Option<Position> {
        let url = format!("{}/v1/batch", self.any_node());
        let request = self.http.post(url).basic_auth(WRITE_KEY_SERVER, Some(""));
        let request = request.json(&json!({ "batch": [message] }));
        let response = self.send("write", request).await?;
        match response.status {
            200 => {
                let verdict = response.body["verdicts"][0]["verdict"].as_str();
                let is_accepted = matches!(verdict, Some("accepted" | "duplicate"));
                assert!(is_accepted, "{response:?}");
                let position = response.body["position"].as_str();
                let position = position.expect("an acknowledgement has a position");
                Some(position.parse().expect("a position can be parsed"))
            }
            429 | 503 => None,
            _ => panic!("{response:?}"),
        }
    }

    async fn read(&mut self, level: Level) {
        let index = self.rng.random_range(0..CUSTOMERS);
        let customer = self.observations.recent_customer(index, &mut self.rng);
        let begun_at = Instant::now();
        let begun = (level == Level::Strong)
            .then(|| self.observations.begin(self.number, &customer, SetInput::Read));
        let seen = self.try_read(level, &customer).await;
        if let Some(begun) = begun {
            self.observations.end(begun, |key| match &seen {
                Some(seen) => Outcome::Done(SetOutput::Seen(seen.of(key).clone())),
                None => Outcome::Failed,
            });
        }
        let Some(seen) = seen else { return };
        self.observations.check_sent(&customer, &seen);
        match level {
            Level::Strong | Level::Session => {
                let position = seen.position.clone().unwrap_or(self.position.clone());
                self.position.merge(&position);
                let stepped = |key: &Key| Stepped::Read(seen.of(key).clone());
                self.observations.step(self.number, &customer, stepped, &position);
            }
            Level::Bounded(bound) => {
                self.observations.check_staleness(&customer, &seen, begun_at, bound)
            }
            Level::Local => {}
        }
    }

    async fn try_read(&mut self, level: Level, customer: &str) -> Option<ReadResult> {
        let query = match level {
            Level::Strong => self.observations.strong_query().to_owned(),
            // The session has not begun.
            Level::Session if self.position.groups.is_empty() => "consistency=local".to_owned(),
            Level::Session => format!("consistency=session&after={}", self.position),
            Level::Local => "consistency=local".to_owned(),
            Level::Bounded(bound) => format!("max_staleness={}", bound.as_millis()),
        };
        let node = self.any_node();
        let url = format!(
            "{node}/v1/profiles/user_id:{customer}?fields=identifiers&interactions=100&{query}"
        );
        let request = self.http.get(url).bearer_auth(TOKEN);
        let response = self.send(level.as_str(), request).await?;
        match response.status {
            // 404: the customer has no messages yet.
            200 | 404 => Some(ReadResult::parse(customer, &response.body, response.position)),
            429 | 503 => None,
            _ => panic!("{response:?}"),
        }
    }

    /// Sends a request and counts the result; `None` if there was no response.
    async fn send(&self, what: &'static str, request: reqwest::RequestBuilder) -> Option<Response> {
        let response = Response::to(request).await;
        let status = response.as_ref().map_or(0, |response| response.status);
        self.observations.count(what, status);
        response
    }

    fn any_node(&mut self) -> String {
        self.nodes[self.rng.random_range(0..self.nodes.len())].clone()
    }
}

impl Level {
    fn as_str(self) -> &'static str {
        match self {
            Self::Strong => "strong",
            Self::Session => "session",
            Self::Local => "local",
            Self::Bounded(_) => "bounded",
        }
    }
}

impl Response {
    async fn to(request: reqwest::RequestBuilder) -> Option<Self> {
        let response = request.send().await.ok()?;
        let status = response.status().as_u16();
        let position = response.headers().get("acquaint-position").map(|position| {
            let text = position.to_str().expect("a position is text");
            text.parse().expect("a position can be parsed")
        });
        let body = response.bytes().await.ok()?;
        Some(Self { status, position, body: serde_json::from_slice(&body).unwrap_or_default() })
    }
}
