//! The attacks. Each runs for a given time with a bounded number of clients.

use std::future::Future;
use std::time::Duration;

use acquaint_api::limits::BATCH_MESSAGES_MAX;
use acquaint_testing::{TOKEN, client_builder};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::sockets::{hang_up, sip, trickle};
use super::target::{HUGE, Target};

/// More connections than the server accepts at a time.
const IDLE_CONNECTIONS: usize = 4_200;
/// More requests than the server works on at a time.
const SLOW_BODIES: usize = 1_100;
const SLOW_READERS: usize = 8;
const FLOODERS: usize = 16;

/// An attack on a node.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Attack {
    OneLookup,
    SixteenLookups,
    BatchLookup,
    HangUp,
    SlowHeads,
    SlowBodies,
    DurableFlood,
    FullBatches,
    SmallObjects,
    SlowExports,
}

impl Attack {
    pub(crate) const ALL: [Self; 10] = [
        Self::OneLookup,
        Self::SixteenLookups,
        Self::BatchLookup,
        Self::HangUp,
        Self::SlowHeads,
        Self::SlowBodies,
        Self::DurableFlood,
        Self::FullBatches,
        Self::SmallObjects,
        Self::SlowExports,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::OneLookup => "lookups of a huge customer",
            Self::SixteenLookups => "sixteen such lookups at once",
            Self::BatchLookup => "batch lookup of it, 20 KB",
            Self::HangUp => "lookups of clients that hang up",
            Self::SlowHeads => "unauthenticated connections",
            Self::SlowBodies => "unauthenticated slow bodies",
            Self::DurableFlood => "flood with ack=durable",
            Self::FullBatches => "the same with the largest batches",
            Self::SmallObjects => "batches of many small objects",
            Self::SlowExports => "exports that are read slowly",
        }
    }

    /// Runs the attack for about `time`.
    pub(crate) async fn run(self, target: &Target, time: Duration) {
        let address = target.server.address();
        let host = format!("Host: {address}\r\n");
        let authorized = format!("{host}Authorization: Bearer {TOKEN}\r\n\r\n");
        match self {
            Self::OneLookup => lookups(target, 1, time).await,
            Self::SixteenLookups => lookups(target, 16, time).await,
            Self::BatchLookup => batch_lookup(target).await,
            Self::HangUp => {
                let lookup = format!("GET /v1/profiles/{HUGE} HTTP/1.1\r\n{authorized}");
                let until = Instant::now() + time;
                while Instant::now() < until {
                    let after = Duration::from_millis(100);
                    let calls = (0..16).map(|_| hang_up(address, lookup.clone(), after));
                    calls.collect::<JoinSet<()>>().join_all().await;
                }
            }
            Self::SlowHeads => {
                let head = format!("GET /v1/profiles/user_id:nobody HTTP/1.1\r\n{host}X-Slow: ");
                all_for(time, (0..IDLE_CONNECTIONS).map(|_| trickle(address, head.clone()))).await;
            }
            Self::SlowBodies => {
                let head = "POST /v1/batch HTTP/1.1\r\nContent-Type: application/json\r\n";
                let head = format!("{head}Content-Length: 400000\r\n{host}\r\n");
                all_for(time, (0..SLOW_BODIES).map(|_| trickle(address, head.clone()))).await;
            }
            Self::DurableFlood => flood(target, 200, time).await,
            Self::FullBatches => flood(target, BATCH_MESSAGES_MAX, time).await,
            Self::SmallObjects => small_objects(target, time).await,
            Self::SlowExports => {
                let export = format!("GET /v1/export HTTP/1.1\r\n{authorized}");
                all_for(time, (0..SLOW_READERS).map(|_| sip(address, export.clone()))).await;
            }
        }
    }
}

/// Runs all of them at once, and drops them after `time`.
async fn all_for<F>(time: Duration, attackers: impl Iterator<Item = F>)
where
    F: Future<Output = ()> + Send + 'static,
{
    let attackers: JoinSet<()> = attackers.collect();
    // The time is usually up first.
    let _ = timeout(time, attackers.join_all()).await;
}

/// Looks the huge customer up with `clients` at a time, at least once each.
async fn lookups(target: &Target, clients: usize, time: Duration) {
    let until = Instant::now() + time;
    let clients = (0..clients).map(|_| {
        let http = client_builder().build().unwrap();
        let request = target.lookup(&http, HUGE).build().unwrap();
        async move {
            loop {
                // The status does not matter: a refusal is a defence.
                if let Ok(response) = http.execute(request.try_clone().unwrap()).await {
                    discard(response).await;
                }
                if Instant::now() >= until {
                    return;
                }
            }
        }
    });
    clients.collect::<JoinSet<()>>().join_all().await;
}

/// Looks the same customer up a thousand times in one request.
async fn batch_lookup(target: &Target) {
    let keys = vec![HUGE; 1_000];
    let url = target.server.url("/v1/profiles/lookup");
    let request = target.server.http().post(url).bearer_auth(TOKEN).json(&json!({ "keys": keys }));
    if let Ok(response) = request.send().await {
        discard(response).await;
    }
}

/// Reads a body without keeping it.
async fn discard(mut response: reqwest::Response) {
    while let Ok(Some(_)) = response.chunk().await {}
}

/// Sends new customers as fast as the node takes them, without waiting for their identity.
async fn flood(target: &Target, batch_messages: usize, time: Duration) {
    let until = Instant::now() + time;
    let flooders = (0..FLOODERS).map(|flooder| {
        let http = client_builder().build().unwrap();
        let url = target.batch(&http, &[]);
        async move {
            for round in 0.. {
                if Instant::now() >= until {
                    return;
                }
                let id = |one| format!("{batch_messages}-{flooder}-{round}-{one}");
                let batch: Vec<Value> = (0..batch_messages).map(|one| stranger(&id(one))).collect();
                let request = url.try_clone().unwrap().json(&json!({ "batch": batch }));
                if let Ok(response) = request.send().await {
                    // An invalid batch would be no flood.
                    assert!(!response.status().is_client_error(), "{response:?}");
                    discard(response).await;
                }
            }
        }
    });
    flooders.collect::<JoinSet<()>>().join_all().await;
}

/// Sends batches whose objects need far more memory than their text: in the `context` or the
/// `sentAt` that all messages share, or in each message.
async fn small_objects(target: &Target, time: Duration) {
    let objects = |count| vec![json!({"a": 0}); count];
    let page = json!({"type": "page", "userId": "nester"});
    let nested = json!({"type": "page", "userId": "nester", "properties": {"x": objects(900)}});
    let pages = vec![page; BATCH_MESSAGES_MAX];
    let bodies = [
        json!({"context": {"x": objects(400)}, "batch": pages}),
        json!({"sentAt": objects(40_000), "batch": pages}),
        json!({"batch": vec![nested; 64]}),
    ];
    let until = Instant::now() + time;
    let senders = bodies.iter().cycle().take(FLOODERS).map(|body| {
        let request = target.batch(&client_builder().build().unwrap(), &[]).json(body);
        async move {
            while Instant::now() < until {
                if let Ok(response) = request.try_clone().unwrap().send().await {
                    discard(response).await;
                }
            }
        }
    });
    senders.collect::<JoinSet<()>>().join_all().await;
}

fn stranger(id: &str) -> Value {
    json!({"type": "identify", "messageId": id, "userId": format!("stranger-{id}"),
        "anonymousId": format!("device-{id}"), "traits": {"email": format!("{id}@example.com")}})
}
