//! The text of the report.

#![allow(clippy::unwrap_used)]

use acquaint_benches::results::markdown::report;
use acquaint_benches::results::row::{Figure, Row};
use acquaint_benches::results::run::{Conditions, Run};
use acquaint_benches::results::text::{digits, duration, grouped, lines, number};

#[test]
fn a_report_names_the_unequal_conditions_of_its_runs() {
    let now = Run::read(&acquaint_testing::repository().join("benches/results/full.json")).unwrap();
    let warning = |change: fn(&mut Conditions)| {
        let mut before = now.clone();
        change(&mut before.conditions);
        let text = report(&now, Some(&before), &[], &[]);
        let line = text.lines().find_map(|line| line.split_once("differences of the runs:** "));
        line.map(|(_, conditions)| conditions.to_owned())
    };
    assert_eq!(warning(|run| run.commit.clear()), None);
    assert_eq!(warning(|run| run.machine.cores += 1).unwrap(), "machine.");
    assert_eq!(warning(|run| run.machine.memory_bytes -= 4_096), None);
    assert_eq!(warning(|run| run.machine.memory_bytes *= 2).unwrap(), "memory.");
    assert_eq!(warning(|run| run.disk.clear()).unwrap(), "disk.");
    assert_eq!(warning(|run| run.versions[0].1.clear()), None);
    assert_eq!(
        warning(|run| run.versions[2].1.clear()).unwrap(),
        "versions of compiler, RocksDB or peers."
    );
    assert_eq!(warning(|run| run.method += 1).unwrap(), "method.");
    assert_eq!(warning(|run| run.cargo_profile.clear()).unwrap(), "Cargo profile.");
    assert_eq!(warning(|run| run.settings.clear()).unwrap(), "settings.");
    assert_eq!(warning(|run| run.profiles += 1).unwrap(), "number of profiles.");
    assert_eq!(warning(|run| run.rounds += 1).unwrap(), "number of rounds.");
    assert_eq!(warning(|run| run.seconds /= 2.0).unwrap(), "length of a round.");
}

#[test]
fn numbers_are_made_readable() {
    assert_eq!(grouped(1_234_567.8), "1,234,568");
    assert_eq!(
        [0.0, 3.0, 0.9977, 0.5, -2.54, 1_234.5].map(number),
        ["0", "3", "0.9977", "0.5", "−2.54", "1,234"]
    );
    assert_eq!(
        [0.01234, 0.102, 1.5, 12.34, 123.4].map(digits),
        ["0.0123", "0.102", "1.50", "12.3", "123"]
    );
    assert_eq!(
        [0.0, 2.55, 123.0, 1_500.0, 2e6].map(duration),
        ["–", "2.5 µs", "123 µs", "1.50 ms", "2.00 s"]
    );
}

#[test]
fn a_row_shows_its_details_and_the_ratio_to_each_other_figure() {
    let cost = Row::new("costs/load", "", "µs", 500.0).details([("until the answer", 200.0)]);
    let mut row = cost.beside("a cached lookup", 40.0);
    row.figures.push(Figure::missing("peer", "not installed".to_owned()));
    assert_eq!(
        lines(&row).lines().map(|line| line[32..].trim()).collect::<Vec<_>>(),
        [
            "500 µs (until the answer: 200)",
            "12.5 × a cached lookup (40)",
            "peer: missing (not installed)"
        ]
    );
}
