//! Loads a population. Safe to run twice, and to run again for a larger one.

use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::additions::Additions;
use super::customers::{ANCHORS, Talker};
use super::definitions::DEFINITIONS;
use super::marker::Population;
use crate::client::{HttpSession, Message, Target};
use crate::error::BenchError;

const CONNECTIONS: usize = 8;
const BATCH_MESSAGES_MAX: usize = 1_000;
/// A busy node is asked again this often.
const ATTEMPTS_MAX: usize = 200;
const PAUSE: Duration = Duration::from_millis(100);

/// The result of loading.
#[derive(Clone, Copy, Debug)]
pub struct Loaded {
    /// Messages sent, including those that the store had already.
    pub messages: usize,
    /// Time it took.
    pub took: Duration,
    /// Anchors of a customer that conversations are about, as the node reports them.
    pub anchors: usize,
}

/// Loads the customers and writes the record of the population last.
///
/// # Errors
/// A node refuses, or the store holds a population of another seed.
pub async fn load(target: &Target, population: Population) -> Result<Loaded, BenchError> {
    let begun = Instant::now();
    let found = Population::find(&mut HttpSession::new(target.node_of(0)), target).await?;
    let first = match found {
        Some(found) if found.seed != population.seed => {
            let text =
                format!("the store holds one of seed {} and not {}", found.seed, population.seed);
            return Err(BenchError::Load(text));
        }
        Some(found) => found,
        None => Population { seed: population.seed, ..Population::EMPTY },
    };
    if population.regulars > first.regulars {
        // Before the messages, so that a token without the scope for it stores nothing.
        define(target).await?;
    }
    let messages = send_all(target, Additions::new(first, population)).await?;
    let whole = Population {
        profiles: population.profiles.max(first.profiles),
        talkers: population.talkers.max(first.talkers),
        regulars: population.regulars.max(first.regulars),
        ..population
    };
    // This is a new connection: the node closes one that is idle during a long load.
    let mut session = HttpSession::new(target.node_of(0));
    let record = target.ingest_json(&json!([whole.message()]));
    send(&mut session, &record).await?;
    let anchors = match whole.talkers {
        0 => 0,
        talkers => anchors(&mut session, target, talkers - 1).await?,
    };
    Ok(Loaded { messages: messages + 1, took: begun.elapsed(), anchors })
}

/// Stores the segments and computed traits of live traffic.
async fn define(target: &Target) -> Result<(), BenchError> {
    let mut session = HttpSession::new(target.node_of(0));
    for (path, definition) in DEFINITIONS {
        let stored = send(&mut session, &target.put(path, definition)).await;
        stored.map_err(|error| BenchError::Load(format!("PUT {path}: {error}")))?;
    }
    Ok(())
}

/// Sends the messages of all customers that are not there yet.
async fn send_all(target: &Target, additions: Additions) -> Result<usize, BenchError> {
    let mut tasks = JoinSet::new();
    for connection in 0..CONNECTIONS {
        let (additions, target) = (additions.clone(), target.clone());
        tasks.spawn(async move {
            let (mut session, mut sent) = (HttpSession::new(target.node_of(connection)), 0);
            for batch in additions {
                send_messages(&mut session, &target, &batch).await?;
                sent += batch.len();
            }
            Ok::<_, BenchError>(sent)
        });
    }
    let mut sent = 0;
    while let Some(done) = tasks.join_next().await {
        sent += done??;
    }
    Ok(sent)
}

/// Sends any number of messages, in batches that a node takes.
///
/// # Errors
/// The node rejects a message, or stays busy.
pub async fn send_messages(
    session: &mut HttpSession,
    target: &Target,
    messages: &[Message],
) -> Result<(), BenchError> {
    for batch in messages.chunks(BATCH_MESSAGES_MAX) {
        send(session, &target.ingest(batch)).await?;
    }
    Ok(())
}

/// Sends a request until the node accepts it.
async fn send(session: &mut HttpSession, request: &[u8]) -> Result<(), BenchError> {
    let mut attempts = 0;
    loop {
        attempts += 1;
        match session.send(request).await {
            Ok(body) if memchr::memmem::find(&body, br#""verdict":"rejected""#).is_some() => {
                let text = String::from_utf8_lossy(&body).chars().take(400).collect();
                return Err(BenchError::Load(text));
            }
            Ok(_) => return Ok(()),
            Err(BenchError::Refused { status: 429 | 503, .. }) if attempts < ATTEMPTS_MAX => {
                tokio::time::sleep(PAUSE).await;
            }
            Err(error) => return Err(error),
        }
    }
}

/// The anchors of a customer that conversations are about. A different number means that
/// conversations would measure something else.
async fn anchors(
    session: &mut HttpSession,
    target: &Target,
    number: usize,
) -> Result<usize, BenchError> {
    let key = Talker { number }.key();
    let body = session.send(&target.get(&format!("/v1/profiles/{key}/identifiers"))).await?;
    let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
    let identifiers = answer["identifiers"].as_array().cloned().unwrap_or_default();
    let is_anchor = |identifier: &&Value| identifier["anchor"] == true;
    let anchors = identifiers.iter().filter(is_anchor).count();
    if anchors != ANCHORS {
        let text = format!("{key} has {anchors} anchors instead of {ANCHORS}: {answer}");
        return Err(BenchError::Load(text));
    }
    Ok(anchors)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_load_survives_the_end_of_an_idle_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let target = Target::new(vec![listener.local_addr().unwrap()], None, None);
        let node = tokio::spawn(async move {
            // The lookup of the record and its write. Each connection ends without notice.
            for status in ["404 Not Found", "200 OK"] {
                let (mut stream, _) = listener.accept().await.unwrap();
                assert!(stream.read(&mut [0; 4_096]).await.unwrap() > 0);
                let answer = format!("HTTP/1.1 {status}\r\ncontent-length: 2\r\n\r\n{{}}");
                stream.write_all(answer.as_bytes()).await.unwrap();
            }
        });
        let loaded = load(&target, Population::EMPTY).await;
        assert_eq!(loaded.unwrap().messages, 1);
        node.await.unwrap();
    }
}
