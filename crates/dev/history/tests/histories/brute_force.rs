//! For small histories, the search and a brute-force check of every order agree.

use acquaint_history::{
    Bounds, CheckError, Counter, CounterOutput, MessageSet, NumberSet, Outcome, Register,
    RegisterOutput, SetOutput, linearizable,
};
use proptest::prelude::*;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::every_order::some_order_fits;
use crate::generated::{HistoryOf, Simulated, generate};

/// A store that may be wrong: the outputs of some reads are replaced by plausible ones.
trait Wrong: Simulated {
    fn change(output: &mut Self::Output, rng: &mut ChaCha8Rng);
}

impl Wrong for MessageSet {
    fn change(output: &mut SetOutput, rng: &mut ChaCha8Rng) {
        if let SetOutput::Seen(seen) = output {
            let number = rng.random_range(0..7);
            match seen.contains(number) {
                true => seen.remove(number),
                false => *seen = seen.iter().chain([number]).collect::<NumberSet>(),
            }
        }
    }
}

impl Wrong for Register<u32> {
    fn change(output: &mut RegisterOutput<u32>, rng: &mut ChaCha8Rng) {
        if let RegisterOutput::Value(value) = output {
            *value = rng.random_range(0..7_u32).checked_sub(1);
        }
    }
}

impl Wrong for Counter {
    fn change(output: &mut CounterOutput, rng: &mut ChaCha8Rng) {
        *output = CounterOutput::Sum(rng.random_range(0..8));
    }
}

fn maybe_wrong<M: Wrong>(model: &M, seed: u64) -> HistoryOf<M> {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let clients = 1 + rng.random_range(0..4);
    let mut history = generate(model, &mut rng, clients, 7, 20);
    for operation in &mut history {
        match &mut operation.outcome {
            Outcome::Done(output) if rng.random_range(0..4) == 0 => M::change(output, &mut rng),
            Outcome::Unknown if rng.random_range(0..4) == 0 => operation.outcome = Outcome::Failed,
            _ => {}
        }
    }
    history
}

/// Compares both checks and returns their result.
fn agree<M: Wrong>(model: &M, seed: u64) -> bool {
    let history = maybe_wrong(model, seed);
    let found = linearizable(model, &history, Bounds::default());
    let fits = some_order_fits(model, &history);
    match found {
        Ok(()) => assert!(fits, "seed {seed}: accepted, and no order fits: {history:#?}"),
        Err(CheckError::NotLinearizable(violation)) => {
            assert!(!fits, "seed {seed}: an order fits, and was refused: {violation}");
        }
        Err(undecided) => panic!("seed {seed}: {undecided}"),
    }
    fits
}

proptest! {
    #[test]
    fn the_search_agrees_with_brute_force(seed: u64) {
        agree(&MessageSet, seed);
        agree(&Register::default(), seed);
        agree(&Counter, seed);
    }
}

/// The histories above must include both kinds, or a constant result would pass.
#[test]
fn the_tested_histories_include_both_results() {
    let fitting = [
        (0..200).filter(|&seed| agree(&MessageSet, seed)).count(),
        (0..200).filter(|&seed| agree(&Register::default(), seed)).count(),
        (0..200).filter(|&seed| agree(&Counter, seed)).count(),
    ];
    assert!(fitting.iter().all(|fit| (40..160).contains(fit)), "{fitting:?} of 200 fit");
}
