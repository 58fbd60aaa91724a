//! The order test: computes the live partition again from its evidence, in random orders.
//!
//! ```text
//! evidence, facts ─► repeated and partial states ─► shuffled ─► batches ─► resolver ─► digest
//! ```
//!
//! - A delivery is the state of a (strand, source) as it is now, or an earlier one with some of its
//!   days. Every state is delivered whole at least once, so each order ends with the same evidence.
//! - An order depends on the seed and its number alone, so a failure can be repeated.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};

use acquaint_identity::{Day, Evidence, Memory};
use acquaint_storage::PartitionDigest;
use data_encoding::HEXLOWER;
use rand::rngs::ChaCha8Rng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde::Serialize;

use crate::error::EvaluationError;
use crate::in_memory::{apply_fact, finish, infallible, observed};
use crate::live_evidence::LiveEvidence;

/// Upper bounds of batch lengths, one of which is drawn for each order: from single states, as the
/// pump sends them, to nearly all at once.
const BATCH_LENGTHS_MAX: [usize; 4] = [1, 8, 256, 4_096];

/// The chance that a state is delivered once more.
const REPEATED: f64 = 0.4;

/// The result of the order test.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OrdersReport {
    /// Random orders computed.
    pub orders: u32,
    /// The seed of all orders.
    pub seed: u64,
    /// Share of the orders whose partition equals that of the first order, byte for byte.
    pub agreement: f64,
    /// Share of the orders whose partition equals the live one.
    pub agreement_with_live: f64,
    /// Numbers of the orders that differ from the first one.
    pub differing: Vec<u32>,
    /// States of evidence, and facts, in each order.
    pub states: u64,
    /// Whether the live partition has pending work, and so may differ for now.
    pub live_pending: bool,
}

/// Computes the partition in random orders, several at a time, and compares the results.
///
/// # Errors
/// A fact of the node is refused, or a partition cannot be computed.
pub fn test_orders(
    live: &LiveEvidence,
    orders: u32,
    seed: u64,
) -> Result<OrdersReport, EvaluationError> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let next = AtomicU32::new(0);
    let work = || -> Result<Vec<(u32, [u8; 32])>, EvaluationError> {
        let mut digests = Vec::new();
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= orders {
                return Ok(digests);
            }
            digests.push((number, partition(live, seed, number)?.digest));
        }
    };
    let mut digests = Vec::new();
    std::thread::scope(|scope| -> Result<(), EvaluationError> {
        let running: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        for thread in running {
            digests.extend(thread.join().map_err(|_| EvaluationError::Panicked)??);
        }
        Ok(())
    })?;
    digests.sort_unstable();
    Ok(report(live, seed, &digests))
}

fn report(live: &LiveEvidence, seed: u64, digests: &[(u32, [u8; 32])]) -> OrdersReport {
    let first = digests.first().map(|(_, digest)| *digest);
    let differing = digests.iter().filter(|(_, digest)| Some(*digest) != first);
    let differing: Vec<u32> = differing.map(|(number, _)| *number).collect();
    let with_live =
        digests.iter().filter(|(_, digest)| HEXLOWER.encode(digest) == live.partition.digest);
    let share = |count: usize| count as f64 / digests.len().max(1) as f64;
    OrdersReport {
        orders: digests.len() as u32,
        seed,
        agreement: share(digests.len() - differing.len()),
        agreement_with_live: share(with_live.count()),
        differing,
        states: (live.evidence.len() + live.facts.len()) as u64,
        live_pending: live.partition.pending,
    }
}

/// The random numbers of one order.
fn rng_of(seed: u64, number: u32) -> ChaCha8Rng {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    rng.set_stream(number.into());
    rng
}

/// One event of an order.
enum Delivery<'a> {
    Evidence(Evidence),
    Fact(&'a acquaint_identity::Fact),
}

/// The partition of the live evidence, computed in one order.
fn partition(
    live: &LiveEvidence,
    seed: u64,
    number: u32,
) -> Result<PartitionDigest, EvaluationError> {
    let mut rng = rng_of(seed, number);
    let mut memory = Memory::default();
    let mut batch = Vec::new();
    let longest = BATCH_LENGTHS_MAX[rng.random_range(0..BATCH_LENGTHS_MAX.len())];
    let mut length = rng.random_range(1..=longest);
    for delivery in deliveries(live, &mut rng) {
        match delivery {
            Delivery::Evidence(evidence) => batch.push(evidence),
            Delivery::Fact(fact) => apply_fact(&mut memory, &live.rules, fact)?,
        }
        if batch.len() >= length {
            memory.apply(observed(&memory, &live.rules, &batch));
            batch.clear();
            length = rng.random_range(1..=longest);
        }
    }
    memory.apply(observed(&memory, &live.rules, &batch));
    finish(&mut memory, &live.rules)?;
    Ok(infallible(PartitionDigest::of(&memory)))
}

/// Every state whole once, some states again or in part, and every fact, in a random order.
fn deliveries<'a>(live: &'a LiveEvidence, rng: &mut ChaCha8Rng) -> Vec<Delivery<'a>> {
    let mut deliveries: Vec<Delivery> = live.facts.iter().map(Delivery::Fact).collect();
    for evidence in &live.evidence {
        deliveries.push(Delivery::Evidence(evidence.clone()));
        while rng.random_bool(REPEATED) {
            deliveries.push(Delivery::Evidence(part(evidence, rng)));
        }
    }
    deliveries.shuffle(rng);
    deliveries
}

/// A possible earlier state: some of the days, at least one.
fn part(evidence: &Evidence, rng: &mut ChaCha8Rng) -> Evidence {
    let days: Vec<Day> = evidence.days.iter().copied().collect();
    let mut kept: BTreeSet<Day> = days.iter().copied().filter(|_| rng.random()).collect();
    if kept.is_empty() {
        kept.extend(days.choose(rng));
    }
    let mut part = evidence.clone();
    for traits in [&mut part.first_names, &mut part.birth_dates] {
        for days in traits.values_mut() {
            days.retain(|day| kept.contains(day));
        }
        traits.retain(|_, days| !days.is_empty());
    }
    part.days = kept;
    part
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_identity::{Fact, FactId, Rules, Statement};

    use super::*;
    use crate::fixtures::{self, identifier, seen};
    use crate::in_memory;

    /// Thirty people with a login, an email and two browsers, one of them shared; one fact.
    fn live() -> LiveEvidence {
        let mut evidence = Vec::new();
        for person in 0..30_u32 {
            let login = identifier(0, &format!("u_{person}"));
            for (other, day) in [
                (identifier(1, &format!("p{person}@example.org")), person),
                (identifier(2, &format!("browser-{}", person / 3)), person + 3),
                (identifier(2, &format!("own-{person}")), 9),
            ] {
                evidence.push(seen(&[login.clone(), other], day..day + 3));
            }
        }
        let rules =
            Rules::standard(&[("user_id", true), ("email", false), ("anonymous_id", false)]);
        let mut live = fixtures::live(rules, evidence);
        live.facts.push(Fact {
            id: FactId([7; 16]),
            statement: Statement::MustLink(identifier(0, "u_1"), identifier(0, "u_9")),
            author: "a test".to_owned(),
            reason: "it is".to_owned(),
            at_ms: 1,
        });
        live
    }

    #[test]
    fn every_order_gives_the_same_partition() {
        let mut live = live();
        let memory = in_memory::partition(&live.rules, &live.evidence, &live.facts).unwrap();
        live.partition.digest = HEXLOWER.encode(&infallible(PartitionDigest::of(&memory)).digest);
        let report = test_orders(&live, 12, 1).unwrap();
        assert_eq!((report.orders, report.states), (12, 91));
        assert_eq!((report.agreement, report.agreement_with_live), (1.0, 1.0));
        assert_eq!(report.differing, Vec::<u32>::new());
    }

    #[test]
    fn other_evidence_is_another_partition() {
        let mut live = live();
        let whole = partition(&live, 1, 0).unwrap();
        assert_eq!(partition(&live, 1, 0).unwrap(), whole);
        live.evidence.pop();
        assert_ne!(partition(&live, 1, 0).unwrap().digest, whole.digest);
    }

    #[test]
    fn orders_differ_and_contain_every_state_whole() {
        let live = live();
        let order = |number| {
            let evidence = deliveries(&live, &mut rng_of(1, number)).into_iter();
            evidence
                .filter_map(|delivery| match delivery {
                    Delivery::Evidence(evidence) => Some(evidence),
                    Delivery::Fact(_) => None,
                })
                .collect::<Vec<_>>()
        };
        let (one, two) = (order(1), order(2));
        assert_ne!(one, two);
        for state in &live.evidence {
            assert!(one.contains(state) && two.contains(state));
        }
        assert!(one.len() > live.evidence.len());
    }

    #[test]
    fn a_differing_order_is_listed() {
        let live = live();
        let digests = [(0, [1; 32]), (1, [1; 32]), (2, [2; 32]), (3, [1; 32])];
        let report = report(&live, 5, &digests);
        assert_eq!(report.agreement, 0.75);
        assert_eq!(report.agreement_with_live, 0.0);
        assert_eq!(report.differing, [2]);
    }
}
