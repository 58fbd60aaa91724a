//! The change between two programs, and its margin.

use acquaint_benches::results::change::{Change, Quotient};

/// Per cent and margin of rounds with these amounts.
fn change(rounds: &[[f64; 2]]) -> Option<(f64, f64)> {
    let turn = |amount| Quotient { amount, per: 1.0 };
    let rounds: Vec<_> = rounds.iter().map(|amounts| amounts.map(turn)).collect();
    Change::of(&rounds).map(|one| (one.percent().round(), one.margin_percent.round()))
}

#[test]
fn a_drift_that_meets_both_programs_is_no_uncertainty() {
    assert_eq!(change(&[[100.0, 110.0], [50.0, 55.0], [200.0, 220.0]]), Some((10.0, 0.0)));
}

#[test]
fn beside_a_constant_the_margin_is_two_standard_errors_of_the_mean() {
    // The deviation of 80, 80, 120 and 120 is 23.1, so that of their mean is half of it.
    let rounds = [[100.0, 80.0], [100.0, 80.0], [100.0, 120.0], [100.0, 120.0]];
    assert_eq!(change(&rounds), Some((0.0, 23.0)));
}

#[test]
fn one_expensive_round_counts_and_is_uncertain() {
    let rounds = [[10.0, 10.0], [10.0, 10.0], [10.0, 10.0], [10.0, 50.0]];
    assert_eq!(change(&rounds), Some((100.0, 200.0)));
}

#[test]
fn there_is_no_change_without_two_rounds_or_from_zero() {
    assert_eq!(change(&[]), None);
    assert_eq!(change(&[[1.0, 2.0]]), None);
    assert_eq!(change(&[[0.0, 2.0], [0.0, 2.0]]), None);
}
