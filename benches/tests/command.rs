//! The command line of `bench`.

#![allow(clippy::unwrap_used)]

use std::process::{Command, Output};

fn bench(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_bench")).args(arguments).output().unwrap()
}

#[test]
fn the_help_lists_sets_benchmarks_and_parts() {
    let output = bench(&[]);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(output, bench(&["help"]));
    let help = String::from_utf8(output.stdout).unwrap();
    for (name, word) in [("quick", "live"), ("identity", "unmerge"), ("erasure", "erasure.py")] {
        let line = help.lines().find(|line| line.starts_with(&format!("  {name} "))).unwrap();
        assert!(line.contains(word), "{help}");
    }
    assert!(help.contains("BENCH_PROFILES"), "{help}");
}

#[test]
fn wrong_words_are_named() {
    for (arguments, expected) in [
        (&["fast"][..], "bench: unknown filter `fast`: expected quick, full, population,"),
        (&["cluster", "--idle"], "bench: unknown option `--idle`"),
        (&["quick", "--report"], "bench: incomplete option `--report`: expected"),
        (&["--json", "results.json"], "bench: cannot measure: name a filter"),
        (&["quick", "--resume"], "bench: cannot resume: name the results"),
        (&["quick", "--before", "results.json"], "bench: cannot compare results"),
        (&["quick", "--", "100"], "bench: cannot pass arguments on"),
    ] {
        let output = bench(arguments);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).starts_with(expected), "{output:?}");
    }
}
