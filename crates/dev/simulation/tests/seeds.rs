//! Runs some seeds: all invariants hold, and equal seeds give equal runs.
//!
//! `make simulate HOURS=…` runs more. A change of the simulation changes the run of every seed, so
//! a seed is not a lasting regression test: write a test of its own for every bug that a seed
//! finds.

use std::ops::Range;

use acquaint_simulation::run;

fn hold(seeds: Range<u64>) {
    for seed in seeds {
        let outcome = run(seed, false);
        if let Some(broken) = outcome.broken {
            panic!("seed {seed}: {broken}\n  repeat it with: make simulate SEED={seed}");
        }
        let done = outcome.operations;
        assert!(done.writes > 0 && done.reads > 0, "seed {seed}: the clients did only {done:?}");
    }
}

#[test]
fn promises_hold_in_the_first_seeds() {
    hold(1..6);
}

#[test]
fn promises_hold_in_the_second_seeds() {
    hold(6..11);
}

#[test]
fn promises_hold_in_the_third_seeds() {
    hold(11..16);
}

#[test]
fn equal_seeds_give_equal_runs() {
    // One seed for each scenario.
    for seed in [8, 9] {
        let first = run(seed, false);
        assert_eq!(first, run(seed, false));
        assert_ne!(first.trace, run(12, false).trace);
    }
}
