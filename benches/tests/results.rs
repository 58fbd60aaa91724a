//! Spreads and factors of results.

use acquaint_benches::set::results::{Other, Outcome, Part, Row, Series, Spread};

/// A row with the rate of the node, and the names and rates of other contenders.
fn row(node: f64, others: &[(&str, f64)]) -> Row {
    let outcome = |rate| {
        Outcome::Measured(Series {
            rate: Spread { median: rate, min: rate, max: rate },
            p50_us: 0.0,
            p99_us: 0.0,
            p99_9_us: 0.0,
            max_us: 0.0,
            points: Vec::new(),
            rounds: vec![rate],
        })
    };
    let other = |&(name, rate): &(&str, f64)| Other {
        name: name.to_owned(),
        outcome: outcome(rate),
        ratio: Spread::of(&[node / rate]),
    };
    Row {
        id: String::new(),
        part: Part::Ingest,
        title: String::new(),
        unit: String::new(),
        connections: 1,
        node: outcome(node),
        others: others.iter().map(other).collect(),
        steal: None,
    }
}

#[test]
fn a_slower_machine_does_not_change_a_factor() {
    let earlier = row(100.0, &[("floor", 800.0), ("peer", 200.0)]);
    let factor = |row: Row| row.factor_since(&earlier);
    assert_eq!(factor(row(50.0, &[("peer", 100.0)])), Some(1.0));
    assert_eq!(factor(row(150.0, &[("peer", 100.0)])), Some(3.0));
    assert_eq!(factor(row(50.0, &[("new peer", 100.0)])), None);
    assert_eq!(factor(row(50.0, &[])), None);
    assert_eq!(factor(Row { part: Part::Rates, ..earlier.clone() }), None);
}

#[test]
fn a_spread_has_the_median_between_lowest_and_highest() {
    let spread = |values: &[f64]| Spread::of(values).map(|one| (one.median, one.min, one.max));
    assert_eq!(spread(&[]), None);
    assert_eq!(spread(&[3.0, 1.0, 2.0]), Some((2.0, 1.0, 3.0)));
    assert_eq!(spread(&[4.0, 1.0]), Some((2.5, 1.0, 4.0)));
}
