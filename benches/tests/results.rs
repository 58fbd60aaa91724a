//! Spreads and factors of results.

use acquaint_benches::results::row::{Figure, Row, Spread};

/// A row with the rate of the node, and the names and rates of other contenders.
fn row(node: f64, others: &[(&str, f64)]) -> Row {
    others.iter().fold(Row::new("", "", "", node), |row, (name, rate)| row.beside(name, *rate))
}

#[test]
fn a_ratio_is_the_median_of_the_ratios_of_the_rounds() {
    let figures = [("node", [10.0, 40.0, 90.0]), ("peer", [10.0, 10.0, 45.0])];
    let row = Row::of("", "", "", figures.map(|(name, all)| Figure::new(name, all.into())).into());
    assert_eq!(row.ratio("peer"), Some(Spread { median: 2.0, min: 1.0, max: 4.0 }));
}

#[test]
fn a_slower_machine_does_not_change_a_factor() {
    let earlier = row(100.0, &[("floor", 800.0), ("peer", 200.0)]);
    let factor = |row: Row| row.factor_since(&earlier);
    assert_eq!(factor(row(50.0, &[("peer", 100.0)])), Some(1.0));
    assert_eq!(factor(row(150.0, &[("peer", 100.0)])), Some(3.0));
    assert_eq!(factor(row(50.0, &[("new peer", 100.0)])), None);
    assert_eq!(factor(row(50.0, &[])), None);
}

#[test]
fn a_spread_has_the_median_between_lowest_and_highest() {
    let spread = |values: &[f64]| Spread::of(values).map(|one| (one.median, one.min, one.max));
    assert_eq!(spread(&[]), None);
    assert_eq!(spread(&[3.0, 1.0, 2.0]), Some((2.0, 1.0, 3.0)));
    assert_eq!(spread(&[4.0, 1.0]), Some((2.5, 1.0, 4.0)));
}
