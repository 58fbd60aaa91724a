//! `bench compare` with real nodes.
//!
//! The earlier program is a script that delays each lookup. A slow machine only adds to the delay,
//! so the test is stable.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::{Command, Output};

use acquaint_benches::results::run::Run;
use acquaint_testing::{binary, write_script};

const DELAY_MS: f64 = 50.0;

fn compare(arguments: &[&str]) -> Output {
    let size = [("BENCH_PROFILES", "250"), ("BENCH_SECONDS", "0.4"), ("BENCH_ROUNDS", "1")];
    Command::new(env!("CARGO_BIN_EXE_bench")).args(arguments).envs(size).output().unwrap()
}

#[test]
fn the_earlier_program_runs_on_one_side_and_is_the_other_contender() {
    let directory = tempfile::tempdir().unwrap();
    let (script, starts) = (directory.path().join("slow"), directory.path().join("starts"));
    let text = format!(
        "#!/bin/sh\necho \"$1\" >>'{}'\nACQUAINT_TEST_LOOKUP_DELAY_MS={DELAY_MS} exec '{}' \"$@\"\n",
        starts.display(),
        binary().display()
    );
    write_script(&script, &text);

    let json = directory.path().join("results.json");
    let [script, file] = [&script, &json].map(|path| path.to_str().unwrap());
    let output = compare(&["compare/hot-lookup", "--against", script, "--json", file]);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(fs::read_to_string(starts).unwrap(), "serve\n");
    let run = Run::read(&json).unwrap();
    let ids: Vec<&str> = run.rows.iter().map(|row| row.id.as_str()).collect();
    assert_eq!(ids, ["cost", "rate", "p50"].map(|id| format!("compare/hot-lookup/{id}")));
    let before_us = run.rows[2].other("the earlier program").unwrap().median().unwrap();
    assert!(before_us >= DELAY_MS * 1_000.0, "{run:?}");
}

#[test]
fn wrong_arguments_are_named() {
    let program = env!("CARGO_BIN_EXE_bench");
    for (arguments, expected) in [
        (&["compare"][..], "--against PROGRAM"),
        (&["compare", "--against", "missing-program"], "cannot find missing-program"),
        (&["compare/cold", "--against", program], "expected compare, compare/hot-lookup,"),
    ] {
        let output = compare(arguments);
        assert!(!output.status.success());
        assert!(String::from_utf8_lossy(&output.stderr).contains(expected), "{output:?}");
    }
}
