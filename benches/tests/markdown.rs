//! The text of the report.

#![allow(clippy::unwrap_used)]

use std::time::Duration;

use acquaint_benches::set::full::read_json;
use acquaint_benches::set::markdown::{costs, digits, duration, grouped, report};
use acquaint_benches::set::results::{Cost, Results};

#[test]
fn a_report_names_the_unequal_conditions_of_its_runs() {
    let path = acquaint_testing::repository().join("benches/results/full.json");
    let now = read_json(&path).unwrap();
    let warning = |change: fn(&mut Results)| {
        let mut before = now.clone();
        change(&mut before);
        let text = report(&now, Some(&before), &[]);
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
    assert_eq!(warning(|run| run.settings.clear()).unwrap(), "settings.");
    assert_eq!(warning(|run| run.profiles += 1).unwrap(), "number of profiles.");
    assert_eq!(warning(|run| run.rounds += 1).unwrap(), "number of rounds.");
    assert_eq!(warning(|run| run.seconds /= 2.0).unwrap(), "length of a round.");
}

#[test]
fn numbers_are_made_readable() {
    assert_eq!(grouped(1_234_567.8), "1,234,568");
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
fn a_cost_counts_until_idle_and_in_cached_lookups() {
    let table = costs(&[
        Cost::new(Cost::UNIT, "lookup", 100_000, [1, 5, 5].map(Duration::from_secs)),
        Cost::new("load", "message", 10_000, [5, 7, 10].map(Duration::from_secs)),
    ]);
    let rows: Vec<String> = table.lines().skip(2).map(|line| line.replace(' ', "")).collect();
    assert_eq!(rows, ["|lookup|100,000|40.0|40.0|1.00|", "|message|10,000|200|500|12.5|"]);
}
