//! PostgreSQL, Redis and etcd as contenders of the load generator.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_bench::{
    Additions, BenchError, Customer, Ingest, Kind, Message, Pace, Plan, Population, Session,
    Talker, Work, drive, is_shared_identifier,
};
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::harness::contender::{Contender, Sample, peer_reason, reason};
use crate::harness::options::{MEMORY_BYTES, Options};
use crate::peers::{
    Etcd, EtcdSession, PeerError, PeerMessage, Postgres, PostgresSession, Redis, RedisSession,
};

const LOAD_CONNECTIONS: usize = 8;
/// The size of a value in etcd, equal to that of a message in a log.
const ETCD_VALUE_BYTES: usize = 400;

pub(crate) const POSTGRES_MERGE: &str = "PostgreSQL resolve-and-merge";
pub(crate) const POSTGRES_EQUAL: &str = "PostgreSQL with equal memory";
pub(crate) const POSTGRES_INDEXED: &str = "PostgreSQL with search indexes and equal memory";
pub(crate) const POSTGRES_CONVERSATION: &str = "PostgreSQL resolve-and-merge and join";
pub(crate) const POSTGRES_INSERT: &str = "PostgreSQL insert-only";
pub(crate) const POSTGRES_LOOKUP: &str = "PostgreSQL join";
pub(crate) const REDIS_GET: &str = "Redis GET";
pub(crate) const ETCD_PUT: &str = "etcd put";

/// A peer, or the reason why it is missing.
pub type Peer<P> = Result<P, String>;

/// A peer that is not installed is missing. Any other failure to start is an error.
pub fn if_installed<P>(started: Result<P, PeerError>) -> Result<Peer<P>, String> {
    match started {
        Ok(peer) => Ok(Ok(peer)),
        Err(error @ PeerError::Missing { .. }) => Ok(Err(error.to_string())),
        Err(error) => Err(format!("{error}\nrepair this peer, or uninstall it to run without it")),
    }
}

fn peer_error(error: impl std::fmt::Display) -> BenchError {
    BenchError::Peer(error.to_string())
}

pub(crate) fn now_millis() -> i64 {
    std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as i64
}

fn peer_message(message: &Message) -> PeerMessage {
    let json = |value: Option<String>| value.unwrap_or_default();
    let identifiers = message.identifiers().into_iter();
    PeerMessage {
        message_id: message.message_id.clone(),
        identifiers: identifiers
            .filter(|(_, value)| !is_shared_identifier(value))
            .map(|(namespace, value)| (namespace.to_owned(), value.to_owned()))
            .collect(),
        time_millis: message.timestamp.unwrap_or_else(now_millis),
        channel: message.context.channel.to_owned(),
        kind: message.kind.to_owned(),
        event: message.event.unwrap_or_default().to_owned(),
        traits: json(message.traits.as_ref().and_then(|one| serde_json::to_string(one).ok())),
        properties: json(
            message.properties.as_ref().and_then(|one| serde_json::to_string(one).ok()),
        ),
    }
}

pub fn peer_messages(messages: &[Message]) -> Vec<PeerMessage> {
    messages.iter().map(peer_message).collect()
}

/// The kinds of writes to PostgreSQL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Write {
    Insert,
    Merge,
}

pub(crate) struct PostgresWrite {
    pub(crate) session: PostgresSession,
    pub(crate) write: Write,
    /// Whether some messages are sent twice on purpose.
    pub(crate) has_duplicates: bool,
}

impl Session for PostgresWrite {
    type Operation = Vec<PeerMessage>;

    async fn call(&mut self, batch: &Vec<PeerMessage>) -> Result<(), BenchError> {
        let written = match self.write {
            Write::Insert => self.session.insert_only(batch).await,
            Write::Merge => self.session.resolve_and_merge(batch).await,
        };
        let new = written.map_err(peer_error)?.new;
        // PostgreSQL discards a duplicate faster than it stores a message.
        if new < batch.len() as u64 && !self.has_duplicates {
            return Err(BenchError::Partial("a duplicate message"));
        }
        Ok(())
    }
}

struct PostgresLookup(PostgresSession);

impl Session for PostgresLookup {
    type Operation = String;

    async fn call(&mut self, user: &String) -> Result<(), BenchError> {
        match self.0.lookup("user_id", user).await.map_err(peer_error)? {
            Some(_) => Ok(()),
            None => Err(BenchError::Partial("a missing profile")),
        }
    }
}

/// A message, and then the lookup of its login.
struct PostgresConversation(PostgresSession);

impl Session for PostgresConversation {
    type Operation = (PeerMessage, String);

    async fn prepare(&mut self, operation: &Self::Operation) -> Result<(), BenchError> {
        let written = self.0.resolve_and_merge(std::slice::from_ref(&operation.0)).await;
        match written.map_err(peer_error)?.new {
            0 => Err(BenchError::Partial("a duplicate message")),
            _ => Ok(()),
        }
    }

    async fn call(&mut self, operation: &Self::Operation) -> Result<(), BenchError> {
        let found = self.0.lookup("user_id", &operation.1).await.map_err(peer_error)?;
        found.map(drop).ok_or(BenchError::Partial("a missing profile"))
    }
}

struct RedisGet(RedisSession);

impl Session for RedisGet {
    type Operation = String;

    async fn call(&mut self, user: &String) -> Result<(), BenchError> {
        match self.0.get(user.as_bytes()).await.map_err(peer_error)? {
            Some(_) => Ok(()),
            None => Err(BenchError::Partial("a missing profile")),
        }
    }
}

struct EtcdPut(EtcdSession);

impl Session for EtcdPut {
    type Operation = String;

    async fn call(&mut self, key: &String) -> Result<(), BenchError> {
        let value = [b'v'; ETCD_VALUE_BYTES];
        self.0.put(key.as_bytes(), &value).await.map_err(peer_error)
    }
}

fn plan(options: &Options) -> Plan {
    Plan { pace: Pace::Full, warm_up: options.warm_up, time: options.time, wave: 0 }
}

/// PostgreSQL with a population, and with shared buffers of this size.
pub(crate) async fn postgres(
    dir: &Path,
    population: Population,
    buffers_bytes: u64,
) -> Result<Peer<Postgres>, String> {
    let buffers = format!("{}MB", buffers_bytes >> 20);
    let peer =
        if_installed(Postgres::start_with(dir, &[("shared_buffers", buffers.as_str())]).await)?;
    let Ok(postgres) = &peer else { return Ok(peer) };
    let additions = Additions::new(Population::EMPTY, population);
    let mut tasks = tokio::task::JoinSet::new();
    for _ in 0..LOAD_CONNECTIONS {
        let session = postgres.session().await.map_err(peer_reason)?;
        let additions = additions.clone();
        tasks.spawn(async move {
            for batch in additions {
                session.resolve_and_merge(&peer_messages(&batch)).await.map_err(peer_reason)?;
            }
            Ok::<(), String>(())
        });
    }
    while let Some(done) = tasks.join_next().await {
        done.map_err(|error| error.to_string())??;
    }
    postgres.settle().await.map_err(peer_reason)?;
    Ok(peer)
}

/// The same with the indexes of the search, and with the memory of a full node.
pub(crate) async fn indexed_postgres(
    dir: &Path,
    population: Population,
) -> Result<Peer<Postgres>, String> {
    let peer = postgres(dir, population, MEMORY_BYTES).await?;
    if let Ok(postgres) = &peer {
        postgres.maintain_search().await.map_err(peer_reason)?;
        postgres.settle().await.map_err(peer_reason)?;
    }
    Ok(peer)
}

/// Redis with the responses about the population.
pub(crate) async fn redis(
    dir: &Path,
    options: &Options,
    answer_bytes: usize,
) -> Result<Peer<Redis>, String> {
    let peer = if_installed(Redis::start(dir).await)?;
    let Ok(redis) = &peer else { return Ok(peer) };
    let mut session = redis.session().await.map_err(peer_reason)?;
    let value = vec![b'x'; answer_bytes];
    for number in 0..options.profiles {
        let user = Customer { number }.user();
        session.set(user.as_bytes(), &value).await.map_err(peer_reason)?;
    }
    Ok(peer)
}

/// Messages into PostgreSQL.
pub(crate) fn postgres_writes<'a>(
    postgres: &'a Peer<Postgres>,
    options: &'a Options,
    write: Write,
    kind: Kind,
    batch: usize,
    connections: usize,
) -> Contender<'a> {
    let name = match write {
        Write::Insert => POSTGRES_INSERT,
        Write::Merge => POSTGRES_MERGE,
    };
    let postgres = match postgres {
        Ok(postgres) => postgres,
        Err(reason) => return Contender::missing(name, reason.clone()),
    };
    Contender::new(name, move |run| async move {
        write_once(postgres, options, write, kind, batch, connections, run).await
    })
}

/// One measurement of `postgres_writes`.
pub async fn write_once(
    postgres: &Postgres,
    options: &Options,
    write: Write,
    kind: Kind,
    batch: usize,
    connections: usize,
    run: u64,
) -> Result<Sample, String> {
    let mut all = Vec::new();
    for connection in 0..connections {
        let session = postgres.session().await.map_err(peer_reason)?;
        let mut ingest = Ingest::new(kind, 1, run, connection);
        let work =
            move || Work { operation: peer_messages(&ingest.batch(batch)), items: batch as u64 };
        all.push((PostgresWrite { session, write, has_duplicates: kind.has_duplicates() }, work));
    }
    let measured = drive(all, &plan(options)).await.map_err(reason)?;
    Ok(Sample::from(measured))
}

/// Random customers among the first `customers`, as logins.
fn logins(customers: usize, run: u64, connection: usize) -> impl FnMut() -> Work<String> + Send {
    let mut dice = ChaCha8Rng::seed_from_u64(run ^ (connection as u64) << 40);
    move || {
        let number = dice.random_range(0..customers.max(1));
        Work::one(Customer { number }.user())
    }
}

/// Lookups in PostgreSQL.
pub(crate) fn postgres_lookups<'a>(
    postgres: &'a Peer<Postgres>,
    options: &'a Options,
    customers: usize,
    connections: usize,
) -> Contender<'a> {
    let postgres = match postgres {
        Ok(postgres) => postgres,
        Err(reason) => return Contender::missing(POSTGRES_LOOKUP, reason.clone()),
    };
    Contender::new(POSTGRES_LOOKUP, move |run| async move {
        let mut all = Vec::new();
        for connection in 0..connections {
            let session = postgres.session().await.map_err(peer_reason)?;
            all.push((PostgresLookup(session), logins(customers, run, connection)));
        }
        let measured = drive(all, &plan(options)).await.map_err(reason)?;
        Ok(Sample::from(measured))
    })
}

/// Messages and lookups of the customers with nine anchors, in the same waves as for the node.
pub(crate) fn postgres_conversations<'a>(
    postgres: &'a Peer<Postgres>,
    options: &'a Options,
    connections: usize,
) -> Contender<'a> {
    let postgres = match postgres {
        Ok(postgres) => postgres,
        Err(reason) => return Contender::missing(POSTGRES_CONVERSATION, reason.clone()),
    };
    let wave = (options.talkers / connections).max(1);
    Contender::new(POSTGRES_CONVERSATION, move |run| async move {
        let mut all = Vec::new();
        for connection in 0..connections {
            let session = postgres.session().await.map_err(peer_reason)?;
            let mut count = 0_usize;
            let work = move || {
                let talker = Talker { number: (count % wave) * connections + connection };
                let message = talker.says(run, (count / wave) as u64);
                count += 1;
                Work::one((peer_message(&message), talker.user()))
            };
            all.push((PostgresConversation(session), work));
        }
        let (begun, waves) =
            (Instant::now(), Plan { wave, warm_up: Duration::ZERO, ..plan(options) });
        let mut measured = drive(all, &waves).await.map_err(reason)?;
        measured.took = begun.elapsed();
        Ok(Sample::from(measured))
    })
}

/// Lookups in Redis.
pub(crate) fn redis_lookups<'a>(
    redis: &'a Peer<Redis>,
    options: &'a Options,
    customers: usize,
    connections: usize,
) -> Contender<'a> {
    let redis = match redis {
        Ok(redis) => redis,
        Err(reason) => return Contender::missing(REDIS_GET, reason.clone()),
    };
    Contender::new(REDIS_GET, move |run| async move {
        let mut all = Vec::new();
        for connection in 0..connections {
            let session = redis.session().await.map_err(peer_reason)?;
            all.push((RedisGet(session), logins(customers, run, connection)));
        }
        let measured = drive(all, &plan(options)).await.map_err(reason)?;
        Ok(Sample::from(measured))
    })
}

/// Puts of new keys into etcd, through its members in turn.
pub(crate) fn etcd_puts<'a>(
    etcd: &'a Peer<Etcd>,
    options: &'a Options,
    connections: usize,
) -> Contender<'a> {
    let etcd = match etcd {
        Ok(etcd) => etcd,
        Err(reason) => return Contender::missing(ETCD_PUT, reason.clone()),
    };
    Contender::new(ETCD_PUT, move |run| async move {
        let mut all = Vec::new();
        for connection in 0..connections {
            let session = etcd.session().await.map_err(peer_reason)?;
            let mut count = 0_u64;
            let work = move || {
                count += 1;
                Work::one(format!("{run}-{connection}-{count}"))
            };
            all.push((EtcdPut(session), work));
        }
        let measured = drive(all, &plan(options)).await.map_err(reason)?;
        Ok(Sample::from(measured))
    })
}
