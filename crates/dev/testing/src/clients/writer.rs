//! A client that sends batches until it is stopped, and keeps a ledger of its messages.
//!
//! - A batch without an acknowledgement is sent again, to the next node if there are several.
//! - Messages, users and identifiers are drawn from a seed. Message ids are never reused.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::SentMessages;
use crate::nodes::WRITE_KEY_SERVER;

const USERS: usize = 8;
const BATCH_MESSAGES_MAX: usize = 12;
/// The request timeout: a node that has lost its disk may not respond.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_PAUSE: Duration = Duration::from_millis(10);

/// A client that sends batches.
#[derive(Debug)]
pub struct Writer {
    number: usize,
    rng: ChaCha8Rng,
    http: reqwest::Client,
    /// The addresses of the nodes. The client uses one at a time.
    nodes: Vec<String>,
    node: usize,
    messages: usize,
    pending: Vec<Value>,
    ledger: SentMessages,
}

impl Writer {
    /// A client of the nodes at `nodes` (`http://host:port`). It begins with node `number`.
    pub fn new(number: usize, seed: u64, nodes: Vec<String>) -> Self {
        let http = crate::client_builder()
            .timeout(REQUEST_TIMEOUT)
            .build()
            .expect("a client can be built");
        Self {
            number,
            rng: ChaCha8Rng::seed_from_u64(seed.wrapping_add(number as u64)),
            http,
            node: number % nodes.len(),
            nodes,
            messages: 0,
            pending: Vec::new(),
            ledger: SentMessages::default(),
        }
    }

    /// The messages of this client.
    pub fn ledger(&self) -> &SentMessages {
        &self.ledger
    }

    /// Sends batches until `stop` is set.
    pub async fn run(mut self, stop: Arc<AtomicBool>) -> Self {
        while !stop.load(Ordering::Relaxed) {
            if self.pending.is_empty() {
                self.pending = self.next_batch();
            }
            self.send_pending(&stop).await;
        }
        self
    }

    /// Sends the pending batch until it is acknowledged or `stop` is set.
    pub async fn send_pending(&mut self, stop: &AtomicBool) {
        while !self.pending.is_empty() && !stop.load(Ordering::Relaxed) {
            if !self.try_send().await {
                self.node = (self.node + 1) % self.nodes.len();
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }

    async fn try_send(&mut self) -> bool {
        let url = format!("{}/v1/batch", self.nodes[self.node]);
        let request = self.http.post(url).basic_auth(WRITE_KEY_SERVER, Some(""));
        let request = request.json(&json!({ "batch": self.pending }));
        let Ok(response) = request.send().await else {
            return false;
        };
        let status = response.status().as_u16();
        let Ok(response) = response.text().await else {
            return false;
        };
        match status {
            200 => self.acknowledge(&response),
            429 | 503 => return false,
            _ => panic!("{status}: {response}"),
        }
        true
    }

    fn acknowledge(&mut self, response: &str) {
        let response: Value = serde_json::from_str(response).expect("an response is JSON");
        let verdicts = response["verdicts"].as_array().expect("there are verdicts");
        assert_eq!(verdicts.len(), self.pending.len(), "{response}");
        for (message, verdict) in std::mem::take(&mut self.pending).iter().zip(verdicts) {
            let word = verdict["verdict"].as_str().expect("a verdict is text");
            assert!(matches!(word, "accepted" | "duplicate"), "{response}");
            self.ledger.acknowledge(id(message));
        }
    }

    fn next_batch(&mut self) -> Vec<Value> {
        let size = self.rng.random_range(1..=BATCH_MESSAGES_MAX);
        (0..size).map(|_| self.next_message()).collect()
    }

    /// An event of one of the client's users, with one of three sets of identifiers.
    fn next_message(&mut self) -> Value {
        let user = format!("u-{}-{}", self.number, self.rng.random_range(0..USERS));
        let number = self.messages;
        self.messages += 1;
        let (second, day) = (number % 60, 1 + number / 60 % 28);
        let mut message = json!({
            "type": "track",
            "event": format!("Counted {}", number % 5),
            "messageId": format!("m-{}-{number}", self.number),
            "timestamp": format!("2026-01-{day:02}T10:00:{second:02}.000Z"),
            "userId": user,
            "properties": { "number": number },
        });
        match self.rng.random_range(0..3) {
            0 => {
                let email = format!("{user}@example.com");
                message["context"] = json!({ "traits": { "email": email } });
            }
            1 => message["anonymousId"] = json!(format!("a-{user}")),
            _ => {}
        }
        self.ledger.send(id(&message));
        message
    }
}

fn id(message: &Value) -> &str {
    message["messageId"].as_str().expect("a message has an id")
}
