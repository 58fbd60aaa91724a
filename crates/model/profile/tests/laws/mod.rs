//! The laws of the rollup monoid, tested with interactions that exceed every bound. Each file
//! covers one law.
#![allow(clippy::unwrap_used)]

mod absorbing;
mod associative;
mod bounded;
mod commutative;
mod draw;
mod frozen;
mod idempotent;
mod identity;
mod opt_outs;
mod order;
mod receipt;
mod trait_rules;

use acquaint_profile::{Interaction, Monoid, Rollup};
use proptest::test_runner::{Config, RngSeed};

fn seeded(cases: u32) -> Config {
    Config { rng_seed: RngSeed::Fixed(1), ..Config::with_cases(cases) }
}

/// Adds up interactions one after the other.
fn sum(interactions: &[Interaction]) -> Rollup {
    let mut sum = Rollup::empty();
    for interaction in interactions {
        sum.merge(&Rollup::of(interaction));
    }
    sum
}

/// `a + b`.
fn plus(a: &Rollup, b: &Rollup) -> Rollup {
    let mut sum = a.clone();
    sum.merge(b);
    sum
}
