//! The selection of benchmarks and parts.

#![allow(clippy::unwrap_used)]

use acquaint_benches::benchmarks::{ALL, SETS};
use acquaint_benches::harness::filter::select;

/// Each selected benchmark with its parts.
fn selected(filters: &str) -> Result<Vec<String>, String> {
    let filters: Vec<String> = filters.split(' ').map(str::to_owned).collect();
    let all = select(&filters, &ALL, &SETS)?.into_iter();
    Ok(all.map(|one| format!("{}: {}", one.benchmark.name, one.parts.join(" "))).collect())
}

#[test]
fn a_filter_selects_the_parts_that_begin_with_its_words() {
    for (filters, expected) in [
        ("ingest/known/1", &["ingest: known/1"][..]),
        ("ingest/new", &["ingest: new/1 new/10 new/100 new/1000"]),
        ("sustained", &["sustained: full core"]),
        ("erasure costs/hot lookups/hot costs/hot", &["lookups: hot", "costs: hot", "erasure: "]),
    ] {
        assert_eq!(selected(filters).unwrap(), expected);
    }
}

#[test]
fn a_filter_that_selects_nothing_is_refused() {
    for (filters, expected) in [
        ("look", "unknown filter `look`: expected quick, full, population, lookups,"),
        ("quick costs/ho", "unknown filter `costs/ho`: expected costs, costs/load, costs/hot,"),
        ("erasure/one", "unknown filter `erasure/one`: expected erasure"),
    ] {
        let error = selected(filters).unwrap_err();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn each_filter_of_a_set_selects_something() {
    for (name, _) in SETS {
        assert!(selected(name).unwrap().iter().any(|one| one.starts_with("live: sustained")));
    }
}
