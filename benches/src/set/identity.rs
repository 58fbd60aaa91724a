//! The identity engine in memory, beside a hash map that counts the same identifiers.
//!
//! The two alternate with each command, so that a brief change of the machine's speed affects both.
//! The work of the hash map does not depend on the rows of the engine.

use std::cell::Cell;
use std::collections::HashMap;
use std::hint::black_box;
use std::time::{Duration, Instant};

use acquaint_bench::LatencySummary;

use super::contender::{Contender, Heading, Runs, Sample, measure};
use super::options::Options;
use super::results::{Part, Row};
use crate::identity::{Message, Stream, resolve};

pub const HASH_MAP: &str = "hash map of identifiers";
const ENGINE: &str = "identity engine";
pub const OTHER_PROGRAM: &str =
    "cannot measure the engine of another program: unset ACQUAINT_TEST_BIN";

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
///
/// The engine is linked into this process, so the results of another program have no figure.
pub async fn row(options: &Options, runs: &mut Runs) -> Result<Row, String> {
    let stream = Stream::load();
    let rules = Stream::rules();
    let floor_rate = Cell::new(0.0);
    let sample = |per_second: f64, latency| Sample { per_second, errors: Vec::new(), latency };
    let engine = Contender::new(ENGINE, |_| {
        let mut floor = Floor::default();
        let resolved = resolve(&stream, options.identifiers, &rules, |added| floor.count(added));
        floor_rate.set(resolved.messages as f64 / floor.took.as_secs_f64());
        let latency = LatencySummary::from(&resolved.commands);
        let measured = sample(resolved.messages_per_second(), latency);
        async move { Ok(measured) }
    });
    let map = Contender::new(HASH_MAP, |_| {
        let measured = sample(floor_rate.get(), LatencySummary::default());
        async move { Ok(measured) }
    });
    let title = format!(
        "{}, replicated to {} identifiers, in memory on one thread (latency: of 1,000 messages)",
        stream.name, options.identifiers
    );
    let heading = Heading {
        id: "identity-resolve",
        part: Part::Identity,
        title: &title,
        unit: "messages/s",
        connections: 1,
    };
    let contenders = if options.has_other_program {
        [ENGINE, HASH_MAP].map(|name| Contender::missing(name, OTHER_PROGRAM.to_owned()))
    } else {
        [engine, map]
    };
    measure(heading, contenders.into(), options.rounds, runs).await
}
