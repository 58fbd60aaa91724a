//! The text of the report.

#![allow(clippy::unwrap_used)]

use acquaint_benches::benchmarks::{ALL, SETS};
use acquaint_benches::results::markdown::report;
use acquaint_benches::results::readme::with_figures;
use acquaint_benches::results::row::{Figure, Row};
use acquaint_benches::results::run::{Conditions, Run};
use acquaint_benches::results::text::{digits, duration, grouped, lines, number};

fn published() -> Run {
    Run::read(&acquaint_testing::repository().join("benches/results/full.json")).unwrap()
}

/// The published run, with round figures of live traffic.
fn with_live_traffic() -> Run {
    let mut run = published();
    run.rows.retain(|row| row.benchmark() != "live");
    run.rows.extend([
        Row::new("live/sustained", "visits", "messages/s", 1_000.0)
            .beside("PostgreSQL with search indexes and equal memory", 4_000.0),
        Row::new("live/lookups", "p99", "µs", 1_500.0).beside("the node without traffic", 500.0),
    ]);
    run
}

#[test]
fn live_traffic_leads_a_report_that_lacks_nothing() {
    let text = report(&with_live_traffic(), None, &ALL, &[]);
    let headings: Vec<&str> = text.lines().filter_map(|line| line.strip_prefix("## ")).collect();
    assert_eq!(headings[..3], ["Live traffic", "Lookups beside other work", "Ratios"]);
    assert!(text.contains("| visits | **1,000** messages/s | **0.250** × PostgreSQL"), "{text}");
    assert!(!text.contains("The run lacks") && !text.contains("## Console"), "{text}");

    let (_, full) = SETS.iter().find(|(name, _)| *name == "full").unwrap();
    for name in text.lines().filter_map(|line| line.strip_prefix("`make bench ONE=")) {
        assert!(full.contains(&name.trim_end_matches("`:")), "{name}");
    }
}

#[test]
fn a_report_names_what_is_not_from_its_run() {
    let mut run = with_live_traffic();
    run.rows.retain(|row| row.benchmark() != "sizes");
    run.conditions.settings = vec![("live".into(), "commit = other".into())];
    let text = report(&run, None, &ALL, &[]);
    assert!(text.contains(&format!("one run of commit {}", run.conditions.commit)), "{text}");
    assert!(text.contains("`live` was measured apart from it (commit = other)."), "{text}");
    assert!(text.contains("The run lacks these benchmarks: `sizes`."), "{text}");
}

#[test]
fn only_a_run_with_all_headlines_replaces_the_figures_of_the_readme() {
    let readme = std::fs::read_to_string(acquaint_testing::repository().join("README.md")).unwrap();
    let mut run = with_live_traffic();
    let text = with_figures(&readme, &run).unwrap();
    let rows: Vec<&str> = text.lines().skip_while(|line| !line.starts_with("| workload")).collect();
    assert!(rows[2].contains("| 1,000 messages/s | 0.250 × "), "{text}");
    assert!(rows[3].contains("| 1.50 ms | 3.00 × "), "{text}");
    assert_eq!(text.split_once("<!--").unwrap().0, readme.split_once("<!--").unwrap().0);
    assert_eq!(text.rsplit_once("-->").unwrap().1, readme.rsplit_once("-->").unwrap().1);
    assert_eq!(with_figures(&text, &run).unwrap(), text);

    assert_eq!(with_figures("# Another project", &run), None);
    run.rows.retain(|row| row.id != "live/lookups");
    assert_eq!(with_figures(&readme, &run), None);
}

#[test]
fn a_report_names_the_unequal_conditions_of_its_runs() {
    let now = published();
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
