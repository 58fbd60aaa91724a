//! `bench compare` with real nodes.
//!
//! The earlier program is a script that delays each lookup. A slow machine only adds to the delay,
//! so the test is stable.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::{Command, Output};

use acquaint_testing::{binary, write_script};

const DELAY_MS: f64 = 50.0;

fn compare(arguments: &[&str], only: &str) -> Output {
    let size = [("BENCH_PROFILES", "50"), ("BENCH_SECONDS", "0.3"), ("BENCH_ROUNDS", "2")];
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command.arg("compare").args(arguments).envs(size).env("BENCH_ONLY", only).output().unwrap()
}

#[test]
fn the_earlier_program_runs_on_one_side_and_has_the_first_column() {
    let directory = tempfile::tempdir().unwrap();
    let (script, starts) = (directory.path().join("slow"), directory.path().join("starts"));
    let text = format!(
        "#!/bin/sh\necho \"$1\" >>'{}'\nACQUAINT_TEST_LOOKUP_DELAY_MS={DELAY_MS} exec '{}' \"$@\"\n",
        starts.display(),
        binary().display()
    );
    write_script(&script, &text);

    let output = compare(&["--before", script.to_str().unwrap()], "hot");
    assert!(output.status.success(), "{output:?}");
    assert_eq!(fs::read_to_string(starts).unwrap(), "serve\n");
    let table = String::from_utf8(output.stdout).unwrap();
    let figures = table.lines().find_map(|line| Some(line.split_once("p50, µs")?.1)).unwrap();
    let before_us: f64 = figures.split_whitespace().next().unwrap().parse().unwrap();
    assert!(before_us >= DELAY_MS * 1_000.0, "{table}");
    assert!(table.contains("processor, µs"), "{table}");
    assert!(!table.contains("singles"), "{table}");
}

#[test]
fn wrong_arguments_are_named() {
    let program = env!("CARGO_BIN_EXE_bench");
    for (arguments, only, expected) in [
        (&[][..], "", "--before FILE"),
        (&["--before", "missing-program"], "", "cannot find missing-program"),
        (&["--before", program], "cold", "unknown load `cold`: expected hot-lookup,"),
    ] {
        let output = compare(arguments, only);
        assert!(!output.status.success());
        assert!(String::from_utf8_lossy(&output.stderr).contains(expected), "{output:?}");
    }
}
