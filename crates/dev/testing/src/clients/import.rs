//! Imports messages as a bulk importer does: in batches, with several requests in flight.
//!
//! - A batch has at most [`ImportOptions::batch_messages`] messages and stays below the size limit
//!   of a request body.
//! - 429 and 503 are retried, as an SDK does. Any other status than 200 fails the test.

use std::time::Duration;

use futures::stream::{self, StreamExt};
use serde_json::{Value, json};

use crate::nodes::{Server, WRITE_KEY_SERVER};

const BATCH_BYTES_MAX: usize = 480_000;
const TRIES_MAX: u32 = 200;

/// The settings of [`import`].
#[derive(Clone, Copy, Debug)]
pub struct ImportOptions {
    /// Messages per request.
    pub batch_messages: usize,
    /// Concurrent requests.
    pub in_flight: usize,
}

/// Sends all messages and returns their verdicts, in the order of `messages`.
pub async fn import(server: &Server, messages: &[Value], how: ImportOptions) -> Vec<String> {
    let batches = batches(messages, how.batch_messages);
    let answers = stream::iter(batches.into_iter().map(|batch| send(server, batch)));
    let verdicts: Vec<Vec<String>> = answers.buffered(how.in_flight).collect().await;
    verdicts.into_iter().flatten().collect()
}

fn batches(messages: &[Value], batch_messages: usize) -> Vec<Vec<Value>> {
    let mut batches = Vec::new();
    let mut batch = Vec::new();
    let mut bytes = 0;
    for message in messages {
        let size = message.to_string().len() + 1;
        if batch.len() == batch_messages || bytes + size > BATCH_BYTES_MAX {
            batches.push(std::mem::take(&mut batch));
            bytes = 0;
        }
        bytes += size;
        batch.push(message.clone());
    }
    if !batch.is_empty() {
        batches.push(batch);
    }
    batches
}

async fn send(server: &Server, batch: Vec<Value>) -> Vec<String> {
    let count = batch.len();
    let body = json!({ "batch": batch });
    for _ in 0..TRIES_MAX {
        let request = server
            .http()
            .post(server.url("/v1/batch"))
            .basic_auth(WRITE_KEY_SERVER, Some(""))
            .json(&body);
        let answer = request.send().await.expect("the server responds");
        let status = answer.status().as_u16();
        let text = answer.text().await.expect("the answer is text");
        if status == 429 || status == 503 {
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        }
        assert_eq!(status, 200, "{text}");
        let answer: Value = serde_json::from_str(&text).expect("the answer is JSON");
        let verdicts = answer["verdicts"].as_array().expect("a verdict per message");
        assert_eq!(verdicts.len(), count, "a verdict per message");
        let word =
            |verdict: &Value| verdict["verdict"].as_str().expect("a verdict is text").to_owned();
        return verdicts.iter().map(word).collect();
    }
    panic!("a batch was refused {TRIES_MAX} times");
}
