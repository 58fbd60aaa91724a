//! Failed runs of `bench`, with real nodes. A failed benchmark must record nothing.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::Command;

use acquaint_testing::{binary, write_script};

/// Runs the benchmarks with a peer whose program exits at once. Checks that they fail and write no
/// file, and returns their error output.
fn fail(arguments: &[&str], peer: &str) -> String {
    let (programs, out) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let script = programs.path().join(peer);
    write_script(&script, &format!("#!/bin/sh\necho {peer} is broken\nexit 1\n"));
    let path = format!("{}:{}", programs.path().display(), std::env::var("PATH").unwrap());

    let output = Command::new(env!("CARGO_BIN_EXE_bench"))
        .args(["--json", "results.json", "--history", "history.ndjson", "--report", "."])
        .args(arguments)
        .current_dir(out.path())
        .envs([("BENCH_PROFILES", "50"), ("BENCH_SECONDS", "0.05"), ("BENCH_ROUNDS", "1")])
        .env("PATH", path)
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert_eq!(fs::read_dir(out.path()).unwrap().count(), 0, "{output:?}");
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn a_broken_peer_fails_its_benchmark() {
    let errors = fail(&["lookups"], "redis-server");
    assert!(errors.contains("redis-server is broken"), "{errors}");
}

#[test]
fn a_broken_cluster_fails_its_benchmark() {
    let errors = fail(&["cluster/singles"], "etcd");
    assert!(errors.contains("etcd is broken"), "{errors}");
}

#[test]
fn an_impossible_folder_is_reported_before_the_run() {
    for option in ["--history", "--report", "--json"] {
        let errors = fail(&["quick", option, "/dev/null/results"], "redis-server");
        assert!(errors.starts_with("bench: cannot create the folder /dev/null"), "{errors}");
    }
}

#[test]
fn earlier_results_are_read_before_the_run_can_replace_them() {
    let errors = fail(&["full", "--before", "results.json"], "redis-server");
    assert!(errors.starts_with("bench: cannot read results.json"), "{errors}");
}

#[test]
fn the_run_continues_after_a_panic() {
    let folder = tempfile::tempdir().unwrap();
    let program = folder.path().join("acquaint");
    let start = format!("[ \"$1\" = serve ] && exit 1\nexec {:?} \"$@\"", binary());
    write_script(&program, &format!("#!/bin/sh\n{start}\n"));
    let mut bench = Command::new(env!("CARGO_BIN_EXE_bench"));
    let output = bench
        .args(["operations/idle", "sizes"])
        .env("ACQUAINT_TEST_BIN", program)
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(errors.contains("operations: it panicked"), "{errors}");
    assert!(errors.contains("it lacks operations, sizes"), "{errors}");
}
