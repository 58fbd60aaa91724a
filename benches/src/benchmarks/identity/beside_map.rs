//! The identity engine in memory, beside a hash map that counts the same identifiers.
//!
//! The two alternate with each command, so that a brief change of the machine's speed affects both.
//! The work of the hash map does not depend on the rows of the engine.

use std::cell::Cell;
use std::collections::HashMap;
use std::future::ready;
use std::hint::black_box;
use std::time::{Duration, Instant};

use acquaint_bench::LatencySummary;

use super::resolve::resolve;
use super::stream::{Message, Stream};
use crate::harness::contender::{Contender, Heading, Sample, measure};
use crate::harness::options::Options;
use crate::results::row::{NODE, Row};

pub const HASH_MAP: &str = "hash map of identifiers";

/// The floor: the number of messages with each identifier, and the time to count them.
#[derive(Default)]
pub struct Floor {
    pub counts: HashMap<String, u64>,
    took: Duration,
}

impl Floor {
    pub fn count(&mut self, messages: &[Message]) {
        let begun = Instant::now();
        for identifier in messages.iter().flat_map(Message::identifiers) {
            *self.counts.entry(identifier.to_owned()).or_default() += 1;
        }
        black_box(&self.counts);
        self.took += begun.elapsed();
    }
}

/// Resolves messages on one thread, without log, store and network.
pub async fn row(stream: &Stream, options: &Options) -> Result<Row, String> {
    let (rules, floor_rate) = (Stream::rules(), Cell::new(0.0));
    let engine = Contender::new(NODE, |_| {
        let mut floor = Floor::default();
        let resolved = resolve(stream, options.profiles, &rules, |added| floor.count(added));
        floor_rate.set(resolved.messages as f64 / floor.took.as_secs_f64());
        let latency = Some(LatencySummary::from(&resolved.commands));
        ready(Ok(Sample { latency, ..Sample::new(resolved.messages_per_second()) }))
    });
    let map = Contender::new(HASH_MAP, |_| ready(Ok(Sample::new(floor_rate.get()))));
    let title = "a generated shop, in memory";
    let heading = Heading { id: "resolve", title, unit: "messages/s", connections: 1 };
    measure(heading, vec![engine, map], options.rounds).await
}
