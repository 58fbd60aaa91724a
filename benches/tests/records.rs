//! The files that successful runs of `bench` write: the history and the report.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::process::Command;

use acquaint_testing::{assert_same_bytes, repository, skip};
use serde_json::{Value, json};

const LOOKUP_DELAY: &str = "ACQUAINT_TEST_LOOKUP_DELAY_MS";
const DELAY_MS: f64 = 20.0;
/// The connections of the benchmarks of lookups.
const CONNECTIONS: f64 = 16.0;

fn bench(mode: &str, out: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command.args([mode, "--out"]).arg(out).current_dir(repository());
    command
}

fn read_json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

/// A slow machine only lowers the rates, so the limit holds on any machine.
#[test]
fn a_quick_run_records_six_ratios_and_shows_delayed_lookups() {
    let directory = tempfile::tempdir().unwrap();
    let out = directory.path().join("new");
    let output = bench("quick", &out)
        .envs([("BENCH_PROFILES", "50"), ("BENCH_SECONDS", "0.5"), ("BENCH_ROUNDS", "1")])
        .env(LOOKUP_DELAY, DELAY_MS.to_string())
        .env_remove("ACQUAINT_TEST_BIN")
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");

    let entry = read_json(&out.join("history.ndjson"));
    let is_shared =
        option_env!("ROCKSDB_LIB_DIR").is_some() && option_env!("ROCKSDB_STATIC").is_none();
    assert_eq!(entry["rocksdb"], if is_shared { "shared" } else { "static" });
    assert_eq!(entry["cargo_profile"], "dev");
    let switch = json!([LOOKUP_DELAY, DELAY_MS.to_string()]);
    assert!(entry["switches"].as_array().unwrap().contains(&switch), "{entry}");
    let rate_max = CONNECTIONS * 1_000.0 / DELAY_MS;
    for name in ["hot lookup", "mid-conversation lookup"] {
        assert!(entry["rates"][name][0].as_f64().unwrap() <= rate_max, "{entry}");
    }
    let ratios = entry["ratios"].as_object().unwrap();
    assert_eq!(ratios.len(), 6, "{entry}");
    for (name, _) in ratios.iter().filter(|(_, ratio)| !ratio.is_number()) {
        skip("a_quick_run_records_six_ratios", entry["missing"][name].as_str().unwrap());
    }
}

#[test]
fn the_published_report_has_the_recorded_results() {
    let out = tempfile::tempdir().unwrap();
    let results = read_json(&repository().join("benches/results/full.json"));
    let mut command = bench("report", out.path());
    let published = fs::read_to_string(repository().join("docs/benchmarks.md")).unwrap();
    if published.contains("\n| before |") {
        let (_, before) = results["command"].as_str().unwrap().split_once("--before ").unwrap();
        command.args(["--before", before.trim_end_matches('"')]);
    }
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");

    let read = |folder: &Path| fs::read(folder.join("benchmarks.md")).unwrap();
    assert_same_bytes(&read(out.path()), &read(&repository().join("docs")), "docs/benchmarks.md");
}
