//! Runs some seeds: all invariants hold, and equal seeds give equal runs.
//!
//! `make simulate HOURS=…` runs more. A change of the simulation changes the run of every seed, so
//! a seed is not a lasting regression test: write a test of its own for every bug that a seed
//! finds.

use std::collections::BTreeSet;
use std::ops::Range;

use acquaint_simulation::{run, run_with_layouts};
use acquaint_testing::sized;

fn hold(seeds: Range<u64>) {
    for seed in seeds {
        let outcome = run(seed, false);
        if let Some(broken) = outcome.broken {
            panic!("seed {seed}: {broken}\n  repeat it with: make simulate SEED={seed}");
        }
        assert!(outcome.faults.keys().any(|event| event.starts_with("progress")), "{outcome:?}");
        let done = outcome.operations;
        assert!(done.writes > 0 && done.reads > 0, "seed {seed}: the clients did only {done:?}");
    }
}

#[test]
fn promises_hold_in_the_first_seeds() {
    // The short size has one seed for each scenario.
    hold(sized(4..6, 1..6));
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
    let other = run(12, false).trace;
    // One seed for each scenario.
    for seed in [8, 9] {
        let first = run(seed, false);
        assert_eq!(first, run(seed, false));
        assert_ne!(first.trace, other);
    }
}

/// Runs seeds with layouts, in which these events must occur.
fn hold_with_layouts(seeds: &[u64], events: &[&str]) {
    let mut seen = BTreeSet::new();
    for &seed in seeds {
        let outcome = run_with_layouts(seed, false);
        if let Some(broken) = outcome.broken {
            panic!("seed {seed}: {broken}\n  repeat it with: make simulate LAYOUTS=1 SEED={seed}");
        }
        assert!(outcome.operations.writes > 0 && outcome.operations.reads > 0, "{outcome:?}");
        seen.extend(outcome.faults.into_keys());
    }
    for event in events.iter().chain(&["replica dropped", "remote view"]) {
        assert!(seen.contains(event), "no {event} among {seen:?}");
    }
}

#[test]
fn no_request_fails_while_groups_move() {
    hold_with_layouts(&[1], &["snapshot on a former host", "complete feed"]);
}

#[test]
fn profiles_survive_moves_and_the_loss_of_a_zone() {
    hold_with_layouts(&[3], &["zone lost"]);
}

#[test]
fn promises_hold_with_a_fault_at_every_step_of_a_move() {
    let events = [
        "fault in a snapshot",
        "fault in a catch-up",
        "fault in a handover",
        "fault in a change of voters",
        "fault before a removal",
        "fault before a drop",
        "stale layout",
        "snapshot on a former host",
    ];
    hold_with_layouts(&[2, 4, 6], &events);
}
