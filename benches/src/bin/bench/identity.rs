//! The identity engine in memory, beside a hash map that counts the same identifiers.
//!
//! The two alternate with each command, so that a brief change of the machine's speed affects both.
//! The work of the hash map does not depend on the rows of the engine.

use std::cell::Cell;
use std::collections::HashMap;
use std::hint::black_box;
use std::time::{Duration, Instant};

use acquaint_bench::LatencySummary;
use acquaint_benches::identity::{Message, Stream, resolve};

use crate::contender::{Contender, Heading, Runs, Sample, measure};
use crate::options::Options;
use crate::results::{Part, Row};

pub(crate) const HASH_MAP: &str = "hash map of identifiers";
const ENGINE: &str = "identity engine";
const OTHER_PROGRAM: &str = "cannot measure the engine of another program: unset ACQUAINT_TEST_BIN";

/// The floor: the number of messages with each identifier, and the time to count them.
#[derive(Default)]
struct Floor {
    counts: HashMap<String, u64>,
    took: Duration,
}

impl Floor {
    fn count(&mut self, messages: &[Message]) {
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
pub(crate) async fn row(options: &Options, runs: &mut Runs) -> Result<Row, String> {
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

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use crate::ratio::Ratio;

    async fn ratio(has_other_program: bool) -> Result<f64, String> {
        let usual = Options::parse(&["quick".to_owned()]).unwrap();
        let options = Options { has_other_program, identifiers: 1, rounds: 1, ..usual };
        let row = row(&options, &mut Runs::new()).await.unwrap();
        Ratio { name: "identity", other: HASH_MAP, row }.value().map(|ratio| ratio.median)
    }

    #[test]
    fn the_floor_counts_the_identifiers_of_all_resolved_messages() {
        let (stream, rules, mut floor) = (Stream::load(), Stream::rules(), Floor::default());
        let resolved = resolve(&stream, 1, &rules, |added| floor.count(added));
        let messages = stream.messages(1, 0..resolved.messages, &rules);
        let expected = messages.iter().flat_map(Message::identifiers).count();
        assert!(expected > resolved.messages);
        assert_eq!(floor.counts.values().sum::<u64>(), expected as u64);
    }

    #[tokio::test]
    async fn only_the_program_of_this_build_has_a_ratio() {
        assert_eq!(ratio(true).await, Err(OTHER_PROGRAM.to_owned()));
        assert!(ratio(false).await.unwrap() > 0.0);
    }
}
