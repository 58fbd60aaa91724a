//! The observations of all [`Observer`](super::Observer)s of a test, and the checks of the
//! guarantees.
//!
//! ```text
//!   Observer ─► Observations ─┬─ strong reads and writes of a key ─────► linearizable
//!                             ├─ operations of a session ──────────────► session guarantees
//!                             ├─ bounded reads, acknowledgement times ─► staleness bound
//!                             └─ ledger ───────────────────────────────► exports of every node
//! ```
//!
//! - A key is a customer. The messages of a key are numbered, and message n brings the anonymous id
//!   n. So one read shows two sets: the interactions of an anchor, and the identifiers in the
//!   identity graph. Each set has its own history.
//! - A customer is replaced after a few messages, so that a read shows all of them and histories
//!   stay short.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use acquaint_api::Position;
use acquaint_history::{
    Bounds, Clock, MessageSet, NumberSet, Outcome, Pending, Recorder, SetInput, SetOutput, Step,
    Stepped, linearizable, sessions,
};
use rand::RngExt;
use serde_json::Value;

use super::SentMessages;

/// Active customers.
pub(super) const CUSTOMERS: usize = 6;
/// The limit of messages: a read shows the latest hundred interactions.
const MESSAGES_PER_CUSTOMER: u32 = 60;
/// The allowance for the network when the staleness of a bounded read is checked.
const STALENESS_MARGIN: Duration = Duration::from_millis(100);

const LOCK: &str = "no observer panicked";

/// One of the two sets that a read shows, with the customer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// The interactions of the customer's anchor.
    Interactions(String),
    /// The identifiers of the customer's profile.
    Identifiers(String),
}

/// The observations of all clients of a test.
pub struct Observations {
    /// The query parameter of strong reads.
    strong_query: &'static str,
    strong: Recorder<Key, SetInput, SetOutput>,
    steps: Mutex<Vec<Step<Key>>>,
    acknowledged: Mutex<Vec<(String, u32, Instant)>>,
    ledger: Mutex<SentMessages>,
    /// Responses by kind of request and status; 0 is no response.
    counts: Mutex<BTreeMap<(&'static str, u16), u64>>,
    violations: Mutex<Vec<String>>,
    /// The number of the next message, by customer.
    next: [AtomicU32; CUSTOMERS],
}

/// The result of a read.
#[derive(Debug)]
pub(super) struct ReadResult {
    interactions: NumberSet,
    identifiers: NumberSet,
    /// `None` if the profile was not found.
    pub(super) position: Option<Position>,
}

impl Observations {
    /// New observations. `strong_query` is the query parameter of strong reads:
    /// `consistency=strong`, or a weaker one to test that the check fails.
    pub fn new(strong_query: &'static str) -> Self {
        Self {
            strong_query,
            strong: Recorder::new(Clock::default()),
            steps: Mutex::default(),
            acknowledged: Mutex::default(),
            ledger: Mutex::default(),
            counts: Mutex::default(),
            violations: Mutex::default(),
            next: Default::default(),
        }
    }

    /// Checks all guarantees.
    ///
    /// # Errors
    /// The first violation, in words.
    pub fn check(&self) -> Result<(), String> {
        if let Some(first) = self.violations.lock().expect(LOCK).first() {
            return Err(first.clone());
        }
        for (key, history) in self.strong.histories() {
            linearizable(&MessageSet, &history, Bounds::default())
                .map_err(|refusal| format!("{key:?}: {refusal}"))?;
        }
        sessions(&self.steps.lock().expect(LOCK)).map_err(|violation| violation.to_string())
    }

    /// The sent and acknowledged messages.
    pub fn ledger(&self) -> SentMessages {
        self.ledger.lock().expect(LOCK).clone()
    }

    pub(super) fn next_message(&self, index: usize) -> (String, u32) {
        let message = self.next[index].fetch_add(1, Ordering::Relaxed);
        (customer(index, message / MESSAGES_PER_CUSTOMER), message % MESSAGES_PER_CUSTOMER)
    }

    /// The current customer, sometimes the previous one.
    pub(super) fn recent_customer(&self, index: usize, rng: &mut impl RngExt) -> String {
        let now = self.next[index].load(Ordering::Relaxed) / MESSAGES_PER_CUSTOMER;
        customer(index, now.saturating_sub(u32::from(rng.random_ratio(1, 10))))
    }

    pub(super) fn begin(
        &self,
        client: u64,
        customer: &str,
        input: SetInput,
    ) -> Vec<(Key, Pending)> {
        let begin = |key: Key| (key.clone(), self.strong.begin(client, key, input));
        keys(customer).map(begin).into()
    }

    pub(super) fn end(
        &self,
        begun: Vec<(Key, Pending)>,
        outcome: impl Fn(&Key) -> Outcome<SetOutput>,
    ) {
        for (key, pending) in begun {
            self.strong.end(pending, outcome(&key));
        }
    }

    pub(super) fn acknowledge(&self, customer: &str, number: u32, id: &str) {
        self.ledger.lock().expect(LOCK).acknowledge(id);
        let entry = (customer.to_owned(), number, Instant::now());
        self.acknowledged.lock().expect(LOCK).push(entry);
    }

    pub(super) fn check_sent(&self, customer: &str, seen: &ReadResult) {
        for key in keys(customer) {
            for number in seen.of(&key).iter() {
                let id = format!("m-{customer}-{number}");
                if !self.ledger.lock().expect(LOCK).was_sent(&id) {
                    self.report(format!("{key:?} has {number}, which was never sent"));
                }
            }
        }
    }

    /// Reports acknowledged messages that a read misses although they are older than the staleness
    /// bound.
    pub(super) fn check_staleness(
        &self,
        customer: &str,
        seen: &ReadResult,
        begun: Instant,
        bound: Duration,
    ) {
        let acknowledged = self.acknowledged.lock().expect(LOCK).clone();
        for (of, number, at) in acknowledged {
            let age = begun.saturating_duration_since(at);
            if of != customer || age < bound + STALENESS_MARGIN {
                continue;
            }
            for key in keys(customer) {
                if !seen.of(&key).contains(number) {
                    self.report(format!(
                        "{key:?} lacks {number}, acknowledged {age:?} before, at max_staleness={bound:?}"
                    ));
                }
            }
        }
    }

    pub(super) fn strong_query(&self) -> &'static str {
        self.strong_query
    }

    /// Records a message before it is sent.
    pub(super) fn send(&self, id: &str) {
        self.ledger.lock().expect(LOCK).send(id);
    }

    /// Counts a response.
    pub(super) fn count(&self, request: &'static str, status: u16) {
        *self.counts.lock().expect(LOCK).entry((request, status)).or_default() += 1;
    }

    /// Records an operation of a session.
    pub(super) fn step(
        &self,
        session: u64,
        customer: &str,
        stepped: impl Fn(&Key) -> Stepped,
        position: &Position,
    ) {
        let groups = position.groups.iter();
        let position: acquaint_history::Position =
            groups.map(|(group, index)| (u64::from(*group), *index)).into();
        let mut steps = self.steps.lock().expect(LOCK);
        for key in keys(customer) {
            let (stepped, position) = (stepped(&key), position.clone());
            steps.push(Step { session, key, stepped, position });
        }
    }

    fn report(&self, what: String) {
        self.violations.lock().expect(LOCK).push(what);
    }
}

impl fmt::Display for Observations {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for ((what, status), count) in self.counts.lock().expect(LOCK).iter() {
            let status = match status {
                0 => "no response".to_owned(),
                status => status.to_string(),
            };
            writeln!(f, "{what:8} {status:>11} {count:>8}")?;
        }
        Ok(())
    }
}

impl ReadResult {
    pub(super) fn parse(customer: &str, body: &Value, position: Option<Position>) -> Self {
        let (messages, anonymous) = (format!("m-{customer}-"), format!("a-{customer}-"));
        let numbers = |list: &str, member: &str, prefix: &str| {
            let mut numbers = NumberSet::new();
            let list = body[list].as_array().into_iter().flatten();
            for text in list.filter_map(|entry| entry[member].as_str()) {
                if let Some(number) = text.strip_prefix(prefix) {
                    numbers.insert(number.parse().expect("messages are numbered"));
                }
            }
            numbers
        };
        Self {
            interactions: numbers("interactions", "messageId", &messages),
            identifiers: numbers("identifiers", "value", &anonymous),
            position,
        }
    }

    pub(super) fn of(&self, key: &Key) -> &NumberSet {
        match key {
            Key::Interactions(_) => &self.interactions,
            Key::Identifiers(_) => &self.identifiers,
        }
    }
}

fn keys(customer: &str) -> [Key; 2] {
    [Key::Interactions(customer.to_owned()), Key::Identifiers(customer.to_owned())]
}

fn customer(index: usize, generation: u32) -> String {
    format!("c-{index}-{generation}")
}
