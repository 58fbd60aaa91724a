//! The identity engine in memory, beside a hash map with the same rows.

use std::cell::Cell;

use acquaint_bench::LatencySummary;
use acquaint_benches::identity::{Stream, resolve_identifiers};

use crate::contender::{Contender, Heading, Runs, Sample, measure};
use crate::options::Options;
use crate::results::{Part, Row};

pub(crate) const HASH_MAP: &str = "hash map of the same rows";
const ENGINE: &str = "identity engine";
const OTHER_PROGRAM: &str = "cannot measure the engine of another program: unset ACQUAINT_TEST_BIN";

/// Resolves messages on one thread, without log, store and network.
///
/// The engine is linked into this process, so the results of another program have no figure.
pub(crate) async fn row(options: &Options, runs: &mut Runs) -> Result<Row, String> {
    let stream = Stream::load();
    let rules = Stream::rules();
    let floor = Cell::new(0.0);
    let sample = |per_second: f64, latency| Sample { per_second, errors: Vec::new(), latency };
    let engine = Contender::new(ENGINE, |_| {
        let resolved = resolve_identifiers(&stream, options.identifiers, &rules);
        floor.set(resolved.floor_messages_per_second());
        let latency = LatencySummary::from(&resolved.commands);
        let measured = sample(resolved.messages_per_second(), latency);
        async move { Ok(measured) }
    });
    let map = Contender::new(HASH_MAP, |_| {
        let measured = sample(floor.get(), LatencySummary::default());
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
    use crate::quick::Ratio;

    async fn ratio(has_other_program: bool) -> Result<f64, String> {
        let usual = Options::parse(&["quick".to_owned()]).unwrap();
        let options = Options { has_other_program, identifiers: 1, rounds: 1, ..usual };
        let row = row(&options, &mut Runs::new()).await.unwrap();
        Ratio { name: "identity", other: HASH_MAP, row }.value()
    }

    #[tokio::test]
    async fn only_the_program_of_this_build_has_a_ratio() {
        assert_eq!(ratio(true).await, Err(OTHER_PROGRAM.to_owned()));
        assert!(ratio(false).await.unwrap() > 0.0);
    }
}
