//! `kill -9` at random moments under load.
//!
//! - After a restart, every acknowledged message is there once. A message with a lost response is
//!   there once or not at all, and sending it again is safe.
//! - A lookup after an acknowledgement counts exactly the acknowledged messages.
//! - At the end, the export equals that of a node that was never killed, byte for byte.
//!
//! `ACQUAINT_TEST_KILL_ROUNDS` sets the number of rounds (`make kill-long`),
//! `ACQUAINT_TEST_KILL_SEED` repeats a run.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, assert_same_bytes,
    export_without_sequences, import, number_from, seed_from, sized, stream,
};
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

const WRITERS: usize = 6;
const USERS_PER_WRITER: usize = 8;

/// A client with users of its own, so that it knows the expected result of a lookup.
struct Writer {
    number: usize,
    rng: ChaCha8Rng,
    http: reqwest::Client,
    base: String,
    /// All sent messages, in order.
    sent: Vec<Value>,
    /// The batch without an acknowledgement.
    in_doubt: Vec<Value>,
    /// The number of acknowledged messages, by user.
    acknowledged: BTreeMap<usize, u64>,
}

impl Writer {
    fn new(number: usize, seed: u64, base: String) -> Self {
        Self {
            number,
            rng: ChaCha8Rng::seed_from_u64(seed.wrapping_add(number as u64)),
            http: acquaint_testing::client_builder().build().unwrap(),
            base,
            sent: Vec::new(),
            in_doubt: Vec::new(),
            acknowledged: BTreeMap::new(),
        }
    }

    /// Sends messages and looks users up until the node stops responding.
    async fn run(mut self) -> Self {
        loop {
            if self.in_doubt.is_empty() {
                self.in_doubt = self.next_batch();
                self.sent.extend(self.in_doubt.iter().cloned());
            }
            if !self.settle().await {
                return self;
            }
            let user = self.rng.random_range(0..USERS_PER_WRITER);
            if self.acknowledged.contains_key(&user) {
                match self.counted(user).await {
                    None => return self,
                    Some(seen) => assert_eq!(seen, self.acknowledged[&user], "{}", self.user(user)),
                }
            }
        }
    }

    /// Sends the pending batch until it is acknowledged. Returns false if the node stops
    /// responding.
    async fn settle(&mut self) -> bool {
        let body = json!({ "batch": self.in_doubt });
        loop {
            let request = self.http.post(format!("{}/v1/batch", self.base));
            let request = request.basic_auth(WRITE_KEY_SERVER, Some("")).json(&body);
            let Ok(answer) = request.send().await else {
                return false;
            };
            let status = answer.status().as_u16();
            let Ok(text) = answer.text().await else {
                return false;
            };
            match status {
                200 => return self.acknowledge(&text),
                429 | 503 => tokio::time::sleep(Duration::from_millis(20)).await,
                _ => panic!("{status}: {text}"),
            }
        }
    }

    fn acknowledge(&mut self, answer: &str) -> bool {
        let answer: Value = serde_json::from_str(answer).unwrap();
        let verdicts = answer["verdicts"].as_array().unwrap();
        assert_eq!(verdicts.len(), self.in_doubt.len());
        for verdict in verdicts {
            let word = verdict["verdict"].as_str().unwrap();
            assert!(matches!(word, "accepted" | "duplicate"), "{answer}");
        }
        for message in std::mem::take(&mut self.in_doubt) {
            *self.acknowledged.entry(user_of(&message)).or_default() += 1;
        }
        true
    }

    /// The number of events in a user's profile; `None` if the node does not respond.
    async fn counted(&self, user: usize) -> Option<u64> {
        let url = format!("{}/v1/profiles/user_id:{}?fields=events", self.base, self.user(user));
        let answer = self.http.get(&url).bearer_auth(TOKEN).send().await.ok()?;
        let status = answer.status().as_u16();
        let text = answer.text().await.ok()?;
        assert_eq!(status, 200, "{url}: {text}");
        let body: Value = serde_json::from_str(&text).unwrap();
        let counts = body["events"].as_object().unwrap();
        Some(counts.values().map(|count| count.as_u64().unwrap()).sum())
    }

    /// Checks the profiles after a restart: all acknowledged messages are counted, and any number
    /// of the pending ones.
    async fn check(&self) {
        for (user, acknowledged) in &self.acknowledged {
            let seen = self.counted(*user).await.expect("the node is up");
            let doubtful = self.in_doubt.iter().filter(|message| user_of(message) == *user);
            let most = acknowledged + doubtful.count() as u64;
            let user = self.user(*user);
            assert!(
                (*acknowledged..=most).contains(&seen),
                "{user}: {acknowledged} acknowledged, at most {most} sent, {seen} there"
            );
        }
    }

    fn user(&self, user: usize) -> String {
        format!("u-{}-{user}", self.number)
    }

    fn next_batch(&mut self) -> Vec<Value> {
        let size = self.rng.random_range(1..=12);
        (0..size).map(|place| self.next_message(place)).collect()
    }

    /// An event of a random user, with one of three sets of identifiers. Its time comes from its
    /// number, so that no result depends on the time of the test.
    fn next_message(&mut self, place: usize) -> Value {
        let user = self.rng.random_range(0..USERS_PER_WRITER);
        let number = self.sent.len() + place;
        let second = number % 60;
        let day = 1 + number / 60 % 28;
        let mut message = json!({
            "type": "track",
            "event": format!("Counted {}", number % 5),
            "messageId": format!("m-{}-{number}", self.number),
            "timestamp": format!("2026-01-{day:02}T10:00:{second:02}.000Z"),
            "userId": self.user(user),
            "properties": { "number": number, "writer": self.number, "user": user },
        });
        let email = format!("{}@example.com", self.user(user));
        match self.rng.random_range(0..3) {
            0 => message["context"] = json!({ "traits": { "email": email } }),
            1 => message["anonymousId"] = json!(format!("a-{}-{user}", self.number)),
            _ => {}
        }
        message
    }
}

fn user_of(message: &Value) -> usize {
    usize::try_from(message["properties"]["user"].as_u64().unwrap()).unwrap()
}

/// Loads the node, kills it at a random moment, and starts it again.
async fn round(
    server: &mut Server,
    writers: Vec<Writer>,
    rng: &mut ChaCha8Rng,
) -> (Vec<Writer>, Duration) {
    let tasks: Vec<_> = writers.into_iter().map(|writer| tokio::spawn(writer.run())).collect();
    tokio::time::sleep(Duration::from_millis(rng.random_range(20..400))).await;
    server.kill_nine();
    let mut writers = Vec::new();
    for task in tasks {
        writers.push(task.await.unwrap());
    }
    // One in four times, the node is killed again during its recovery.
    if rng.random_ratio(1, 4) {
        server.spawn();
        tokio::time::sleep(Duration::from_millis(rng.random_range(1..120))).await;
        server.kill_nine();
    }
    let begun = Instant::now();
    server.restart().await;
    (writers, begun.elapsed())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_acknowledged_is_lost_or_doubled() {
    let rounds = number_from("ACQUAINT_TEST_KILL_ROUNDS").unwrap_or(sized(15, 50));
    let seed = seed_from("ACQUAINT_TEST_KILL_SEED");
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let mut server = Server::start(&ServerOptions::default()).await;
    let new_writer = |number| Writer::new(number, seed, server.url(""));
    let mut writers: Vec<Writer> = (0..WRITERS).map(new_writer).collect();
    let mut slowest = Duration::ZERO;
    for _ in 0..rounds {
        let (alive, restart) = round(&mut server, writers, &mut rng).await;
        writers = alive;
        slowest = slowest.max(restart);
        for writer in &writers {
            writer.check().await;
        }
    }
    for writer in &mut writers {
        assert!(writer.in_doubt.is_empty() || writer.settle().await);
        writer.check().await;
    }
    server.assert_no_panic();
    let killed = server.export().await;
    drop(server);

    let sent: Vec<Value> = writers.iter().flat_map(|writer| writer.sent.clone()).collect();
    println!("{rounds} kills, {} messages, slowest restart {slowest:?}", sent.len());
    let lines = String::from_utf8_lossy(&killed).into_owned();
    let stored = lines.lines().filter(|line| line.starts_with(r#"{"interaction""#)).count();
    assert_eq!(stored, sent.len(), "every message once");
    let unharmed = Server::start(&ServerOptions::default()).await;
    let how = ImportOptions { batch_messages: 500, in_flight: 4 };
    import(&unharmed, &stream::shuffled(&sent, seed), how).await;
    let [expected, found] = [unharmed.export().await, killed].map(export_without_sequences);
    assert_same_bytes(&expected, &found, "killed, against never killed");
}
